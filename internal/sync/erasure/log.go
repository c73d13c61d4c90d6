package erasure

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/vclock"
)

// Entry is an op that erases a session, that asks for the erasure of a label, or that is the receipt for an asker's turns.
type Entry struct {
	Dot            vclock.Dot
	At             clocksync.Stamp // when it was asked for
	Actor, Subject string
	Session        string         // as it is stored; empty for a label
	Cause          vclock.Dot     // the erasure of a label for which the session was erased; zero: none
	Key            string         // of the label
	Label          session.Digest // see [session.LabelHash]
	Shared         bool           // the session has lost only the turns of one asker; see [session.Receipts]

	request session.ErasureID // of a request, or of the one that a receipt is for
	chain   uint64            // of its feed, after the op
	retry   string            // the idempotency key
	earlier bool              // see [session.Erase.Earlier]
	waits   bool
}

// Name is what a report calls the erased session: the exact name if the erasure leaves out earlier sessions of the name.
func (e *Entry) Name() string {
	name, generation := session.NameOf(e.Session)
	if generation > 0 && !e.earlier {
		return session.ExactName(e.Session)
	}
	return name
}

// Log has the erasures of one space. It is valid as long as its reader.
type Log struct {
	r       session.Reader
	space   string
	entries []*Entry // after [Read]: by origin and number
	byDot   map[vclock.Dot]*Entry
	caused  map[session.Digest][]*Entry
}

func newLog(r session.Reader, space string) *Log {
	return &Log{r: r, space: space, byDot: map[vclock.Dot]*Entry{}, caused: map[session.Digest][]*Entry{}}
}

// Read reads the erasures of a space.
func Read(r session.Reader, space string) (*Log, error) {
	dots, err := session.ErasureDots(r, space)
	if err != nil {
		return nil, err
	}
	l := newLog(r, space)
	for _, dot := range dots {
		if _, err := l.add(dot); err != nil {
			return nil, err
		}
	}
	requests := map[session.ErasureID]vclock.Dot{}
	for _, e := range l.entries {
		if e.Session == "" {
			requests[e.request] = e.Dot
		}
	}
	for _, e := range l.entries {
		if e.Shared {
			e.Cause = requests[e.request]
		}
		if cause := l.byDot[e.Cause]; cause != nil {
			l.caused[cause.Label] = append(l.caused[cause.Label], e)
		}
	}
	return l, nil
}

// entryAt returns nil if the op at a dot is no erasure any more.
func entryAt(r session.Reader, space string, dot vclock.Dot) (*Entry, error) {
	rec, held, err := session.RecordAt(r, space, dot)
	if err != nil || !held || rec.Fold != nil {
		return nil, err
	}
	op, err := session.DecodeOp(rec.Known())
	if err != nil || !session.IsListedErasure(&op) {
		return nil, err
	}
	e := &Entry{Dot: dot, At: op.Made(), Actor: op.Actor, Subject: op.Subject, retry: op.Key, chain: short(rec.Chain), waits: rec.Slot == 0}
	x, byLabel := op.Body.(session.LabelErasure)
	switch {
	case !byLabel:
		erase := op.Body.(session.Erase)
		e.Session, e.Cause, e.earlier = op.Session, erase.Cause, erase.Earlier
	case x.Departed != "":
		e.Session, e.Shared, e.request = x.Departed, true, x.Cause
	default:
		e.At, e.Key, e.Label, e.request = x.At, x.Key, x.Label, x.ID
	}
	return e, nil
}

func short(sum [32]byte) uint64 { return binary.BigEndian.Uint64(sum[:]) }

// EverywherePrefix begins the id of a request for all spaces.
const EverywherePrefix = "all~"

// Find returns the erasure with an id, or nil. The id of a request for all spaces finds that request in this space.
func (l *Log) Find(id string) *Entry {
	if i := slices.IndexFunc(l.entries, func(e *Entry) bool { return e.retry == id }); i >= 0 && strings.HasPrefix(id, EverywherePrefix) {
		return l.entries[i]
	}
	dot, err := vclock.ParseDot(id)
	if err != nil {
		return nil
	}
	return l.byDot[dot]
}

// Select lists erasures, the latest first: those of a session's name, those of a label, or with neither all requests.
func (l *Log) Select(name, label string) []*Entry {
	name, _ = session.NameOf(name)
	hash := session.LabelHash(label)
	list := slices.DeleteFunc(slices.Clone(l.entries), func(e *Entry) bool {
		switch {
		case name != "":
			erased, _ := session.NameOf(e.Session)
			return !session.IsCalled(erased, name)
		case label != "":
			return e.Label != hash
		}
		return l.byDot[e.Cause] != nil
	})
	slices.SortFunc(list, func(a, b *Entry) int { return cmp.Or(b.At.Compare(a.At), b.Dot.Compare(a.Dot)) })
	return list
}

// Count is how many names an erasure has reached.
type Count struct {
	Sessions int
	Shared   int // of those, the names that have lost only the turns of one asker
}

func countOf(parts []*Entry) Count {
	whole := map[string]bool{} // by name
	for _, p := range parts {
		name, _ := session.NameOf(p.Session)
		whole[name] = whole[name] || !p.Shared
	}
	count := Count{Sessions: len(whole)}
	for _, erased := range whole {
		if !erased {
			count.Shared++
		}
	}
	return count
}

// OfLabel returns the latest request for a label, or nil, and the names that were erased for all such requests.
func (l *Log) OfLabel(label session.Digest) (latest *Entry, _ Count) {
	for _, e := range l.entries {
		if e.Session == "" && e.Label == label && (latest == nil || e.At.Compare(latest.At) > 0) {
			latest = e
		}
	}
	return latest, countOf(l.caused[label])
}

// parts returns an erasure and what it has caused. All requests for one label share their parts, because a session that
// arrives late is erased for the last of them.
func (l *Log) parts(e *Entry) []*Entry {
	if e.Session != "" {
		return []*Entry{e}
	}
	return append([]*Entry{e}, l.caused[e.Label]...)
}

// Sessions counts the names of the sessions that were erased for an erasure.
func (l *Log) Sessions(e *Entry) Count {
	other := func(p *Entry) bool { return p.Session == "" || p != e && p.Cause != e.Dot }
	return countOf(slices.DeleteFunc(l.parts(e), other))
}

// Finished reports whether this node has applied an erasure, and has no bytes of what it erases.
func (l *Log) Finished(e *Entry) (bool, error) {
	for _, p := range l.parts(e) {
		if open, err := l.open(p); open || err != nil {
			return false, err
		}
	}
	return true, nil
}

func (l *Log) open(e *Entry) (bool, error) {
	if e.Session == "" || e.Shared {
		if left, err := purge.HasRequestRemains(l.r, l.space, e.Dot); left || e.waits || err != nil {
			return true, err
		}
		if e.Shared { // its note has waited until the turns were emptied
			return false, nil
		}
		return session.Unerased(l.r, l.space, e.Label)
	}
	name, generation := session.NameOf(e.Session)
	if left, err := l.left(e.Session); left || err != nil || !e.earlier {
		return left, err
	}
	if left, err := l.left(session.SessionOf(name, 0)); left || err != nil {
		return left, err
	}
	return purge.HasNumberedRemains(l.r, l.space, name, generation)
}

// left reports whether this node may have bytes of one erased session.
func (l *Log) left(id string) (bool, error) {
	for _, err := range l.r.Scan(session.WaitPrefix(l.space, id), nil, false) { // the erasure itself, or content
		return true, err
	}
	return purge.HasRemains(l.r, l.space, id)
}
