package protocol

import (
	"slices"
	"testing"
)

// publishingEdge gives an attached edge whose one op is on its way to the stream, and that attempt.
func publishingEdge(t *testing.T) (*Edge, Publish) {
	t.Helper()
	e, own := testEdge(t), sampleFrame("a")
	out := stepE(t, e, 1, LinkUp{Core: "core-1"})
	stepE(t, e, 1, Received{Message: Attached{Part: Part{N: 1}, Request: sent[Attach](t, out.Send).Request, Attachment: 7, Store: "core-1",
		Incarnation: "s1", Stores: 3, StoresRequired: 2, Partitions: 4}})
	out = stepE(t, e, 2, Persisted{Feed: feedA, Head: own.Head()})
	out = stepE(t, e, 3, SubjectHead{Feed: feedA, Attempt: out.Ask[0].Attempt})
	return e, out.Publish[0]
}

// electedFor is the heartbeat that tells of a new leader of the stream so many behind that of feedA.
func electedFor(behind int) Received {
	return Received{Message: Heartbeat{Attachment: 7, Elected: 1 + (Partition(feedA.Space, 4)+behind)%4}}
}

// TestElectedSendsAgainAtOnce: no time has to pass, whatever the feed waits for.
func TestElectedSendsAgainAtOnce(t *testing.T) {
	t.Parallel()
	for name, reach := range map[string]func(*testing.T, *Edge, Publish){
		"an acknowledgement": func(*testing.T, *Edge, Publish) {},
		"the end of a pause": func(t *testing.T, e *Edge, p Publish) { stepE(t, e, 4, PublishFailed{feedA, p.Attempt, Unknown}) },
		"an answer":          func(t *testing.T, e *Edge, p Publish) { stepE(t, e, 4, PublishFailed{feedA, p.Attempt, WrongSequence}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, lost := publishingEdge(t)
			reach(t, e, lost)
			for _, in := range []Received{electedFor(1), {Message: Heartbeat{Attachment: 8, Elected: 1 + Partition(feedA.Space, 4)}}} {
				if out := stepE(t, e, 5, in); len(out.Ask)+len(out.Publish) != 0 {
					t.Fatalf("%+v concerns another stream or attachment, and the edge does %+v", in, out)
				}
			}
			out := stepE(t, e, 6, electedFor(0))
			if len(out.Ask) != 1 || len(out.Publish) != 0 {
				t.Fatalf("asked %v, published %v, want a question only: the stream may have the frame", out.Ask, out.Publish)
			}
			out = stepE(t, e, 7, SubjectHead{Feed: feedA, Attempt: out.Ask[0].Attempt})
			if len(out.Publish) != 1 || out.Publish[0].From != lost.From {
				t.Errorf("published %v, want the frame from %d again", out.Publish, lost.From)
			}
		})
	}
}

// TestElectedKeepsALateAcknowledgement: on a thin link the frame may still be on its way, and is not sent twice.
func TestElectedKeepsALateAcknowledgement(t *testing.T) {
	t.Parallel()
	e, slow := publishingEdge(t)
	own := sampleFrame("a")
	ask := stepE(t, e, 4, Elected{Partition: Partition(feedA.Space, 4), Partitions: 4}).Ask[0]
	if out := stepE(t, e, 5, Published{feedA, slow.Attempt, own.Head(), 1}); !slices.Equal(out.Acked, []FeedSeq{{feedA, 1}}) {
		t.Errorf("acked %v, want the op", out.Acked)
	}
	if out := stepE(t, e, 6, SubjectHead{Feed: feedA, Attempt: ask.Attempt, Head: own.Head(), StreamSeq: 1}); len(out.Publish) != 0 {
		t.Errorf("published %v, which the stream has", out.Publish)
	}
}

// TestCutOffAtTheEdge: the driver is told at each heartbeat and failure, until the core node takes it back.
func TestCutOffAtTheEdge(t *testing.T) {
	t.Parallel()
	e, p := publishingEdge(t)
	for i, step := range []struct {
		in   EdgeInput
		told bool
	}{
		{Received{Message: Heartbeat{Attachment: 8, CutOff: true}}, false},
		{Received{Message: Heartbeat{Attachment: 7, CutOff: true}}, true},
		{PublishFailed{feedA, p.Attempt, Unknown}, true},
		{Received{Message: Heartbeat{Attachment: 7}}, false},
	} {
		facts := stepE(t, e, 4, step.in).Facts
		if told := slices.Contains(facts, Fact(CoreCutOff{Core: "core-1"})); told != step.told {
			t.Errorf("step %d, %+v: told %v, want %v", i, step.in, told, step.told)
		}
	}
}

// TestCoreTellsOfStreams: quiet attachments hear of an election and of a cut at once, and so does who attaches later.
func TestCoreTellsOfStreams(t *testing.T) {
	t.Parallel()
	c := testCore(t)
	attach := func(node string) []Send {
		a := attachOf(node, true)
		a.Quiet = QuietFor
		return stepC(t, c, 1, AttachAsked{Attach: a, Ready: true}).Send
	}
	id := sent[Attached](t, attach("edge-1")).Attachment
	for _, step := range []struct {
		in   CoreInput
		want []Send
	}{
		{Elected{Partition: 0, Partitions: 4}, []Send{{ToNode, "edge-1", Heartbeat{Attachment: id, Elected: 1}}}},
		{CutOff{Is: false}, nil},
		{CutOff{Is: true}, []Send{{ToNode, "edge-1", Heartbeat{Attachment: id, CutOff: true}}}},
		{CutOff{Is: true}, nil},
	} {
		if got := stepC(t, c, 1, step.in).Send; !slices.Equal(got, step.want) {
			t.Errorf("after %+v it sends %+v, want %+v", step.in, got, step.want)
		}
	}
	if m := sent[Heartbeat](t, attach("edge-2")); !m.CutOff {
		t.Errorf("who attaches is told %+v, want the cut", m)
	}
	if got := stepC(t, c, 1, CutOff{Is: false}).Send; len(got) != 2 || sent[Heartbeat](t, got).CutOff {
		t.Errorf("at the end of the cut it sends %+v, want both nodes told", got)
	}
}
