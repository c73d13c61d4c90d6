package admission

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
)

// ClassOf decides how full the disk may be for a command. It goes by what the command does, so it holds for every way in.
//
// A command that erases a session makes room, and gets the most. One that only removes something from a session, or
// lets it expire, frees nothing at once. Applications send these all day, so they must not use up what is kept for
// erasures. Everything else stops at the reserve.
func ClassOf(do session.Action) store.Class {
	switch do := do.(type) {
	case session.EraseSession, session.ClearSession, session.ClearLate, session.EraseLabel, session.EraseDue:
		return store.Erase
	case session.ExpireSession, session.RedactMessage, session.CarryLate:
		return store.Sync
	case session.PatchContext:
		if onlyRemoves(do.Patch) {
			return store.Sync
		}
	case session.OpenSession, session.Import, session.Move, session.Append, session.EditMessage, session.AdjustContext,
		session.EditText, session.ClaimTool, session.CompleteTool, session.SetExpiry, session.Checkpoint, session.PatchLabels,
		session.RecordApproval:
	}
	return store.Intake
}

// onlyRemoves reports whether all values of a JSON merge patch are null.
func onlyRemoves(patch []byte) bool {
	var members map[string]any
	return bytes.Contains(patch, []byte("null")) && json.Unmarshal(patch, &members) == nil && allNull(members)
}

func allNull(members map[string]any) bool {
	for _, value := range members {
		if inner, _ := value.(map[string]any); value != nil && !allNull(inner) {
			return false
		}
	}
	return len(members) > 0
}

// RoomFor returns an error if the disk is too full for a client's write of a class.
func (a *Controller) RoomFor(class store.Class) error {
	err := Refusal(a.store.Refusal(class))
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil && class == store.Intake {
		err = a.diskFull() // it lasts a little longer than the store's refusal, so that writes do not come and go
	}
	if err != nil {
		a.reserved++
	}
	return err
}

// WithRoom calls do with a transaction that refuses the commands for which the disk is too full. If one is refused,
// so is the whole transaction: its removals may have been meant to make way for what it adds.
func (a *Controller) WithRoom(w writes.Writing, do func(writes.Writing) error) error {
	r := &roomWriting{Writing: w, room: a}
	if err := do(r); r.refused == nil {
		return err
	}
	return r.refused
}

type roomWriting struct {
	writes.Writing
	room    *Controller
	opened  string // the session that the last command opened by clearing the one before it
	refused error
}

func (r *roomWriting) Write(cmd session.Command) (writes.Answer, error) {
	class := ClassOf(cmd.Do)
	if _, expires := cmd.Do.(session.SetExpiry); expires && cmd.Session == r.opened {
		class = store.Erase // DEL of Redis clears a session, and lets the empty one expire
	}
	if r.refused == nil {
		r.refused = r.room.RoomFor(class)
	}
	if r.refused != nil {
		return writes.Answer{}, fmt.Errorf("session %s: %w", cmd.Session, r.refused)
	}
	a, err := r.Writing.Write(cmd)
	r.opened = ""
	if _, clears := cmd.Do.(session.ClearSession); clears && err == nil && len(a.Ops) > 0 {
		r.opened = a.Ops[len(a.Ops)-1].Session
	}
	return a, err
}

// besideErasures is how many bytes of ops may come in with an erasure when the disk is too full for syncing. A feed is
// taken in order, so the ops before an erasure cannot be left out.
const besideErasures = 256 << 10

// ClassOfFrames decides how full the disk may be for ops of other nodes that come in one commit.
func (a *Controller) ClassOfFrames(frames []*protocol.Frame) store.Class {
	if a.store.Admits(store.Intake) {
		return store.Sync // no need to look
	}
	size, erases := 0, len(frames) == 0 // without frames a core node only notes how far it has read a stream
	for _, f := range frames {
		for i := range f.Entries {
			size += len(f.Entries[i].Bytes)
			if size > besideErasures {
				return store.Sync
			}
			op, err := session.DecodeOp(f.Entries[i].Bytes) // what is wrong with an op is for the replica to say
			_, request := op.Body.(session.LabelErasure)
			_, removes := op.Body.(session.Remove)
			if _, is := op.Body.(session.Erase); (is || request || removes) && err == nil {
				erases = true
			}
		}
	}
	if erases {
		return store.Erase
	}
	return store.Sync
}

// classes maps what the store refuses to what the API says.
var classes = []struct{ store, api error }{
	{store.ErrReserve, refusal.ErrDiskReserve},
	{store.ErrShort, refusal.ErrReadOnly},
	{store.ErrFailed, refusal.ErrReadOnly},
	{store.ErrClosed, refusal.ErrUnavailable},
	{store.ErrTooBig, session.ErrTooBig},
}

// Refusal converts an error of the store to the one that the API gives. Other errors stay as they are.
func Refusal(err error) error {
	for _, c := range classes {
		if errors.Is(err, c.store) && !errors.Is(err, c.api) { // it may have been converted before
			return fmt.Errorf("%w: %w", c.api, err)
		}
	}
	return err
}
