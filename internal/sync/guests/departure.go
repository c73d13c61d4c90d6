package guests

import (
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// DepartureHost is an edge as its [Departure] sees it. HandOverCalls, FilesSent and Delete block.
type DepartureHost interface {
	View(read func(session.Reader) error) error
	// WithCarrier calls do with the edge's carrier, and with [uplink.Uplink.Settled] for a space.
	WithCarrier(space string, do func(c *Carrier, settled bool))
	// Stored reports whether enough core stores are known to hold an op.
	Stored(space string, op vclock.Dot) bool
	// HandOverCalls is [arbiter.Edge.EndVisit].
	HandOverCalls(space string) (bool, error)
	// FilesSent reports whether enough core nodes have the files of a space.
	FilesSent(space string) (bool, error)
	// Delete deletes the files and the records of a space, unless check returns an error in the commit.
	Delete(space string, check func(session.Reader) error) error
}

// Departure deletes the copies that are left from visits. A copy goes only when the core has all its ops and files, and decides
// its open calls. So an edge that is cut off keeps the copy. The node calls [Departure.Next] again and again.
type Departure struct {
	Host DepartureHost
	last string // the space that Next has tried
}

// errChanged refuses the deletion of a copy that the core has not confirmed as it is now.
var errChanged = errors.New("the copy has changed")

// Next tries to delete one copy, and returns its space if it is gone. The copies take turns, so that none holds up the others.
func (d *Departure) Next() (deleted string, _ error) {
	var ended []string
	d.Host.WithCarrier("", func(c *Carrier, _ bool) { ended = c.guests.Ended() })
	if len(ended) == 0 {
		return "", nil
	}
	d.last = ended[max(slices.IndexFunc(ended, func(space string) bool { return space > d.last }), 0)]
	gone, err := d.deleteIfSent(d.last)
	if err != nil {
		return "", fmt.Errorf("end the visit of space %s: %w", d.last, err)
	}
	if !gone {
		return "", nil
	}
	return d.last, nil
}

func (d *Departure) deleteIfSent(space string) (deleted bool, _ error) {
	ready := false
	d.Host.WithCarrier(space, func(c *Carrier, settled bool) {
		ready = settled
		c.guests.Watch(space)
	})
	if !ready {
		return false, nil
	}
	readHeads := func(r session.Reader) (vclock.Vector, error) { return replica.Vector(r, space) }
	held, err := storeread.Value(d.Host.View, readHeads)
	if err != nil || !backlog.HoldsAll(space, held, d.Host.Stored) {
		return false, err
	}
	if handed, err := d.Host.HandOverCalls(space); !handed || err != nil {
		return false, err
	}
	if sent, err := d.Host.FilesSent(space); !sent || err != nil {
		return false, err
	}

	d.Host.WithCarrier(space, func(c *Carrier, settled bool) {
		ready = settled && backlog.HoldsAll(space, held, d.Host.Stored) && c.guests.BeginDeletion(space)
	})
	if !ready {
		return false, nil
	}
	err = d.Host.Delete(space, func(r session.Reader) error {
		now, err := readHeads(r)
		if err == nil && !held.Includes(now) {
			return errChanged
		}
		return err
	})
	d.Host.WithCarrier(space, func(c *Carrier, _ bool) {
		c.guests.EndDeletion(err == nil)
		c.run()
	})
	if errors.Is(err, errChanged) {
		return false, nil
	}
	return err == nil, err
}
