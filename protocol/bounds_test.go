package protocol

import (
	"fmt"
	"testing"
)

// On a quick link the window bounds small deliveries, and CreditBytes large ones.
func TestCreditBoundsBytes(t *testing.T) {
	t.Parallel()
	for size, want := range map[int]uint64{1 << 10: CreditWindow, CreditBytes / 16: 16} {
		c := testCore(t)
		held := SpaceState{Space: "s", Feeds: []FeedState{{OriginHead: OriginHead{Origin: "w~a", Head: Head{Seq: 1 << 20}}}}}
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
	for configured, want := range map[int]int{0: MaxAttachments, DefaultCoreConfig().Attachments: 8192} {
		c := testCore(t)
		c.cfg.Attachments = configured
		attach := func(i int) []Send {
			return stepC(t, c, 1, AttachAsked{Attach: attachOf(fmt.Sprintf("edge-%05d", i), false), Ready: true}).Send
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
