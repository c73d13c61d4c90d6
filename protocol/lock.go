package protocol

import (
	"cmp"

	"github.com/causeway-sync/causeway/vclock"
)

// LockAsk is the part of a [ClaimAsk] that only [AskLock] has. The ask's By names one command of a client.
type LockAsk struct {
	Step    LockStep
	Version string // of the key's session at the asker, as [vclock.Vector.String] gives it
	Origin  string // under which the asker writes
	Span    uint64 // milliseconds until the key's deadline; 0 if it has none
	Mark    uint64 // a checksum of the key's value
	// Waits says, with [LockCancel], that a client of the asker keeps trying for the key, and asks for a turn. Mark is 0 if the
	// key is free at the asker.
	Waits bool
}

// LockStep is what a node asks about a lock. Numbers are on the wire and never change meaning.
type LockStep uint8

// The steps.
const (
	LockReserve LockStep = 1 // the key is free at the asker, which wants to write it
	LockConfirm LockStep = 2 // the asker has written the key that it reserved
	LockCancel  LockStep = 3 // the asker will not write the key that it reserved
	LockRenew   LockStep = 4 // the asker has changed the key's deadline
)

func checkLockAsk(m ClaimAsk) error {
	if m.Kind != AskLock {
		return nil
	}
	_, err := vclock.ParseRecord(m.Lock.Version)
	return cmp.Or(need(m.Lock.Step >= LockReserve && m.Lock.Step <= LockRenew, "step"),
		most(len(m.Lock.Version), MaxHeadsBytes, "version"), need(err == nil, "version"),
		plainText(m.Lock.Origin, maxDotBytes, "origin"), need(m.Lock.Span <= maxMillis, "span"))
}
