package refusal_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

func TestCode(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		err   error
		code  string
		cause error
	}{
		{fmt.Errorf("open: %w", session.ErrSessionExists), "session_exists", session.ErrSessionExists},
		{&session.LimitError{Err: session.ErrBatchTooBig}, "batch_too_large", session.ErrBatchTooBig},
		{&session.LimitError{Err: session.ErrTooBig}, "too_large", session.ErrTooBig},
		{fmt.Errorf("%w: %w", refusal.ErrReadOnly, session.ErrTooBig), "read_only", refusal.ErrReadOnly},
		{errors.New("a bug"), refusal.Internal, nil},
	} {
		if code, cause := refusal.Code(c.err); code != c.code || cause != c.cause {
			t.Errorf("Code(%v) = %s, %v; want %s, %v", c.err, code, cause, c.code, c.cause)
		}
	}
}
