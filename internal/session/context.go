package session

import (
	"math"

	"github.com/causeway-sync/causeway/conflict"
)

// ContextLeaves is the stored form of a session's context: its registers, counters and sets by path.
type ContextLeaves struct {
	Registers map[string]conflict.Register
	Counters  map[string]conflict.Counter
	Sets      map[string]conflict.Set
}

// LeavesAt reads the whole context.
func LeavesAt(r Reader, space, session string, m *Head) (ContextLeaves, error) {
	var l ContextLeaves
	var err error
	if m.HasRegisters {
		if l.Registers, err = ScanNamed(r, space, session, RecRegister, conflict.DecodeRegister); err != nil {
			return ContextLeaves{}, err
		}
	}
	if m.HasCounters {
		if l.Counters, err = ScanNamed(r, space, session, RecCounter, conflict.DecodeCounter); err != nil {
			return ContextLeaves{}, err
		}
	}
	if m.HasSets {
		if l.Sets, err = ScanNamed(r, space, session, RecSet, conflict.DecodeSet); err != nil {
			return ContextLeaves{}, err
		}
	}
	return l, nil
}

// AddClamped returns a+b, clamped to the range of int64.
func AddClamped(a, b int64) int64 {
	switch {
	case b > 0 && a > math.MaxInt64-b:
		return math.MaxInt64
	case b < 0 && a < math.MinInt64-b:
		return math.MinInt64
	}
	return a + b
}
