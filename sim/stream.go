package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/streams"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/trace"
)

// partitions of a simulated cluster.
const partitions = 4

// Behaviour of JetStream 2.15 as far as it matters here.
const (
	electionMin  = 4 * time.Second
	electionMax  = 9 * time.Second
	consumerPull = 128 // messages at a time
)

// stream models one JetStream stream with a copy at every core node: a leader,
// a quorum, acknowledgements that get lost, a window of message ids, the check
// of the expected last sequence, and copies that lose messages in silence.
//
// Invariant: every committed message is on a majority of the copies, unless a
// fault took it away.
type stream struct {
	w         *world
	area      *area
	partition int
	id        streams.StreamID
	made      int // how often
	copies    map[*node]*replicaLog
	leader    *node
	old       *node         // was the leader, cannot reach the new one and does not know of it
	until     time.Duration // then it does
	term      int
	committed uint64
	pending   []*proposal                // of the leader, in order, not committed
	ids       map[string]heldID          // of the leader's memory, by message id
	subjects  map[string][]uint64        // numbers of the messages under a subject
	packed    map[protocol.Feed][]uint64 // numbers of the packs with frames of a feed
	batches   map[string]*openBatch      // of the leader, by id
	electing  bool
	stepping  bool // it is looked whether the leader steps down
	catching  bool
	readers   []*reader
}

// replicaLog is one server's copy. A nil message is one that it lost in silence.
type replicaLog struct {
	log  []*stored
	term int // of the leader that it followed last
	cuts int // how often its end was taken away, which ends the consumers at that server
}

// heldID is where and when a message id was stored.
type heldID struct {
	seq uint64
	at  time.Duration
}

type stored struct {
	subject, id string
	data        []byte
	at          time.Duration
}

// proposal is a message that the leader has taken and not committed. No copy of
// the stream has it yet.
type proposal struct {
	message *stored
	seq     uint64
	ready   time.Duration // when the followers that are there have it
	cause   uint64        // for the trace
	reply   func()        // nil before the last message of a batch
}

// published is the leader's answer to a publication.
type published struct {
	seq  uint64
	kind protocol.FailureKind
	ok   bool
}

func newStream(a *area, p int) *stream {
	s := &stream{w: a.w, area: a, partition: p}
	s.recreate()
	return s
}

// recreate makes the stream anew, empty.
func (s *stream) recreate() {
	s.made++
	s.id = streams.StreamID(fmt.Sprintf("stream-%d-%d", s.partition, s.made))
	s.copies = map[*node]*replicaLog{}
	for _, c := range s.area.cores {
		s.copies[c] = &replicaLog{}
	}
	s.committed, s.pending, s.batches = 0, nil, map[string]*openBatch{}
	s.ids, s.subjects, s.packed = map[string]heldID{}, map[string][]uint64{}, map[protocol.Feed][]uint64{}
	s.watch()
}

// reached lists the servers that run and can talk with c, c included if it runs.
func (s *stream) reached(c *node) []*node {
	if !c.listens() {
		return nil
	}
	var list []*node
	for _, o := range s.area.cores {
		if o.listens() && s.w.net.open(c, o) {
			list = append(list, o)
		}
	}
	return list
}

// stores reports whether a server's disk takes what a stream is given.
func (n *node) stores() bool { return !n.disk.full && !n.disk.failed }

// voters lists the servers that c can have store a message now, c included: who
// is reached only when a clog is over, or cannot write, has no vote until then.
func (s *stream) voters(c *node) []*node {
	if !c.stores() {
		return nil
	}
	return slices.DeleteFunc(s.reached(c), func(o *node) bool { return !o.stores() || !s.w.net.flows(c, o) })
}

func (s *stream) majority(c *node) bool { return len(s.voters(c)) > len(s.area.cores)/2 }

// watch looks at who can reach whom after something has changed.
func (s *stream) watch() {
	if s.leader != nil && s.majority(s.leader) {
		s.advance()
		s.catchUp()
	} else if !s.electing {
		s.electing = true
		rng := s.w.chance.stream
		wait := electionMin + time.Duration(rng.Int64N(int64(electionMax-electionMin)))
		if s.term == 0 || len(s.area.cores) == 1 {
			wait = time.Millisecond // a cluster that is up already, or a server that has nobody to ask
		}
		s.w.after(wait, s.elect)
	}
	for _, r := range s.readers {
		r.kick()
	}
}

// deposed ends the leadership of a server that died.
func (s *stream) deposed(n *node) {
	if s.leader == n {
		s.leader, s.pending = nil, nil
	}
}

// leads reports whether a server takes itself for the leader although there is
// another one. It answers questions from its copy; what it is given is lost.
func (s *stream) leads(c *node) bool {
	return c == s.old && s.w.now < s.until && c.listens() && s.leader != nil && !s.w.net.open(c, s.leader)
}

// leaderFor gives whom a server takes for the leader.
func (s *stream) leaderFor(server *node) *node {
	if s.old != nil && s.leads(s.old) && s.w.net.open(server, s.old) && !s.w.net.open(server, s.leader) {
		return s.old
	}
	return s.leader
}

// elect makes a server among a majority the leader: the one whose copy is of the
// newest term, and of those the longest.
func (s *stream) elect() {
	s.electing = false
	if s.leader != nil && s.majority(s.leader) {
		s.watch()
		return
	}
	var best *node
	for _, i := range s.w.chance.stream.Perm(len(s.area.cores)) {
		c := s.area.cores[i]
		if !s.majority(c) {
			continue
		}
		voters := s.voters(c)
		if s.w.plan.SpreadLeaders {
			voters = slices.Insert(voters, 0, c)
		}
		for _, o := range voters {
			if s.majority(o) && (best == nil || s.copies[o].newer(s.copies[best])) {
				best = o
			}
		}
	}
	if best == nil {
		s.stepDown()
		return // watch begins again when something changes
	}
	if s.leader != nil && s.leader != best {
		s.old, s.until = s.leader, s.w.now+time.Duration(s.w.chance.stream.Int64N(int64(lostQuorum)))
	}
	s.leader = best
	s.term++
	s.copies[best].term = s.term
	s.remember(best)
	clear(s.batches)
	s.pending = nil
	s.committed = uint64(len(s.copies[best].log))
	s.w.say(trace.Event{Kind: trace.EvFact, Node: best.lane, What: "leads", Detail: string(s.id)})
	s.watch()
	s.tellElected()
}

// tellElected has the core nodes that the leader reaches hear of it. A single server holds no election.
func (s *stream) tellElected() {
	if len(s.area.cores) == 1 {
		return
	}
	in := protocol.Elected{Partition: s.partition, Partitions: partitions}
	for _, c := range s.reached(s.leader) {
		c.later(0, func() {
			c.stepCore(in)
			c.stepEdge(in)
		})
	}
}

// lostQuorum is how long a leader goes on that cannot reach a majority.
const lostQuorum = 10 * time.Second

// stepDown ends the leadership of a server that reaches too few others, if that stays so.
// Then nobody listens on the subjects of the stream.
func (s *stream) stepDown() {
	alone := func(c *node) bool { return c != nil && len(s.reached(c)) <= len(s.area.cores)/2 }
	leader := s.leader
	if s.stepping || !alone(leader) {
		return
	}
	s.stepping = true
	s.w.after(lostQuorum, func() {
		s.stepping = false
		if s.leader == leader && alone(leader) {
			s.deposed(leader)
			s.watch()
		}
	})
}

func (c *replicaLog) newer(d *replicaLog) bool {
	return c.term > d.term || c.term == d.term && len(c.log) > len(d.log)
}

// remember has a new leader learn the message ids from its copy. What a leader
// loses later in silence stays in its memory.
func (s *stream) remember(c *node) {
	clear(s.ids)
	for i, m := range s.copies[c].log {
		if m != nil && s.w.now-m.at <= plan.DedupWindow {
			s.ids[m.id] = heldID{uint64(i + 1), m.at}
		}
	}
}

// catchUp lets followers that were away copy what they lack.
func (s *stream) catchUp() {
	if s.catching {
		return
	}
	s.catching = true
	s.w.after(5*time.Millisecond, func() {
		s.catching = false
		if s.leader == nil {
			return
		}
		for _, o := range s.voters(s.leader) {
			s.copies[o].follow(s.copies[s.leader], s.committed)
		}
		for _, r := range s.readers {
			r.kick()
		}
	})
}

// follow makes a copy like the leader's up to a number. What the leader lost
// without knowing, the copy keeps. Where a fault cut the leader's copy short, the copy gives up its own messages.
func (c *replicaLog) follow(leader *replicaLog, through uint64) {
	if c == leader {
		return
	}
	c.term = leader.term
	if uint64(len(c.log)) > through {
		c.log = c.log[:through]
		c.cuts++
	}
	for i := range min(through, uint64(len(leader.log))) {
		m := leader.log[i]
		switch {
		case i == uint64(len(c.log)):
			c.log = append(c.log, m)
		case m != nil && c.log[i] != nil && m != c.log[i]:
			c.log[i] = m
			c.cuts++
		}
	}
}

// propose has the leader take messages of one subject, all or none. The answer has the number of the last one.
func (s *stream) propose(at *node, messages []*stored, expect uint64, reply func(published)) {
	if s.leader != at || !at.listens() {
		reply(published{kind: protocol.Unknown})
		return
	}
	if !at.stores() {
		reply(published{kind: protocol.Rejected})
		return
	}
	log, m := s.copies[at], messages[0]
	dup, known := s.duplicate(m.id)
	wrong := s.lastProposed(log, m.subject) != expect
	switch {
	case known && (len(s.area.cores) > 1 || !wrong):
		reply(published{seq: dup, ok: true})
		return
	case wrong:
		reply(published{kind: protocol.WrongSequence})
		return
	}
	ready := s.w.now + s.quorumTime(at) // of all, so that they are committed together
	for _, m := range messages {
		s.pending = append(s.pending, &proposal{message: m, seq: uint64(len(log.log) + len(s.pending) + 1), ready: ready, cause: s.w.cause})
	}
	p := s.pending[len(s.pending)-1]
	p.reply = func() { reply(published{seq: p.seq, ok: true}) }
	term := s.term
	s.w.after(p.ready-s.w.now, func() {
		if s.term == term {
			s.advance()
		}
	})
}

// duplicate looks for a message id within the window. The frames of a batch have no id.
func (s *stream) duplicate(id string) (uint64, bool) {
	held, ok := s.ids[id]
	return held.seq, ok && id != "" && s.w.now-held.at <= plan.DedupWindow
}

// lastOf gives the number of the last message under a subject as a copy shows it.
func (s *stream) lastOf(c *replicaLog, subject string) uint64 {
	for _, seq := range slices.Backward(s.subjects[subject]) {
		if seq <= uint64(len(c.log)) && c.log[seq-1] != nil && c.log[seq-1].subject == subject {
			return seq
		}
	}
	return 0
}

// quorumTime is how long it takes until a majority has a message on disk: the
// leader first, then those of the others that are the first to have it.
func (s *stream) quorumTime(leader *node) time.Duration {
	sync := func(c *node) time.Duration { return s.w.fsyncTime() + c.disk.slow }
	var others []time.Duration
	for _, o := range s.voters(leader) {
		if o != leader {
			trip := s.w.net.path(leader, o).quality.Delay + s.w.net.path(o, leader).quality.Delay
			others = append(others, trip+sync(o))
		}
	}
	slices.Sort(others)
	need := len(s.area.cores) / 2
	if need == 0 {
		return sync(leader)
	}
	if need > len(others) { // they have it soon after they are back
		return sync(leader) + s.w.fsyncTime()
	}
	return sync(leader) + others[need-1]
}

// advance commits, in order, what a majority has.
func (s *stream) advance() {
	if s.leader == nil || !s.majority(s.leader) {
		return
	}
	grew := false
	for len(s.pending) > 0 && s.pending[0].ready <= s.w.now {
		p := s.pending[0]
		s.pending = s.pending[1:]
		s.commit(p)
		grew = true
	}
	if !grew {
		return
	}
	for _, r := range s.readers {
		r.kick()
	}
}

// commit gives a proposal its place in the copies of a majority.
func (s *stream) commit(p *proposal) {
	log, m := s.copies[s.leader], p.message
	m.at = s.w.now
	log.log = append(log.log, m)
	p.seq = uint64(len(log.log))
	s.ids[m.id] = heldID{p.seq, s.w.now}
	s.subjects[m.subject] = append(s.subjects[m.subject], p.seq)
	s.noteFeeds(m, p.seq)
	s.committed = p.seq
	for _, o := range s.voters(s.leader) {
		s.copies[o].follow(log, p.seq)
	}
	s.w.say(trace.Event{Kind: trace.EvStored, Node: s.leader.lane, What: "frame", Cause: p.cause})
	if p.reply != nil {
		p.reply()
	}
}

// lastProposed gives the number of the last message under a subject, those that
// are not committed included.
func (s *stream) lastProposed(log *replicaLog, subject string) uint64 {
	for _, p := range slices.Backward(s.pending) {
		if p.message.subject == subject {
			return p.seq
		}
	}
	return s.lastOf(log, subject)
}

// lose has a server's copy lose its last messages: in silence, or cut off.
func (s *stream) lose(c *node, count int, cut bool) {
	for _, o := range s.area.cores { // who follows a leader that was cut loses as much
		o.lost = s.w.now
	}
	for _, r := range s.readers {
		r.kick()
	}
	log := s.copies[c].log
	from := max(len(log)-count, 0)
	if cut {
		s.copies[c].log = log[:from:from]
		s.copies[c].cuts++
		if s.leader == c {
			s.committed = min(s.committed, uint64(from))
			s.pending = nil
			s.remember(c)
		}
		return
	}
	log = slices.Clone(log)
	for i := from; i < len(log); i++ {
		log[i] = nil
	}
	s.copies[c].log = log
}
