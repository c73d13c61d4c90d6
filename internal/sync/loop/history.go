package loop

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// The longest pauses between two rounds through all sessions.
const (
	leaveOutEvery = time.Hour
	leaveOutAgain = 5 * time.Minute // if the core stores had to be asked, or a space was not current
)

// leaveOut replaces the messages of idle sessions by stubs and outlines; see [Sweep.Settings].
func (s *Sweep) leaveOut(then func()) {
	if s.Settings.History == 0 || s.Alone || s.Host.Ran() < s.nextRound {
		then()
		return
	}
	before := SweepCutoff(s.Host.Cutoff(), s.Settings.History)
	var list []Idling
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
	each(list, func(one Idling, next func()) {
		s.inSteps(func(tx session.Tx) (bool, error) {
			return session.Shed(tx, one.Space, one.Session, one.Version, before, PurgeBatch)
		}, next)
	}, then)
}

// isAway reports whether a record is sound, and has only the outline of its op.
func isAway(c *session.CorruptError) bool { return errors.Is(c.Err, session.ErrHistoryAway) }

// fillIn fetches the content of the op at key, and of those near it, and calls then when that was tried. It is not
// tried again by itself: whoever needs the op meets it again.
func (r *Repairs) fillIn(key []byte, then func()) {
	if !r.filling.add(key, then) {
		return
	}
	done := func(error) { r.filling.wake(key) } // the waiters read again, and find out what is still missing
	var ask protocol.ContentsAsk
	err := r.Host.View(func(v session.Reader) (err error) {
		ask, err = ContentsQuestion(v, key)
		return err
	})
	if err != nil || len(ask.Ops) == 0 {
		done(err)
		return
	}
	opFetch{
		sources: []string{"the attached core node"},
		ask:     func(_ string, then func([]byte, error)) { r.Host.FetchContents(ask, then) },
		accept: func(_ string, answer []byte) (func(session.Tx) error, error) {
			now := r.Host.Wall()
			return func(tx session.Tx) error { return FillIn(tx, ask.Space, answer, now) }, nil
		},
	}.run(r.Host.Update, r.thenFillRest(key, done))
}

// thenFillRest returns the callback of a fetch. After a success it fetches what is left of the gap at key.
func (r *Repairs) thenFillRest(key []byte, then func(error)) func(error) {
	return func(err error) {
		if err != nil {
			then(err)
			return
		}
		r.fillByFrames(key, then)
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
//
// It reports false while a delivery of the space may be due. A delivery that repeats a message in a stub fails, has the
// stub fetched, and comes again after a pause. The sweep must not leave the fetched messages out again before that.
func (u *Uplink) Stored(space string, d vclock.Dot) bool {
	s, f, count := &u.stores, protocol.Feed{Space: space, Origin: d.Origin}, 0
	for _, seq := range s.heads[f] { // in any order
		if seq >= d.Seq {
			count++
		}
	}
	if s.required > 0 && count >= s.required {
		return !u.Availability.takes(space) || u.Availability.CatchUp(space).Level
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

// staysWhole reports whether a session keeps its contents at every edge: applications need the versions of a
// rollout without the core, however old they are.
func staysWhole(id string) bool { return strings.HasPrefix(id, rollout.Prefix) }

// Outlined gives frames for an edge that leaves history at the core: the messages of sessions that were last
// written to before a time are outlines. It does not change the frames that it is given. What this core node wrote
// itself stays whole until enough stores hold it: the edge may become the only one to have it.
func Outlined(r session.Reader, node string, got Missed, before uint64) (Missed, error) {
	idle := map[string]bool{}
	got.Frames = slices.Clone(got.Frames)
	for i, whole := range got.Frames {
		if whole.Origin.Node() == node {
			released, err := replica.ReleasedOf(r, whole.Feed)
			if _, err := apart(err); err != nil {
				return got, err
			}
			if released < whole.To() {
				continue
			}
		}
		f := *whole
		f.Entries, got.Frames[i] = slices.Clone(f.Entries), &f
		for j := range f.Entries {
			e := &f.Entries[j]
			op, err := session.DecodeOp(e.Bytes)
			if err != nil || e.Hollow || staysWhole(op.Session) {
				continue // the edge judges what cannot be decoded
			}
			if _, known := idle[op.Session]; !known {
				idle[op.Session], err = session.IdleSince(r, f.Space, op.Session, before)
			}
			var outline []byte
			if idle[op.Session] {
				outline, err = session.Outline(r, op)
			}
			damage, err := apart(err)
			if got.Damage = cmp.Or(got.Damage, damage); err != nil {
				return got, fmt.Errorf("outline of op %v of %s: %w", op.Dot, f.Space, err)
			}
			if outline != nil {
				e.Bytes, e.Outline = outline, true
			}
		}
	}
	got.Read.Bytes = opBytes(got.Frames)
	return got, nil
}

// Idling is a session whose contents an edge may leave out.
type Idling struct {
	Space, Session string
	Version        vclock.Vector // the core has all of it
}

// IdleSessions goes through the sessions of a store. The zero value begins.
type IdleSessions struct{ space, session string } // the last one that was looked at

// Next looks at [SweepBatch] sessions, and lists those for [session.Shed]. holds tells what the core has, as
// for [Purgeable]. After the last session it begins again, and says so. A damaged session is passed over.
func (s *IdleSessions) Next(r session.Reader, before uint64, holds func(space string, d vclock.Dot) bool) (
	list []Idling, end bool, damage, err error,
) {
	spaces, err := replica.Spaces(r)
	left := SweepBatch
	for i := 0; i < len(spaces) && err == nil; i++ {
		space := spaces[i]
		if space < s.space {
			continue
		}
		if space > s.space {
			*s = IdleSessions{space: space}
		}
		var names []string
		names, err = session.SessionNames(r, space, s.session, left)
		for _, s.session = range names {
			version, err := session.Outlinable(r, space, s.session, before)
			bad, err := apart(err)
			if err != nil {
				return nil, false, nil, err
			}
			if damage = cmp.Or(damage, bad); !version.IsEmpty() && !staysWhole(s.session) && holdsAll(space, version, holds) {
				list = append(list, Idling{space, s.session, version})
			}
		}
		if left -= len(names); left == 0 {
			return list, false, damage, err
		}
	}
	*s = IdleSessions{}
	return list, true, damage, err
}

// ContentsQuestion gives what to ask a core node for when the op at key is only an outline: with it, the outlines
// near it in its session. For an op in a gap it lists whole gaps. It has no ops if that one is whole by now.
func ContentsQuestion(r session.Reader, key []byte) (ask protocol.ContentsAsk, err error) {
	what, err := RepairOf(key)
	if err != nil || what.Op == nil {
		return ask, errors.Join(err, ErrNoRepair)
	}
	ask.Space = what.Op.Space
	dot := vclock.Dot{Origin: what.Op.Origin, Seq: what.Op.Seq}
	rec, held, err := session.RecordAt(r, ask.Space, dot)
	if rec.InGap() {
		ask.Ops, err = gapsNear(r, what.Op.Feed, rec.Fold)
	} else if held { // else the op was met in a delivery that was not committed
		ask.Ops, err = session.OutlinesNear(r, ask.Space, dot, (protocol.MaxContents-1)/2)
	}
	return ask, err
}

// contentsBytes is how much one answer has. A further op may go beyond it.
const contentsBytes = 128 << 10

// ContentsOf answers a ContentsAsk.
func ContentsOf(r session.Reader, ask protocol.ContentsAsk) (told protocol.Contents, err error) {
	size := 0
	for _, dot := range ask.Ops {
		rec, held, err := session.RecordAt(r, ask.Space, dot)
		if err == nil {
			rec, err = session.Whole(r, ask.Space, rec)
		}
		if err != nil {
			return told, fmt.Errorf("contents of %s: %w", ask.Space, err)
		}
		if !held || rec.Hollow && !standsIn(rec.Bytes) || rec.Outline != nil {
			continue
		}
		told.Ops = append(told.Ops, protocol.Entry{Bytes: rec.Bytes, Hash: rec.Hash, Hollow: rec.Hollow})
		if size += len(rec.Bytes); size >= contentsBytes {
			break
		}
	}
	return told, nil
}

// FillIn takes the encoded answer to a ContentsAsk about a space; now is the time in milliseconds since 1970.
func FillIn(tx session.Tx, space string, answer []byte, now uint64) error {
	m, err := protocol.DecodeMessage(answer)
	told, ok := m.(protocol.Contents)
	if err != nil || !ok {
		return errors.Join(err, protocol.ErrUnexpected)
	}
	for ops := told.Ops; len(ops) > 0; {
		used, err := fillGapFrom(tx, space, ops, now)
		switch {
		case err != nil || used > 0:
		case ops[0].Hollow:
			err = replica.LoseContent(tx, space, ops[0])
		default:
			err = session.FillIn(tx, space, ops[0].Bytes, now)
		}
		if err != nil {
			return err
		}
		ops = ops[max(used, 1):]
	}
	return nil
}
