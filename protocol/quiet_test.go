package protocol

import (
	"testing"
	"time"
)

// TestQuiet: when nothing happens the edge speaks once in the time that it asked for and
// is answered; a delivery that gets lost is noticed as soon as ever; a side that is gone
// is noticed a little after that time.
func TestQuiet(t *testing.T) {
	t.Parallel()
	const quiet = 30 * time.Second
	e, c := testEdge(t), testCore(t)
	e.cfg.Quiet = quiet
	said, heard := 0, 0
	var wire []Send
	var lost func(Message) bool
	at := Instant(0)
	take := func(from string, list []Send) {
		for _, s := range list {
			if lost == nil || !lost(s.Message) {
				s.Name = from
				wire = append(wire, s)
			}
		}
	}
	run := func(d time.Duration) (facts []Fact) {
		for end := at.Later(d); at < end; at = at.Later(100 * time.Millisecond) {
			toCore, toEdge := stepE(t, e, at, Wake{}), stepC(t, c, at, Wake{})
			take("edge-1", toCore.Send)
			take("core-1", toEdge.Send)
			facts = append(append(facts, toCore.Facts...), toEdge.Facts...)
			for len(wire) > 0 {
				s := wire[0]
				wire = wire[1:]
				if s.Name == "core-1" {
					heard++
					out := stepE(t, e, at, Received{From: s.Name, Message: s.Message})
					take("edge-1", out.Send)
					facts = append(facts, out.Facts...)
					continue
				}
				said++
				in := CoreInput(Received{From: s.Name, Message: s.Message})
				if a, ok := s.Message.(Attach); ok {
					in = AttachAsked{Attach: a, Ready: true}
				}
				out := stepC(t, c, at, in)
				take("core-1", out.Send)
				facts = append(facts, out.Facts...)
			}
		}
		return facts
	}
	stepE(t, e, at, LinkUp{Core: "core-1"})
	run(time.Minute)
	said, heard = 0, 0
	if facts := run(10 * time.Minute); len(facts) != 0 || said > 21 || said < 15 || heard > 21 {
		t.Errorf("in ten idle minutes %d messages went up, %d down, %v", said, heard, facts)
	}
	a := c.nodes["edge-1"]
	a.deliveries.Send(1) // a delivery that got lost
	c.checks.setBy(a, at.Later(HeartbeatEvery))
	if facts := run(3 * time.Second); !isLost(facts, "gap") {
		t.Errorf("a lost delivery was not noticed within 3 s: %v", facts)
	}
	run(time.Minute)
	lost = func(Message) bool { return true }
	facts := run(quiet + 15*time.Second)
	if !isLost(facts, "silence") || len(c.attachments) != 0 {
		t.Errorf("after a cut: %v, %d attachments", facts, len(c.attachments))
	}
}

func isLost(facts []Fact, reason string) bool {
	for _, f := range facts {
		if l, ok := f.(AttachmentLost); ok && l.Reason == reason {
			return true
		}
	}
	return false
}

// TestOldCore: a core node that does not know quiet attachments is spoken to as ever.
func TestOldCore(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	e.cfg.Quiet = time.Minute
	req := sent[Attach](t, stepE(t, e, 1, LinkUp{Core: "core-1"}).Send).Request
	stepE(t, e, 2, Received{Message: Attached{Part: Part{N: 1}, Request: req, Attachment: 9, Store: "core-1", Incarnation: "i", Stores: 1,
		StoresRequired: 1, Partitions: 4}})
	at := Instant(0).Later(2 * time.Second)
	stepE(t, e, at, Received{Message: Heartbeat{Attachment: 9}})
	at = at.Later(KeepaliveEvery)
	if out := stepE(t, e, at-1, Wake{}); sent[Heartbeat](t, out.Send).Attachment != 9 {
		t.Errorf("no keepalive after %v: %+v", KeepaliveEvery, out)
	}
	if out := stepE(t, e, at.Later(time.Second), Wake{}); !isLost(out.Facts, "silence") {
		t.Errorf("silence was not noticed: %+v", out)
	}
}

// TestWrittenElsewhere: an edge whose copy wrote under its origin attaches anew when the core
// node has more than the edge wrote, for the receipts may be lost.
func TestWrittenElsewhere(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	attach := func(out EdgeOutput) uint64 {
		req := sent[Attach](t, out.Send).Request
		stepE(t, e, 2, Received{Message: Attached{Part: Part{N: 1}, Request: req, Attachment: req, Store: "core-1", Incarnation: "i", Stores: 1,
			StoresRequired: 1, Partitions: 4}})
		return req
	}
	stepE(t, e, 1, Persisted{Feed: feedA, Head: Head{2, Chain{2}}})
	id := attach(stepE(t, e, 1, LinkUp{Core: "core-1"}))
	stepE(t, e, 2, Persisted{Feed: feedA, Head: Head{4, Chain{4}}})
	if out := stepE(t, e, 2, Received{Message: Heartbeat{Attachment: id, Written: 2}}); isLost(out.Facts, "written elsewhere") {
		t.Errorf("its own two ops count as those of a copy: %+v", out)
	}
	out := stepE(t, e, 2, Received{Message: Heartbeat{Attachment: id, Written: 3}})
	if !isLost(out.Facts, "written elsewhere") {
		t.Fatalf("an op of a copy was not noticed: %+v", out)
	}
	if out := stepE(t, e, 2, Received{Message: Heartbeat{Attachment: attach(out)}}); isLost(out.Facts, "written elsewhere") {
		t.Errorf("it attaches again and again: %+v", out)
	}
}

// TestDouble: two nodes of one name hear each other's answers. Both say so, and take
// turns at the core node every few seconds, however quiet they are.
func TestDouble(t *testing.T) {
	t.Parallel()
	c := testCore(t)
	told := map[string]int{}
	var edges []*Edge
	for _, instance := range []string{"p1", "p2"} {
		e := testEdge(t)
		e.cfg.Quiet, e.cfg.Instance = 30*time.Second, instance
		for range len(edges) {
			e.rng.Uint64()
		}
		edges = append(edges, e)
		stepE(t, e, 0, LinkUp{Core: "core-1"})
	}
	for at := Instant(1); at < Instant(time.Minute); at = at.Later(100 * time.Millisecond) {
		for _, e := range edges {
			out := stepE(t, e, at, Wake{})
			for _, s := range out.Send {
				in := CoreInput(Received{From: "edge-1", Message: s.Message})
				if a, ok := s.Message.(Attach); ok {
					in = AttachAsked{Attach: a, Ready: true}
				}
				answer := stepC(t, c, at, in)
				for _, f := range answer.Facts {
					if _, ok := f.(CloneSuspected); ok {
						told["core-1"]++
					}
				}
				for _, s := range answer.Send {
					for _, hears := range edges {
						for _, f := range stepE(t, hears, at, Received{From: "core-1", Message: s.Message}).Facts {
							if d, ok := f.(CloneSuspected); ok {
								told[d.A]++
							}
						}
					}
				}
			}
		}
	}
	for _, who := range []string{"p1", "p2", "core-1"} {
		if told[who] < 5 || told[who] > 30 {
			t.Errorf("%s told of two nodes %d times in a minute: %v", who, told[who], told)
		}
	}
}

// TestDoubleElsewhere: the other node of our name is attached to another core node, which
// never sees two of them. A leftover of a former process is no such node.
func TestDoubleElsewhere(t *testing.T) {
	t.Parallel()
	const quiet = 30 * time.Second
	e := testEdge(t)
	e.cfg.Quiet = quiet
	at := Instant(0)
	told := func(attachment uint64, pause time.Duration, times int) bool {
		for range times {
			at = at.Later(pause)
			for _, f := range stepE(t, e, at, Received{Message: Heartbeat{Attachment: attachment}}).Facts {
				if _, ok := f.(CloneSuspected); ok {
					return true
				}
			}
		}
		return false
	}
	if told(7, time.Second, 45) {
		t.Error("a leftover counts as a node")
	}
	at = at.Later(time.Hour)
	if told(8, time.Second, 45) {
		t.Error("two leftovers count as a node")
	}
	at = at.Later(time.Hour)
	if !told(9, quiet, 5) {
		t.Error("a node that lives on was not noticed")
	}
}
