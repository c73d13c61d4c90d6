package origins_test

import (
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

func TestOnFact(t *testing.T) {
	t.Parallel()
	const ours = "edge-1~b"
	feed := func(o vclock.Origin) protocol.Feed { return protocol.Feed{Space: syncfixture.Space, Origin: o} }
	at := func(n vclock.Seq) *protocol.FeedSeq { return &protocol.FeedSeq{Feed: feed(ours), Seq: n} }
	for _, c := range []struct {
		name       string
		fact       protocol.Fact
		uploadOnly bool
		renew      bool
		reissue    *protocol.FeedSeq
		problem    string
	}{
		{"another fact", protocol.AttachGranted{}, false, false, nil, ""},
		{"regressed", protocol.Regressed{Feed: feed(ours), Ours: 1, Theirs: 2}, false, true, at(1), ""},
		{"a former feed regressed", protocol.Regressed{Feed: feed("edge-1~a")}, false, false, nil, ""},
		{"fenced", protocol.Fenced{Origin: ours}, false, true, nil, ""},
		{"a former origin fenced", protocol.Fenced{Origin: "edge-1~a"}, false, false, nil, ""},
		{"a feed of others forked", protocol.Forked{Feed: feed("edge-2~a"), After: 3, At: 4}, false, false, nil,
			"feed_forked"},
		{"a fork still bounded", protocol.Forked{Feed: feed(ours), Own: true, After: 3, At: 9}, false, false, nil, ""},
		{"a fork nearly found", protocol.Forked{Feed: feed(ours), Own: true, After: 3, At: 5}, false, false, nil, ""},
		{"the same, nobody to ask", protocol.Forked{Feed: feed(ours), Own: true, After: 3, At: 9}, true, true, nil, ""},
		{"a fork found", protocol.Forked{Feed: feed(ours), Own: true, After: 3, At: 4}, false, true, at(3), ""},
	} {
		got := origins.OnFact(c.fact, ours, c.uploadOnly)
		if got.Renew != c.renew || !reflect.DeepEqual(got.Reissue, c.reissue) ||
			(got.Problem != nil) != (c.problem != "") ||
			c.problem != "" && got.Problem.Name != c.problem || c.renew && got.Why == "" {
			t.Errorf("%s: OnFact = %+v", c.name, got)
		}
	}
	former := origins.OnFact(protocol.Forked{Feed: feed("edge-1~a"), Own: true, After: 3, At: 4}, ours, false)
	if former.Reissue == nil || former.Renew {
		t.Errorf("a former feed of ours forked: %+v, want a reissue and no new origin without it", former)
	}
}

// TestGiveWay keeps what it takes out of a feed as evidence.
func TestGiveWay(t *testing.T) {
	t.Parallel()
	p, from := syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "edge-1")
	from.Talk("s", 300)
	f := from.Feed()
	for p.Head(f).Seq < from.Head(f).Seq {
		p.MustIngest(from.Frame(f, p.Head(f).Seq+1, protocol.MaxFrameOps))
	}
	var cut protocol.FeedHead
	p.MustUpdate(func(tx session.Tx) (err error) {
		cut, err = origins.GiveWay(tx, f, 10)
		return err
	})
	if want := (protocol.FeedHead{Feed: f, Head: p.Head(f)}); cut != want || cut.Seq != 10 {
		t.Errorf("GiveWay = %+v, want %+v, up to 10", cut, want)
	}
	next := vclock.Seq(11)
	p.MustView(func(r session.Reader) error {
		for e, err := range r.Scan([]byte("z/frame/"), nil, false) {
			if err != nil {
				return err
			}
			kept, err := protocol.DecodeUpload(e.Value)
			if err != nil || kept.From != next {
				t.Fatalf("evidence from op %d, %v, want %d", kept.From, err, next)
			}
			next = kept.To() + 1
		}
		return nil
	})
	if next != from.Head(f).Seq+1 {
		t.Errorf("evidence up to op %d, want %d", next-1, from.Head(f).Seq)
	}
}
