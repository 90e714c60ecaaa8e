package web

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"time"

	"github.com/eau2db/eau2/internal/system/task"
)

const (
	initialBackoff = 100 * time.Millisecond // doubles with each attempt
	tries          = 5                      // over 1.5 s, after a connection has failed
	busyTries      = 10                     // over 51 s, if the server says that it is overloaded or failing
	silentTries    = 2
	maxWait        = 5 * time.Minute // limits the total pause that a server may ask of a request
)

// permanentError is an error that a retry would not fix.
type permanentError struct{ error }

func (f permanentError) Unwrap() error { return f.error }

func isPermanent(err error) bool { return errors.As(err, new(permanentError)) }

// statusError is a response without the file.
type statusError struct {
	error
	status int
	code   string        // S3's error code
	after  time.Duration // the pause that the server asks for, or 0
}

func (e *statusError) Unwrap() error { return e.error }

// byStatus returns the error for a response with a status and a header, which may be nil.
func byStatus(status int, header http.Header, err error) *statusError {
	if status == http.StatusNotFound {
		err = fmt.Errorf("%w (%v)", fs.ErrNotExist, err)
	}
	return &statusError{error: err, status: status, after: retryAfter(header)}
}

// statusOf returns the status of the response that err is about, or 0.
func statusOf(err error) int {
	if e, ok := errors.AsType[*statusError](err); ok {
		return e.status
	}
	return 0
}

// retryAfter reads Retry-After: seconds, or a date by the clock of the server (RFC 9110, 10.2.3).
func retryAfter(header http.Header) time.Duration {
	text := header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil || errors.Is(err, strconv.ErrRange) {
		return time.Duration(seconds) * time.Second
	}
	then, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	now, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return max(then.Sub(now), 0)
}

// triesAfter returns how many attempts an error allows, and the minimum backoff before the next.
func triesAfter(err error) (n int, pause time.Duration) {
	e, answered := errors.AsType[*statusError](err)
	switch {
	case isPermanent(err), errors.As(err, new(*tls.CertificateVerificationError)):
		return 1, 0
	case errors.Is(err, errSilent):
		return silentTries, 0
	case !answered, e.status == http.StatusAccepted && e.after == 0: // the file may still be being generated
		return tries, 0
	case e.status >= 500 && e.status != http.StatusNotImplemented, e.status == http.StatusTooManyRequests,
		e.status == http.StatusRequestTimeout, e.status == http.StatusAccepted:
		return busyTries, e.after
	}
	switch e.code { // S3 sends these with the status 400, or with 200 at the end of an upload
	case "RequestTimeout", "InternalError", "ServiceUnavailable", "SlowDown",
		"Throttling", "ThrottlingException", "RequestThrottled", "RequestLimitExceeded":
		return busyTries, e.after
	case "BadDigest", "IncompleteBody": // the body was damaged on its way
		return tries, 0
	}
	return 1, 0
}

// retry calls try until it succeeds or fails permanently, with exponential backoff.
func retry(ctx context.Context, try func() error) error {
	var waited time.Duration
	for n := 1; ; n++ {
		err := plain(try())
		most, asked := triesAfter(err)
		if err == nil || n >= most {
			return err
		}
		if asked > maxWait-waited {
			return fmt.Errorf("%w, and asks to try again after %v", err, asked.Round(time.Second))
		}
		pause := initialBackoff << (n - 1)
		pause = max(pause, asked) + rand.N(pause/4) // jitter, so that parallel requests do not retry together
		waited += pause
		if !task.Sleep(ctx, pause) {
			return context.Cause(ctx)
		}
	}
}

// isDial reports whether err says that no connection was made.
func isDial(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

// plain returns the error of a request as a message for users, without any URL, which may have a
// secret.
func plain(err error) error {
	// A permanentError around that of a request has a message of its own, and stays.
	if request, ok := errors.AsType[*url.Error](err); ok && (!isPermanent(err) || isPermanent(request.Err)) {
		err = request.Err
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF): // readers would take it for the end of the file
		return errors.New("the answer broke off")
	case errors.Is(err, os.ErrDeadlineExceeded) && !isDial(err):
		return errSilent
	}
	return err
}
