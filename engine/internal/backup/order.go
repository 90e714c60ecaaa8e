package backup

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
)

// maxClockSkew is how far apart two clocks may be before one counts as wrong.
const maxClockSkew = time.Minute

func isInFuture(name string) bool { return time.Until(TimeOf(name)) > maxClockSkew }

// namesIn returns the backups that have a file in a subdirectory, sorted by their times.
func (p *Place) namesIn(ctx context.Context, dir string) ([]string, error) {
	names, err := p.folder.Names(ctx, dir)
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return !backupName().MatchString(name) }), err
}

// Backups returns their names in the order in which they were made. That is the order of their
// times, except that each comes after those in its file of orderDir.
func (p *Place) Backups(ctx context.Context) ([]string, error) {
	byTime, err := p.namesIn(ctx, indexDir)
	if err != nil {
		return nil, err
	}
	earlier, err := p.readOrder(ctx)
	if err != nil {
		return nil, err
	}
	pending := map[string]bool{}
	for _, name := range byTime {
		pending[name] = true
	}
	var all []string
	var add func(names []string)
	add = func(names []string) {
		for _, name := range names {
			if pending[name] {
				delete(pending, name)
				add(earlier[name])
				all = append(all, name)
			}
		}
	}
	add(byTime)
	return all, nil
}

// readOrder returns the names in each file of orderDir.
func (p *Place) readOrder(ctx context.Context) (map[string][]string, error) {
	names, err := p.namesIn(ctx, orderDir)
	if err != nil {
		return nil, err
	}
	earlier := map[string][]string{}
	for _, name := range names {
		content, err := p.get(ctx, orderDir+"/"+name, maxFileBytes)
		if err != nil && !errors.Is(err, errMissing) { // Prune may be running
			return nil, err
		}
		earlier[name] = strings.Fields(string(content))
	}
	return earlier, nil
}

// findAhead sets w.Ahead. A backup with a time between that of w and now has overtaken w.
func (w *Writer) findAhead(backups []string) {
	for _, name := range backups {
		if at := TimeOf(name); at.After(w.Time) && at.After(time.Now()) {
			w.Ahead = append(w.Ahead, name)
		}
	}
}

// writeOrder records that the backup of w, which has a name, was made after w.Ahead.
func (w *Writer) writeOrder(ctx context.Context, name string) error {
	if w.Ahead == nil {
		return nil
	}
	if err := w.putDurably(ctx, orderDir, name, []byte(strings.Join(w.Ahead, "\n"))); err != nil {
		return err
	}
	return w.place.folder.Sync(".") // orderDir may be new
}
