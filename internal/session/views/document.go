package views

import (
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

// View returns the session as clients see it, or ErrNoSession,
// ErrSessionErased, ErrSessionExpired.
func View(r session.Reader, space, sessionID string) (session.Document, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return session.Document{}, err
	}
	return ViewOf(r, space, sessionID, m)
}

// Overview is [View] without the conflicts, so it reads no ops.
func Overview(r session.Reader, space, sessionID string) (session.Document, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return session.Document{}, err
	}
	l, err := session.LeavesAt(r, space, sessionID, m)
	if err != nil {
		return session.Document{}, err
	}
	shown, _ := contexts.Render(&l)
	return documentOf(m, r, space, sessionID, session.MustEncode(shown), nil)
}

// ViewWithin is [View] with a bound on its work: if more than most records would
// be read, the document is nil.
func ViewWithin(r session.Reader, space, sessionID string, most int) (*session.Document, error) {
	doc, err := View(&Bounded{Reader: r, left: most}, space, sessionID)
	switch {
	case errors.Is(err, errMany):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return &doc, nil
}

// Bounded fails scans with errMany once they have used up a shared budget of records.
type Bounded struct {
	session.Reader
	left int
}

var errMany = errors.New("session: many records")

func (b *Bounded) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range b.Reader.Scan(prefix, from, reverse) {
			b.left--
			if b.left < 0 && err == nil {
				e, err = session.Entry{}, errMany
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// ViewOf is [View] for a caller that has the head.
func ViewOf(r session.Reader, space, sessionID string, m *session.Head) (session.Document, error) {
	l, err := session.LeavesAt(r, space, sessionID, m)
	if err != nil {
		return session.Document{}, err
	}
	shown, conflicts := contexts.Render(&l)
	src := &session.Source{Reader: r, Space: space, Session: sessionID, Head: m}
	about, err := messageConflicts(src)
	if err != nil {
		return session.Document{}, err
	}
	claims, err := toolConflicts(src)
	if err != nil {
		return session.Document{}, err
	}
	labels, err := labelConflicts(src)
	if err != nil {
		return session.Document{}, err
	}
	for _, list := range [][]session.Conflict{conflicts, about} {
		if err := m.DateConflicts(r, space, list); err != nil {
			return session.Document{}, err
		}
	}
	return documentOf(m, r, space, sessionID, session.MustEncode(shown), slices.Concat(headConflicts(m), conflicts, about, claims, labels))
}

// documentOf puts a context and conflicts together with what the head record says.
func documentOf(m *session.Head, r session.Reader, space, sessionID string, context []byte, conflicts []session.Conflict) (doc session.Document, err error) {
	state, _ := m.Life.Shown()
	doc = session.Document{
		ID: sessionID, Space: space, State: state.String(), Order: m.Order().String(), Version: m.Vector.String(),
		Context: context, Conflicts: conflicts, MessageCount: int(m.Messages),
		CreatedAt: m.Opens[0].Rank.Stamp.Time(), UpdatedAt: m.Active().Time(), Labels: m.ShownLabels(),
	}
	if m.Messages > 0 {
		doc.Owner = m.Owner.View()
	}
	if m.HasTexts {
		if doc.Texts, err = texts.Names(r, space, sessionID); err != nil {
			return session.Document{}, err
		}
	}
	if doc.MissingOps, err = missingOps(m, r, space, sessionID); err != nil {
		return session.Document{}, err
	}
	if doc.Conflicts == nil {
		doc.Conflicts = []session.Conflict{}
	}
	if at := m.ExpiresAt(); at != 0 {
		doc.ExpiresAt = new(time.UnixMilli(int64(at)).UTC())
	}
	return doc, nil
}

// missingOps returns [session.Document.MissingOps].
func missingOps(m *session.Head, r session.Reader, space, sessionID string) (ops []string, _ error) {
	if !m.HasHoles {
		return nil, nil
	}
	holes, err := merge.Holes(r, space, sessionID)
	for _, dot := range session.DotsOf(holes) {
		ops = append(ops, dot.String())
	}
	return ops, err
}

// shownVersion is [session.VersionOf] without the missing causes. A client that follows from that version gets them when they come.
func shownVersion(m *session.Head, op *session.Op) string {
	if !m.HasHoles {
		return session.VersionOf(op)
	}
	dots := session.DotsOf(op.Deps.With(op.Dot))
	for i, d := range dots {
		dots[i].Seq = min(d.Seq, m.Vector.At(d.Origin))
	}
	return vclock.Of(dots...).String()
}
