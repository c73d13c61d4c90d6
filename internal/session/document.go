package session

import (
	"cmp"
	"errors"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// View gives the session as clients see it, or ErrNoSession,
// ErrSessionErased, ErrSessionExpired.
func View(r Reader, space, session string) (Document, error) {
	m, err := shownMeta(r, space, session)
	if err != nil {
		return Document{}, err
	}
	return viewOf(r, space, session, m)
}

// Overview is [View] without the conflicts. Finding those takes a read for each message that was ever edited or redacted.
func Overview(r Reader, space, session string) (Document, error) {
	m, err := shownMeta(r, space, session)
	if err != nil {
		return Document{}, err
	}
	l, err := leavesAt(r, space, session, m)
	if err != nil {
		return Document{}, err
	}
	shown, _ := l.render()
	return m.document(r, space, session, mustEncode(shown), nil)
}

// ViewWithin is [View] with a bound on its work: if more than most records would
// be read, the document is nil.
func ViewWithin(r Reader, space, session string, most int) (*Document, error) {
	doc, err := View(&bounded{Reader: r, left: most}, space, session)
	switch {
	case errors.Is(err, errMany):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return &doc, nil
}

// bounded ends scans with errMany as soon as they have given so many records together.
type bounded struct {
	Reader
	left int
}

var errMany = errors.New("session: many records")

func (b *bounded) Scan(prefix, from []byte, reverse bool) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for e, err := range b.Reader.Scan(prefix, from, reverse) {
			if b.left--; b.left < 0 && err == nil {
				e, err = Entry{}, errMany
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

func viewOf(r Reader, space, session string, m *meta) (Document, error) {
	l, err := leavesAt(r, space, session, m)
	if err != nil {
		return Document{}, err
	}
	shown, conflicts := l.render()
	about, err := messageConflicts(r, space, session, m)
	if err != nil {
		return Document{}, err
	}
	claims, err := toolConflicts(r, space, session, m)
	if err != nil {
		return Document{}, err
	}
	for _, list := range [][]Conflict{conflicts, about} {
		if err := m.dateAll(r, space, list); err != nil {
			return Document{}, err
		}
	}
	return m.document(r, space, session, mustEncode(shown), slices.Concat(m.conflicts(), conflicts, about, claims))
}

// document puts a context and conflicts together with what the head record says.
func (m *meta) document(r Reader, space, session string, context []byte, conflicts []Conflict) (doc Document, err error) {
	state, _ := m.life.Shown()
	doc = Document{
		ID: session, Space: space, State: state.String(), Order: m.order().String(), Version: m.vector.String(),
		Context: context, Conflicts: conflicts, MessageCount: int(m.messages),
		CreatedAt: m.opens[0].rank.Stamp.Time(), UpdatedAt: m.active().Time(), Labels: m.shownLabels(),
		Owner: m.owner.view(),
	}
	if m.texts {
		if doc.Texts, err = textNames(r, space, session); err != nil {
			return Document{}, err
		}
	}
	if doc.MissingOps, err = m.missingOps(r, space, session); err != nil {
		return Document{}, err
	}
	if doc.Conflicts == nil {
		doc.Conflicts = []Conflict{}
	}
	if at := m.expiresAt(); at != 0 {
		doc.ExpiresAt = new(time.UnixMilli(int64(at)).UTC())
	}
	return doc, nil
}

// conflicts lists what concurrent openings and transitions left.
func (m *meta) conflicts() []Conflict {
	var all []Conflict
	opened := Conflict{Kind: "open", Shown: m.opens[0].variant()}
	for _, o := range m.opens[1:] {
		v := o.variant()
		if !slices.ContainsFunc(append(opened.Others, opened.Shown), v.sameValue) {
			v.Reason = "opened again; an opening of earlier stamp stands"
			opened.Others = append(opened.Others, v)
		}
	}
	if len(opened.Others) > 0 {
		all = append(all, opened)
	}
	if others := m.life.Others(); len(others) > 0 {
		c := Conflict{Kind: "state", Shown: moveVariant(m.life.Moves[0])}
		for _, o := range others {
			v := moveVariant(o)
			v.Reason = "concurrent; the other state outranks it"
			c.Others = append(c.Others, v)
		}
		all = append(all, c)
	}
	return all
}

func (o *opening) variant() Variant {
	value := mustEncode(struct {
		Order  string            `json:"order"`
		TTL    string            `json:"ttl,omitempty"`
		Labels map[string]string `json:"labels,omitempty"`
	}{o.order.String(), ttlText(o.ttl), o.labels})
	return Variant{Value: value, At: o.rank.Stamp.Time(), Actor: o.actor, Origin: string(o.rank.Dot.Origin)}
}

func ttlText(d time.Duration) string {
	if d == 0 {
		return ""
	}
	return d.String()
}

func moveVariant(m conflict.Move) Variant {
	return Variant{
		Value: mustEncode(m.To.String()), At: m.Stamp.Time(), Actor: m.Actor, Origin: string(m.Dot.Origin),
	}
}

// registerConflict describes a register that has more than one value.
func registerConflict(kind, path string, reg conflict.Register) (Conflict, bool) {
	shown, ok := reg.Shown()
	others := reg.Others()
	if !ok || len(others) == 0 {
		return Conflict{}, false
	}
	c := Conflict{Kind: kind, Path: path, Shown: variantOf(shown)}
	for _, v := range others {
		o := variantOf(v)
		o.Reason = conflict.Reason(shown, v)
		c.Others = append(c.Others, o)
	}
	return c, true
}

func byPath(a, b Conflict) int { return cmp.Compare(a.Path, b.Path) }

func sortedKeys[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }

// wholeEdits and wholeDots read records that end with their value.
func wholeEdits(b []byte) (edits, []byte, error) {
	e, err := decodeEdits(nil, b)
	return e, nil, err
}

func wholeDots(b []byte) ([]vclock.Dot, []byte, error) {
	d, err := decodeDots(nil, b)
	return d, nil, err
}
