package migrate

import (
	"cmp"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// sessionID names a session of the store. The zero value sorts before all sessions.
type sessionID struct{ space, id string }

// view reads in a transaction that writes nothing.
func (update Update) view(read func(session.Reader) error) error {
	return update(func(tx session.Tx) error { return read(tx) })
}

// host returns the [Host] of a migration that runs at the start.
func (update Update) host() Host { return Host{View: update.view, Update: update} }

// sessionsAfter lists the next [indexBatch] sessions of the store, also erased and damaged ones.
func sessionsAfter(r session.Reader, last sessionID) ([]sessionID, error) {
	var batch []sessionID
	for space, err := range replica.SpacesFrom(r, last.space) {
		if err != nil {
			return nil, err
		}
		var from []byte
		if space == last.space {
			from = session.KeyAfter(space, last.id)
		}
		for {
			id, err := session.SessionFrom(r, space, from) // also names a session whose first record is damaged
			if id == "" && err != nil {
				return nil, err
			}
			if id == "" {
				break
			}
			batch = append(batch, sessionID{space, id})
			if len(batch) == indexBatch {
				return batch, nil
			}
			from = session.KeyAfter(space, id)
		}
	}
	return batch, nil
}

// eachSessionBatch calls visit with all sessions of the store, a batch at a time. A damaged record does not hold up the
// later batches: the first such error is returned at the end.
func eachSessionBatch(h Host, visit func([]sessionID) error) error {
	var last sessionID
	var damage firstDamage
	for {
		batch, err := storeread.Value(h.View, func(r session.Reader) ([]sessionID, error) { return sessionsAfter(r, last) })
		if err != nil {
			return err
		}
		if len(batch) == 0 {
			return damage.err
		}
		if err := damage.filter(visit(batch)); err != nil {
			return err
		}
		last = batch[len(batch)-1]
	}
}

// sessionChange converts one session, and returns the number of records that it has read or written for that. If it meets a
// damaged record, what it has written until then is committed.
type sessionChange func(tx session.Tx, space, id string) (records int, err error)

// changeSessions converts all sessions. A transaction takes whole sessions until it has touched [indexBatch] records.
// Damage is returned as by [eachSessionBatch].
func changeSessions(h Host, change sessionChange) error {
	return eachSessionBatch(h, func(batch []sessionID) error {
		var damage firstDamage
		for len(batch) > 0 {
			var done int
			err := h.Update(func(tx session.Tx) error {
				done = 0
				for left := indexBatch; left > 0 && done < len(batch); done++ {
					records, err := change(tx, batch[done].space, batch[done].id)
					if err := damage.filter(err); err != nil {
						return err
					}
					left -= 1 + records
				}
				return nil
			})
			if err != nil {
				return err
			}
			batch = batch[done:]
		}
		return damage.err
	})
}

// changeSoundSessions is [changeSessions] for a change that the repair of a damaged session makes too. So it passes over
// such a session.
func changeSoundSessions(h Host, change sessionChange) error {
	return changeSessions(h, func(tx session.Tx, space, id string) (int, error) {
		records, err := change(tx, space, id)
		if errors.Is(err, session.ErrCorrupt) {
			return records, nil
		}
		return records, err
	})
}

// firstDamage keeps the first error about a damaged record.
type firstDamage struct{ err error }

// filter returns err, unless it is about a damaged record.
func (d *firstDamage) filter(err error) error {
	damage, other := storeread.SplitDamage(err)
	d.err = cmp.Or(d.err, damage)
	return other
}
