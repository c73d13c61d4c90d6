package views

import (
	"cmp"
	"errors"
	"iter"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/vclock"
)

// Changes lists up to limit ops of the session (0 or less: all) that since does
// not cover, in the order of arrival here: each op comes after all that it
// depends on. next is the cursor to go on from: since with what is listed. It
// is valid at every node and loses nothing there. Each change's Version is the
// cursor behind that change. since may be the vector of the session or of the
// whole space. Of several ops that were made for one request, the first that a
// follower meets is told; the others have the type [ChangeRepeat].
func Changes(r session.Reader, space, sessionID string, since vclock.Vector, limit int) ([]session.Change, vclock.Vector, error) {
	list, next, _, err := ChangesWithin(r, space, sessionID, since, session.Bounds{Count: limit})
	return list, next, err
}

// ChangesWithin is [Changes] with a bound on bytes too; more says that the
// bounds ended the list.
func ChangesWithin(r session.Reader, space, sessionID string, since vclock.Vector, b session.Bounds) (
	list []session.Change, next vclock.Vector, more bool, err error,
) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return nil, since, false, err
	}
	next, list = since, []session.Change{}
	bytes, repeats := 0, NewRepeats(r, nil)
	repeats.heads[sessionID] = m
	versions := cursor{known: session.CheckpointsOf(r, space), session: sessionID}
	for dot, err := range merge.UncoveredOps(r, space, sessionID, m, since) {
		if err != nil {
			return nil, since, false, err
		}
		if b.Count > 0 && len(list) >= b.Count || b.Bytes > 0 && bytes >= b.Bytes {
			return list, next, true, nil
		}
		op, rec, err := session.OpAt(r, space, dot)
		if err != nil {
			return nil, since, false, err
		}
		c, err := shownChange(r, m, &op, false)
		if err == nil {
			err = repeats.Mark(&c, &op, next.Covers)
		}
		if err != nil {
			return nil, since, false, err
		}
		bytes += len(rec.Bytes)
		c.Early = m.HasHoles && !m.Vector.Includes(op.Deps)
		next = next.With(op.Dot)
		if c.Version, err = versions.token(next, op.Dot); err != nil {
			return nil, since, false, err
		}
		list = append(list, c)
	}
	return list, next, false, nil
}

// VersionBeforeLast returns the version that covers all ops of a session but the last count, in the order of arrival here.
// It is empty if the session has no other ops, or if clients do not see the session.
func VersionBeforeLast(r session.Reader, space, sessionID string, count int) (vclock.Vector, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil || m.Refusal() != nil || m.Slots <= uint64(count) {
		return vclock.Vector{}, err
	}
	earliest := map[vclock.Origin]vclock.Seq{}
	for slot := m.Slots; slot > m.Slots-uint64(count); slot-- {
		e, _, err := session.EntryOrRow(r, space, sessionID, slot)
		if err != nil {
			return vclock.Vector{}, err
		}
		earliest[e.Dot.Origin] = e.Dot.Seq
	}
	version := m.Vector
	for origin, seq := range earliest {
		version = version.Without(origin)
		if m.First(origin) <= m.Slots-uint64(count) {
			version = version.With(vclock.Dot{Origin: origin, Seq: seq - 1})
		}
	}
	return version, nil
}

// Uncovered yields the ops of a session that since does not cover, in the order
// of arrival here, also when the session has expired. Nothing is known of single
// ops of one that was erased: it gives [session.ErrSessionErased].
func Uncovered(r session.Reader, space, sessionID string, since vclock.Vector) iter.Seq2[vclock.Dot, error] {
	return func(yield func(vclock.Dot, error) bool) {
		m, err := session.ShownHead(r, space, sessionID)
		if (sessionID == session.CheckpointSession || sessionID == session.ErasureSession) && m != nil && errors.Is(err, session.ErrNoSession) { // it is never opened
			err = nil
		}
		if err != nil && !errors.Is(err, session.ErrSessionExpired) {
			yield(vclock.Dot{}, err)
			return
		}
		merge.UncoveredOps(r, space, sessionID, m, since)(yield)
	}
}

// MessagesOf returns the [session.Change.Message] of each op that has one.
func MessagesOf(ops []session.Op) (messages []session.Message) {
	for i := range ops {
		if _, puts := ops[i].Body.(session.Put); puts {
			messages = append(slices.Grow(messages, len(ops)-i), MessageOf(&ops[i]))
		} else if x, edits := ops[i].Body.(session.Edit); edits && ops[i].Fate == session.Removed {
			messages = append(messages, session.Message{ID: x.Message, Redacted: true, At: ops[i].Made().Time(), Origin: string(ops[i].Dot.Origin)})
		} else if m := session.ChangeOf(&ops[i]).Message; m != nil {
			messages = append(messages, *m)
		}
	}
	return messages
}

// ChangeIn is [session.ChangeOf] without content that was redacted or erased since.
func ChangeIn(r session.Reader, op *session.Op) (session.Change, error) { return ChangesIn(r)(op) }

// ChangesIn is [ChangeIn] for many ops of one read. It reads the head record of each
// session only once: that grows with the conversation.
func ChangesIn(r session.Reader) func(op *session.Op) (session.Change, error) {
	type name struct{ space, session string }
	heads := map[name]*session.Head{}
	return func(op *session.Op) (session.Change, error) {
		n := name{op.Space, op.Session}
		m, known := heads[n]
		if !known {
			var err error
			if m, err = session.HeadAt(r, op.Space, op.Session); err != nil {
				return session.Change{}, err
			}
			heads[n] = m
		}
		if m == nil {
			return session.ChangeOf(op), nil
		}
		return shownChange(r, m, op, true)
	}
}

// shownChange describes what is left of an op. withExpired also shows what the session had before it expired.
func shownChange(r session.Reader, m *session.Head, op *session.Op, withExpired bool) (session.Change, error) {
	if _, erase := op.Body.(session.Erase); m.Gone() && !erase {
		return session.ErasedChange(op), nil
	}
	src := session.Source{Reader: r, Space: op.Space, Session: op.Session, Head: m}
	wide, err := src.Remains(*op)
	if err == nil && withExpired && wide.Fate != op.Fate {
		var expired bool
		if expired, err = src.OnlyExpired(op); expired {
			wide = *op
		}
	}
	if err = cmp.Or(err, session.Widen(r, &wide)); err != nil {
		return session.Change{}, err
	}
	if x, opens := wide.Body.(session.Open); opens && m.Opened() && m.Vector.Covers(op.Dot) {
		x.Labels = stillShown(x.Labels, m)
		wide.Body = x
	}
	if x, relabels := wide.Body.(session.Relabel); relabels && x.Defaults {
		x.Set = maps.Clone(x.Set)
		m.DropLostDefaults(x.Set, op.Dot)
		wide.Body = x
	}
	c := session.ChangeOf(&wide)
	if len(c.Removed) > 0 && m.Vector.Covers(op.Dot) && !m.Unnamed {
		c.Removed, err = WithoutSurvivors(&src, op, c.Removed)
		return c, err
	}
	if c.Message == nil || c.Type == "redact" || !m.HasEdits {
		return c, nil
	}
	done, err := session.EditsAt(r, op.Space, op.Session, c.Message.ID)
	if err != nil {
		return session.Change{}, err
	}
	if done.Redacted {
		done.Onto(c.Message)
	}
	return c, nil
}

// stillShown returns those labels of an opening that its session still has. An erasure by label does not find a name
// that was replaced, and a concurrent opening that has lost must not overwrite the labels that a follower has.
func stillShown(opened map[string]string, m *session.Head) map[string]string {
	labels := m.AllLabels()
	maps.DeleteFunc(labels, func(key, value string) bool {
		first, had := opened[key]
		return !had || first != value
	})
	return labels
}

// WithoutSurvivors leaves those ids out of a removal's list under which another site has concurrently written a message.
func WithoutSurvivors(src *session.Source, removal *session.Op, ids []string) (gone []string, _ error) {
	for _, id := range ids {
		at, live, err := session.LocateMessage(src.Reader, src.Space, src.Session, src.Head, id)
		var seen vclock.Vector
		if live {
			seen, err = session.Causes(src.Reader, src.Space, at.Puts[0])
		}
		if err != nil {
			return nil, err
		}
		if !live || seen.Covers(removal.Dot) {
			gone = append(gone, id)
		}
	}
	return gone, nil
}

// ChangeArrived is the type of the notice that the large values of an incomplete change can now be read. The notice
// stands for no op: its Dot is that of the incomplete change, and it does not move the follower's version.
const ChangeArrived = "arrived"
