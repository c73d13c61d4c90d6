package changelog

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/internal/sync/keyexpiry"
	"github.com/causeway-sync/causeway/vclock"
)

// memoryRole is the role of the messages in which an adapter stores items. Such a message is edited to replace or delete its item.
const memoryRole = "memory"

// Filter takes out of one page of changes what has expired, or was overwritten or deleted. The ops keep that content until
// the node frees it, because change feeds may need it, and a concurrent write may revive an expired session.
//
// The caller sets the exported fields. A Filter serves one read of the store.
type Filter struct {
	Reader session.Reader
	Space  string
	// Feed is the change feed that reads, or nil. A feed gets all that it has not delivered, except what had gone before it began.
	Feed *changefeed.Feed
	// News says that the reader was waiting when the changes came. It then gets the values that were replaced meanwhile.
	News bool
	// Overdue reports whether the time of a session is over, although no op says so yet.
	Overdue func(id string, m *session.Head) (bool, error)
	// Lacks reports whether a file of a session has yet to arrive.
	Lacks func(id, file string) bool
	// KeyClock is the time by which Redis keys expire.
	KeyClock keyexpiry.Clock

	sessions map[string]*filteredSession
}

// filteredSession is what a [Filter] has read of one session.
type filteredSession struct {
	session.Source
	withheld bool // the session has expired, and the reader has no claim to its content
	expired  bool
	keys     keyexpiry.Check
	owedKeys keyexpiry.Check            // by the time at which the feed was made
	sets     map[string]map[string]bool // the elements, by path
	counts   map[string]bool            // by path: whether the counter has additions
	lacking  map[vclock.Dot]bool        // by op: whether one of its large values has yet to arrive
}

// Wrap returns a function that calls shown for the change of an op, and then filters that change.
func (f *Filter) Wrap(shown func(*session.Op) (session.Change, error)) func(*session.Op) (session.Change, error) {
	return func(op *session.Op) (session.Change, error) {
		c, err := shown(op)
		if err == nil {
			err = f.apply(op, &c)
		}
		return c, err
	}
}

// InSession filters changes of one session that is shown. Only its values and an expired Redis list are looked at.
func (f *Filter) InSession(id string, changes []session.Change) error {
	if len(changes) == 0 {
		return nil
	}
	expired, err := keyexpiry.FindExpiredList(f.Reader, f.Space, id, func() keyexpiry.Clock { return f.KeyClock })
	if err != nil {
		return err
	}
	for i := range changes {
		c := &changes[i]
		mayHaveExpired := expired != nil && showsMessage(c)
		if !mayHaveExpired && (f.News || c.Context == nil && c.Type != "edit") {
			continue
		}
		dot, err := vclock.ParseDot(c.Dot)
		if err != nil {
			return fmt.Errorf("change %s: %w", c.Dot, err)
		}
		op, _, err := session.OpAt(f.Reader, f.Space, dot)
		if err == nil {
			err = f.apply(&op, c)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// apply filters c, the change of op.
func (f *Filter) apply(op *session.Op, c *session.Change) error {
	owed := f.Feed != nil && f.Feed.Owes(op.Dot)
	if !showsContent(c) || owed && !f.Feed.Began.Covers(op.Dot) {
		return nil
	}
	s, err := f.session(op.Session)
	if err != nil || s.Head == nil {
		return err
	}
	if s.withheld || s.expired && !owed {
		dropContent(c)
		return nil
	}
	keys := &s.keys
	if owed {
		keys = &s.owedKeys
	}
	if err := hideExpiredList(keys, op, c); err != nil {
		return err
	}
	if !s.Head.Vector.Covers(op.Dot) { // the op waits, so nothing has replaced it
		return nil
	}
	ended, reused, err := s.expiredWith(op)
	switch {
	case err != nil:
		return err
	case reused && owed && !f.Feed.Began.Includes(ended):
		return nil
	case reused && c.Type != "open": // an opening loses only its context
		dropContent(c)
		return nil
	case f.News && !reused, rollout.Is(op.Session): // the changes of a rollout are the history that the console shows
		return nil
	}
	return f.dropReplaced(s, keys, op, c)
}

func showsMessage(c *session.Change) bool {
	return c.Type != "redact" && (c.Message != nil || c.Tool != nil)
}

// hideExpiredList shows the message in a change as redacted, if it has expired with its Redis list.
func hideExpiredList(keys *keyexpiry.Check, op *session.Op, c *session.Change) error {
	if !showsMessage(c) {
		return nil
	}
	list, err := keys.ExpiredList()
	if list == nil {
		return err
	}
	return list.HideInChange(op, c)
}

func showsContent(c *session.Change) bool {
	return c.Type != "redact" && (c.Message != nil || c.Context != nil || c.Text != nil || c.Tool != nil || c.Labels != nil || c.Type == "open")
}

// dropContent makes c a change of the type [session.ChangeReplaced].
func dropContent(c *session.Change) {
	*c = session.Change{
		Type: session.ChangeReplaced, Session: c.Session, Dot: c.Dot, Version: c.Version, At: c.At, Origin: c.Origin, Key: c.Key, Early: c.Early,
	}
}

func (f *Filter) session(id string) (*filteredSession, error) {
	if s := f.sessions[id]; s != nil {
		return s, nil
	}
	m, err := session.HeadAt(f.Reader, f.Space, id)
	if err != nil {
		return nil, err
	}
	s := &filteredSession{Reader: f.Reader, Space: f.Space, Session: id, Head: m, lacking: map[vclock.Dot]bool{}}
	s.keys = keyexpiry.Check{Source: &s.Source, Clock: f.KeyClock}
	if f.Feed != nil {
		s.owedKeys = keyexpiry.Check{Source: &s.Source, Clock: keyexpiry.Clock{Now: f.Feed.Made, Past: true}}
	}
	if m != nil {
		overdue, err := f.Overdue(id, m)
		if err != nil {
			return nil, err
		}
		s.expired = overdue || m.Expired()
		s.withheld = s.expired && (f.Feed == nil || expiredBefore(m, f.Feed))
	}
	session.Assign(&f.sessions, id, s)
	return s, nil
}

// expiredBefore reports whether an expired session had its last write, and had expired, when a feed was made.
func expiredBefore(m *session.Head, feed *changefeed.Feed) bool {
	written := m.Vector
	if m.Expired() {
		written = m.Expiry.Live
	}
	if !feed.Began.Includes(written) {
		return false
	}
	if at := m.ExpiresAt(); at != 0 && int64(at) <= feed.Made.UnixMilli() {
		return true
	}
	return slices.ContainsFunc(session.DotsOf(m.Vector.Beyond(written)), feed.Began.Covers) // these ops are expiries
}

// expiredWith is [session.Source.ExpiredWith] for any applied op.
func (s *filteredSession) expiredWith(op *session.Op) (ended vclock.Vector, reused bool, _ error) {
	if !s.Head.WasCleared() {
		return ended, false, nil
	}
	fate, err := s.FateOf(op)
	if err != nil || fate == op.Fate {
		return ended, false, err
	}
	return s.ExpiredWith(op)
}

// dropReplaced removes values from a change: those that the session no longer has, and those whose Redis key has
// expired. Deletions stay, so a follower's copy still ends up equal to the context.
func (f *Filter) dropReplaced(s *filteredSession, keys *keyexpiry.Check, op *session.Op, c *session.Change) error {
	if x, edits := op.Body.(session.Edit); edits {
		replaced, err := f.memoryReplaced(s, op, &x)
		if replaced {
			dropContent(c)
		}
		return err
	}
	if c.Context == nil {
		return nil
	}
	left := *op
	if x, adjusts := op.Body.(session.Adjust); adjusts {
		changes, err := f.remainingAdjustments(s, keys, x.Changes)
		left.Body = session.Adjust{Changes: changes}
		c.Context = session.ChangeOf(&left).Context
		return err
	}
	written, _ := session.LeavesOf(op.Body)
	leaves, err := f.remainingLeaves(s, keys, op, written)
	if err != nil || len(leaves) == len(written) {
		return err
	}
	left.Body = session.Set{Leaves: leaves}
	c.Context = session.ChangeOf(&left).Context
	if c.Context == nil {
		c.Context = json.RawMessage("{}")
	}
	return nil
}

func (f *Filter) remainingLeaves(s *filteredSession, keys *keyexpiry.Check, op *session.Op, written []session.Leaf) (left []session.Leaf, _ error) {
	for _, l := range written {
		// LangGraph's earlier checkpoints are read from the changes, until they are pruned.
		if !l.Deleted && !strings.HasPrefix(l.Path+"/", "/"+session.GraphMember+"/") {
			reg, _, err := session.ReadNamed(s.Reader, session.NamedKey(s.Space, s.Session, session.RecRegister, l.Path), conflict.DecodeRegister)
			if err != nil {
				return nil, err
			}
			gone, err := keys.Hides(l.Path)
			if err == nil && !gone {
				gone, err = f.isValueReplaced(s, op, l.Value, reg)
			}
			if err != nil {
				return nil, err
			}
			if gone {
				continue
			}
		}
		left = append(left, l)
	}
	return left, nil
}

// isValueReplaced reports whether a register has lost the value that op wrote, and this node can read all values that have
// isValueReplaced it.
func (f *Filter) isValueReplaced(s *filteredSession, op *session.Op, value []byte, reg conflict.Register) (bool, error) {
	if slices.ContainsFunc(reg.Values, func(v conflict.Value) bool { return v.Dot == op.Dot || bytes.Equal(v.Data, value) }) {
		return false, nil
	}
	for _, v := range reg.Values {
		if s.Head.HasRepeats { // a follower gets the content of only one try of a request
			if same, err := isRetry(s.Reader, op, v.Dot); same || err != nil {
				return false, err
			}
		}
		if lacking, err := f.lacksValue(s, v.Dot); lacking || err != nil {
			return false, err
		}
	}
	return true, nil
}

func isRetry(r session.Reader, op *session.Op, other vclock.Dot) (bool, error) {
	repeats, err := session.RepeatsOf(r, op)
	return slices.ContainsFunc(repeats, func(again session.Op) bool { return again.Dot == other }), err
}

// lacksValue reports whether a large value of an op has yet to arrive.
func (f *Filter) lacksValue(s *filteredSession, dot vclock.Dot) (bool, error) {
	lacking, known := s.lacking[dot]
	if known {
		return lacking, nil
	}
	op, _, err := session.OutlineAt(s.Reader, s.Space, dot)
	if err != nil {
		return false, err
	}
	for _, text := range op.JSON() {
		for ref := range large.Refs(text) {
			lacking = lacking || f.Lacks(s.Session, ref.File)
		}
	}
	s.lacking[dot] = lacking
	return lacking, nil
}

// memoryReplaced reports whether an edit has written an item of a store which a later edit has replaced.
func (f *Filter) memoryReplaced(s *filteredSession, op *session.Op, x *session.Edit) (bool, error) {
	at, live, err := session.LocateMessage(s.Reader, s.Space, s.Session, s.Head, x.Message)
	if err != nil || !live {
		return false, err
	}
	first, _, err := session.OutlineAt(s.Reader, s.Space, at.Puts[0])
	if put, _ := first.Body.(session.Put); err != nil || put.Role != memoryRole {
		return false, err
	}
	edits, err := session.EditsAt(s.Reader, s.Space, s.Session, x.Message)
	if err != nil || edits.Redacted {
		return false, err
	}
	return f.isValueReplaced(s, op, x.Content, edits.Content)
}

// remainingAdjustments leaves out the additions to a deleted counter, and the insertions of elements that their set has lost.
// The removal of such an element stays, without the element.
func (f *Filter) remainingAdjustments(s *filteredSession, keys *keyexpiry.Check, changes []session.Adjustment) (left []session.Adjustment, _ error) {
	for _, a := range changes {
		stands, err := s.stillHas(a)
		if err != nil {
			return nil, err
		}
		expired, err := keys.Hides(a.Path)
		if err != nil {
			return nil, err
		}
		stands = stands && !expired
		if !stands {
			a.Value = nil
		}
		if stands || a.Kind == session.SetRemove {
			left = append(left, a)
		}
	}
	return left, nil
}

// stillHas reports whether the session has the counter or the element of an adjustment.
func (s *filteredSession) stillHas(a session.Adjustment) (bool, error) {
	if a.Kind == session.CounterAdd {
		if _, known := s.counts[a.Path]; !known {
			counter, _, err := session.ReadNamed(s.Reader, session.NamedKey(s.Space, s.Session, session.RecCounter, a.Path), conflict.DecodeCounter)
			if err != nil {
				return false, err
			}
			session.Assign(&s.counts, a.Path, len(counter.Additions) > 0)
		}
		return s.counts[a.Path], nil
	}
	if s.sets[a.Path] == nil {
		set, _, err := session.ReadNamed(s.Reader, session.NamedKey(s.Space, s.Session, session.RecSet, a.Path), conflict.DecodeSet)
		if err != nil {
			return false, err
		}
		elements := make(map[string]bool, len(set.Elements))
		for _, e := range set.Elements {
			elements[string(e.Value)] = true
		}
		session.Assign(&s.sets, a.Path, elements)
	}
	return s.sets[a.Path][string(a.Value)], nil
}
