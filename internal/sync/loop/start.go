package loop

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Start begins a run of a node over what its store holds.
type Start struct {
	Identity drive.Identity
	Found    drive.Opening // by the store, when it was opened
	Settings syncconfig.Settings
	// Update runs a transaction at once. Mended is told of each record that was made anew.
	Update func(do func(session.Tx) error) error
	Mended func(key []byte)
}

// Started is what a run begins with.
type Started struct {
	Replica *replica.Replica // writes under the origin of this run
	Near    bool             // neighbours are synced with
	Crowded drive.Problem    // why they are not, if they were to be
	Ticket  drive.Ticket     // with which the run may go back to the origin of the one before
}

// Do repairs what a start reads, then settles under which origin the node writes, before
// anything else is written.
func (s Start) Do() (run Started, err error) {
	mended, err := s.mend()
	if err != nil {
		return run, fmt.Errorf("mend what a start reads: %w", err)
	}
	if s.Found.Foreign {
		if err := s.Update(drive.LookAgain); err != nil {
			return run, fmt.Errorf("find what an earlier version wrote: %w", err)
		}
	}
	if err := s.apply(); err != nil {
		return run, fmt.Errorf("apply what an earlier version could not: %w", err)
	}
	if err := s.label(); err != nil {
		return run, fmt.Errorf("list sessions by their labels: %w", err)
	}
	doubt, _ := s.Found.Doubt()
	err = s.Update(func(tx session.Tx) (err error) {
		if s.Settings.Neighbours {
			if run.Crowded, err = drive.Crowded(tx, drive.MaxNearOrigins); err != nil {
				return err
			}
		}
		run.Near = s.Settings.Neighbours && run.Crowded == drive.Problem{}
		shares, err := drive.Shares(tx, run.Near)
		if err != nil {
			return err
		}
		overtakes, err := drive.Overtakes(tx)
		if err != nil {
			return err
		}
		if run.Ticket, err = drive.TakeTicket(tx); err != nil {
			return err
		}
		origin, err := drive.Adopt(tx, s.Identity, doubt != drive.Problem{} || shares || overtakes)
		if err != nil {
			return err
		}
		if err := drive.Upgrade(tx); err != nil {
			return err
		}
		run.Replica, err = replica.Open(tx, origin)
		return err
	})
	if err != nil {
		return run, fmt.Errorf("adopt origin: %w", err)
	}
	if mended || s.Found.Foreign || doubt != (drive.Problem{}) { // the store may not be as the last run left it
		run.Ticket = drive.Ticket{}
	}
	return run, nil
}

// label lists sessions by their labels after an upgrade. Where something is damaged it is repaired
// first: the next start tries again.
func (s Start) label() error {
	var at, next drive.Labelling
	for done := false; !done; at = next {
		err := s.Update(func(tx session.Tx) (err error) {
			next, done, err = at.Go(tx)
			return err
		})
		if errors.Is(err, session.ErrCorrupt) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s Start) mend() (mended bool, err error) {
	for ; ; mended = true {
		var key []byte
		err := s.Update(func(tx session.Tx) (err error) {
			key, err = drive.MendStart(tx)
			return err
		})
		if err != nil || key == nil {
			return mended, err
		}
		s.Mended(key)
	}
}

// apply builds each session again that has ops which the version before did not know, and merges the
// retries that it took for separate writes.
// Where something is damaged it is repaired first: the next start tries again.
func (s Start) apply() error {
	var due []drive.Repair
	var retried []protocol.FeedSeq
	var looked bool
	damage := s.Update(func(tx session.Tx) (err error) {
		if due, looked, err = drive.Unapplied(tx); looked {
			return err
		}
		var more error
		retried, more = drive.Retried(tx)
		return errors.Join(err, more)
	})
	if looked || damage != nil && !errors.Is(damage, session.ErrCorrupt) {
		return damage
	}
	var steps []func(session.Tx) error
	for _, d := range due {
		steps = append(steps, func(tx session.Tx) error { return drive.RebuildSession(tx, d.Space, d.Session) })
	}
	for _, op := range retried {
		steps = append(steps, func(tx session.Tx) error {
			return session.MergeRetried(tx, op.Space, vclock.Dot{Origin: op.Origin, Seq: op.Seq})
		})
	}
	for _, step := range steps {
		err := s.Update(step)
		if err != nil && !errors.Is(err, session.ErrCorrupt) {
			return err
		}
		damage = errors.Join(damage, err)
	}
	if damage != nil {
		return nil
	}
	return s.Update(drive.Applied)
}
