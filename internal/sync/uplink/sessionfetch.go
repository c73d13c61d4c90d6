package uplink

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// AheadHost does the work for sessions that come ahead of their spaces; see package ahead.
type AheadHost interface {
	// AskSession asks a core node. It calls then once, with an error if no answer comes in [storeread.SessionTimeout].
	AskSession(core string, ask protocol.SessionAsk, then func(answer []byte, err error))
	// Show has clients read and write through set from now on. One session has changed in it. dropped says why
	// that was taken out although the store lacks some of it; it is nil in all other cases.
	Show(set *ahead.Set, space, id string, dropped error)
}

// AheadOps is how many ops of a space an edge must lack to fetch sessions ahead of it. Fewer come soon by themselves,
// and until then followers of the space would hear of a write to such a session before its causes.
const AheadOps = 2000

// Times and bounds of sessions that come ahead of their spaces.
const (
	aheadTrip   = time.Second           // that an answer should take at most
	aheadPause  = 30 * time.Second      // without questions after no answer came: an earlier version gives none
	aheadNever  = 5 * time.Minute       // without questions for a session that cannot be had so
	aheadEvery  = time.Second           // between questions for a session of which the core had nothing more
	aheadGap    = 50 * time.Millisecond // between questions for what is new in a session that clients ask for
	aheadAfter  = time.Minute           // so long after its space was here, the store's records count in any case
	aheadAtOnce = 4                     // questions under way
	maxTopics   = 4096                  // sessions of which questions are remembered, and that wait for their turn
)

var (
	errRewrite  = errors.New("feeds are rewritten")
	errReleased = errors.New("the space is released")
	errOverdue  = errors.New("the space is here, and lacks ops of the session")
)

// topic names a session.
type topic struct{ space, id string }

// query is a question for a session, from when it is wanted until the core has told all of it.
type query struct {
	topic
	part  *ahead.Session // what has come of one that is not shown yet
	bytes int            // of the next answer; zero: the core node's choice, which suits a thin link
}

// sessionFetcher gets sessions ahead of their spaces, and drops them when the store has them.
type sessionFetcher struct {
	avail *Availability
	host  AheadHost
	set   *ahead.Set
	owed  map[string]bool // spaces in which ops of this node may wait for the rest of their sessions

	asking map[topic]*query // under way, or in the queue
	queue  []*query
	later  map[topic]protocol.Instant // no question before
	level  map[topic]bool             // the last answer was that the core has no more than the store, which may be nothing
	fresh  map[topic]uint64           // of the set: when it was as the core has it, in milliseconds since 1970
	pause  protocol.Instant           // no question at all before
}

func newSessionFetcher(avail *Availability, host AheadHost) *sessionFetcher {
	return &sessionFetcher{avail: avail, host: host, owed: map[string]bool{}, asking: map[topic]*query{},
		later: map[topic]protocol.Instant{}, level: map[topic]bool{}, fresh: map[topic]uint64{}}
}

// start finds the spaces in which ops of an earlier run wait, and whether the store has ops of other nodes.
func (f *sessionFetcher) start(held []protocol.FeedSeq) {
	f.avail.lack.bare = true
	for _, p := range held {
		if p.Origin.Node() == f.avail.cfg.Machine.Node {
			f.owed[p.Space] = true
		} else {
			f.avail.lack.bare = false
		}
	}
	f.settle()
}

// want has the core asked for a session, unless that was done lately.
func (f *sessionFetcher) want(t topic) {
	at := f.avail.host.Now()
	if at >= f.later[t] {
		delete(f.level, t)
	}
	if f.asking[t] != nil || f.avail.lack.core == "" || at < f.pause || at < f.later[t] || len(f.queue) == maxTopics {
		return
	}
	q := &query{topic: t}
	f.asking[t], f.queue = q, append(f.queue, q)
	f.next()
}

// next asks the questions for which there is room.
func (f *sessionFetcher) next() {
	for !f.avail.loop.is(stateEnded) && len(f.queue) > 0 && len(f.asking)-len(f.queue) < aheadAtOnce {
		q := f.queue[0]
		f.queue = f.queue[1:]
		f.ask(q)
	}
}

func (f *sessionFetcher) ask(q *query) {
	ask, core := protocol.SessionAsk{Space: q.space, Session: q.id, Bytes: q.bytes}, f.avail.lack.core
	if one := f.known(q); one != nil {
		ask.Held = one.Vector()
	} else if err := f.avail.host.View(func(r session.Reader) (err error) {
		ask.Held, err = session.Vector(r, q.space, q.id)
		return err
	}); err != nil {
		f.end(q, aheadEvery)
		return
	}
	sent := f.avail.host.Now()
	f.host.AskSession(core, ask, func(answer []byte, err error) {
		if f.asking[q.topic] == q && !f.avail.loop.is(stateEnded) {
			q.bytes = sizeOfAnswer(len(answer), time.Duration(f.avail.host.Now()-sent))
			f.answered(q, answer, err)
			f.avail.loop.run()
		}
	})
}

// sizeOfAnswer is how much to ask for after an answer of that size took so long: what would come in aheadTrip.
func sizeOfAnswer(size int, took time.Duration) int {
	fits := int64(size) * int64(aheadTrip) / int64(max(took, time.Millisecond))
	return int(min(max(fits, protocol.FirstFrameBytes), protocol.FrameBytesBudget))
}

// known gives what is in memory of the session of a question; nil if nothing is.
func (f *sessionFetcher) known(q *query) *ahead.Session {
	if one := f.set.Of(q.space, q.id); one != nil {
		return one
	}
	return q.part
}

func (f *sessionFetcher) answered(q *query, answer []byte, err error) {
	m, bad := protocol.DecodeMessage(answer)
	told, ok := m.(protocol.SessionOps)
	if err != nil || bad != nil || !ok || told.Space != q.space {
		f.pause = f.avail.host.Now().Later(aheadPause)
		f.forget()
		return
	}
	if level := f.known(q) == nil && len(told.Ops) == 0; level || f.avail.loop.is(stateRewriting) {
		f.end(q, aheadEvery)
		if level && told.Whole { // else the session is erased, and the erasure is still to come
			f.level[q.topic] = true
		}
		return
	}
	shown := f.set.Of(q.space, q.id) != nil
	q.part, err = f.take(q, told)
	switch {
	case errors.Is(err, ahead.ErrNotAhead):
		f.drop(q.topic, err)
		f.end(q, aheadNever)
	case err != nil: // a damaged record, which is being repaired
		f.end(q, aheadEvery)
	case told.More && shown:
		f.show(q.part)
		fallthrough
	case told.More:
		f.ask(q)
	default:
		f.fresh[q.topic] = f.avail.host.Wall()
		f.show(q.part)
		f.end(q, aheadGap)
	}
}

// take adds an answer to what memory and store have of a session.
func (f *sessionFetcher) take(q *query, told protocol.SessionOps) (one *ahead.Session, err error) {
	most := ahead.MaxAllBytes
	if f.set.Of(q.space, q.id) == nil {
		most = f.set.Room()
	}
	one = f.known(q)
	if one == nil {
		one = ahead.New(q.space, q.id)
	}
	node := f.avail.cfg.Machine.Node
	err = f.avail.host.View(func(r session.Reader) (err error) {
		if one, err = one.CatchUp(r, node, most); err != nil {
			return err
		}
		if one, err = one.Take(r, f.avail.host.Origin(), told, most); err != nil {
			return err
		}
		one, err = one.CatchUp(r, node, most) // ops of this node that waited for these
		return err
	})
	return one, err
}

// end ends a question. The session is not asked for again until pause has passed.
func (f *sessionFetcher) end(q *query, pause time.Duration) {
	delete(f.asking, q.topic)
	if len(f.later) == maxTopics {
		clear(f.later)
		clear(f.level)
	}
	f.later[q.topic] = f.avail.host.Now().Later(pause)
	f.avail.changed = true
	f.next()
}

// forget ends all questions. Answers that come later are ignored.
func (f *sessionFetcher) forget() {
	clear(f.asking)
	clear(f.level)
	f.queue, f.avail.changed = nil, true
}

func (f *sessionFetcher) show(one *ahead.Session) {
	if old := f.set.Of(one.Space, one.ID); old == nil || !old.Vector().Includes(one.Vector()) {
		f.set = f.set.With(one)
		f.host.Show(f.set, one.Space, one.ID, nil)
	}
}

// drop has the store's records count again for a session. why is nil if they have all of it.
func (f *sessionFetcher) drop(t topic, why error) {
	if f.set.Of(t.space, t.id) == nil {
		return
	}
	f.set, f.owed[t.space] = f.set.Without(t.space, t.id), true
	delete(f.fresh, t)
	f.host.Show(f.set, t.space, t.id, why)
	if q := f.asking[t]; q != nil { // its answer builds on what is dropped
		f.queue = slices.DeleteFunc(f.queue, func(other *query) bool { return other == q })
		f.end(q, 0)
	}
}

// dropAll is called before ops are taken out of feeds: sessions in memory may have them.
func (f *sessionFetcher) dropAll() {
	f.forget()
	for _, one := range f.set.All() {
		f.drop(topic{one.Space, one.ID}, errRewrite)
	}
}

// catchUp drops a session of which the store has everything, or else adds what the store has more.
func (f *sessionFetcher) catchUp(t topic) error {
	one := f.set.Of(t.space, t.id)
	if one == nil {
		return nil
	}
	stored := false
	err := f.avail.host.View(func(r session.Reader) error {
		v, err := session.Vector(r, t.space, t.id)
		stored = v.Includes(one.Vector())
		if err == nil && !stored {
			one, err = one.CatchUp(r, f.avail.cfg.Machine.Node, ahead.MaxAllBytes)
		}
		return err
	})
	switch {
	case stored || errors.Is(err, ahead.ErrNotAhead):
		f.drop(t, err)
	case err != nil:
		return fmt.Errorf("session %s ahead of its space: %w", t.id, err)
	default:
		f.show(one)
	}
	return nil
}

// moved is called after a commit that added ops to a space.
func (f *sessionFetcher) moved(space string) {
	for _, one := range f.set.All() {
		if one.Space == space {
			_ = f.catchUp(topic{space, one.ID}) // damage is being repaired; a client that asks before is told
		}
	}
}

// tick asks for what is new in the sessions, and drops those that the store will not get.
func (f *sessionFetcher) tick() {
	for _, one := range f.set.All() {
		t := topic{one.Space, one.ID}
		_ = f.catchUp(t) // as in moved
		switch {
		case !f.avail.takes(t.space):
			f.drop(t, errReleased)
		case f.avail.lack.overdue(f.avail.host.Now(), t.space):
			f.drop(t, errOverdue)
		case f.set.Of(t.space, t.id) != nil:
			f.want(t)
		}
	}
	f.settle()
}

// settle forgets the spaces in which no op of this node waits for a session that is on its way. If one still waits
// long after its space was here, what it depends on is lost. Then later writes need a new origin, or they would wait
// behind it: see [replica.ErrOvertakes].
func (f *sessionFetcher) settle() {
	for _, space := range slices.Sorted(maps.Keys(f.owed)) {
		if f.set.Of(space, "") != nil || f.avail.loop.is(stateRewriting) {
			continue
		}
		var waits, blocks bool
		origin := f.avail.host.Origin()
		err := f.avail.host.View(func(r session.Reader) (err error) {
			if waits, err = replica.Waiting(r, space, "", func(o vclock.Origin) bool { return o.Node() == origin.Node() }); waits {
				blocks, err = replica.Waiting(r, space, "", func(o vclock.Origin) bool { return o == origin })
			}
			return err
		})
		switch overdue := f.avail.takes(space) && f.avail.lack.overdue(f.avail.host.Now(), space); {
		case err != nil: // a damaged record, which is being repaired
		case blocks && overdue:
			f.avail.loop.renew("ops wait for others that no core node has")
		case !waits || overdue:
			delete(f.owed, space)
		}
	}
}

// hides reports whether a session of a space may lack what this node wrote to it.
func (f *sessionFetcher) hides(space string) bool {
	return f.set.Of(space, "") != nil || f.owed[space] && !f.avail.lack.overdue(f.avail.host.Now(), space)
}
