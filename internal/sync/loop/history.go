package loop

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// The longest pauses between two rounds through all sessions.
const (
	leaveOutEvery = time.Hour
	leaveOutAgain = 5 * time.Minute // if the core stores had to be asked
)

// leaveOut replaces the messages of idle sessions by their outlines; see [Sweep.Settings].
func (s *Sweep) leaveOut(then func()) {
	if s.Settings.History == 0 || s.Alone || s.Host.Ran() < s.nextRound {
		then()
		return
	}
	before := drive.SweepCutoff(s.Host.Cutoff(), s.Settings.History)
	var list []drive.Idling
	var end bool
	err := s.Host.View(func(r session.Reader) error {
		var damage, err error
		list, end, damage, err = s.idle.Next(r, before, func(space string, d vclock.Dot) bool {
			stored := s.Host.Holds(space, d) && s.Host.Stored(space, d)
			s.unsure = s.unsure || !stored
			return stored
		})
		return errors.Join(err, damage)
	})
	if err != nil {
		s.putOff(err)
	}
	if s.more = s.more || !end; end {
		pause := min(s.Settings.History/4, leaveOutEvery)
		if s.unsure {
			pause = min(pause, leaveOutAgain)
		}
		s.nextRound, s.unsure = s.Host.Ran()+pause, false
	}
	each(list, func(one drive.Idling, next func()) {
		s.inSteps(func(tx session.Tx) (bool, error) {
			return session.LeaveOut(tx, one.Space, one.Session, one.Version, before, drive.PurgeBatch)
		}, next)
	}, then)
}

// isAway reports whether a record is sound, and has only the outline of its op.
func isAway(c *session.CorruptError) bool { return errors.Is(c.Err, session.ErrHistoryAway) }

// fillIn fetches the content of the op at key, and of those near it, and calls then when that was tried. It is not
// tried again by itself: whoever needs the op meets it again.
func (r *Repairs) fillIn(key []byte, then func()) {
	if r.filling == nil {
		r.filling = make(map[string][]func())
	}
	waiting := r.filling[string(key)]
	if r.filling[string(key)] = append(waiting, then); len(waiting) > 0 {
		return
	}
	done := func(error) { // who waits reads again, and meets what is still in the way
		waiting := r.filling[string(key)]
		delete(r.filling, string(key))
		for _, then := range waiting {
			then()
		}
	}
	var ask protocol.ContentsAsk
	err := r.Host.View(func(v session.Reader) (err error) {
		ask, err = drive.ContentsQuestion(v, key)
		return err
	})
	if err != nil || len(ask.Ops) == 0 {
		done(err)
		return
	}
	r.Host.FetchContents(ask, func(answer []byte, err error) {
		if err != nil {
			done(err)
			return
		}
		now := r.Host.Wall()
		r.Host.Update(func(tx session.Tx) error { return drive.FillIn(tx, ask.Space, answer, now) }, done)
	})
}

// AttachedTo names the core node that an edge is attached to; empty: none.
func (u *Uplink) AttachedTo() string { return u.core }

// noteCore keeps what [Uplink.AttachedTo] gives.
func (u *Uplink) noteCore(facts []protocol.Fact) {
	for _, f := range facts {
		switch f := f.(type) {
		case protocol.AttachGranted:
			u.core = f.Core
		case protocol.AttachFailed, protocol.AttachmentLost:
			u.core = ""
		}
	}
}

// noteStuck keeps the mode history_needed in force while feeds cannot be sent on, because the core lacks ops whose
// contents this edge has left there. After each attach that is found out anew: the core may have them again.
func (u *Uplink) noteStuck(in protocol.EdgeInput, facts []protocol.Fact) {
	const mode = "history_needed"
	before := len(u.stuck)
	switch in := in.(type) {
	case protocol.PublishFailed:
		if in.Kind == protocol.LeftOut && !slices.Contains(u.stuck, in.Feed) {
			u.stuck = append(u.stuck, in.Feed)
		}
	case protocol.Published:
		u.stuck = slices.DeleteFunc(u.stuck, func(f protocol.Feed) bool { return f == in.Feed })
	}
	for _, f := range facts {
		if _, granted := f.(protocol.AttachGranted); granted {
			u.stuck = nil
		}
	}
	switch len(u.stuck) {
	case before:
	case 0:
		u.host.Solved(mode)
	default:
		detail := fmt.Sprintf("the core lacks messages of space %s whose content is not here: later changes of %s cannot be sent",
			u.stuck[0].Space, u.stuck[0].Origin)
		if others := len(u.stuck) - 1; others > 0 {
			detail += fmt.Sprintf(", nor those of %d more feeds", others)
		}
		u.host.Problem(drive.Problem{Name: mode, Detail: detail})
	}
}

// storeHeads is how far the core stores have said that they hold feeds. One store is not enough to leave contents
// there: it may be the only one that has an op, and lose it.
type storeHeads struct {
	required int // stores; zero: not known yet
	heads    map[protocol.Feed]map[string]vclock.Seq
	wanted   map[protocol.Feed]bool // to be asked for
}

// note takes down the receipts in an input, and how many are needed.
func (s *storeHeads) note(in protocol.EdgeInput, facts []protocol.Fact) {
	for _, f := range facts {
		switch f := f.(type) {
		case protocol.AttachGranted:
			s.required = f.Required
		case protocol.StoreReplaced:
			for _, stores := range s.heads {
				delete(stores, f.Store)
			}
		}
	}
	got, _ := received[protocol.Receipts](in)
	for _, r := range got.Receipts {
		if stores := s.heads[r.Feed]; stores != nil && len(stores) < protocol.MaxStores {
			stores[r.Store] = r.Seq
		}
	}
}

// Stored reports whether as many core stores hold an op as release an outbox. If that is not known, they are asked
// with the next [Uplink.Tick].
func (u *Uplink) Stored(space string, d vclock.Dot) bool {
	s, f, count := &u.stores, protocol.Feed{Space: space, Origin: d.Origin}, 0
	for _, seq := range s.heads[f] { // in any order
		if seq >= d.Seq {
			count++
		}
	}
	if s.required > 0 && count >= s.required {
		return true
	}
	if s.heads == nil {
		s.heads, s.wanted = map[protocol.Feed]map[string]vclock.Seq{}, map[protocol.Feed]bool{}
	}
	if s.wanted[f] = true; s.heads[f] == nil {
		s.heads[f] = map[string]vclock.Seq{}
	}
	return false
}

// askStores asks the core stores for the heads that [Uplink.Stored] lacked.
func (u *Uplink) askStores() {
	if u.core == "" {
		return
	}
	feeds := slices.SortedFunc(maps.Keys(u.stores.wanted), protocol.Feed.Compare)
	clear(u.stores.wanted)
	for part := range slices.Chunk(feeds, protocol.MaxFeedsPerAsk) {
		u.host.Send(protocol.Send{Place: protocol.ToAllCores, Message: protocol.HeadsAsk{Node: u.cfg.Machine.Node, Feeds: part}})
	}
}
