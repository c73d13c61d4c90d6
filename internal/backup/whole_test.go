package backup_test

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

type receiver struct {
	bytes.Buffer
	whole bool
}

func (r *receiver) Whole(time.Time) { r.whole = true }

func TestReceiverLearnsOfWholeBackups(t *testing.T) {
	t.Parallel()
	s := openStore(t, t.TempDir())
	for name, c := range map[string]struct {
		head  backup.Head
		err   error
		whole bool
	}{
		"not covered": {head: backup.Head{NotCovered: []string{"a space"}}, whole: true},
		"partial":     {head: backup.Head{Partial: "behind"}},
		"aborted":     {err: context.Canceled},
	} {
		var got receiver
		err := backup.Write(t.Context(), &got, c.head, nil, func(_ context.Context, to inventory.Backup) error {
			return errors.Join(s.View(to.Store), c.err)
		})
		if !errors.Is(err, c.err) || got.whole != c.whole {
			t.Errorf("%s: whole is %v, %v", name, got.whole, err)
		}
	}
}
