package prefetch

// wanted is the bytes of some files that are about to be requested together. The zero value is empty.
type wanted struct {
	files  map[*File]spans
	bytes  int64
	ranges int // the number of those that have added bytes
}

// lookUp is File.within for a resolved range. It returns nothing for a local file.
func (r Range) lookUp() (blocks []*block, missing []span) {
	f, ok := r.File.(*File)
	if !ok {
		return nil, nil
	}
	return f.within(f.uncached(span{r.At, r.At + r.N}))
}

// add adds the bytes of a range that lookUp has found missing.
func (w *wanted) add(r Range, missing []span) {
	if w.files == nil {
		w.files = map[*File]spans{}
	}
	for _, s := range missing {
		f := r.File.(*File)
		all := w.files[f]
		if n := all.add(s); n > 0 {
			w.files[f], w.bytes, w.ranges = all, w.bytes+n, w.ranges+1
		}
	}
}

// create returns new blocks with the bytes, which the caller must release. p may be nil.
func (w *wanted) create(p *Plan) (created []*block) {
	for f, all := range w.files {
		for _, request := range all.requests(requestSize(w.bytes)) {
			created = append(created, f.create(request, p)...)
		}
	}
	return created
}

func releaseAll(blocks []*block) {
	for _, b := range blocks {
		b.release()
	}
}
