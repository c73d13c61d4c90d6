package neighbours

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrManyQuestions says that as many neighbours wait as may.
var ErrManyQuestions = errors.New("loop: too many neighbours wait for an answer")

// Transport is how an edge reaches its neighbours: the other edges of its site.
type Transport interface {
	// Neighbours names those that can be asked now.
	Neighbours() []string
	// Pull puts a question to a neighbour; alone says that this node has no core. An empty
	// answer says that there is nothing new.
	Pull(name string, question []byte, alone bool, then func(answer []byte, err error))
	// Pulled tells how many ops a neighbour gave, or why it gave nothing.
	Pulled(name string, ops int, err error)
}

// Node is what a [Sync] needs of its node.
type Node interface {
	Now() protocol.Instant
	Origin() vclock.Origin
	ViewAround(read func(session.Reader) (damage, err error)) error
	Keep(what string, do func(session.Tx) error)
	Fail(doing string, err error)
	Problem(p health.Problem)
	Solved(name string)
}

// Loop is the uplink, which runs a [Sync] and sends the neighbours' ops on to the core.
type Loop interface {
	// Ingest commits frames.
	Ingest(frames []*protocol.Frame, then func(done []replica.Ingested, refused []error, err error))
	// Queue adds inputs for the sync machine, and Run processes them.
	Queue(ins ...protocol.EdgeInput)
	Run()
	// LeaveOrigin takes a new origin if the node still writes under the given one.
	LeaveOrigin(origin vclock.Origin, why string)
}

// Config configures a [Sync].
type Config struct {
	Machine   *protocol.EdgeConfig
	Transport Transport
	Schedule  *peers.Neighbours
	// ReadOnly reports whether the edge may only read a space. No ops of such a space are offered. It may be nil.
	ReadOnly func(space string) bool
	// Leaves reports whether a space was withdrawn from the edge. No ops of it are asked for or taken. It may be nil.
	Leaves func(space string) bool
}

// Sync syncs an edge with its neighbours. [peers.Neighbours] decides whom to ask and when, and [Messages] makes the
// messages. A nil value stands for an edge without neighbours.
type Sync struct {
	host     Transport
	node     Node
	loop     Loop
	rng      *rand.Rand
	schedule *peers.Neighbours
	messages Messages
	look     bool // there may be somebody to ask
	due      protocol.Instant
	waiting  []*question

	given map[protocol.Feed]vclock.Seq // see [replica.Replica.Given]
	mute  bool                         // a transaction relies on given

	keptContests []protocol.Feed // as the store has them
}

// question is one of a neighbour that waits for what this node writes.
type question struct {
	ask   protocol.Attach
	until protocol.Instant
	reply func(answer []byte)
}

// New returns an object that does nothing until its loop calls [Sync.Turn].
func New(node Node, loop Loop, cfg Config, rng *rand.Rand) *Sync {
	m := cfg.Machine
	return &Sync{
		host: cfg.Transport, node: node, loop: loop, rng: rng, schedule: cfg.Schedule,
		look: true, given: make(map[protocol.Feed]vclock.Seq),
		messages: Messages{
			Node: m.Node, Instance: m.Instance, Cluster: m.Cluster, Everything: m.Everything,
			Spaces: slices.Compact(slices.Sorted(slices.Values(m.Spaces))), readOnly: cfg.ReadOnly, leaves: cfg.Leaves,
			limits: m.Limits,
		},
	}
}

// Tick does the periodic work. coreStalled says that the core is reachable but does not store this edge's writes.
func (n *Sync) Tick(coreStalled bool) {
	if n == nil {
		return
	}
	n.schedule.Stalled(coreStalled)
	n.look = true // new neighbours may have appeared
	n.keepContests(n.node.Now())
}

// Observe is called after each step of the sync machine, with its input and its facts.
func (n *Sync) Observe(at protocol.Instant, in protocol.EdgeInput, facts []protocol.Fact) {
	if n == nil {
		return
	}
	switch in := in.(type) {
	case protocol.LinkUp, protocol.LinkDown:
		n.attached(at, false)
	case protocol.Replaced:
		n.messages.Cut()
		delete(n.messages.contests, in.Feed)
	}
	for _, f := range facts {
		switch f := f.(type) {
		case protocol.AttachGranted:
			n.attached(at, true)
		case protocol.AttachmentLost:
			n.attached(at, false)
		case protocol.Forked: // the core holds other content; what came to a feed of ours would be made again with it
			n.messages.Leave(f.Feed)
		case protocol.Regressed:
			n.messages.Leave(f.Feed)
		case protocol.PublishUnsettled:
			if f.Kind != protocol.WrongSequence { // then somebody else was faster
				n.schedule.Unsettled(at, f.Feed, f.From)
				n.look = true
			}
		}
	}
}

// share notes that a neighbour may hold a feed up to a number: it was given those ops, it gave
// them, or its question shows them. What was given before the start is known only from such a question.
func (n *Sync) share(f protocol.Feed, seq vclock.Seq) {
	if f.Origin.Node() == n.messages.Node {
		n.given[f] = max(n.given[f], seq)
	}
}

// Mute stops or resumes the answers to neighbours. It returns how far they may hold the feeds of this node.
func (n *Sync) Mute(on bool) map[protocol.Feed]vclock.Seq {
	if n == nil {
		return nil
	}
	n.mute = on
	return n.given
}

func (n *Sync) attached(at protocol.Instant, yes bool) {
	n.schedule.Core(at, yes)
	n.look = true
}

// Turn asks the neighbours whose turn it is, and answers those that have waited long enough: there is nothing.
func (n *Sync) Turn() {
	if n == nil {
		return
	}
	at := n.node.Now()
	var over []*question
	n.waiting = slices.DeleteFunc(n.waiting, func(q *question) bool {
		if at < q.until {
			return false
		}
		over = append(over, q)
		return true
	})
	for _, q := range over {
		q.reply(nil)
	}
	for n.look || n.due != 0 && n.due <= at {
		n.look = false
		n.schedule.Meet(n.host.Neighbours())
		var ask []string
		ask, n.due = n.schedule.Next(at)
		for _, name := range ask {
			n.pull(name)
		}
	}
}

// WakeAt is when something is to be done next; zero: not before something happens.
func (n *Sync) WakeAt() protocol.Instant {
	if n == nil {
		return 0
	}
	next := n.due
	for _, q := range n.waiting {
		if next == 0 || q.until < next {
			next = q.until
		}
	}
	return next
}

// pull puts one question to a neighbour and takes the answer.
func (n *Sync) pull(name string) {
	done := func(ops int, err error) {
		outcome := peers.Nothing
		switch {
		case err != nil:
			outcome = peers.Failed
		case ops > 0:
			outcome = peers.News
		}
		n.host.Pulled(name, ops, err)
		n.schedule.Done(n.node.Now(), name, outcome)
		n.look = true
		n.loop.Run()
	}
	var ask protocol.Attach
	before := n.messages.leftOut
	err := n.node.ViewAround(func(r session.Reader) (damage, err error) {
		ask, damage, err = n.messages.AskOf(r, name, n.node.Origin(), n.rng.Uint64()|1)
		return damage, err
	})
	n.noteLeftOut(before)
	var data []byte
	if err == nil {
		data, err = protocol.AppendMessage(nil, ask)
	}
	if err != nil {
		done(0, err)
		return
	}
	n.host.Pull(name, data, n.schedule.Alone(n.node.Now()), func(answer []byte, err error) {
		if err != nil || len(answer) == 0 {
			done(0, err)
			return
		}
		frames, err := n.messages.Told(ask, answer)
		if err != nil {
			done(0, fmt.Errorf("answer of a neighbour: %w: %w", protocol.ErrMalformed, err))
			return
		}
		n.take(ingest.NewDeliveries([]protocol.Ingest{{Frames: frames}}).Chunks(), 0, done)
	})
}

// noteLeftOut keeps the degraded mode of an edge whose questions have no room for all its spaces.
func (n *Sync) noteLeftOut(before int) {
	const mode = "neighbours_partial"
	switch count := n.messages.leftOut; count {
	case before:
	case 0:
		n.node.Solved(mode)
	default:
		n.node.Problem(health.Problem{Name: mode, Detail: fmt.Sprintf(
			"%d spaces sync only through the core: a question to a neighbour has room for %d spaces, and for %d origins beyond their checkpoints",
			count, protocol.MaxSpacesPerNode, protocol.MaxFeedsPerAttach)})
	}
}

// take commits what a neighbour gave, and has it go up to the core.
func (n *Sync) take(chunks []ingest.Chunk, ops int, done func(ops int, err error)) {
	if len(chunks) == 0 {
		done(ops, nil)
		return
	}
	frames := slices.DeleteFunc(chunks[0].Frames, n.messages.Excludes) // a fork may show between two commits
	for _, f := range frames {
		n.share(f.Feed, f.To())
	}
	n.loop.Ingest(frames, func(got []replica.Ingested, refused []error, err error) {
		if err != nil { // a part may have been committed, which nobody gives us again
			for _, f := range frames {
				n.loop.Queue(protocol.Brought{Feed: f.Feed, From: f.From})
			}
			done(ops, err)
			return
		}
		ins, added, wrong := n.messages.Took(frames, got, refused)
		n.loop.Queue(ins...)
		if wrong != nil {
			done(ops+added, fmt.Errorf("frame of a neighbour: %w: %w", protocol.ErrMalformed, wrong))
			return
		}
		n.take(chunks[1:], ops+added, done)
	})
}

// Hear takes the question of a neighbour, and replies when there is something that the
// neighbour lacks, or with nil after a while; it replies once, unless leave is called
// before. alone is what the neighbour says of itself. Without neighbours every question is
// refused with [ErrStranger].
func (n *Sync) Hear(data []byte, alone bool, reply func(answer []byte)) (leave func(), err error) {
	if n == nil {
		return nil, ErrStranger
	}
	ask, err := n.messages.Heard(data)
	if errors.Is(err, ErrStranger) {
		return nil, err
	} else if err != nil {
		return nil, fmt.Errorf("question of a neighbour: %w: %w", protocol.ErrMalformed, err)
	}
	for _, s := range ask.Spaces {
		for _, h := range s.Feeds {
			if h.Seq < protocol.MaxSeq { // that one says that the feed is not wanted
				n.share(protocol.Feed{Space: s.Space, Origin: h.Origin}, h.Seq)
			}
		}
	}
	at := n.node.Now()
	n.schedule.Heard(at, ask.Node, alone)
	n.look = true
	q := &question{ask: ask, until: at.Later(n.schedule.Wait), reply: reply}
	leave = func() { n.waiting = slices.DeleteFunc(n.waiting, func(o *question) bool { return o == q }) }
	answered, err := n.answer(q, nil)
	if err == nil && !answered {
		if len(n.waiting) >= peers.MaxPullers {
			err = ErrManyQuestions
		} else {
			n.waiting = append(n.waiting, q)
		}
	}
	n.leaveIfOvertaken(ask)
	n.loop.Run()
	return leave, err
}

// answer replies if there is something that the asker lacks. With wrote, spaces in which
// this node wrote since, only that is looked at.
func (n *Sync) answer(q *question, wrote []string) (answered bool, err error) {
	if n.mute {
		return false, nil
	}
	var frames []*protocol.Frame
	err = n.node.ViewAround(func(r session.Reader) (damage, err error) {
		frames, damage, err = n.messages.Lacks(r, q.ask, wrote)
		return damage, err
	})
	if err != nil || len(frames) == 0 {
		return false, err
	}
	data, err := AnswerNear(q.ask, frames)
	if err != nil {
		return false, err
	}
	for _, f := range frames {
		n.share(f.Feed, f.To())
	}
	q.reply(data)
	return true, nil
}

// FeedsGrew answers waiting neighbours when this node wrote something. Ops of other nodes
// they get from those.
func (n *Sync) FeedsGrew(moved []protocol.FeedHead) {
	if n == nil {
		return
	}
	n.messages.Moved(moved)
	wrote := n.messages.WroteIn(moved)
	if len(wrote) == 0 {
		return
	}
	n.waiting = slices.DeleteFunc(n.waiting, func(q *question) bool {
		answered, err := n.answer(q, wrote)
		if err != nil {
			q.reply(nil) // it asks again
		}
		return answered || err != nil
	})
}
