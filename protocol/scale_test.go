package protocol

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/vclock"
)

// BenchmarkBacklog sends a backlog of one op in each of many feeds, four in a space. Its time should follow the feeds.
func BenchmarkBacklog(b *testing.B) {
	for _, feeds := range []int{400, 4000, 40000} {
		b.Run(fmt.Sprint(feeds), func(b *testing.B) {
			for b.Loop() {
				sendBacklog(b, feeds)
			}
		})
	}
}

func sendBacklog(b *testing.B, feeds int) {
	e, head := testEdge(b), Head{1, Chain{1}}
	e.required = 1
	var inputs []EdgeInput
	for i := range feeds {
		f := Feed{fmt.Sprintf("shop-%05d", i/4), vclock.Origin(fmt.Sprintf("edge-1~%d", i%4))}
		inputs = append(inputs, Persisted{Feed: f, Head: head, Began: uint64(i%4 + 1)})
	}
	inputs = append(inputs, LinkUp{})
	released := 0
	for ; len(inputs) > 0; inputs = inputs[1:] {
		out, err := e.Step(1, inputs[0])
		if err != nil {
			b.Fatal(err)
		}
		for _, a := range out.Ask {
			inputs = append(inputs, SubjectHead{Feed: a.Feed, Attempt: a.Attempt})
		}
		for _, p := range out.Publish {
			inputs = append(inputs, Published{Feed: p.Feed, Attempt: p.Attempt, Head: head, StreamSeq: 1},
				Received{Message: Receipts{[]Receipt{{p.Feed, head, "core-1", "i"}}}})
		}
		released += len(out.Released)
	}
	if released != feeds {
		b.Fatalf("%d of %d feeds are released", released, feeds)
	}
}

// BenchmarkCoreWrite is one op at a core half that has so many shops attached, a head office, and a gap for each
// shop. Its time should not depend on the shops.
func BenchmarkCoreWrite(b *testing.B) {
	for _, shops := range []int{500, 5000} {
		b.Run(fmt.Sprint(shops), func(b *testing.B) {
			c := testCore(b)
			feed := func(shop int) Feed {
				return Feed{fmt.Sprintf("shop-%05d", shop), vclock.Origin(fmt.Sprintf("till-%05d~a", shop))}
			}
			office := sent[Attached](b, stepC(b, c, 1, AttachAsked{Attach: attachOf("office", true), Ready: true}).Send).Attachment
			var delivered uint64
			write := func(f Feed, seq vclock.Seq) {
				stepC(b, c, 1, Advanced{Feeds: []FeedHead{{f, Head{seq, Chain{1}}}}})
				stepC(b, c, 1, Read{Attachment: office, Space: f.Space, Frames: 1, Reached: vclock.Of(vclock.Dot{Origin: f.Origin, Seq: seq})})
				delivered++
				stepC(b, c, 1, Received{From: "office", Message: Credit{office, delivered}})
			}
			for shop := range shops {
				f := feed(shop)
				stepC(b, c, 1, AttachAsked{Attach: attachOf(f.Origin.Node(), false, SpaceHeads{Space: f.Space}), Ready: true})
				stepC(b, c, 1, FrameSeen{Feed: Feed{f.Space, "gone~a"}, From: 5, To: 5})
				write(f, 1)
			}
			f, seq := feed(0), vclock.Seq(1)
			for b.Loop() {
				seq++
				write(f, seq)
			}
		})
	}
}
