package startup

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/neighbours"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Start begins a run of a node over what its store holds.
type Start struct {
	Identity origins.Identity
	Found    Opening // by the store, when it was opened
	Settings syncconfig.Settings
	// TakesTrial says that Identity is that of a certificate, and replaces the names in the store of a trial.
	TakesTrial bool
	// Update runs a transaction at once. Mended is told of each record that was made anew.
	Update func(do func(session.Tx) error) error
	Mended func(key []byte)
	// Migrate runs the migrations that are due.
	Migrate func() error
}

// Started is what a run begins with.
type Started struct {
	Replica *replica.Replica // writes under the origin of this run
	Near    bool             // neighbours are synced with
	Crowded health.Problem   // why they are not, if they were to be
}

// Do repairs what a start reads and runs the migrations that are due. Then it takes a new origin, before anything else
// is written.
//
// Only the process that made an origin writes under it. A restored or copied disk must be started before it writes, so
// every copy holds a prefix of each feed, and prefixes cannot fork. A node could not tell such a disk from its own.
func (s Start) Do() (run Started, err error) {
	if err := s.mend(); err != nil {
		return run, fmt.Errorf("mend what a start reads: %w", err)
	}
	if err := s.Migrate(); err != nil {
		return run, err
	}
	err = s.Update(func(tx session.Tx) (err error) {
		if s.Settings.Neighbours {
			if run.Crowded, err = neighbours.Crowded(tx, neighbours.MaxNearOrigins); err != nil {
				return err
			}
		}
		run.Near = s.Settings.Neighbours && run.Crowded == health.Problem{}
		if s.TakesTrial {
			if err := releaseTrial(tx, s.Identity); err != nil {
				return err
			}
		}
		if _, why := s.Found.Doubt(); why != "" {
			if err := arbiter.DisownAll(tx); err != nil {
				return err
			}
		}
		origin, err := origins.Adopt(tx, s.Identity, true)
		if err != nil {
			return err
		}
		run.Replica, err = replica.Open(tx, origin)
		return err
	})
	if err != nil {
		return run, fmt.Errorf("take a new origin: %w", err)
	}
	return run, nil
}

func (s Start) mend() error {
	for {
		var key []byte
		err := s.Update(func(tx session.Tx) (err error) {
			key, err = repair.RepairBeforeStart(tx)
			return err
		})
		if err != nil || key == nil {
			return err
		}
		s.Mended(key)
	}
}
