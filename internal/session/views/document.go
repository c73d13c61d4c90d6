package views

import (
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/conflict"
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

// Overview is [View] without the conflicts. Finding those takes a read for each message that was ever edited or redacted.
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
			if b.left--; b.left < 0 && err == nil {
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
	about, err := messageConflicts(r, space, sessionID, m)
	if err != nil {
		return session.Document{}, err
	}
	claims, err := toolConflicts(r, space, sessionID, m)
	if err != nil {
		return session.Document{}, err
	}
	for _, list := range [][]session.Conflict{conflicts, about} {
		if err := m.DateAll(r, space, list); err != nil {
			return session.Document{}, err
		}
	}
	return documentOf(m, r, space, sessionID, session.MustEncode(shown), slices.Concat(headConflicts(m), conflicts, about, claims))
}

// documentOf puts a context and conflicts together with what the head record says.
func documentOf(m *session.Head, r session.Reader, space, sessionID string, context []byte, conflicts []session.Conflict) (doc session.Document, err error) {
	state, _ := m.Life.Shown()
	doc = session.Document{
		ID: sessionID, Space: space, State: state.String(), Order: m.Order().String(), Version: m.Vector.String(),
		Context: context, Conflicts: conflicts, MessageCount: int(m.Messages),
		CreatedAt: m.Opens[0].Rank.Stamp.Time(), UpdatedAt: m.Active().Time(), Labels: m.ShownLabels(),
		Owner: m.Owner.View(),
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

// headConflicts lists what concurrent openings and transitions left.
func headConflicts(m *session.Head) []session.Conflict {
	var all []session.Conflict
	opened := session.Conflict{Kind: "open", Shown: openingVariant(&m.Opens[0])}
	for _, o := range m.Opens[1:] {
		v := openingVariant(&o)
		if !hasValue(&opened, v) {
			v.Reason = "opened again; an opening of earlier stamp stands"
			opened.Others = append(opened.Others, v)
		}
	}
	if len(opened.Others) > 0 {
		all = append(all, opened)
	}
	if others := m.Life.Others(); len(others) > 0 {
		c := session.Conflict{Kind: "state", Shown: moveVariant(m.Life.Moves[0])}
		for _, o := range others {
			v := moveVariant(o)
			v.Reason = "concurrent; the other state outranks it"
			c.Others = append(c.Others, v)
		}
		all = append(all, c)
	}
	return all
}

func openingVariant(o *session.Opening) session.Variant {
	value := session.MustEncode(struct {
		Order  string            `json:"order"`
		TTL    string            `json:"ttl,omitempty"`
		Labels map[string]string `json:"labels,omitempty"`
	}{o.Order.String(), TtlText(o.TTL), o.Labels})
	return session.Variant{Value: value, At: o.Rank.Stamp.Time(), Actor: o.Actor, Origin: string(o.Rank.Dot.Origin)}
}

// TtlText formats an idle time, or returns "" for none.
func TtlText(d time.Duration) string {
	if d == 0 {
		return ""
	}
	return d.String()
}

func moveVariant(m conflict.Move) session.Variant {
	return session.Variant{
		Value: session.MustEncode(m.To.String()), At: m.Stamp.Time(), Actor: m.Actor, Origin: string(m.Dot.Origin),
	}
}

// WholeDots is [DecodeDots] as a [RecordDecoder].
func WholeDots(b []byte) ([]vclock.Dot, []byte, error) {
	d, err := session.DecodeDots(nil, b)
	return d, nil, err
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
