package backups

import (
	"errors"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/client"
)

func TestBackupWaitsOnlyForNotReady(t *testing.T) {
	t.Parallel()
	notReady := &client.Problem{Status: http.StatusServiceUnavailable, Code: "not_ready"}
	for _, c := range []struct {
		err        error
		wait, want time.Duration
	}{{notReady, time.Minute, time.Minute}, {notReady, 0, 0}, {io.ErrUnexpectedEOF, time.Minute, 0}, {nil, time.Minute, 0}} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			err := retryWhileNotReady(t.Context(), c.wait, nil, func() error { return c.err })
			if took := time.Since(began); !errors.Is(err, c.err) || took != c.want {
				t.Errorf("%v with a wait of %v: got %v after %v, want it after %v", c.err, c.wait, err, took, c.want)
			}
		})
	}
}
