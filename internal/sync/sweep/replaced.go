package sweep

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/fileindex"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/store/migrate/legacy"
	"github.com/causeway-sync/causeway/internal/sync/answers"
	"github.com/causeway-sync/causeway/internal/sync/callback"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	// datingsPerRetention is how often notices are dated within one retention period. A replaced value stays for up to
	// that part of the period longer.
	datingsPerRetention = 8
	// leastWithFiles is the least retention in a session with files. A node finds the file of a replaced value by its op.
	leastWithFiles = time.Minute
)

// FreeingRule is the node's one rule for freeing values and files; see package freeing. Both methods are about what was
// replaced in a session so long ago.
type FreeingRule interface {
	MayFree(space, id string, ago time.Duration) bool
	// CoreFrees asks the core and the other regions too. That is for what the node would not fetch again.
	CoreFrees(space, id string, ago time.Duration) bool
}

// freeingState is what [Sweep.free] remembers between sweeps.
type freeingState struct {
	after time.Duration       // see [FreesAfter]
	from  session.Replacement // where the round through the due notices goes on
	dated time.Duration       // when all notices were dated last; zero: not since the start
	noted bool                // the sessions of earlier releases have their notices
}

// retention is that of the node itself, or at an edge that of its core.
func (s *Sweep) retention() time.Duration {
	if s.CoreRetention != nil {
		return s.CoreRetention()
	}
	return s.freeing.after
}

// FreesAfter gives the time after which a core node and its edges free replaced values; zero: never. An operator who set
// retention for an earlier release did not choose that. Such a store has an age, and has never freed.
func FreesAfter(r session.Reader, s syncconfig.Settings) (time.Duration, error) {
	switch s.FreeReplaced {
	case syncconfig.FreeNever:
		return 0, nil
	case syncconfig.FreeAlways:
		return s.Retention, nil
	}
	age, ageDamaged, err := storeread.Optional(r, ageKey)
	noted, damaged, other := storeread.Optional(r, legacy.ReplacedKey)
	if (age != nil || ageDamaged) && noted == nil && !damaged {
		s.Retention = 0
	}
	return s.Retention, errors.Join(err, other)
}

// free frees the values that were replaced longer ago than the retention period, and the answers that were kept for
// as long. Time counts as for [Forgetting].
func (s *Sweep) free(then func()) {
	after := s.retention()
	if after == 0 {
		then()
		return
	}
	s.noteEarlier(func() { s.dateNotices(after, func() { s.freeDue(after, then) }) })
}

// commit makes one commit, and reports whether it is durable.
func (s *Sweep) commit(do func(session.Tx) error, then func(ok bool)) {
	s.Host.Update(do, func(err error) {
		if err != nil {
			s.putOff(err)
		}
		then(err == nil)
	})
}

// notices lists a batch of the notices with moments from from to by.
func (s *Sweep) notices(from, by uint64) []session.Replacement {
	return lookUp(s, func(r session.Reader) ([]session.Replacement, error) {
		return session.Replacements(r, from, by, SweepBatch)
	})
}

// nextNotices is notices in rounds, so that the notices which have to wait hold up no others. It moves the cursor.
func (s *Sweep) nextNotices(cursor *session.Replacement, from, by uint64) []session.Replacement {
	start := cmp.Or(*cursor, session.Replacement{At: from})
	list := lookUp(s, func(r session.Reader) ([]session.Replacement, error) {
		return session.ReplacementsFrom(r, start, by, SweepBatch)
	})
	if *cursor = (session.Replacement{}); len(list) == SweepBatch {
		*cursor = list[SweepBatch-1]
	}
	return list
}

// dateNotices dates the new notices when that is due, and keeps the store's age while dated ones wait.
func (s *Sweep) dateNotices(after time.Duration, then func()) {
	ran := s.Host.Ran()
	var fresh []session.Replacement
	if s.freeing.dated == 0 || ran >= s.freeing.dated+after/datingsPerRetention {
		fresh = s.notices(0, 0)
		s.took(len(fresh))
	}
	if len(fresh) == 0 && (!s.forgetting.Keeps(ran) || len(s.notices(1, math.MaxUint64)) == 0) {
		then()
		return
	}
	var damage error
	s.commit(func(tx session.Tx) error {
		for _, n := range fresh {
			if err := s.date(tx, n, after); errors.Is(err, session.ErrCorrupt) { // it must not hold up the others
				damage = err
			} else if err != nil {
				return err
			}
		}
		return s.forgetting.Notice(tx, nil, ran)
	}, func(ok bool) {
		if damage != nil {
			s.putOff(damage)
		}
		if ok {
			s.forgetting.Noticed(ran)
		}
		if ok && len(fresh) > 0 && len(fresh) < SweepBatch && s.freeing.noted {
			s.freeing.dated = ran
		}
		then()
	})
}

// date lets the retention period of a notice begin now.
func (s *Sweep) date(tx session.Tx, n session.Replacement, after time.Duration) error {
	if rollout.Is(n.Session) { // its changes are the history that the console shows
		return n.Drop(tx)
	}
	begins := s.Host.Ran()
	if after < leastWithFiles {
		file, err := storeread.OneEntry(tx, fileindex.EntriesOf(n.Space, n.Session), nil, false)
		if err != nil {
			return err
		}
		if file.Key != nil {
			begins += leastWithFiles - after
		}
	}
	return n.Date(tx, s.forgetting.age(begins))
}

// freeDue makes one commit for each notice whose retention period is over.
func (s *Sweep) freeDue(after time.Duration, then func()) {
	now := s.forgetting.age(s.Host.Ran())
	due := s.nextNotices(&s.freeing.from, 1, SweepCutoff(now, after))
	due = slices.DeleteFunc(due, func(n session.Replacement) bool {
		return s.Rule != nil && !s.Rule.MayFree(n.Space, n.Session, time.Duration(now-n.At)*time.Millisecond)
	})
	s.took(len(due))
	callback.Each(due, func(n session.Replacement, next func()) {
		dots, err := storeread.Value(s.Host.View, func(r session.Reader) ([]vclock.Dot, error) {
			return retention.Unexamined(r, n, purge.PurgeBatch)
		})
		if err != nil {
			s.putOff(err)
			next()
			return
		}
		unsent := slices.IndexFunc(dots, func(d vclock.Dot) bool { return !s.Alone && !s.Host.Holds(n.Space, d) })
		if unsent >= 0 {
			dots = dots[:unsent]
		}
		var more bool
		s.commit(func(tx session.Tx) (err error) {
			if unsent == 0 || n.Slots == 0 {
				return s.date(tx, n, after)
			}
			var keys []string
			if keys, more, err = retention.FreeReplaced(tx, n, vclock.Of(dots...), purge.PurgeBatch); err != nil {
				return err
			}
			return answers.Expire(tx, n.Space, n.Session, keys)
		}, func(bool) {
			s.more = s.more || more
			next()
		})
	}, then)
}
