package build

import (
	"errors"
	"strings"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/vclock"
)

// planProtectingPut plans a second put of a message ahead of its first edit, if package copies may remove that message without a
// survivor. A core node may have removed the message already. That removal covers only the puts that the core node has
// seen, so the second put keeps the edited message.
func (w *Builder) planProtectingPut(env Env, body session.Body) error {
	x, edits := body.(session.Edit)
	if !edits || !w.Head.HasHearsay || !session.IsOfEndpoint(x.Message) {
		return nil
	}
	at, _, err := session.LocateMessage(w.Tx, w.Cmd.Space, w.Cmd.Session, w.Head, x.Message)
	if err != nil || len(at.Puts) != 1 {
		return err
	}
	if earlier, err := session.EditsAt(w.Tx, w.Cmd.Space, w.Cmd.Session, x.Message); err != nil || len(earlier.Content.Values) > 0 {
		return err
	}
	mayGo := session.IsHearsay(x.Message) && strings.HasPrefix(x.Message, "rs_") // reasoning goes with the copy of its answer
	if !mayGo {
		mayGo, err = w.clientHadLeft(at.Puts[0])
	}
	if !mayGo || err != nil {
		return err
	}
	first, _, err := session.OpAt(w.Tx, w.Cmd.Space, at.Puts[0])
	if err != nil {
		return err
	}
	put, _ := first.Body.(session.Put)
	put.ID, put.Epoch = x.Message, 0 // the session keeps its owner
	l := &w.Deps
	op := session.Op{Dot: l.Next, Space: w.Cmd.Space, Session: w.Cmd.Session, Deps: l.Seen, Body: put,
		Actor: first.Actor, Subject: first.Subject, AuthorDecides: first.AuthorDecides, Imported: true, Salt: env.Salt()}
	if err := w.Narrow(&op); err != nil {
		return err
	}
	if err := w.planAhead(env, op); err != nil {
		return err
	}
	planned := &l.ahead[len(l.ahead)-1] // the message keeps its time, and its first put stays the one that is shown
	planned.Stamp, _ = first.Stamp.Next()
	planned.Clock = clocksync.Stamp{}
	return nil
}

// clientHadLeft reports whether a put belongs to a turn whose client had left. One commit writes a turn, and ends with
// its closing message.
func (w *Builder) clientHadLeft(dot vclock.Dot) (bool, error) {
	for ; w.Head.Vector.Covers(dot); dot.Seq++ {
		op, _, err := session.CoveredOp(w.Tx, w.Cmd.Space, w.Cmd.Session, dot)
		if errors.Is(err, session.ErrHistoryAway) { // the core has settled what an edge has left there
			return false, nil
		}
		put, _ := op.Body.(session.Put)
		if err != nil || op.Session != w.Cmd.Session || op.Key != "" || !session.IsOfEndpoint(put.ID) {
			return false, err
		}
		if said.IsClosing(put.ID) {
			return said.HasLeft(put.Metadata), nil
		}
	}
	return false, nil
}
