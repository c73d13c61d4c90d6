package changelog

import (
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// A notice of the type "erase" comes before a "clear" that leaves nothing in its session. The notice has
// [session.Change.Cleared] and the op of its removal. It does not move the follower's version, so a follower that resumes
// after the notice gets it again.

// ErrIDsAway says that the list of a "clear" needs the ids of messages that this edge has left at the core. It comes with a
// [session.ErrHistoryAway] for those messages.
var ErrIDsAway = errors.New("list the cleared messages")

// Follower describes the reader of a page of changes.
type Follower struct {
	Since   vclock.Vector        // its version
	Covered func() (bool, error) // reports whether this node has all of Since
	// SkipAway leaves such ids out in place of failing with [ErrIDsAway].
	SkipAway bool
}

// WithNotices returns a page of changes with their notices, which have no versions yet. kept is how many of the changes fit
// into limit (0: no limit) then; the first change always fits.
func WithNotices(r session.Reader, space string, f Follower, changes []session.Change, limit int) (page []session.Change, kept int, err error) {
	if !slices.ContainsFunc(changes, isClear) {
		return changes, len(changes), nil
	}
	mayErase, err := f.Covered() // otherwise the follower may have a concurrent write from another node
	if err != nil {
		return nil, 0, err
	}
	for i, c := range changes {
		var notices []session.Change
		if isClear(c) {
			if notices, err = noticesOf(r, space, f, &c, mayErase); err != nil {
				return nil, 0, fmt.Errorf("change %s: %w", c.Dot, err)
			}
		}
		if i > 0 && limit > 0 && len(page)+len(notices) >= limit {
			return page, i, nil
		}
		page = append(append(page, notices...), c)
	}
	return page, len(changes), nil
}

func isClear(c session.Change) bool { return c.Type == "clear" }

// NumberNotices gives each notice in a page the version of the change before it.
func NumberNotices(page []session.Change, since vclock.Vector) {
	for i := range page {
		switch {
		case !page[i].Cleared:
		case i == 0:
			page[i].Version = since.String()
		default:
			page[i].Version = page[i-1].Version
		}
	}
}

// removal is the op behind a change of the type "clear", in its session.
type removal struct {
	session.Source
	op   session.Op
	body session.Remove
}

// noticesOf returns one "erase" if the removal of c leaves nothing in its session, and otherwise nothing.
// It also completes the list of c, if the author of the removal lacked ids.
func noticesOf(r session.Reader, space string, f Follower, c *session.Change, mayErase bool) ([]session.Change, error) {
	dot, err := vclock.ParseDot(c.Dot)
	if err != nil {
		return nil, err
	}
	op, err := session.WideAt(r, space, dot)
	body, removes := op.Body.(session.Remove)
	expired := body.Scope == session.AllExpired // an expiry asks nobody to delete a copy, so it has no notices
	if err != nil || !removes || body.Scope == session.OnlyMessages || expired && !body.Partial {
		return nil, err
	}
	m, err := session.HeadAt(r, space, op.Session)
	if err != nil || m == nil {
		return nil, err
	}
	x := removal{session.Source{Reader: r, Space: space, Session: op.Session, Head: m}, op, body}
	var inStubs []vclock.Dot
	if body.Partial {
		var more []string
		if more, inStubs, err = x.unlisted(); err != nil {
			return nil, err
		}
		if c.Removed, err = views.WithoutSurvivors(&x.Source, &op, slices.Concat(body.Messages, more)); err != nil {
			return nil, err
		}
	}
	if mayErase && !expired && len(body.Keep) == 0 {
		spares, err := x.sparesContent(f.Since)
		if err != nil || !spares {
			return []session.Change{{
				Type: "erase", Cleared: true, Session: c.Session, Dot: c.Dot, At: c.At, Actor: c.Actor, Subject: c.Subject, Origin: c.Origin, Early: c.Early,
			}}, err
		}
	}
	if !f.SkipAway {
		if err := session.NotInGaps(r, space, inStubs); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrIDsAway, err)
		}
	}
	return nil, nil
}

// maxUnlistedBytes bounds the ids that are added to one change, so that every sink of a feed still takes the change.
const maxUnlistedBytes = 256 << 10

// unlisted returns the sorted ids of the messages that a partial removal takes without listing them. It reads the session's
// whole log. Of the messages that this node has only in stubs, it returns the ops.
func (x *removal) unlisted() (ids []string, inStubs []vclock.Dot, _ error) {
	live, takes, listed := map[string]bool{}, x.body.Takes(), session.Among(x.body.Messages)
	for slot := uint64(1); slot <= x.Head.Slots; slot++ {
		op, err := x.OpInSlot(slot)
		if err != nil {
			return nil, nil, err
		}
		if !x.op.Deps.Covers(op.Dot) {
			continue
		}
		if op.Session == "" {
			inStubs = append(inStubs, op.Dot)
			continue
		}
		if _, puts := op.Body.(session.Put); puts {
			live[session.MessageID(&op)] = true
		}
		earlier, _ := op.Body.(session.Remove)
		for _, id := range earlier.Messages {
			delete(live, id)
		}
	}
	size := 0
	for _, id := range session.SortedKeys(live) {
		if takes(id) && !listed(id) && size < maxUnlistedBytes {
			ids = append(ids, id)
			size += len(id)
		}
	}
	return ids, inStubs, nil
}

// sparesContent reports whether the session has content that was written concurrently with the removal. It does not matter
// whether the follower's version covers that write: a receiver may have got the write before, and then drops it as a duplicate.
// A later write counts only if the follower has got it before the removal, as a change that is [session.Change.Early].
func (x *removal) sparesContent(since vclock.Vector) (bool, error) {
	cleared, err := x.Cleared()
	if err != nil {
		return false, err
	}
	// These ops are removed, or were written after the removal.
	settled := x.op.Deps.Merge(cleared.Reset).With(vclock.Dot{Origin: x.op.Dot.Origin, Seq: protocol.MaxSeq})
	spared := func(dot vclock.Dot) (bool, error) {
		if settled.Covers(dot) {
			return false, nil
		}
		op, err := session.WideAt(x.Reader, x.Space, dot)
		switch {
		case errors.Is(err, session.ErrHistoryAway): // a message that only the core has
			return true, nil
		case err != nil:
			return false, err
		case op.Deps.Covers(x.op.Dot) && !since.Covers(dot):
			settled = settled.With(vclock.Dot{Origin: dot.Origin, Seq: protocol.MaxSeq})
			return false, nil
		}
		op, err = x.Remains(op)
		return hasContent(&op), err
	}
	for dot, err := range merge.UncoveredOps(x.Reader, x.Space, x.Session, x.Head, settled) {
		if err != nil {
			return false, err
		}
		if found, err := spared(dot); found || err != nil {
			return found, err
		}
		if settled.Includes(x.Head.Vector) {
			break
		}
	}
	waiting, err := replica.WaitingDots(x.Reader, x.Space, x.Session, settled)
	for _, dot := range waiting {
		if found, err := spared(dot); found || err != nil {
			return found, err
		}
	}
	return false, err
}

// hasContent reports whether an op adds a message, a value, text or a tool call to its session.
func hasContent(op *session.Op) bool {
	c := session.ChangeOf(op)
	return c.Type == "message" || c.Type == "claim" || c.Context != nil || c.Text != nil
}
