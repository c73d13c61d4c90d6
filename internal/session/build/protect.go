package build

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

func mayHide(p *session.Protection, role string) bool {
	return modelapi.RoleFor(role) != modelapi.System && (p.Roles == nil || slices.Contains(p.Roles, role))
}

// CheckProtected refuses the ops of a protected command if one of them removes or hides a protected message.
func (w *Builder) CheckProtected(ops []session.Op) error {
	if w.Cmd.Protect == nil {
		return nil
	}
	for i := range ops {
		var err error
		if put, ok := ops[i].Body.(session.Put); ok {
			err = w.checkBranch(session.MessageID(&ops[i]), &put)
		} else if edit, ok := ops[i].Body.(session.Edit); ok {
			err = w.checkNotSystem(edit.Message)
		} else if redact, ok := ops[i].Body.(session.Redact); ok {
			err = cmp.Or(w.checkNotSystem(redact.Message), w.checkNoApproval(redact.Message))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *Builder) checkNotSystem(id string) error {
	at, ok, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, id)
	if err != nil || !ok || at.Row != nil { // no stub has a system message
		return err
	}
	role, _, err := w.roleAt(at.Slot)
	if err == nil && modelapi.RoleFor(role) == modelapi.System {
		err = fmt.Errorf("message %s has the role %s: %w", id, role, session.ErrProtected)
	}
	return err
}

// checkNoApproval refuses a client that may not decide approvals the redaction of a message that has one.
func (w *Builder) checkNoApproval(id string) error {
	if !w.Head.HasTools || mayHide(w.Cmd.Protect, modelapi.Assistant) {
		return nil
	}
	for e, err := range w.Tx.Scan(session.NamedKey(w.Cmd.Space, w.Cmd.Session, session.RecTool, id+":0"), nil, false) {
		if err != nil {
			return fmt.Errorf("scan approvals of message %s: %w", id, err)
		}
		if session.IsApprovalKey(string(e.Key)) {
			return fmt.Errorf("message %s has an approval: %w", id, session.ErrProtected)
		}
	}
	return nil
}

// roleAt returns the stored role of the message at a slot; ok is false if the slot holds no message.
func (w *Builder) roleAt(slot uint64) (role string, ok bool, err error) {
	e, err := session.LogEntryAt(w.Tx, w.Cmd.Space, w.Cmd.Session, slot)
	if err != nil || !e.Message {
		return "", false, err
	}
	op, _, err := session.OutlineAt(w.Tx, w.Cmd.Space, e.Shown)
	put, ok := op.Body.(session.Put)
	return put.Role, ok, err
}

// checkBranch refuses a new message that replaces a reply to the same parent, if that hides a protected message; see modelview/branch.go.
func (w *Builder) checkBranch(id string, put *session.Put) error {
	if w.Head.Order() == session.Chat {
		return nil
	}
	last, err := views.LastMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head)
	if err != nil || put.Parent == last {
		return err
	}
	role := modelapi.Read(session.StoredPut(put)).Role
	if role != modelapi.User && role != modelapi.Assistant {
		return nil
	}
	var parent session.Location
	if put.Parent != "" {
		var ok bool
		if parent, ok, err = session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, put.Parent); err != nil || !ok {
			return err // without an error the parent belongs to the same command
		}
	}
	line, err := w.Head.LineBelow(w.Tx, w.Cmd.Space, w.Cmd.Session, parent.Slot)
	if err != nil {
		return err
	}
	replies, err := w.repliesBySlot(line, parent.Slot)
	if err != nil {
		return err
	}
	rd := views.Read(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head)
	for _, run := range replies[parent.Slot] {
		old, op, err := rd.PutAt(run.From)
		if err == nil && old.Role == role && session.MessageID(&op) != id {
			err = w.checkHidden(replies, run)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// repliesBySlot returns the runs of the line by the slot that they reply to. If parent lies inside a run, the rest of
// that run is listed as its reply.
func (w *Builder) repliesBySlot(line conflict.Timeline, parent uint64) (map[uint64][]conflict.Run, error) {
	replies := map[uint64][]conflict.Run{}
	for _, run := range line.Runs {
		replies[run.Parent] = append(replies[run.Parent], run)
		for slot := parent + 1; run.From <= parent && slot <= run.To; slot++ {
			_, ok, err := w.roleAt(slot)
			if err != nil {
				return nil, err
			}
			if ok {
				replies[parent] = append(replies[parent], conflict.Run{From: slot, To: run.To, Parent: parent})
				break
			}
		}
	}
	return replies, nil
}

// checkHidden refuses to hide a run and all that follows it, if a protected message is among them.
func (w *Builder) checkHidden(replies map[uint64][]conflict.Run, first conflict.Run) error {
	seen := map[uint64]bool{} // by the last slot of a run; parents may form a cycle
	for todo := []conflict.Run{first}; len(todo) > 0; todo = todo[1:] {
		run := todo[0]
		if seen[run.To] {
			continue
		}
		seen[run.To] = true
		for slot := run.From; slot <= run.To; slot++ {
			role, ok, err := w.roleAt(slot)
			if err != nil {
				return err
			}
			if ok && !mayHide(w.Cmd.Protect, role) {
				return fmt.Errorf("parent: the new branch hides a message of role %.60q: %w", role, session.ErrProtected)
			}
		}
		todo = append(todo, replies[run.To]...)
	}
	return nil
}
