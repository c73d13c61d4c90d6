package session

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// Protection restricts a [Command] whose client may not remove anything. [Author] returns [ErrProtected] if the command
//   - edits or redacts a system message,
//   - replaces a branch that holds a system message or a message of a role outside Roles, or
//   - is about another session than the present one of its name.
//
// A protected import obeys the state of the session like any other write.
type Protection struct {
	Roles []string // of the messages that a new branch may hide; nil: all but system messages
}

func (p *Protection) mayHide(role string) bool {
	return modelapi.RoleFor(role) != modelapi.System && (p.Roles == nil || slices.Contains(p.Roles, role))
}

// checkPresent refuses a protected command about an earlier or a later session of a name. A session that is over is
// left to the usual checks: the name may have moved on since the client located it.
func (cmd *Command) checkPresent(r Reader) error {
	if cmd.Protect == nil {
		return nil
	}
	name, generation := NameOf(cmd.Session)
	newest, err := newestAt(r, cmd.Space, SessionOf(name, 0))
	if err != nil || generation == newest {
		return err
	}
	m, err := metaAt(r, cmd.Space, cmd.Session)
	if err != nil || m != nil && (m.gone() || m.expired()) {
		return err
	}
	return fmt.Errorf("%s is not the present session of its name: %w", cmd.Session, ErrProtected)
}

// checkProtected refuses the ops of a protected command if one of them removes or hides a protected message.
func (w *author) checkProtected(ops []Op) error {
	if w.cmd.Protect == nil {
		return nil
	}
	for i := range ops {
		var err error
		if put, ok := ops[i].Body.(Put); ok {
			err = w.checkBranch(MessageID(&ops[i]), &put)
		} else if edit, ok := ops[i].Body.(Edit); ok {
			err = w.checkNotSystem(edit.Message)
		} else if redact, ok := ops[i].Body.(Redact); ok {
			err = w.checkNotSystem(redact.Message)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *author) checkNotSystem(id string) error {
	at, ok, err := locate(w.tx, w.cmd.Space, w.cmd.Session, w.m, id)
	if err != nil || !ok || at.row != nil { // no stub has a message of the system
		return err
	}
	role, _, err := w.roleAt(at.slot)
	if err == nil && modelapi.RoleFor(role) == modelapi.System {
		err = fmt.Errorf("message %s has the role %s: %w", id, role, ErrProtected)
	}
	return err
}

// roleAt returns the stored role of the message at a slot; ok is false if the slot holds no message.
func (w *author) roleAt(slot uint64) (role string, ok bool, err error) {
	e, err := entryAt(w.tx, w.cmd.Space, w.cmd.Session, slot)
	if err != nil || !e.message {
		return "", false, err
	}
	op, _, err := outlineAt(w.tx, w.cmd.Space, e.shown)
	put, ok := op.Body.(Put)
	return put.Role, ok, err
}

// checkBranch refuses a new message that replaces a reply to the same parent, if that hides a protected message; see
// [thought].
func (w *author) checkBranch(id string, put *Put) error {
	if w.m.order() == Chat {
		return nil
	}
	last, err := lastMessage(w.tx, w.cmd.Space, w.cmd.Session, w.m)
	if err != nil || put.Parent == last {
		return err
	}
	role := modelapi.Read(storedPut(put)).Role
	if role != modelapi.User && role != modelapi.Assistant {
		return nil
	}
	var parent located
	if put.Parent != "" {
		var ok bool
		if parent, ok, err = locate(w.tx, w.cmd.Space, w.cmd.Session, w.m, put.Parent); err != nil || !ok {
			return err // without an error the parent belongs to the same command
		}
	}
	line, err := w.m.wholeLine(w.tx, w.cmd.Space, w.cmd.Session)
	if err != nil {
		return err
	}
	replies, err := w.repliesBySlot(line, parent.slot)
	if err != nil {
		return err
	}
	rd := reading{r: w.tx, space: w.cmd.Space, session: w.cmd.Session, m: w.m}
	for _, run := range replies[parent.slot] {
		old, op, err := rd.put(run.From)
		if err == nil && old.Role == role && MessageID(&op) != id {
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
func (w *author) repliesBySlot(line conflict.Timeline, parent uint64) (map[uint64][]conflict.Run, error) {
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
func (w *author) checkHidden(replies map[uint64][]conflict.Run, first conflict.Run) error {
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
			if ok && !w.cmd.Protect.mayHide(role) {
				return fmt.Errorf("parent: the new branch hides a message of role %.60q: %w", role, ErrProtected)
			}
		}
		todo = append(todo, replies[run.To]...)
	}
	return nil
}

// protectedAfter returns the stamp that an imported message must follow; after is that of its parent. The messages
// of a protected import follow all that the session has. A backdated one would sort before the reply that it replaces:
// the conversation would go on below that reply, and all of it would be hidden.
func (im *importer) protectedAfter(after clocksync.Stamp) clocksync.Stamp {
	if im.cmd.Protect == nil {
		return after
	}
	if im.m.messages > 0 {
		after = later(after, im.m.latest)
	}
	for _, op := range slices.Backward(im.ops) {
		if _, puts := op.Body.(Put); puts {
			return later(after, op.Stamp)
		}
	}
	return after
}

// checkProtectedImport refuses a protected import that would write what an ordinary command could not.
func (im *importer) checkProtectedImport() error {
	if im.cmd.Protect == nil || len(im.ops) == 0 || !im.m.opened() {
		return nil
	}
	if err := im.m.refusal(); err != nil {
		return err
	}
	if state, _ := im.m.life.Shown(); state == Ended {
		return ErrSessionEnded
	}
	return im.checkProtected(im.ops)
}
