package objstore

import (
	"context"
	"errors"
	"io"

	"github.com/eau2db/eau2/internal/system/tempfile"
)

// uploadFile is a file of an Upload.
type uploadFile struct {
	upload *Upload
	name   string
	next   *tempfile.File    // the bytes that are not sent; nil after Close
	whole  *io.SectionReader // is set by Close if there are no parts

	isWhole   bool          // the server takes no parts
	multipart Multipart     // nil before the first part
	begun     chan struct{} // is closed when the request that begins it has ended
	parts     int           // the number of those that are sent or in flight

	isBegun, isCommitted bool
}

// Write waits while too many parts are in flight. It returns the error of any earlier part.
func (f *uploadFile) Write(b []byte) (written int, _ error) {
	if err := context.Cause(f.upload.ctx); err != nil {
		return 0, err
	}
	for written < len(b) {
		n := int64(len(b) - written)
		if !f.isWhole {
			n = min(n, partBytes(f.parts+1)-f.next.Size())
		}
		var err error
		if n == 0 {
			err = f.nextPart()
		} else {
			_, err = f.next.Write(b[written:][:n])
		}
		if err != nil {
			f.upload.cancel(err)
			return written, err
		}
		written += int(n)
	}
	return written, nil
}

// nextPart sends a full part and begins another, unless the server takes no parts.
func (f *uploadFile) nextPart() (err error) {
	u := f.upload
	if store, ok := u.store.(MultipartStore); ok && f.multipart == nil {
		if f.multipart, err = store.Multipart(u.ctx, u.address.Join(f.name)); err != nil {
			return err
		}
		f.begun = make(chan struct{})
	}
	switch {
	case f.multipart == nil:
		f.isWhole = true
		return nil
	case f.parts+1 == maxParts:
		return errors.New("the file is too large for an upload")
	}
	if err = f.send(); err == nil {
		f.next, err = u.createTemp()
	}
	return err
}

// sendPart sends the part with a number. The first begins the upload, and the others wait for that.
func (f *uploadFile) sendPart(number int, part *tempfile.File) error {
	u := f.upload
	if number == 1 {
		_ = u.run(f.begin) // the context has the error
		close(f.begun)
	}
	<-f.begun
	if err := context.Cause(u.ctx); err != nil {
		return err
	}
	return f.multipart.PutPart(u.ctx, number, contentOf(part))
}

func (f *uploadFile) begin() error {
	ctx, stop := lingering(f.upload.ctx) // only the response tells what to abort
	defer stop()
	err := f.multipart.Begin(ctx)
	f.isBegun = err == nil
	return err
}

// send begins to send f.next as a part.
func (f *uploadFile) send() error {
	u := f.upload
	if err := u.awaitRoom(); err != nil {
		return err
	}
	f.parts++
	part, number := f.next, f.parts
	f.next = nil
	u.parts.Go(func() error {
		defer func() { <-u.room }()
		defer part.Close()
		return u.run(func() error { return f.sendPart(number, part) })
	})
	return nil
}

// Close ends the content. It does not wait for the server.
func (f *uploadFile) Close() error {
	if context.Cause(f.upload.ctx) != nil {
		return nil // Write or Commit returns the error
	}
	return f.upload.run(func() (err error) {
		if f.multipart != nil {
			return f.send()
		}
		temp := f.next
		f.next = nil
		f.whole, err = f.upload.keep(temp)
		return err
	})
}

func (f *uploadFile) commit(ctx context.Context) (err error) {
	if f.multipart != nil {
		err = f.multipart.Complete(ctx)
	} else {
		err = f.upload.store.Put(ctx, f.upload.address.Join(f.name), f.whole)
	}
	f.isCommitted = err == nil
	return err
}
