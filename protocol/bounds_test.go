package protocol

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// On a quick link the window bounds small deliveries, and CreditBytes large ones.
func TestCreditBoundsBytes(t *testing.T) {
	t.Parallel()
	for size, want := range map[int]uint64{1 << 10: CreditWindow, CreditBytes / 16: 16} {
		c := testCore(t)
		held := SpaceState{Space: "s", Feeds: []FeedState{{Origin: "w~a", Seq: 1 << 20}}}
		out := stepC(t, c, 1, AttachAsked{Attach: attachOf("edge-1", true), Held: []SpaceState{held}, Ready: true})
		id := sent[Attached](t, out.Send).Attachment
		var delivered, ahead uint64
		for range 10 {
			for ahead = 0; len(out.Missing) > 0; ahead += uint64(len(out.Deliver)) {
				out = stepC(t, c, 1, Read{Attachment: id, Space: "s", Frames: 1, Bytes: size, More: true})
			}
			delivered += ahead
			out = stepC(t, c, 1, Received{From: "edge-1", Message: Credit{Attachment: id, N: delivered}})
		}
		if ahead != want {
			t.Errorf("%d deliveries of %d bytes are sent ahead of credit, want %d", ahead, size, want)
		}
	}
}

func TestAttachmentsAreBounded(t *testing.T) {
	t.Parallel()
	for configured, want := range map[int]int{0: MaxAttachments, 100: 100} {
		c := testCore(t)
		c.cfg.Attachments = configured
		var requests uint64
		attach := func(i int) []Send {
			requests++
			ask := attachOf(fmt.Sprintf("edge-%05d", i), false)
			ask.Request = requests
			return stepC(t, c, 1, AttachAsked{Attach: ask, Ready: true}).Send
		}
		for i := range want {
			sent[Attached](t, attach(i))
		}
		if got := sent[Refused](t, attach(want)); got.Code != CodeOverloaded {
			t.Errorf("edge %d got %+v, want a refusal as overloaded", want+1, got)
		}
		sent[Attached](t, attach(0)) // it replaces its own attachment
	}
}

// Deliveries have many frames only after the link has shown that it is quick.
func TestManyFrames(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		trip time.Duration
		want int
	}{{time.Millisecond, MaxDeliverOps}, {3 * time.Second, 0}} {
		c, ask := testCore(t), attachOf("edge-1", true)
		held := SpaceState{Space: "s", Feeds: []FeedState{{Origin: "w~a", Seq: 1 << 20}}}
		out := stepC(t, c, 1, AttachAsked{Attach: ask, Held: []SpaceState{held}, Ready: true})
		id := sent[Attached](t, out.Send).Attachment
		for len(out.Missing) > 0 {
			if most := out.Missing[0].MaxFrames; most != 0 {
				t.Fatalf("%+v: MaxFrames %d before any credit", tt, most)
			}
			out = stepC(t, c, 1, Read{Attachment: id, Space: "s", Frames: 1, Bytes: FirstFrameBytes, More: true})
		}
		out = stepC(t, c, Instant(1).Later(tt.trip), Received{From: "edge-1", Message: Credit{Attachment: id, N: 1}})
		if len(out.Missing) != 1 || out.Missing[0].MaxFrames != tt.want {
			t.Errorf("%+v: reads %+v", tt, out.Missing)
		}
	}
}

// The largest delivery that a read can give fits a message: the most frames with the longest names, a full budget of
// bytes that do not compress, and the largest op on top.
func TestLargestDelivery(t *testing.T) {
	t.Parallel()
	noise := rand.NewChaCha8([32]byte{})
	m := Deliver{Attachment: 1, N: 1, Compression: Zstd}
	for i := range MaxDeliverOps {
		op := make([]byte, FrameBytesBudget/(MaxDeliverOps-1))
		if i == MaxDeliverOps-1 {
			op = make([]byte, MaxOpBytes)
		}
		_, _ = noise.Read(op) // it never fails
		feed := Feed{strings.Repeat("s", MaxNameBytes), vclock.Origin(fmt.Sprintf("e~%0*d", vclock.MaxOriginBytes-2, i))}
		m.Frames = append(m.Frames, NewFrame(feed, Head{Seq: MaxSeq - 1, Chain: Chain{1}}, [][]byte{op}))
	}
	data, err := AppendMessage(nil, m)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := DecodeMessage(data); err != nil || !reflect.DeepEqual(got.(Deliver).Frames, m.Frames) {
		t.Errorf("a delivery of %d bytes is not read as it was written: %v", len(data), err)
	}
	m.Frames = append(m.Frames, m.Frames[0])
	if _, err := AppendMessage(nil, m); err == nil {
		t.Errorf("a delivery of %d frames is written", len(m.Frames))
	}
}

// The heads that a delivery moves neither put a deadline off nor hide it.
func TestForeignHeadsKeepDeadlines(t *testing.T) {
	t.Parallel()
	e := testEdge(t)
	due := stepE(t, e, 1, LinkUp{Core: "core-1"}).WakeAt // of the attach
	foreign := func(at Instant, seq vclock.Seq) EdgeOutput {
		return stepE(t, e, at, Persisted{Feed: Feed{"s1", "edge-2~a"}, Seq: seq, Chain: Chain{1}})
	}
	if out := foreign(due-1, 1); !reflect.DeepEqual(out, EdgeOutput{WakeAt: due}) {
		t.Errorf("before the deadline at %d: %+v", due, out)
	}
	if out := foreign(due, 2); len(out.Facts) != 1 || out.WakeAt <= due {
		t.Errorf("at the deadline: %+v, want that the attach has failed", out)
	}
}
