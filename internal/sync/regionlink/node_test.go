package regionlink

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
)

func TestOpsCrossOnceAndDoNotComeBack(t *testing.T) {
	t.Parallel()
	p := newPair(t, "eu", "us")
	p.eu.start(0, 7)
	p.us.start(7, 9)
	p.run(2 * TickEvery)
	p.wantLevel(9)
	if eu, us := p.eu.node.Counts(), p.us.node.Counts(); eu != (Counts{Received: 2}) || us != (Counts{Received: 7}) {
		t.Errorf("eu counts %+v, and us %+v; want 2 and 7 ops, none twice", eu, us)
	}
}

func TestAnyOneMessageMayBeLost(t *testing.T) {
	t.Parallel()
	for lost := 1; lost <= 20; lost++ {
		p, sent := newPair(t, "eu", "us"), 0
		p.lose = func(message) bool { sent++; return sent == lost }
		p.eu.start(0, 7)
		p.us.start(7, 9)
		p.run(5 * TickEvery)
		p.wantLevel(9)
	}
}

func TestLagDuringACut(t *testing.T) {
	t.Parallel()
	p := newPair(t, "eu", "us")
	p.cut()
	p.eu.start(0, 4)
	p.run(linkPatience)
	if lag, us := p.eu.node.Report().Lags["us"], p.eu.node.Standings().Of("us"); lag.Ops != 4 || !us.Away {
		t.Errorf("during the cut: %+v, %+v; want 4 ops for an unreachable region", lag, us)
	}
	p.heal()
	p.wantLevel(4)
	if lag, us := p.eu.node.Report().Lags["us"], p.eu.node.Standings().Of("us"); lag.Ops != 0 || lag.Filled != 1 || us.Away {
		t.Errorf("after the cut: %+v, %+v; want no lag", lag, us)
	}
}

func TestSpaceCrossesOnlyWhenBothMapsPlaceIt(t *testing.T) {
	t.Parallel()
	p := newPair(t, "eu")
	p.eu.start(0, 2)
	for _, next := range []*site{p.eu, p.us} {
		if p.run(5 * TickEvery); len(p.us.heads()) > 0 {
			t.Fatalf("us has the space before %s has the new map", next.name)
		}
		next.placed = placement(2, region.Rule{Regions: []string{"eu", "us"}})
	}
	p.run(5 * TickEvery)
	p.wantLevel(2)
}

func TestMovedSpaceIsDeletedOnlyAfterItHasArrived(t *testing.T) {
	t.Parallel()
	p := newPair(t, "eu")
	p.eu.start(0, 5)
	want := p.eu.heads()
	p.lose = func(m message) bool { return len(m.frames) > 0 }
	moved := placement(2, region.Rule{Regions: []string{"us"}, Former: []string{"eu"}})
	p.eu.placed, p.us.placed = moved, moved
	if p.run(2 * leaveAfter); p.eu.deleted || !p.eu.stranded {
		t.Fatalf("while no op arrives: deleted %t, stranded %t", p.eu.deleted, p.eu.stranded)
	}
	if p.heal(); !p.eu.deleted || p.eu.stranded || !slices.Equal(p.us.heads(), want) {
		t.Errorf("deleted %t, stranded %t; us has %v, want %v", p.eu.deleted, p.eu.stranded, p.us.heads(), want)
	}
}

func TestEarlierRegionWinsAFork(t *testing.T) {
	t.Parallel()
	p := newPair(t, "eu", "us")
	p.cut()
	for _, s := range []*site{p.eu, p.us} {
		s.disk.write(till(1), "in-"+s.name, session.OpenSession{})
		s.committed()
	}
	p.heal()
	if want := []protocol.Feed{{Space: shop, Origin: till(1)}}; len(p.eu.overruled) > 0 || !slices.Equal(p.us.overruled, want) {
		t.Errorf("eu gives up %v, and us %v; want only us to give up %v", p.eu.overruled, p.us.overruled, want)
	}
}

func TestLevelRemote(t *testing.T) {
	t.Parallel()
	for want, prepare := range map[string]func(*pair){
		"":                   func(*pair) {},
		writes.RegionAway:    (*pair).cut,
		writes.RemoteTimeout: func(p *pair) { p.lose = func(m message) bool { return len(m.frames) > 0 } },
		writes.OneRegion:     func(p *pair) { p.eu.placed = placement(2, region.Rule{Regions: []string{"eu"}}) },
	} {
		p := newPair(t, "eu", "us")
		prepare(p)
		p.eu.start(0, 1)
		head := p.eu.heads()[0]
		var got []string
		p.eu.node.Remote(writes.RemoteAsk{Space: shop, Ops: []writes.Mark{writes.MarkOf(head.Feed, head.Head)}, Wait: time.Second}, func(fallback string) {
			if got = append(got, fallback); fallback == "" {
				p.wantLevel(1)
			}
		})
		if p.run(3 * time.Second); !slices.Equal(got, []string{want}) {
			t.Errorf("fallbacks %q, want %q once", got, want)
		}
	}
}

func TestHomeDecidesClaimsWhileItIsReachable(t *testing.T) {
	t.Parallel()
	p := newPair(t, "eu", "us")
	wantClaim := func(core string, outcome protocol.ClaimOutcome) {
		t.Helper()
		var got *protocol.ClaimTold
		p.us.node.Claim(protocol.ClaimAsk{Space: shop}, func(told *protocol.ClaimTold) { got = told })
		if p.run(2 * claimWait); got == nil || got.Core != core || got.Outcome != outcome {
			t.Errorf("the answer is %+v, want outcome %d from %s", got, outcome, core)
		}
	}
	wantClaim("eu-1", protocol.ClaimWon)
	p.cut()
	wantClaim("us-1", protocol.ClaimRegional)
}
