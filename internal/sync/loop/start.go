package loop

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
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

// Do repairs what a start reads and runs the migrations that are due. Then it settles under which origin the node
// writes, before anything else is written.
func (s Start) Do() (run Started, err error) {
	mended, err := s.mend()
	if err != nil {
		return run, fmt.Errorf("mend what a start reads: %w", err)
	}
	if err := migrate.AtStart(s.Update, s.Found.Foreign); err != nil {
		return run, err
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
		if s.Found.Foreign { // only now, with the ticket: that is void for the same reason
			if err := migrate.ForgetForeign(tx); err != nil {
				return err
			}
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
