package dense

import (
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/vclock"
)

// world is the nodes and clients of one history.
type world struct {
	// TB lets the checks of package enginetest fail a history in place of a test; see [world.Fatalf].
	testing.TB
	options
	plan  plan
	nodes []*node
	now   uint64     // the true time in milliseconds
	rand  *rand.Rand // for the laws, such as the size of a page
	law   string     // that is being checked

	ops       []session.Op // of the session, as their authors wrote them
	recorded  vclock.Vector
	specified map[string]spec.Session // by version
	sent      []*request
	client    roamingClient
	cleared   []string // the puts that a node had shown when it carried out a try of a clearing
	chains    chains
	seen      map[string][]string // by put: the puts of the messages that its author had read
}

// failure is a law that a history has broken.
type failure struct{ law, text string }

func (w *world) Helper()                           {}
func (w *world) Fatal(args ...any)                 { w.Fatalf("%s", fmt.Sprint(args...)) }
func (w *world) Errorf(format string, args ...any) { w.Fatalf(format, args...) }

// Fatalf ends the history. [run] recovers the failure.
func (w *world) Fatalf(format string, args ...any) {
	panic(&failure{w.law, fmt.Sprintf(format, args...)})
}

// Logf adds a line to the trace, if there is one.
func (w *world) Logf(format string, args ...any) {
	if w.trace != nil {
		fmt.Fprintf(w.trace, format+"\n", args...)
	}
}

// options say how a plan is run.
type options struct {
	further           []law            // beyond the laws that every history must obey
	avoidsKnownFaults bool             // the run leaves out what can show a fault of testdata/known
	trace             *strings.Builder // may be nil
}

// run plays a plan. It returns nil if all laws hold.
func run(p plan, o options) (failed *failure) {
	w := &world{options: o, plan: p, now: 1_760_000_000_000, rand: rand.New(rand.NewPCG(1, 1))}
	w.seen = map[string][]string{}
	w.specified = map[string]spec.Session{}
	defer func() {
		if cause := recover(); cause != nil {
			var isFailure bool
			failed, isFailure = cause.(*failure)
			if !isFailure {
				failed = &failure{"nothing panics", fmt.Sprintf("%v\n%s", cause, debug.Stack())}
			}
		}
	}()
	for _, name := range nodeNames[:p.nodes()] {
		n := newNode(w, string(name))
		n.now.Trust = clocksync.Synced
		w.nodes = append(w.nodes, n)
	}
	for _, s := range p {
		w.take(s)
		for _, l := range o.further {
			if l.afterStep != nil && s.kind != syncStep {
				w.law = l.name
				l.afterStep(w, w.nodes[s.node])
			}
		}
	}
	if len(w.ops) == 0 {
		return nil
	}
	w.finish()
	for _, l := range o.further {
		w.law = l.name
		l.atEnd(w)
	}
	return nil
}

// take takes one step, and judges the nodes that it may have changed.
func (w *world) take(s step) {
	w.Logf("%v", s)
	w.law = "no step fails"
	w.tick()
	n := w.nodes[s.node]
	switch {
	case s.kind == syncStep:
		w.syncAll()
		w.checkAgreement(w.nodes)
		return
	case requests[s.kind] != nil:
		w.send(n, w.newRequest(n, s))
	default:
		events[s.kind](w, n, s.arg)
	}
	w.judge(n)
}

func (w *world) tick() {
	w.now += 10
	for _, n := range w.nodes {
		n.now.Wall = w.now + n.ahead
	}
}

// newNode returns a node that has taken no part in the history.
func (w *world) newNode(name string) *node {
	n := newNode(w, name)
	n.now = w.nodes[0].now
	return n
}

// recordOps notes the new ops of a feed, before a sweep can empty them.
func (w *world) recordOps(n *node, origin vclock.Origin) (ops []session.Op) {
	for last := n.last(origin); w.recorded.At(origin) < last; {
		dot := vclock.Dot{Origin: origin, Seq: w.recorded.At(origin) + 1}
		w.recorded = w.recorded.With(dot)
		op, _, err := session.OpAt(n.Tx, space, dot)
		n.must(err)
		n.must(session.Widen(n.Tx, &op))
		if op.Session == id {
			ops = append(ops, op)
			w.Logf("      %s", describeOp(&op))
		}
	}
	w.ops = append(w.ops, ops...)
	return ops
}

// judge compares what a node shows with the specification of the ops that it has applied.
func (w *world) judge(n *node) {
	w.law = "a node can be read"
	n.refresh()
	head := n.head()
	if w.trace != nil {
		w.Logf("      %s shows %s", n.name, describeSession(n.shown))
	}
	w.checkNothingWaitsInVain(n, head)
	if !head.Vector.Includes(n.emptiedBy) {
		return
	}
	if field, values := firstDifference(n.shown, w.specify(head.Vector)); field != "" {
		w.law = "a node shows what the specification says: " + field
		w.Fatalf("%s shows\n%s", n.name, values)
	}
}

func (w *world) opsIn(version vclock.Vector) []session.Op {
	return slices.DeleteFunc(slices.Clone(w.ops), func(op session.Op) bool { return !version.Covers(op.Dot) })
}

// specify returns the session that consists of the ops which a version covers.
func (w *world) specify(version vclock.Vector) spec.Session {
	s, isKnown := w.specified[version.String()]
	if !isKnown {
		var err error
		s, err = spec.Of(w.opsIn(version))
		if err != nil {
			w.Fatal(err)
		}
		w.specified[version.String()] = s
	}
	return s
}

// checkNothingWaitsInVain fails if a node has an op and its causes, and has not applied the op. An op that fills a gap
// waits for the sweep.
func (w *world) checkNothingWaitsInVain(n *node, head *session.Head) {
	w.law = "an op is applied when its causes are"
	for _, op := range w.ops {
		isDue := !head.HasHoles && !head.Vector.Covers(op.Dot) && head.Vector.Includes(op.Deps)
		if isDue && op.Dot.Seq <= n.last(op.Dot.Origin) {
			w.Fatalf("%v waits at %s", op.Dot, n.name)
		}
	}
}

// checkAgreement judges nodes. Those that have applied the same ops must also have the same digest.
func (w *world) checkAgreement(nodes []*node) {
	type shown struct{ by, digest string }
	byVersion := map[string]shown{}
	for _, n := range nodes {
		w.judge(n)
		version := n.head().Vector
		if version.IsEmpty() || !version.Includes(n.emptiedBy) {
			continue
		}
		w.law = "nodes with the same ops have the same digest"
		own := shown{n.name, n.Digest(id)}
		if other, ok := byVersion[version.String()]; ok && other.digest != own.digest {
			w.Fatalf("%s and %s differ", other.by, n.name)
		}
		byVersion[version.String()] = own
	}
}
