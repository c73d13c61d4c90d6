package sweep

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/vclock"
)

// roundsPerGrace is how often within [Sweep.Grace] the expired sessions that are still needed are looked at again.
const roundsPerGrace = 8

// unneededRound is the position of [Sweep.forgetUnneeded] in the index of the sessions that are over. Ended sessions stay in
// that index for ever, so a round begins at the first session that the previous round had to leave for later.
type unneededRound struct {
	from session.Over  // where the next batch begins
	left uint64        // the notice of the first expired session that this round has not forgotten; 0: none
	next time.Duration // when the next round begins, by [Host.Ran]

	waits deletionWaits // of the sessions that this round has left
}

// forgetUnneeded forgets the expired sessions that no edge and no change feed needs. An edge leaves that to its core, if
// it has one. A session that waits keeps the time of its notice, so edges that are never connected at the same time still
// let it go.
func (s *Sweep) forgetUnneeded() {
	if !s.frees || s.CoreRetention != nil {
		return
	}
	ran, round := s.Host.Ran(), &s.unneeded
	round.from.At = max(round.from.At, 1)
	fresh := lookUp(s, s.forgetting.Fresh)
	s.repeatIfFull(len(fresh))
	if len(fresh) > 0 || s.forgetting.Keeps(ran) && len(s.listOverFrom(round.from, math.MaxInt64, 1)) > 0 {
		s.noteOver(fresh, ran)
	}

	by := s.forgetting.dueBy(ran)
	if ran < round.next || by == 0 {
		return
	}
	batch := s.listOverFrom(round.from, by, SweepBatch)
	if s.failed {
		return
	}
	expired := slices.DeleteFunc(slices.Clone(batch), func(o session.Over) bool { return !o.Expired })
	if s.forgetIfUnneeded(expired, ran) < len(expired) {
		round.left = cmp.Or(round.left, expired[0].At)
	}
	if len(batch) == SweepBatch {
		round.from = batch[SweepBatch-1]
		s.more = true
		return
	}
	if s.Waits != nil {
		s.Waits(round.waits.sorted())
	}
	*round = unneededRound{from: session.Over{At: cmp.Or(round.left, by+1)}, next: ran + s.Grace/roundsPerGrace}
}

func (s *Sweep) listOverFrom(from session.Over, by uint64, limit int) []session.Over {
	return lookUp(s, func(r session.Reader) ([]session.Over, error) { return session.ListOverFrom(r, from, by, limit) })
}

// forgetIfUnneeded returns how many of the expired sessions it has dealt with.
//
// The order of the checks matters. The edges have sent their writes, and then the node has read those from the streams. Only
// then does it know all change feeds. A write that has revived a session meanwhile makes the store refuse the erasure.
func (s *Sweep) forgetIfUnneeded(expired []session.Over, ran time.Duration) (count int) {
	noticed := func(o session.Over) time.Duration {
		return time.Duration(s.forgetting.age(ran)-o.At) * time.Millisecond
	}
	// An edge can write to the session until the expiry reaches it, so its report must be later than the notice by a margin.
	ago := func(o session.Over) time.Duration { return noticed(o) - s.Grace/2 }
	if s.unneeded.waits == nil {
		s.unneeded.waits = deletionWaits{}
	}
	due := slices.Clone(expired)
	keepIf := func(obstacle Obstacle, passes func(session.Over) bool) {
		due = slices.DeleteFunc(due, func(o session.Over) bool {
			waits := !passes(o)
			if waits {
				s.unneeded.waits.note(o.Space, obstacle, ago(o))
			}
			return waits
		})
	}
	feedsPassed := func(o session.Over) bool { return s.feedsPassed(o.Space, o.Session, o.Version, noticed(o)) }
	keepIf(FeedBehind, feedsPassed)
	keepIf(WritesAwaited, func(o session.Over) bool { return s.Rule.MayFree(o.Space, o.Session, ago(o)) })
	keepIf(RegionAwaited, func(o session.Over) bool { return s.Rule.CoreFrees(o.Space, o.Session, ago(o)) })
	level := len(due) > 0 && s.Host.Level()
	keepIf(StreamsUnread, func(session.Over) bool { return level })
	if len(due) == 0 {
		return 0
	}
	s.feeds = nil
	keepIf(FeedBehind, feedsPassed)
	keepIf(LabelAwaited, func(o session.Over) bool { return !s.awaitsRelabel(o) })
	picked := s.Host.Forgettable(slices.Clone(due))
	keepIf(RegionAwaited, func(o session.Over) bool {
		return slices.ContainsFunc(picked, func(p session.Over) bool { return p.Space == o.Space && p.Session == o.Session })
	})
	for _, o := range picked {
		if err := s.forgetOne(o); err != nil {
			s.putOff(err)
		} else {
			count++
		}
	}
	return count
}

// feedsPassed reports whether all change feeds of a space have delivered what a version covers of a session. had is the
// least time for which the node has had the space.
func (s *Sweep) feedsPassed(space, id string, version vclock.Vector, had time.Duration) bool {
	now := time.UnixMilli(int64(s.Host.Cutoff()))
	feeds, known := s.feeds[space]
	if !known {
		var err error
		feeds, err = storeread.Value(s.Host.View, func(r session.Reader) (changefeed.Feeds, error) { return changefeed.Live(r, space, now) })
		if err != nil {
			s.putOff(err)
			return false
		}
		session.Assign(&s.feeds, space, feeds)
	}
	feeds = feeds.ThatCanRead(now.Add(s.Grace/2 - had)) // the margin is for a feed that reads at a node which is behind this one
	return feeds.Passed(version) && !feeds.AwaitLargeValue(id, version, now)
}
