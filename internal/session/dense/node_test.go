package dense

import (
	"errors"
	"maps"
	"math"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// The session of a history. The checks of package enginetest expect this name.
const (
	space = enginetest.Space
	id    = "s"
)

// node is a node in memory. It writes and ingests as a real node does. The embedded replica only reads its store.
type node struct {
	*enginetest.Replica
	name    string
	replica *replica.Replica
	now     replica.Now
	ahead   uint64 // milliseconds by which the clock is wrong

	shown  spec.Session // as of the last [node.refresh]
	readAt int          // the number of writes to the store at that time
	// emptiedBy covers the ops for whose sake other ops may be empty here. An emptied op can arrive before the removal
	// that has taken it. Until that removal comes, the node shows less than the specification.
	emptiedBy vclock.Vector
	vanished  bool // no other node gets its ops until the end of the history
}

func newNode(tb testing.TB, name string) *node {
	n := &node{Replica: enginetest.NewReplica(tb, name), name: name, shown: spec.Session{Status: spec.Absent}}
	identity := origins.Identity{Node: name, Cluster: "main", Epoch: func() (string, error) { return "aaaaaaaa", nil }}
	origin, err := origins.Adopt(n.Tx, identity, false)
	n.must(err)
	n.replica, err = replica.Open(n.Tx, origin)
	n.must(err)
	n.must(session.LabelsNoted(n.Tx))
	return n
}

func (n *node) must(err error) {
	if err != nil {
		n.TB.Fatalf("%s: %v", n.name, err)
	}
}

// snapshot returns a node with a copy of the store, for a law that changes records.
func (n *node) snapshot() *node {
	copied := newNode(n.TB, n.name)
	copied.now = n.now
	copied.Tx.Values = maps.Clone(n.Tx.Values)
	copied.Tx.Keys = nil
	return copied
}

// refresh reads the session again if the store has changed.
func (n *node) refresh() {
	if n.readAt != n.Tx.Puts+n.Tx.Deletes {
		n.shown = n.read()
		n.readAt = n.Tx.Puts + n.Tx.Deletes
	}
}

// head returns the head record of the session, which is empty if the node knows nothing of the session.
func (n *node) head() *session.Head {
	m, err := session.HeadAt(n.Tx, space, id)
	n.must(err)
	if m == nil {
		return &session.Head{}
	}
	return m
}

// held returns the last op that the node has of each feed, whether it is applied or waits.
func (n *node) held() vclock.Vector {
	v, err := replica.Vector(n.Tx, space)
	n.must(err)
	return v
}

// last returns the number of the last op that the node has of one feed.
func (n *node) last(origin vclock.Origin) vclock.Seq {
	head, err := replica.HeadOf(n.Tx, protocol.Feed{Space: space, Origin: origin})
	n.must(err)
	return head.Seq
}

// write commits commands as one batch, and returns the answer to the last one, or the refusal.
func (n *node) write(cmds ...session.Command) (answer writes.Answer, err error) {
	before := maps.Clone(n.Tx.Values)
	write := writes.NewBatch(n.Tx, n.replica, n.now).Write
	if len(cmds) == 1 { // only a single write gets a full answer, which the node keeps for its retries
		write = func(cmd session.Command) (writes.Answer, error) { return writes.WriteIn(n.Tx, n.replica, n.now, cmd) }
	}
	if len(cmds) > 1 {
		n.must(session.MarkUncompared(n.Tx, cmds))
	}
	for _, cmd := range cmds {
		last := n.last(n.Origin)
		answer, err = write(cmd)
		for errors.Is(err, texts.ErrTextBehind) {
			answer, err = write(cmd)
		}
		if err == nil {
			continue
		}
		if n.last(n.Origin) != last {
			n.TB.Fatalf("%s has refused %T with %v, and has written ops", n.name, cmd.Do, err)
		}
		n.Tx.Values = before
		n.Tx.Keys = nil
		return answer, err
	}
	return answer, nil
}

func (n *node) ingest(frame *protocol.Frame) {
	_, refused, err := ingest.InTx(n.Tx, n.replica, n.now, []*protocol.Frame{frame})
	n.must(errors.Join(err, errors.Join(refused...)))
}

// allOps is more ops than any feed of a history has.
const allOps = 1000

// pull takes up to so many ops of one feed from another node.
func (n *node) pull(from *node, origin vclock.Origin, most int) {
	next := n.last(origin) + 1
	if next > from.last(origin) {
		return
	}
	feed := protocol.Feed{Space: space, Origin: origin}
	ask := protocol.Publish{Feed: feed, From: next, MaxOps: most, MaxBytes: protocol.FrameBytesBudget}
	frame, err := replica.PublishFrame(from.Tx, ask)
	from.must(err)
	n.ingest(frame)
	if !from.emptiedBy.IsEmpty() {
		n.emptiedBy = n.emptiedBy.Merge(from.emptiedBy)
	}
}

// pullAll takes all feeds of another node, one after the other. So many ops come before their causes.
func (n *node) pullAll(from *node) {
	for origin := range from.held().All() {
		n.pull(from, origin, allOps)
	}
}

// release applies the ops that wait, without their missing causes.
func (n *node) release() {
	_, err := replica.Release(n.Tx, space, id)
	n.must(err)
}

// sweepHost lets a node sweep as if its core had every op.
type sweepHost struct {
	sweep.Host // nil: the other methods serve settings that a history does not use
	world      *world
	node       *node
}

func (h sweepHost) View(read func(session.Reader) error) error { return read(h.node.Tx) }
func (h sweepHost) Update(do func(session.Tx) error) error     { return do(h.node.Tx) }
func (h sweepHost) WriteInReserve(cmd session.Command) error   { return h.Write(cmd) }
func (h sweepHost) PutOff(err error)                           { h.node.must(err) }
func (sweepHost) Idle(session.Reader) ([]session.Due, error)   { return nil, nil }
func (sweepHost) Cutoff() uint64                               { return math.MaxUint64 }
func (sweepHost) Holds(string, vclock.Dot) bool                { return true }
func (sweepHost) Level() bool                                  { return false }
func (sweepHost) Current(string) bool                          { return false }
func (sweepHost) Wholeness(string) completeness.Wholeness      { return completeness.Copy{}.Wholeness() }
func (sweepHost) Waited(string, string)                        {}
func (sweepHost) Ran() time.Duration                           { return 0 }
func (sweepHost) Purged(int)                                   {}

func (h sweepHost) Write(cmd session.Command) error {
	_, err := h.node.write(cmd)
	h.world.recordOps(h.node, h.node.Origin)
	return err
}
