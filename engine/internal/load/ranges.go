package load

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// rangeLoad is a load of one text by several nodes. The coordinator runs the same sor.Input.Read as
// a single node, which cuts the text into ranges of about a chunk. Each node asks for one range
// after the other (see rangeDeal), and gets it with its bytes, or reads these from its own copy of
// the file. It sends back what the range adds to the report, and its chunks are one of the parts.
type rangeLoad struct {
	loader  *Loader
	w       *cluster.Writer
	o       Options
	request rangeRequest // names the file, if all nodes have it
	own     *sor.Input   // that file on this node
	isDealt bool         // several nodes have parsed the text
}

// The number of bytes for which it pays to ask another node, if it has the file, and if it has not.
const minRangeBytes, minSentBytes = 1 << 20, 8 << 20

// readDistributed is Read on all members of w, if the input is a large text.
func (l *Loader) readDistributed(
	ctx context.Context, w *cluster.Writer, from input.Files, o Options,
) (_ *sor.Report, _ *cluster.Table, warnings []string, _ error) {
	in, err := from.Open()
	if err != nil {
		return nil, nil, nil, err
	}
	defer in.Close()
	load := &rangeLoad{loader: l, w: w, o: o}
	if o.FromAll && from.Name != "-" {
		if err := load.nameFile(ctx, in, from); err != nil {
			return nil, nil, nil, err
		}
	}
	d := &readoptions.Dealer{Hands: load.countNodes, Size: from.Size, MinBytes: minSentBytes, Deal: load.deal}
	if load.request.Path != nil {
		d.HaveFile, d.MinBytes = true, minRangeBytes
	}
	d.MinBytes = cmp.Or(l.RangeBytes, d.MinBytes)
	o.SQL.Hooks.Dealer = d
	report, t, err := l.readOpen(ctx, w, in, from, o)
	if o.FromAll && !d.HaveFile && !load.isDealt {
		warnings = []string{from.Name + " was read by one node: only a file that is not compressed can be read by all"}
	}
	return report, t, warnings, err
}

// nameFile lets the nodes open the file themselves, if they can read it at any offset.
func (l *rangeLoad) nameFile(ctx context.Context, in *sor.Input, from input.Files) error {
	print, sliced, err := in.Fingerprint(ctx)
	if err != nil || !sliced {
		return err
	}
	var path string
	if from.Path != nil {
		path = from.Path.Reveal()
	} else if path, err = filepath.Abs(from.Name); err != nil {
		return err
	}
	l.request.Name, l.request.Path, l.request.Print = l.loader.Runner.Node.Self().String(), []byte(path), print
	l.own = in.Borrow()
	return nil
}

// deal implements readoptions.Dealer.Deal. If a node fails, the coordinator reads the text alone,
// which also gives an error of the data its usual words.
func (l *rangeLoad) deal(ctx context.Context, text readoptions.DealtText) error {
	d := newRangeDeal(text, l.nodes(), l.loader.Runner.Memory)
	defer d.close()
	err := l.run(ctx, d)
	l.isDealt = err == nil
	switch {
	case errors.As(d.failed, new(*sor.RowError)), errors.Is(d.failed, readoptions.ErrSpelling):
		return d.failed
	case err == nil, ctx.Err() != nil, errors.Is(err, sor.ErrWider), text.InFile && l.demandsAllNodes(ctx):
		return err
	}
	return readoptions.ErrNotDealt
}

// demandsAllNodes reports whether a load with FromAll fails if a node cannot read its ranges. The
// other kinds of loads have never needed the file on all nodes.
func (l *rangeLoad) demandsAllNodes(ctx context.Context) bool {
	hasRareOptions := l.o.SQL.Rejects.Store || l.o.SQL.NeedsOneReader()
	return !l.o.appends && !hasRareOptions && cluster.TxOf(ctx) == nil
}

// countNodes returns the number of nodes that can parse the text.
func (l *rangeLoad) countNodes() int { return len(l.w.Members()) }

// nodes returns the members of the table, with this node first.
func (l *rangeLoad) nodes() []cluster.Member {
	nodes := l.w.Members()
	if i := slices.IndexFunc(nodes, func(m cluster.Member) bool { return m.ID == l.loader.Runner.Node.ID() }); i > 0 {
		nodes[0], nodes[i] = nodes[i], nodes[0]
	}
	return nodes
}

// requestFor returns the request for the nodes. ok is false if it would not arrive unchanged.
func (l *rangeLoad) requestFor(ctx context.Context, text readoptions.DealtText) (q rangeRequest, ok bool) {
	if text.InFile {
		q = l.request
	}
	q.OnError, q.OnMismatch = l.o.OnError, l.o.OnMismatch
	q.Casts, q.Types, q.Dates = l.o.SQL.Casts, l.o.Types, l.o.Dates
	q.Setup, q.Zone, q.Caps = text.Setup, conform.ZoneOf(l.o.SQL.Casts), exec.MemoryOf(ctx, nil).Caps()
	q.Table = sqltype.Schema{Columns: l.w.Fields(), Kinds: l.w.Kinds()}
	return q, HasValidStrings(q)
}

// run lets all nodes parse and write their ranges.
func (l *rangeLoad) run(ctx context.Context, d *rangeDeal) error {
	q, ok := l.requestFor(ctx, d.text)
	if !ok {
		return readoptions.ErrNotDealt
	}
	s, err := l.loader.newParts(ctx, l.w, len(d.hands), d.text.Dicts)
	if err != nil {
		return err
	}
	defer s.close()
	q.partRequest, d.own = s.request, l.own
	l.loader.deals.Store(q.Load, d)
	defer l.loader.deals.Delete(q.Load)
	g, gctx := task.WithContext(ctx)
	g.Go(func() error { return d.dealAll(gctx) })
	for i, h := range d.hands {
		q := q
		q.Index = i
		g.Go(func() error { return s.receive(gctx, i, h.node, kindRange, q, d.takeNote) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	if d.accounted != d.dealt {
		return cluster.ErrGarbled
	}
	return l.addConformed(s)
}

// addConformed adds what the conformers have found, in the order of the chunks.
func (l *rangeLoad) addConformed(s *parts) error {
	var runs []chunkRun
	for _, p := range s.all {
		runs = append(runs, p.result.Runs...)
	}
	sorting.Stable(runs, func(a, b chunkRun) int { return cmp.Compare(a.Position, b.Position) })
	for _, r := range runs {
		if err := l.o.conformer.Add(r.Conformed); err != nil {
			return err
		}
	}
	return nil
}
