package author

import (
	"cmp"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// Func is the type of [Run].
type Func func(session.Tx, build.Env, session.Command) (session.Written, error)

// Run carries out a client's command: it checks it against the session as
// this replica sees it, makes the ops and hands them to env.Emit one by one,
// each after the one before is applied. A refused command has written nothing:
// all checks come before the first Emit.
//
// The checks in their order: form and size (ErrInvalid, ErrTooBig); erased
// (ErrSessionErased, except for the retry of the erasure); an idempotency key that is known (the first answer
// again, or ErrKeyReused); existence (ErrNoSession, ErrSessionExists,
// ErrSessionExpired); IfMatch (ErrVersionMoved); lifecycle (ErrSessionEnded,
// ErrIllegalMove); then what the action itself needs.
func Run(tx session.Tx, env build.Env, cmd session.Command) (session.Written, error) {
	patch, err := session.CheckCommand(&cmd)
	if err == nil {
		err = checkPresent(&cmd, tx)
	}
	if err != nil {
		return session.Written{}, err
	}
	m, err := session.HeadAt(tx, cmd.Space, cmd.Session)
	if err == nil && cmd.ByName {
		cmd.Session, m, err = session.Continuation(tx, cmd.Space, cmd.Session, m)
	}
	if err == nil {
		err = checkStale(tx, env, &cmd, m)
	}
	if err != nil {
		return session.Written{}, err
	}
	if do, opens := cmd.Do.(session.OpenSession); opens && do.Renew {
		return openAgain(tx, env, cmd, m, &do)
	}
	if _, clears := cmd.Do.(session.ClearSession); clears {
		return clearSession(tx, env, cmd, m)
	}
	if _, carries := cmd.Do.(session.CarryLate); carries {
		return carryLate(tx, env, cmd, m)
	}
	if do, due := cmd.Do.(session.EraseDue); due {
		return erase.Due(tx, env, cmd.Space, do)
	}
	if written, known, err := erase.Replay(tx, &cmd); known || err != nil {
		return written, err
	}
	if m != nil && erase.ErasesEarlier(&cmd) {
		return erase.Name(tx, env, new(cmd), m)
	}
	if m != nil && m.Gone() && !build.ClearsLate(&cmd, m) {
		return session.Written{}, session.ErrSessionErased
	}
	if _, expires := cmd.Do.(session.ExpireSession); expires && m != nil && m.HasTools && cmd.Said == nil {
		return expireWithApprovals(tx, env, cmd, m)
	}
	if do, ok := cmd.Do.(session.Import); ok {
		return transfer.Import(tx, env, new(cmd), new(do), m)
	}
	if cleared, err := transfer.IsClearedText(tx, &cmd, m); err != nil {
		return session.Written{}, err
	} else if cleared {
		written := session.Written{Version: m.Vector}
		err := sealVersion(&written, tx, &cmd, m)
		return written, err
	}
	return authorOnce(tx, env, cmd, m, patch)
}

// authorOnce carries out a command unless its idempotency key is known. patch is what [session.CheckCommand] gave.
func authorOnce(tx session.Tx, env build.Env, cmd session.Command, m *session.Head, patch *session.ParsedPatch) (session.Written, error) {
	if cmd.Said != nil && cmd.Said.Op != "" {
		cmd.Key, cmd.Request = session.ImportedPrefix+cmd.Said.Op, session.Digest{}
	}
	if err := useKeys(&session.Source{Reader: tx, Space: cmd.Space, Session: cmd.Session, Head: m}, env, &cmd); err != nil {
		return session.Written{}, err
	}
	written, known, partly, err := build.Replay(tx, &cmd, m)
	if known && err == nil {
		if err = texts.Replay(tx, &cmd, m, &written); err == nil {
			err = sealVersion(&written, tx, &cmd, m)
		}
	}
	if known || err != nil {
		return written, err
	}
	if partly {
		cmd.IfMatch = nil // it held at the node that took the command first
	}
	if m == nil {
		m = &session.Head{}
	}
	if do, erases := cmd.Do.(session.EraseLabel); erases {
		return erase.Label(tx, env, &cmd, m, do)
	}
	if err := build.Admit(m, &cmd); err != nil {
		return session.Written{}, err
	}
	w := author{Tx: tx, Head: m, Cmd: &cmd, parsed: patch, again: partly, now: time.UnixMilli(int64(env.Wall)).UTC()}
	w.editor = texts.NewEditor(tx, m, &cmd, env.Texts, env.Next().Origin)
	if _, dated := cmd.Do.(session.SetExpiry); dated {
		if w.present, err = build.StampAfter(env, m.Latest); err != nil {
			return session.Written{}, err
		}
	}
	bodies, err := w.bodies()
	if err != nil {
		return session.Written{}, err
	}
	if w.found.Seq != 0 {
		return build.Replayed(tx, cmd.Space, session.KeyedCommand{First: w.found, Count: 1})
	}
	ops, err := w.Ops(env, bodies)
	if err == nil {
		err = cmp.Or(w.CheckProtected(ops), w.checkPins(ops))
	}
	if err != nil {
		return session.Written{}, err
	}
	w.keepWaitingTime(ops)
	if err := env.Contexts.Admit(tx, cmd.Space, cmd.Session, m, ops); err != nil {
		return session.Written{}, err
	}
	if written, err = w.Emit(env, ops); err != nil {
		return written, err
	}
	written.Others = w.editor.Others
	if err := w.editor.Finish(written.Ops); err != nil {
		return written, err
	}
	return written, sealVersion(&written, tx, &cmd, m)
}

// author makes the bodies of a command's ops.
type author struct {
	build.Builder
	now   time.Time // the node's time, for the deadlines of approvals
	again bool      // a part of the command is here already

	present clocksync.Stamp      // for SetExpiry: the node's time
	parsed  *session.ParsedPatch // for PatchContext: the patch

	editor texts.Editor // for EditText
	found  vclock.Dot   // an existing op that answers the command
}

func (w *author) bodies() ([]session.Body, error) {
	switch do := w.Cmd.Do.(type) {
	case session.OpenSession:
		x, err := opening(w.Tx, w.Cmd.Space, &do)
		return one(x), err
	case session.Move:
		return w.move(do.To)
	case session.Append:
		if rw := w.Cmd.Rewrite; rw != nil && rw.Plan != nil {
			return w.appendPlanned(do.Messages, rw.Plan)
		}
		return w.appendMessages(do.Messages)
	case session.EditMessage:
		return w.edit(do)
	case session.RedactMessage:
		id, err := w.redactable(do.ID)
		return one(session.Redact{Message: id}), err
	case session.PatchContext:
		return w.patch()
	case session.AdjustContext:
		return w.adjust(do.Changes)
	case session.EditText:
		bodies, err := w.editor.Edit(&do)
		w.Follows = w.editor.Follows
		return bodies, err
	case session.ClaimTool:
		return w.claimTool(&do)
	case session.CompleteTool:
		return w.completeTool(&do)
	case session.RecordApproval:
		return w.recordApproval(&do)
	case session.ExpireSession:
		return one(session.Expire{}), nil
	case session.SetExpiry:
		return one(deadlineFor(&do, w.present)), nil
	case session.EraseSession:
		return one(session.Erase{Forget: do.Forget, Cleared: do.Cleared, Request: do.Request}), nil
	case session.ClearLate:
		if !w.Head.Forgotten {
			return nil, nil
		}
		return one(session.Erase{Forget: true}), nil
	case session.Checkpoint:
		return w.takeCheckpoint(do)
	case session.PatchLabels:
		if session.IsAdding(do) {
			return w.addLabels(do.Set)
		}
		allowed, err := w.keepLabelsOfUnseenQuestions(do)
		if err != nil {
			return nil, err
		}
		return w.patchLabels(allowed)
	case session.Import, session.ClearSession, session.CarryLate, session.EraseLabel, session.EraseDue: // Run and authorOnce handle these
	}
	panic("session: action of no known type")
}

// addLabels sets those of the labels that the session has never had.
func (w *author) addLabels(labels map[string]string) ([]session.Body, error) {
	fresh, err := session.NewLabels(w.Tx, w.Cmd.Space, w.Cmd.Session, labels)
	if err != nil {
		return nil, err
	}
	return w.patchLabels(session.AddingLabels(fresh))
}

func one(body session.Body) []session.Body { return []session.Body{body} }

// openAgain opens a name whose session may be over. An expired session is used again if that is possible. Otherwise the next
// generation of the name is opened. A retry gets its first answer, as long as that is kept.
func openAgain(tx session.Tx, env build.Env, cmd session.Command, m *session.Head, do *session.OpenSession) (session.Written, error) {
	for m != nil && (m.Gone() || m.Expired()) {
		known, err := views.KnownKey(tx, cmd)
		if err != nil {
			return session.Written{}, err
		}
		if !known && !m.Gone() {
			if reuses, err := mayReuse(tx, &cmd, m, do); err != nil {
				return session.Written{}, err
			} else if reuses {
				return reuseExpired(tx, env, cmd, m, do)
			}
		}
		if known {
			break
		}
		cmd.Session = session.NextSession(cmd.Session)
		if m, err = session.HeadAt(tx, cmd.Space, cmd.Session); err != nil {
			return session.Written{}, err
		}
	}
	if m != nil && m.Gone() {
		return session.Written{}, session.ErrSessionErased
	}
	return authorOnce(tx, env, cmd, m, nil)
}

// checkPresent refuses a protected command about an earlier or a later session of a name. A session that is over is
// left to the usual checks: the name may have moved on since the client located it.
func checkPresent(cmd *session.Command, r session.Reader) error {
	if cmd.Protect == nil {
		return nil
	}
	name, generation := session.NameOf(cmd.Session)
	newest, err := session.NewestOfName(r, cmd.Space, name)
	if err != nil || generation == newest {
		return err
	}
	m, err := session.HeadAt(r, cmd.Space, cmd.Session)
	if err != nil || m != nil && (m.Gone() || m.Expired()) {
		return err
	}
	return fmt.Errorf("%s is not the present session of its name: %w", cmd.Session, session.ErrProtected)
}

// sealVersion seals the version of an answer that may come back as a base.
//
// The answer to a retry has the version of the first try. In a session with a hole, that version can name an op which this node
// has never had. That is no damage, and the answer gets no seal.
func sealVersion(w *session.Written, r session.Reader, cmd *session.Command, m *session.Head) error {
	if _, edits := cmd.Do.(session.EditText); !edits {
		return nil
	}
	seal, lacks, err := m.SealAt(r, cmd.Space, w.Version)
	if err != nil || lacks.IsZero() {
		w.Seal = seal
		return err
	}
	holes, err := merge.Holes(r, cmd.Space, cmd.Session)
	if err != nil || holes.Covers(lacks) {
		return err
	}
	return session.MissingError(session.OpKey(cmd.Space, lacks.Origin, lacks.Seq))
}
