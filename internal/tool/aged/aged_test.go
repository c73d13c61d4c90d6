package aged_test

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/tool/aged"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// The package writes the records by itself, so the replica has to judge their layout.
func TestReplicaReadsWhatFillWrote(t *testing.T) {
	const shops, starts = 5, 4010
	dir := t.TempDir()
	if err := aged.Fill(dir, shops, starts); err != nil {
		t.Fatal(err)
	}
	s, err := store.Open(store.CoreOptions(filepath.Join(dir, inventory.CoreStore)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	err = s.Prepare(func(tx session.Tx) error {
		spaces, err := replica.Spaces(tx)
		if err != nil || len(spaces) != shops {
			t.Errorf("Spaces = %v, %v, want %d spaces", spaces, err, shops)
		}
		last := aged.Space(shops - 1)
		heads, err := replica.Heads(tx, last)
		if err != nil || len(heads) != 1+starts || heads[1].Head.Seq != aged.OpsPerFeed {
			t.Fatalf("Heads(%s) = %d heads, %v, want that of the checkpoints and %d at op %d", last, len(heads), err, starts, aged.OpsPerFeed)
		}
		due, err := sweep.Checkpoints(tx, "core-1", sweep.Changed{Space: last}, session.WideVersion, uint64(time.Now().UnixMilli()))
		if err != nil || len(due) > 0 {
			t.Errorf("%d checkpoints are due, %v", len(due), err)
		}
		_, differing, err := replica.Differing(tx, last)
		if want := 1 + starts%session.WideVersion; err != nil || len(differing) != want {
			t.Errorf("%d feeds differ from the baseline, %v, want %d", len(differing), err, want)
		}
		totals, err := replica.Count(tx, last)
		if want := (replica.Totals{Ops: starts*aged.OpsPerFeed + uint64(heads[0].Head.Seq)}); totals != want {
			t.Errorf("Count(%s) = %+v, want %+v", last, totals, want)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
