package gossip

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/optionerr"
)

// reply is the answer of a seed at one of its addresses.
type reply struct {
	seed    string         // the seed as it was given
	address netip.AddrPort // the advertised address if known, else the asked one; zero if the host has none
	known   bool           // the node is not a seed, but a member of earlier sessions
	is      replyKind
	cluster string   // set for replyOther
	node    string   // id, for replyNone
	live    []Member // the live nodes that the seed knows, for replyProtocol
	err     error    // why the node was not joined
}

type replyKind byte

const (
	replySilent replyKind = iota // nobody is there, or not a node of eau2
	replyJoined
	replySelf     // the seed is this node
	replyNone     // the seed has no cluster yet
	replyOther    // the seed belongs to another cluster
	replyKey      // the seed has another key
	replyStarting // the seed has just started and does not know its cluster yet
	replyRefused  // the seed cannot be understood
	replyProtocol // the seed or another node of its cluster cannot work with this one, or with another member

	replyStandalone // the seed or this node admits no members
)

// step is what a starting node does after the replies of its seeds.
type step byte

const (
	stepJoined step = iota
	stepAlone       // start alone, and keep trying
	stepFound       // found a new cluster
	stepAdopt       // take the cluster id of a seed, and ask again
	stepWait        // ask again later
	stepFail
)

// enter brings the node into its cluster. The package documentation has the rules.
func (g *Gossip) enter(ctx context.Context) error {
	delay := g.options.Timing.Resend / 2
	patience := ctx
	if d := g.options.WaitTime; d > 0 {
		var cancel context.CancelFunc
		patience, cancel = context.WithTimeoutCause(ctx, d, fmt.Errorf("no cluster has been found within %v", d))
		defer cancel()
	}
	var waiting error // the reason for waiting
	closed := 0
	for {
		replies := g.askSeeds(ctx)
		if err := context.Cause(ctx); err != nil {
			return gaveUp(err, waiting)
		}
		next, cluster, err := decide(g.Cluster(), g.options, replies)
		switch next {
		case stepJoined:
			return g.fetch(ctx, replies)
		case stepAlone:
			g.log.Warn("no other member reached: starting alone, and asking again later", "err", err)
			g.startedAlone = true
			return nil
		case stepFound:
			if g.strangers.news() {
				if err := g.pause(ctx, g.options.Timing.Resend/4); err != nil {
					return gaveUp(err, waiting)
				}
				continue
			}
			g.log.Info("founding a cluster: this node has been in none, and finds none to join")
			return g.adopt(newClusterID())
		case stepAdopt:
			if err := g.adopt(cluster); err != nil {
				return err
			}
			continue
		case stepFail:
			// A seed that is shutting down closes connections too.
			if closed++; errors.Is(err, ErrKey) && closed < 3 {
				break
			}
			return fmt.Errorf("join: %w", err)
		}
		level, until := slog.LevelInfo, "the others are there"
		if waiting != nil { // the wait has been logged before
			level = slog.LevelDebug
		} else if g.options.WaitTime <= 0 { // no error may ever say why
			level = slog.LevelWarn
		}
		if end, ok := patience.Deadline(); ok {
			until = end.Format(time.TimeOnly)
		}
		g.log.Log(ctx, level, "waiting to join", "until", until, "because", err)
		waiting = err
		if err := g.pause(patience, jitter(delay)); err != nil {
			return gaveUp(err, waiting)
		}
		delay = min(2*delay, 4*g.options.Timing.Resend)
	}
}

// gaveUp returns the error of a node that no longer waits. It includes the reason for waiting.
func gaveUp(err, waiting error) error {
	if waiting == nil {
		return fmt.Errorf("join: %w", err)
	}
	return fmt.Errorf("join: %w: %w", err, waiting)
}

// adopt makes this node a member of a cluster. It is not connected with the others yet.
func (g *Gossip) adopt(cluster string) error {
	g.setCluster(cluster)
	if err := g.publishMetadata(g.options.Timing.Stream); err != nil {
		return fmt.Errorf("join: %w", err)
	}
	g.log.Info("member of cluster", "cluster", cluster)
	return nil
}

func (g *Gossip) pause(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-g.ctx.Done():
		return g.Err()
	}
}

// jitter returns a random time between half of d and one and a half times d.
func jitter(d time.Duration) time.Duration { return d/2 + rand.N(d) }

// decide returns the next step after the replies of the seeds. The package documentation has the
// table.
func decide(own string, o Options, replies []reply) (next step, cluster string, err error) {
	by := map[replyKind][]reply{}
	var others []string
	for _, r := range replies {
		if r.known && r.is == replyOther { // another cluster has got the address meanwhile
			continue
		}
		by[r.is] = append(by[r.is], r)
		if r.is == replyOther && !slices.Contains(others, r.cluster) {
			others = append(others, r.cluster)
		}
	}
	alone := stepFail
	if o.Rejoin {
		alone = stepAlone
	}
	switch {
	case len(by[replyJoined]) > 0:
		return stepJoined, "", nil
	case len(by[replyProtocol]) > 0:
		return stepFail, "", by[replyProtocol][0].err
	case len(replies) == 0 && own == "":
		return stepFound, "", nil
	case len(replies) == 0:
		return stepJoined, "", nil
	case own == "" && o.Standalone && len(by[replySelf]) < len(replies):
		return stepFail, "", errStandalone
	case own != "" && len(others) > 0:
		return stepFail, "", belongs(own, o, by[replyOther][0])
	case len(others) > 1:
		return stepFail, "", reasons(fmt.Errorf("the seeds belong to %d clusters: %w", len(others), ErrOtherCluster), by[replyOther])
	case len(others) == 1:
		return stepAdopt, others[0], nil
	case len(by[replyStandalone]) > 0:
		return alone, "", by[replyStandalone][0].err
	case len(by[replyKey]) > 0:
		return alone, "", reasons(ErrKey, by[replyKey])
	case len(by[replyRefused]) > 0:
		return alone, "", reasons(errRefused, by[replyRefused])
	case len(by[replyStarting]) > 0 && alone == stepFail:
		return stepWait, "", reasons(errWaiting, append(by[replyStarting], by[replySilent]...))
	case own != "" && len(by[replySelf]) > 0:
		return stepAlone, "", reasons(ErrNoSeed, by[replySilent])
	case own != "":
		return alone, "", reasons(ErrNoSeed, by[replySilent])
	case founds(replies):
		return stepFound, "", nil
	case len(by[replySelf]) > 0 || len(by[replyNone]) > 0:
		return stepWait, "", reasons(errWaiting, append(by[replyNone], by[replySilent]...))
	case o.Wait:
		return stepWait, "", reasons(ErrNoSeed, by[replySilent])
	}
	return stepFail, "", reasons(ErrNoSeed, by[replySilent])
}

// belongs returns the error for a node of the cluster own that must join a seed of another one.
func belongs(own string, o Options, seed reply) error {
	var names []string
	for _, m := range o.Known {
		if m.ID != o.ID && len(names) < 3 {
			names = append(names, m.Name+" at "+m.Gossip)
		}
	}
	with := ""
	if len(names) > 0 {
		with = " (of " + strings.Join(names, ", ") + ")"
	}
	return optionerr.With(fmt.Errorf("%s %w, %s, and the directory of this node to cluster %s%s; without seeds it "+
		"returns to that one, and with an empty directory it can join",
		seed.seed, ErrOtherCluster, seed.cluster, own, with), "Join")
}

var (
	errRefused = errors.New("refused")
	errWaiting = errors.New("no cluster yet: the seed with the smallest address must found it")
)

// reasons adds to err what each seed has answered.
func reasons(err error, replies []reply) error {
	var lines []string
	for _, r := range replies {
		where := r.seed
		if r.address.IsValid() && r.address.String() != r.seed {
			where += " (" + r.address.String() + ")"
		}
		switch {
		case r.err == nil:
		case strings.Contains(r.err.Error(), "invalid msgType"): // memberlist has no error value for it
			lines = append(lines, where+": it does not speak gossip: is it the port for clients?")
		default:
			lines = append(lines, where+": "+r.err.Error())
		}
	}
	if len(lines) == 0 {
		return err
	}
	return fmt.Errorf("%w: %s", err, strings.Join(lines, "; "))
}
