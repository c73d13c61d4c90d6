package repair

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrNoRepair says that a damaged record is of a kind that is not repaired.
var ErrNoRepair = errors.New("this kind of record is not repaired in place; " +
	"move the data directory away and start again: what the core holds is fetched, under a new origin")

// Plan says how to repair a damaged record: fetch an op from another node ([RestoreOp]), rebuild a session
// ([RebuildSession]), or remake the record from other records of this store ([Remake]).
type Plan struct {
	Op             *protocol.OpAsk
	Space, Session string // of the session to rebuild
	Remake         bool
}

// PlanFor decides how to repair the damaged record at key. It returns [ErrNoRepair] for a record that nothing can
// restore, such as the evidence of a fork.
func PlanFor(key []byte) (Plan, error) {
	if how, _ := remakeMethodOf(key); how != noRemake {
		return Plan{Remake: true}, nil
	}
	kind, rest, _ := bytes.Cut(key, []byte("/"))
	parts := bytes.SplitN(rest, []byte{0}, 3)
	switch {
	case len(parts) < 3:
		return Plan{}, ErrNoRepair
	case string(kind) == "o" && len(parts[2]) == 8:
		f := protocol.Feed{Space: string(parts[0]), Origin: vclock.Origin(parts[1])}
		return Plan{Op: &protocol.OpAsk{Feed: f, Seq: vclock.Seq(binary.BigEndian.Uint64(parts[2]))}}, nil
	case string(kind) == "s":
		return Plan{Space: string(parts[0]), Session: string(parts[1])}, nil
	default:
		return Plan{}, ErrNoRepair
	}
}
