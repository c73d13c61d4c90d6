package repair

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Host does the work of [Repairer]. Its methods may call then at once. Damage that it
// meets is told by [Repairer.Met].
type Host interface {
	View(read func(session.Reader) error) error
	Update(do func(session.Tx) error, then func(error))
	// Remake is [Remake].
	Remake(key []byte, then func(space string, err error))
	// Fetch asks those who listen at a subject for an op, or the [OtherRegions].
	Fetch(subject string, ask protocol.OpAsk, then func(answer []byte, err error))
	// FetchContents asks the core node that the edge is attached to; see [uplink.Uplink.AttachedTo].
	FetchContents(ask protocol.ContentsAsk, then func(answer []byte, err error))
	// Wall is the time in milliseconds since 1970.
	Wall() uint64
	// Touch has feeds read again from where they end.
	Touch(heads []protocol.FeedHead)
	// Rebuilt tells that a session may show something else.
	Rebuilt(space, session string)
	// Unanswered tells that nobody had an op; see [uplink.Uplink.Unanswered].
	Unanswered(ask protocol.OpAsk)
	// Repaired tells what came of a try, and a record that is damaged still; nil: none is.
	Repaired(key []byte, err error, left *session.CorruptError)
}

// OtherRegions stands in place of a subject for the other regions that hold the space of an op. Only core nodes can ask
// them: at an edge, and in a cluster of one region, [Host.Fetch] fails at once.
const OtherRegions = "other regions"

// Repairer repairs damaged records, one at a time. It tries again those that it could
// not repair: perhaps nothing else reads them and finds the damage. It also fetches the
// contents that an edge has left at the core, which a read meets as it meets damage.
type Repairer struct {
	Host Host
	Node string // our name
	// OnlyCore says that this node is the cluster's one core node.
	OnlyCore bool
	Limits   *limits.Set // for the simulator; nil everywhere else

	open  map[string]*session.CorruptError // met and not repaired, by key
	waits waiters                          // for the end of a try, by key
	queue [][]byte
	busy  bool
	now   string         // key of the record that is being repaired
	tries map[string]int // since the queue was empty, by key

	filling waiters // wait for contents that are being fetched, by key
}

// maxTries bounds how often a record is tried before the next [Repairer.Tick]: what is repaired may stand in
// its way still.
const maxTries = 4

// maxDamaged bounds the damaged records that are known; the next read finds the others again.
const maxDamaged = 64

// Met says that a record is damaged.
func (r *Repairer) Met(c *session.CorruptError) {
	if storeread.IsAway(c) {
		r.fillAll(session.KeysAway(c))
		return
	}
	key := string(c.Key)
	if r.open[key] != nil {
		return
	}
	if r.open == nil {
		r.open = make(map[string]*session.CorruptError)
	}
	if len(r.open) < maxDamaged { // else it is tried once, and again when it is read again
		r.open[key] = c
	}
	r.try(c.Key)
}

// Mend has a damaged record repaired, and calls then when that was tried, or when the record
// is sound meanwhile.
func (r *Repairer) Mend(c *session.CorruptError, then func()) {
	if storeread.IsAway(c) {
		r.fillIn(c.Key, then)
		return
	}
	key := string(c.Key)
	if r.open[key] == nil && r.sound(c.Key) {
		then()
		return
	}
	r.waits.add(c.Key, then)
	switch {
	case r.open[key] == nil:
		r.Met(c)
	case !r.busy || r.now != key:
		r.try(c.Key)
	}
}

// sound reports whether a record is there and can be read.
func (r *Repairer) sound(key []byte) bool {
	held, err := storeread.Value(r.Host.View, func(v session.Reader) ([]byte, error) { return v.Get(key) })
	return err == nil && held != nil
}

// Again has a record tried now, if it is known to be damaged.
func (r *Repairer) Again(key []byte) {
	if r.open[string(key)] != nil {
		r.try(key)
	}
}

// GivenUp says that damaged ops were given up, so that their records are sound again.
func (r *Repairer) GivenUp(l origins.Loss) {
	for _, op := range l.Ops {
		r.Again(session.OpKey(op.Space, op.Origin, op.Seq))
	}
}

func (r *Repairer) try(key []byte) {
	r.enqueue(key)
	r.run()
}

func (r *Repairer) enqueue(key []byte) {
	if !slices.ContainsFunc(r.queue, func(k []byte) bool { return string(k) == string(key) }) {
		r.queue = append(r.queue, key)
	}
}

// Tick has all of them tried again; it is called each [RepairEvery].
func (r *Repairer) Tick() {
	for _, key := range r.Open() {
		r.Again([]byte(key))
	}
}

// Open lists the keys of the records that are damaged and can be repaired.
func (r *Repairer) Open() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.open)), func(key string) bool {
		_, err := PlanFor([]byte(key))
		return err != nil
	})
}

func (r *Repairer) run() {
	if r.busy || len(r.queue) == 0 {
		return
	}
	r.busy, r.tries = true, make(map[string]int)
	storeread.Repeat(func(then func(more bool)) {
		key := r.queue[0]
		r.queue = r.queue[1:]
		r.now = string(key)
		r.tries[r.now]++
		inTheWay := func(c *session.CorruptError, then func()) {
			if storeread.IsAway(c) {
				r.fillIn(c.Key, then)
				return
			}
			r.repair(c.Key, func(err error) {
				r.tried(c.Key, err)
				then()
			})
		}
		storeread.Retry(func(then func(error)) { r.repair(key, then) }, inTheWay, func(err error) {
			r.tried(key, err)
			then(len(r.queue) > 0)
		})
	}, func() { r.busy = false })
}

// tried notes what came of a try, and tells those that wait for it.
func (r *Repairer) tried(key []byte, err error) {
	if err == nil {
		delete(r.open, string(key))
		for _, other := range r.Open() { // it may have stood in their way
			if r.tries[other] < maxTries {
				r.enqueue([]byte(other))
			}
		}
		r.queue = slices.DeleteFunc(r.queue, func(k []byte) bool { return string(k) == string(key) })
	}
	var left *session.CorruptError
	for _, k := range slices.Sorted(maps.Keys(r.open)) {
		left = r.open[k]
		break
	}
	r.Host.Repaired(key, err, left)
	r.waits.wake(key)
}

// repair repairs the record at key; see [PlanFor].
func (r *Repairer) repair(key []byte, then func(error)) {
	what, err := PlanFor(key)
	switch {
	case err != nil:
		then(err)
	case what.Op != nil:
		r.repairOp(*what.Op, then)
	case what.Remake:
		r.remake(key, then)
	default:
		r.Host.Update(func(tx session.Tx) error { return RebuildSession(tx, what.Space, what.Session) }, func(err error) {
			if err == nil {
				r.Host.Rebuilt(what.Space, what.Session)
			}
			then(err)
		})
	}
}

// remake makes a record anew from others of the store.
func (r *Repairer) remake(key []byte, then func(error)) {
	r.Host.Remake(key, func(space string, err error) {
		if err != nil || space == "" {
			then(err) // another damaged record may stand in the way: it has its turn
			return
		}
		var heads []protocol.FeedHead
		var lost []error
		err = r.Host.View(func(v session.Reader) (err error) {
			if lost, err = LeftLost(v, key); err != nil {
				return err
			}
			heads, err = replica.Heads(v, space)
			return err
		})
		for _, damage := range lost {
			if bad, ok := errors.AsType[*session.CorruptError](damage); ok {
				r.Met(bad)
			}
		}
		r.Host.Touch(heads)
		if errors.Is(err, session.ErrCorrupt) {
			err = nil // all are touched when that one is repaired
		}
		then(err)
	})
}

// repairOp fetches a damaged op, unless the store no longer needs it.
func (r *Repairer) repairOp(ask protocol.OpAsk, then func(error)) {
	var outdated bool
	var head protocol.Head
	err := r.Host.View(func(v session.Reader) (err error) {
		if outdated, err = Outdated(v, ask); err == nil && outdated {
			head, err = soundHead(v, ask.Feed)
		}
		return err
	})
	done := func(err error) {
		if err == nil && head.Seq > 0 { // readers that stopped at the damage go on
			r.Host.Touch([]protocol.FeedHead{{Feed: ask.Feed, Head: head}})
		}
		then(err)
	}
	if err != nil || outdated {
		done(err)
		return
	}
	r.fetchOf(ask, &head).run(r.Host.Update, func(err error) {
		if err != nil {
			r.Host.Unanswered(ask)
		}
		done(err)
	})
}

// fetchOf returns the fetch of a damaged op, whose commit sets head. It asks the core nodes of this region, then the other
// regions, and the edges last, because every edge that holds the op answers.
func (r *Repairer) fetchOf(op protocol.OpAsk, head *protocol.Head) opFetch {
	f := opFetch{sources: []string{protocol.CoreOpAskSubject, OtherRegions, protocol.OpAskSubject}}
	if r.OnlyCore {
		f.sources = f.sources[1:]
	}
	var ask protocol.OpAsk
	f.ask = func(source string, then func([]byte, error)) {
		err := r.Host.View(func(v session.Reader) (err error) {
			ask, err = questionWithin(v, op, r.Limits)
			return err
		})
		if err != nil {
			then(nil, err)
			return
		}
		r.Host.Fetch(source, ask, then)
	}
	f.accept = func(source string, answer []byte) (func(session.Tx) error, error) {
		return func(tx session.Tx) (err error) {
			if err = restoreOp(tx, r.Node, ask, answer, source == protocol.CoreOpAskSubject); err == nil {
				*head, err = soundHead(tx, ask.Feed)
			}
			return err
		}, nil
	}
	tries := 0
	f.unusable = func(source string, err error) nextTry {
		if source == protocol.OpAskSubject && errors.Is(err, ErrBadAnswer) { // another node may answer first next time
			if tries++; !r.Limits.Full(limits.FetchTries, tries, FetchTries) {
				return askSameSource
			}
		}
		return askNextSource
	}
	return f
}

// soundHead returns the head of a feed, or zero if the head is damaged. The repair of a head touches all feeds anyway.
func soundHead(r session.Reader, f protocol.Feed) (protocol.Head, error) {
	head, err := replica.HeadOf(r, f)
	if errors.Is(err, session.ErrCorrupt) {
		return protocol.Head{}, nil
	}
	return head, err
}

// ErrNoRepair says that a damaged record is of a kind that is not repaired.
var ErrNoRepair = errors.New("this kind of record is not repaired in place; " +
	"move the data directory away and start again: what the core holds is fetched, under a new origin")

// ErrBadAnswer says that who answered first has other or damaged content: another
// node may give the op.
var ErrBadAnswer = errors.New("the answer is not the op that was asked for")

// Plan is what to do about a damaged record: fetch an op from another replica
// ([RestoreOp]), build a session again ([RebuildSession]), or make the record
// anew from others of this store ([Remake]).
type Plan struct {
	Op             *protocol.OpAsk
	Space, Session string // of the session to rebuild
	Remake         bool
}

// PlanFor decides what to do about the damaged record at key. It returns
// [ErrNoRepair] for kinds that hold what nobody can tell again, such as the
// evidence of a fork. A repair that came to nothing is tried again after
// RepairEvery.
func PlanFor(key []byte) (Plan, error) {
	if how, _ := remakingOf(key); how != noRemake {
		return Plan{Remake: true}, nil
	}
	kind, rest, _ := bytes.Cut(key, []byte("/"))
	parts := bytes.SplitN(rest, []byte{0}, 3)
	switch {
	case len(parts) < 3:
		return Plan{}, ErrNoRepair
	case string(kind) == "o" && len(parts[2]) == 8:
		f := protocol.Feed{Space: string(parts[0]), Origin: vclock.Origin(parts[1])}
		return Plan{Op: &protocol.OpAsk{Feed: f, Seq: vclock.Seq(binary.BigEndian.Uint64(parts[2]))}}, nil
	case string(kind) == "s":
		return Plan{Space: string(parts[0]), Session: string(parts[1])}, nil
	default:
		return Plan{}, ErrNoRepair
	}
}

// RebuildSession builds a session again: from the ops that its log names, or, if
// the log is damaged too, from all op records of the space.
func RebuildSession(tx session.Tx, space, id string) error {
	err := merge.Rebuild(tx, space, id)
	if errors.Is(err, session.ErrCorrupt) {
		err = replica.Rebuild(tx, space, id)
	}
	if err != nil {
		return fmt.Errorf("rebuild session %s of %s: %w", id, space, err)
	}
	return nil
}

// Reconcile builds a session again from its ops where another replica's digest of
// it tells that ours must be looked at: it shows other state at the same version,
// or ops that this store holds and the session does not. It leaves all others
// alone, also those that lack what has not come yet. changed says that the session
// shows something else now.
func Reconcile(tx session.Tx, id string, other protocol.Digest) (changed bool, err error) {
	ask := protocol.DigestAsk{Space: other.Space, Session: id}
	ours, damage, err := DigestOf(tx, ask)
	if err != nil {
		return false, err
	}
	held, err := replica.Vector(tx, other.Space)
	if err != nil {
		return false, err
	}
	hidden := false
	for o, seq := range other.Vector.All() {
		hidden = hidden || ours.Vector.At(o) < seq && seq <= held.At(o)
	}
	switch {
	case damage == nil && hidden: // the session's log does not tell of them
		err = replica.Rebuild(tx, other.Space, id)
	case damage != nil || ours.Sum != other.Sum && ours.Vector.Compare(other.Vector) == vclock.Equal:
		err = RebuildSession(tx, other.Space, id)
	default:
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("rebuild session %s of %s: %w", id, other.Space, err)
	}
	now, damage, err := DigestOf(tx, ask)
	return now.Sum != ours.Sum, cmp.Or(err, damage)
}
