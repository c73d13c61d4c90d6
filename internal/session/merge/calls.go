package merge

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// noteCalls lists a message under the ids of the calls that it opened.
func (a *applier) noteCalls(id string, x *session.Put) error {
	for _, c := range session.CallsOf(x) {
		if c.ID == "" {
			continue
		}
		ids, err := session.CallersOf(a.Tx, a.Op.Space, a.Op.Session, c.ID)
		if err != nil {
			return fmt.Errorf("read calls of id %.80q: %w", c.ID, err)
		}
		if n := len(ids); n > 0 && ids[n-1] == id {
			continue
		}
		if err := session.PutCallers(a.Tx, a.Op.Space, a.Op.Session, c.ID, append(ids, id)); err != nil {
			return fmt.Errorf("store calls of id %.80q: %w", c.ID, err)
		}
	}
	return nil
}

// attach ties the result at a slot to the call that it closes, if its author
// had seen that. e is what the log holds at the slot.
func (a *applier) attach(x *session.Put, slot uint64, e *session.LogEntry) error {
	e.Caller = 0
	if x.CallOf == "" || x.Role != session.RoleTool {
		return nil
	}
	caller, ok, err := a.seen(x.CallOf)
	if err != nil || !ok || caller == slot {
		return err
	}
	e.Caller = caller
	list, err := session.ResultsAt(a.Tx, a.Op.Space, a.Op.Session, caller)
	if err != nil {
		return err
	}
	if err := a.putResults(caller, append(list, session.CallResult{Index: x.CallIndex, Slot: slot})); err != nil {
		return err
	}
	at, err := session.LogEntryAt(a.Tx, a.Op.Space, a.Op.Session, caller)
	if err != nil || at.Called {
		return err
	}
	at.Called = true
	return putEntry(a.Tx, a.Op.Space, a.Op.Session, caller, at)
}

// detach undoes attach.
func (a *applier) detach(slot uint64, e *session.LogEntry) error {
	if e.Caller == 0 {
		return nil
	}
	list, err := session.ResultsAt(a.Tx, a.Op.Space, a.Op.Session, e.Caller)
	if err != nil {
		return err
	}
	kept := slices.DeleteFunc(list, func(r session.CallResult) bool { return r.Slot == slot })
	caller := e.Caller
	e.Caller = 0
	return a.putResults(caller, kept)
}

func (a *applier) putResults(caller uint64, list []session.CallResult) error {
	b := binary.AppendUvarint(nil, uint64(len(list)))
	for _, r := range list {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(r.Index)), r.Slot)
	}
	if err := a.Tx.Put(session.ResultsKey(a.Op.Space, a.Op.Session, caller), b); err != nil {
		return fmt.Errorf("store results of slot %d of session %s: %w", caller, a.Op.Session, err)
	}
	return nil
}

func (a *applier) putLedger(tool string, l session.Ledger) error {
	a.Head.HasTools = true
	a.touch(session.RecTool, tool)
	if err := a.Tx.Put(session.NamedKey(a.Op.Space, a.Op.Session, session.RecTool, tool), l.Append(nil)); err != nil {
		return fmt.Errorf("store ledger of tool call %.80q: %w", tool, err)
	}
	return nil
}

func (a *applier) claim(x *session.Claim) error {
	l, err := session.LedgerAt(a.Tx, a.Op.Space, a.Op.Session, x.Key)
	if err != nil {
		return err
	}
	at, _ := l.Find(a.Op.Dot)
	c := session.StoredClaim{Dot: a.Op.Dot}
	if a.Op.Deps.Covers(x.Over) {
		c.Over = x.Over
	}
	return a.putLedger(x.Key, slices.Insert(l, at, c))
}

// complete notes the outcome of a claim that its author had seen.
func (a *applier) complete(x *session.Complete) error {
	claim, ok, err := session.ClaimAt(a.Tx, a.Op.Space, a.Op.Session, a.Op.Deps, x.Claim)
	if err != nil || !ok {
		return err
	}
	l, err := session.LedgerAt(a.Tx, a.Op.Space, a.Op.Session, claim.Key)
	if err != nil {
		return err
	}
	at, ok := l.Find(x.Claim)
	if !ok && a.Head.WasCleared() {
		return nil
	}
	if !ok {
		return session.MissingError(session.NamedKey(a.Op.Space, a.Op.Session, session.RecTool, claim.Key))
	}
	i, _ := slices.BinarySearchFunc(l[at].Done, a.Op.Dot, vclock.Dot.Compare)
	l[at].Done = slices.Insert(l[at].Done, i, a.Op.Dot)
	return a.putLedger(claim.Key, l)
}
