package sim

import (
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/streams"
)

// reader is the host of a core node's [streams.StreamReader] and [streams.Stream] for one stream. The leader and the followers
// answer its questions at once, if the network lets the node reach them.
type reader struct {
	s        *stream
	n        *node
	boot     int
	loop     streams.StreamReader
	consumer *consumer         // nil: one has to be created
	batch    []streams.Message // passed on, and not applied yet
	failed   error             // why the last consumer was dropped
	pos      streams.Position  // that is applied
	goal     streams.Goal
	begun    bool          // goal is known
	quiet    time.Duration // since when the consumer has brought nothing
	busy     bool          // a batch is being applied, or the reader pauses
	kicked   bool
	timed    bool // the end of a silence is planned
}

// consumer is an ordered consumer at one server. It steps over what that server's copy has lost.
type consumer struct {
	s    *stream
	at   *node
	boot int
	copy *replicaLog
	cuts int
	seq  uint64 // the next number to look at
}

func (s *stream) consume(at *node, from uint64) *consumer {
	return &consumer{s: s, at: at, boot: at.boots, copy: s.copies[at], cuts: s.copies[at].cuts, seq: from}
}

// serves reports whether the consumer is still there, and n reaches it.
func (c *consumer) serves(n *node) bool {
	return c.at.listens() && c.at.boots == c.boot && c.s.w.net.open(n, c.at) && c.s.copies[c.at] == c.copy && c.copy.cuts == c.cuts
}

// next is a [streams.Cursor].
func (c *consumer) next() (*streams.Message, error) {
	for ; c.seq <= min(c.s.committed, uint64(len(c.copy.log))); c.seq++ {
		if m := c.s.message(c.at, c.seq); m != nil {
			c.seq++
			return m, nil
		}
	}
	return nil, nil
}

// message returns a committed message as a server shows it, or nil.
func (s *stream) message(at *node, seq uint64) *streams.Message {
	m := s.at(at, seq)
	if m == nil {
		return nil
	}
	return &streams.Message{Seq: seq, Subject: m.subject, Data: m.data, Stored: int64(m.at)}
}

func newReader(s *stream, n *node, pos streams.Position) *reader {
	r := &reader{s: s, n: n, boot: n.boots}
	r.from(pos)
	return r
}

func (r *reader) from(pos streams.Position) {
	r.loop, r.pos, r.begun = streams.StreamReader{Host: r, Pos: pos, Patience: streams.RewindPatience}, pos, false
}

func (r *reader) caughtUp() bool { return r.begun && r.pos.Seq >= r.goal.Seq }

// awaitsCutStream reports whether the stream ends before the reader's position, and the reader may still be giving it
// [streams.RewindPatience] to catch up. The node reads no new write meanwhile.
func (r *reader) awaitsCutStream() bool {
	return r.pos.Seq > r.s.committed && r.s.w.now < r.s.w.history.Healed+2*streams.RewindPatience
}

func (r *reader) alive() bool { return r.n.boots == r.boot && r.n.up }

// kick has the reader look for messages soon. Every change of the stream or of the network kicks.
func (r *reader) kick() {
	if r.kicked || r.busy || !r.alive() {
		return
	}
	r.kicked = true
	cause := r.s.w.cause
	r.s.w.after(300*time.Microsecond, func() {
		r.kicked, r.s.w.cause = false, cause
		if r.alive() {
			r.n.run(r.pull)
		}
	})
}

func (r *reader) pull() {
	if !r.alive() || r.busy {
		return
	}
	if r.failed == nil {
		if r.failed = r.read(); r.failed != nil {
			r.consumer = nil
		}
	}
	if batch := r.batch; len(batch) > 0 {
		r.busy, r.batch, r.quiet = true, nil, r.s.w.now
		r.n.ingestStream(r, batch)
		return
	}
	failed := r.failed
	r.failed = nil
	switch {
	case failed == nil:
		r.wait()
	case errors.Is(failed, streams.ErrLeaderSilent): // until the next kick
		r.loop.Changed()
	case errors.Is(failed, streams.ErrStreamRecreated):
		r.s.w.facts["stream_replaced"]++
		r.from(streams.Position{})
		r.n.half.loop.Peers.Doubt()
		r.kick()
	default:
		r.busy = true
		r.n.later(r.loop.Pause(), r.idle)
	}
}

// read gives the loop what the consumer has, or tells it of a silence. An error ends the consumer.
func (r *reader) read() error {
	if r.consumer == nil || !r.consumer.serves(r.n) {
		if err := r.create(); err != nil {
			return err
		}
	}
	for len(r.batch) < consumerPull {
		m, err := r.consumer.next()
		if m == nil {
			return err
		}
		if err := r.loop.Accept(m); err != nil {
			return err
		}
	}
	return nil
}

// create makes a consumer at any server that the node reaches.
func (r *reader) create() error {
	info, err := r.loop.Check()
	if err != nil {
		return err
	}
	r.pos.Stream = info.ID
	r.n.checkPosition(r.pos)
	near := r.s.reached(r.n)
	r.consumer, r.quiet = r.s.consume(near[r.s.w.chance.stream.IntN(len(near))], r.loop.Pos.Seq+1), r.s.w.now
	if !r.begun {
		r.begun, r.goal = true, streams.Goal{Seq: info.Last}
	}
	r.n.meetPeers()
	return nil
}

// wait plans the end of a silence. A real reader asks an idle stream again and again. Here that is left out while the
// stream was read to its end and nothing changes, because the answer would be the same.
func (r *reader) wait() {
	if r.timed {
		return
	}
	r.timed = true
	r.n.later(r.quiet+streams.EndQuiet-r.s.w.now, func() {
		r.timed = false
		switch {
		case r.busy || r.consumer == nil: // it comes back here
		case r.s.w.now < r.quiet+streams.EndQuiet:
			r.wait()
		default:
			r.silence()
		}
	})
}

func (r *reader) silence() {
	r.quiet = r.s.w.now
	if r.failed = r.loop.Quiet(); r.failed != nil {
		r.consumer = nil
	}
	info, err := r.Info()
	if err == nil && !r.caughtUp() {
		r.goal.Shown(r.s.w.now, info.Last)
		r.n.meetPeers()
	}
	if r.failed != nil || len(r.batch) > 0 || err == nil && !r.caughtUp() {
		r.pull()
	}
}

// taken says that messages up to a position are applied.
func (r *reader) taken(through streams.Position) {
	r.pos = through
	r.n.meetPeers()
}

// idle says that the reader may go on.
func (r *reader) idle() {
	r.busy = false
	r.kick()
}

// Now implements [streams.ReaderHost], as do the methods that follow.
func (r *reader) Now() time.Duration { return max(r.s.w.now, 1) }

func (r *reader) Info() (streams.StreamInfo, error) {
	s := r.s
	if s.leader == nil || !s.leader.listens() || !s.w.net.open(r.n, s.leader) {
		return streams.StreamInfo{}, streams.ErrLeaderSilent
	}
	info := streams.StreamInfo{ID: s.id, First: 1, Last: s.committed}
	for info.First <= info.Last && s.at(s.leader, info.First) == nil {
		info.First++
	}
	if info.Last > 0 {
		if m := s.at(s.leader, info.Last); m != nil {
			info.LastStored = int64(m.at)
		}
	}
	return info, nil
}

func (r *reader) FromLeader(seq uint64) (*streams.Message, error) {
	return r.s.message(r.s.leader, seq), nil
}

func (r *reader) Followers(from uint64) (cursors []streams.Cursor, done func(), err error) {
	for _, c := range without(r.s.reached(r.n), r.s.leader) {
		cursors = append(cursors, r.s.consume(c, from).next)
	}
	return cursors, func() {}, nil
}

// Put is also an oracle: a reader steps only over messages that no server within its reach has, and says how many these are.
func (r *reader) Put(_ streams.StreamID, m *streams.Message, _ bool) error {
	const promise = "a stream is read whole"
	r.s.w.judged[promise]++
	var skipped uint64
	for seq := r.loop.Pos.Seq + 1; seq < m.Seq || seq == m.Seq && m.Subject == ""; seq++ {
		skipped++
		for _, c := range r.s.reached(r.n) {
			if r.s.at(c, seq) != nil {
				r.s.w.problem(promise, r.n.lane, "message %d of %s is passed over, and %s has it", seq, r.s.id, c.lane)
			}
		}
	}
	if skipped != m.Missing {
		r.s.w.problem(promise, r.n.lane, "%d messages of %s are missing before %d, and it tells of %d", skipped, r.s.id, m.Seq, m.Missing)
	}
	r.batch = append(r.batch, *m)
	return nil
}

func (r *reader) LeftOut(_, _, _ uint64) {}
