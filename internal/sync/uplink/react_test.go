package uplink

import (
	"errors"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// operator is a host that is told of problems, and what is to be made again.
type operator struct {
	Host
	now      protocol.Instant
	told     []string
	reissued []protocol.FeedSeq
}

func (o *operator) Noticed(protocol.Fact)    {}
func (o *operator) Problem(p health.Problem) { o.told = append(o.told, p.Name+": "+p.Detail) }
func (o *operator) Solved(name string)       { o.told = append(o.told, name+" is over") }
func (o *operator) Origin() vclock.Origin    { return "edge-1~aaaaaaaa" }
func (o *operator) Now() protocol.Instant    { return o.now }
func (o *operator) Wake(protocol.Instant)    {}
func (o *operator) Touch([]protocol.Feed)    {}

func (o *operator) ViewAround(func(session.Reader) (damage, err error)) error { return nil }

func (o *operator) Rewrite(r origins.Rewrite, _ func(origins.Reissued, error)) {
	o.reissued = append(o.reissued, r.At)
}

// TestHeldUpDuringAWrite: what is to be made again later is not forgotten when its time
// comes while something else is written.
func TestHeldUpDuringAWrite(t *testing.T) {
	t.Parallel()
	o := &operator{}
	u := &Uplink{host: o, machine: new(protocol.Edge), state: stateRewriting, origin: o.Origin(), Availability: &Availability{}}
	forked := protocol.FeedSeq{Space: "shop", Origin: o.Origin(), Seq: 7}
	u.heldUp.Add(o.now, origins.Reaction{Reissue: &forked})
	o.now = o.now.Later(repair.RepairEvery)
	u.Tick()
	if len(o.reissued) > 0 {
		t.Fatalf("got %v made again while something is written", o.reissued)
	}
	u.goOn()
	u.Tick()
	if !slices.Equal(o.reissued, []protocol.FeedSeq{forked}) {
		t.Errorf("got %v made again after the write, want %v", o.reissued, forked)
	}
}

// TestNotReissued: what could not be made again is tried again if that may help. An origin in doubt is
// left at once, unless the disk takes nothing.
func TestNotReissued(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		err            error
		passing        bool
		tries, renewed int
	}{
		{err: session.ErrCorrupt, tries: 2, renewed: 1},
		{err: errors.New("disk full"), passing: true, tries: 2},
		{err: errors.New("too much"), tries: 1, renewed: 1},
	} {
		s := syncfixture.NewHost(t, "edge-1")
		u := startUplink(s, Config{})
		s.Open(syncfixture.Space, "a")
		s.Open(syncfixture.Space, "b")
		s.Failing, s.Temporary = c.err, c.passing
		forked := protocol.FeedSeq{Space: syncfixture.Space, Origin: s.Origin(), Seq: 1}
		u.reissue(origins.Reaction{Renew: true, Reissue: &forked})
		renewed := s.Renewed
		s.Time = s.Time.Later(repair.RepairEvery)
		u.Tick()
		if len(s.Again) != c.tries || renewed != c.renewed {
			t.Errorf("%v: got %d tries and %d new origins, want %d and %d", c.err, len(s.Again), renewed, c.tries, c.renewed)
		}
	}
}

// TestNotRenewed: a new origin is tried for until the store has one.
func TestNotRenewed(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	u, before := startUplink(s, Config{}), s.Origin()
	s.NotRenewed = errors.New("disk full")
	u.renew("a fork")
	u.Tick()
	s.NotRenewed = nil
	u.Tick()
	u.Tick()
	if s.Renewed != 3 || s.Origin() == before || u.origin != s.Origin() {
		t.Errorf("%d tries, want 3; the node writes as %s, before as %s, and the machine knows %s", s.Renewed, s.Origin(), before, u.origin)
	}
}
