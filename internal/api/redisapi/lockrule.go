package redisapi

import (
	"maps"
	"regexp"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// A lock is a string key that a client creates only because the key is absent. The client says so in one of two ways:
//
//   - It sends SET NX, SETNX or MSETNX.
//   - A script has read that the key is absent, or WATCH guards that, and the key gets a value and a deadline. Rate
//     limiters store their counts and times in the same way, so a number is no lock here.
//
// A key that the same script or transaction goes on to count with, as with INCR, is a counter and no lock. So the locks of
// a script or a transaction are known only at its end. If the core has yet to reserve them, all of it is undone, and runs
// again after the reservation. A command that is sent alone is judged before it writes.

// compoundLocks is what a script or a transaction has done that may take a lock.
type compoundLocks struct {
	looking bool                    // the client can act on what the present command reads
	before  map[string]sessionState // by name; the core must not hear of writes that are undone
	absent  map[place]bool
	created map[string]createdKey
}

type sessionState struct {
	id      string
	version vclock.Vector
}

// createdKey is a string key that was written because it was absent.
type createdKey struct {
	command int  // in the batch
	nx      bool // the command itself said so
	number  bool
	mark    int64
}

// numberForm matches a number as Lua writes it. It is too short for a random token that happens to have only digits.
var numberForm = regexp.MustCompile(`^-?\d{1,20}(\.\d{1,20})?(e[+-]\d{1,3})?$`)

// noteSession keeps the first state in which a script or a transaction saw a session.
func (w *lockWork) noteSession(name string, h *held) {
	if w.compound == nil {
		return
	}
	if _, known := w.compound.before[name]; !known {
		put(&w.compound.before, name, sessionState{h.id, h.version})
	}
}

// noteLookup notes what a command has found under a key. p is its part, and may be nil.
func (w *lockWork) noteLookup(key []byte, at place, kind string, p *part) {
	switch {
	case w.compound == nil || !w.compound.looking:
	case kind == kindNone:
		put(&w.compound.absent, at, true)
	case p.currentMark() != 0:
		put(&w.found, string(key), w.found[string(key)])
	}
}

// noteString notes that SET or one of its kin gives a key a value. isNew says that the key is absent.
func (w *lockWork) noteString(key, value []byte, isNew bool) {
	c := w.compound
	if c == nil {
		return
	}
	created, known := c.created[string(key)]
	if !known {
		if !isNew || len(c.absent) == 0 || !c.absent[placeOf(string(key))] {
			return
		}
		created.command = w.command
	}
	created.mark = lockMark(value)
	created.number = !created.nx && numberForm.Match(value)
	put(&c.created, string(key), created)
}

// noteCounter notes that a command counts with a key.
func (w *lockWork) noteCounter(key []byte) {
	if w.compound != nil {
		delete(w.compound.created, string(key))
	}
}

// beginLocks is called before a command with NX writes keys because they are absent. Outside a script and a transaction it returns
// [unreservedError] if the core has to be asked first.
func (t *txn) beginLocks(keys ...[]byte) error {
	w := &t.locks
	if w.arbiter == nil {
		return nil
	}
	created := &map[string]createdKey{}
	if w.compound != nil {
		created = &w.compound.created
	}
	for _, key := range keys {
		put(created, string(key), createdKey{command: w.command, nx: true})
	}
	if w.compound != nil {
		return nil
	}
	err := t.claimLocks(*created)
	w.taking = err == nil
	return err
}

// takeCreated is called at the end of a script or a transaction, and takes those of its new keys that are locks. It returns
// [unreservedError] if the core has to be asked first.
func (t *txn) takeCreated() error {
	if t.locks.compound == nil || len(t.locks.compound.created) == 0 {
		return nil
	}
	locks := map[string]createdKey{}
	for key, created := range t.locks.compound.created {
		if created.number {
			continue
		}
		at := placeOf(key)
		h, err := t.hold(at.session)
		if err != nil {
			return err
		}
		if t.valueKind(h.parts[at.part]) == kindString && (created.nx || t.deadline(h, at.part) != never) {
			locks[key] = created
		}
	}
	if err := t.claimLocks(locks); err != nil {
		return err
	}
	t.prepared = preparedSet{}
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		mark := locks[key].mark
		if err := t.patch([]byte(key), map[string]any{"lock": tally(mark)}, func(p *part) { p.Lock = mark }); err != nil {
			return err
		}
	}
	return nil
}
