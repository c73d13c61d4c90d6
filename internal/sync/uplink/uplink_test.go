package uplink

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// TestOrderOfInputs: inputs wait while something is written. Then come the heads that moved, what the
// write has changed, and what waited, in its order.
func TestOrderOfInputs(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{})
	u.state = stateRewriting
	u.Input(protocol.LinkUp{Core: "core-1"})
	u.Input(protocol.Incoming{})
	u.Input(protocol.LinkDown{})
	s.Open(syncfixture.Space, "s1")
	if len(s.Inputs) > 0 {
		t.Fatalf("got %v during a write, want nothing", s.Inputs)
	}
	u.goOn(protocol.NotRemade{Space: syncfixture.Space, Origin: s.Origin()})
	var got []string
	for _, in := range s.Inputs {
		got = append(got, fmt.Sprintf("%T", in))
	}
	want := []string{
		"protocol.Persisted", "protocol.NotRemade", "protocol.LinkUp", "protocol.Incoming", "protocol.LinkDown",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v after the write, want %v", got, want)
	}
}

// TestForksInTurn: of two feeds that forked the second gives way when the first one has.
// The machine is told of both in that order, before what waits.
func TestForksInTurn(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{})
	var forked []protocol.FeedSeq
	var want []protocol.EdgeInput
	for _, o := range []vclock.Origin{"edge-2~aaaaaaaa", "edge-3~aaaaaaaa"} {
		f := protocol.FeedSeq{Space: syncfixture.Space, Origin: o, Seq: 3}
		forked = append(forked, f)
		want = append(want, protocol.Replaced{Feed: f.Feed, Seq: f.Seq})
		u.facts = append(u.facts, protocol.Forked{Feed: f.Feed, After: f.Seq, At: f.Seq + 1})
	}
	u.react()
	u.Input(protocol.Incoming{})
	for i, f := range forked {
		if !slices.Equal(s.GaveWay, forked[:i+1]) {
			t.Fatalf("got %v to give way, want %v", s.GaveWay, forked[:i+1])
		}
		s.Rewritten(origins.Reissued{Cut: []protocol.FeedHead{{Feed: f.Feed, Seq: f.Seq}}}, nil)
	}
	want = append(want, protocol.Incoming{})
	if !slices.Equal(s.Inputs, want) {
		t.Errorf("the machine is told %v, want %v", s.Inputs, want)
	}
}

// TestGuestLeaves: a space is carried while somebody uses it, and for a while after that.
func TestGuestLeaves(t *testing.T) {
	t.Parallel()
	const idle = time.Minute
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{Settings: syncconfig.Settings{GuestIdle: idle}})
	if err := u.Guests.Enter("market"); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		s.Time = s.Time.Later(idle)
		u.Wake()
	}
	if !u.Guests.Carries("market") {
		t.Fatal("a space is left that somebody uses")
	}
	u.Guests.Leave("market")
	for range 3 {
		s.Time = s.Time.Later(idle)
		u.Wake()
	}
	if u.Guests.Carries("market") {
		t.Error("a space is carried that nobody uses any more")
	}
}

// TestGuestIsCurrent: who waits for a space is told that it is here, whatever is noticed besides.
func TestGuestIsCurrent(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{Settings: syncconfig.Settings{GuestIdle: time.Minute}})
	served := 0
	defer u.Availability.Await(Request{Space: "market", Guest: true, Serve: func(seen uint64, err error) {
		served++
		if seen != 0 || err != nil {
			t.Errorf("got %d, %v, want a space that is current", seen, err)
		}
	}})()
	before := served
	changed := u.Guests.Observe(protocol.Incoming{}, &protocol.EdgeOutput{Facts: []protocol.Fact{
		protocol.AttachGranted{Core: "core-1"}, protocol.PublishUnsettled{},
	}})
	u.Availability.observe(protocol.Incoming{}, nil, changed)
	u.Wake()
	s.Pass(time.Hour)
	if before != 0 || served != 1 {
		t.Errorf("the request is served %d times before the space is here and %d in all, want never and once", before, served)
	}
}

// TestTick: the machine is told of an origin that the node has taken, and a head that could not be read
// is read again.
func TestTick(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{})
	s.Open(syncfixture.Space, "a")
	feed := protocol.Feed{Space: syncfixture.Space, Origin: s.Origin()}
	if !s.Disk.Rot([]byte("f/"+feed.Space+"\x00"+string(feed.Origin)), rand.New(rand.NewPCG(1, 2))) {
		t.Fatal("no head is damaged")
	}
	u.Wake()
	s.Later, s.Inputs = "edge-1~later", nil
	u.Tick()
	if want := []protocol.EdgeInput{protocol.NewOrigin{Origin: s.Later}}; !slices.Equal(s.Inputs, want) {
		t.Errorf("the machine is told %v, want %v", s.Inputs, want)
	}
	if !slices.Equal(s.Touched, []protocol.Feed{feed}) {
		t.Errorf("%v are read again, want %v", s.Touched, feed)
	}
}

// TestDue: the loop is woken for the first of what is due.
func TestDue(t *testing.T) {
	t.Parallel()
	if at := (&Uplink{wake: 5, visit: 3, carry: 9}).due(); at != 3 {
		t.Errorf("due at %v, want 3", at)
	}
}

// TestDeliveries: a delivery counts as taken when it is committed, and not if it was refused or its commit
// failed. What came meanwhile is taken after it.
func TestDeliveries(t *testing.T) {
	t.Parallel()
	other := syncfixture.NewHost(t, "edge-2")
	var ins []protocol.Ingest
	for i := range vclock.Seq(3) {
		other.Open(syncfixture.Space, fmt.Sprint("s", i))
		m, err := protocol.DecodeMessage(other.Upload(i+1, 1))
		if err != nil {
			t.Fatal(err)
		}
		frames := []protocol.Frame{m.(protocol.Upload).Frame}
		ins = append(ins, protocol.Ingest{Attachment: 1, N: uint64(i + 1), Frames: frames})
	}
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{})
	// result gives the deliveries that the machine is told of, negative if they were not taken.
	result := func(in ...protocol.Ingest) (list []int) {
		s.Inputs = nil
		u.carryOut(&protocol.EdgeOutput{Ingest: in})
		for _, in := range s.Inputs {
			if in, ok := in.(protocol.Ingested); ok && in.Err != nil {
				list = append(list, -int(in.N))
			} else if ok {
				list = append(list, int(in.N))
			}
		}
		return list
	}
	if got := result(ins[2]); !slices.Equal(got, []int{-3}) {
		t.Errorf("got %v for a delivery with a gap before it", got)
	}
	s.Failing = errors.New("disk full")
	if got := result(ins[0]); !slices.Equal(got, []int{-1}) {
		t.Errorf("got %v for a delivery whose commit failed", got)
	}
	s.Failing, s.Hold = nil, true
	if got := slices.Concat(result(ins[0]), result(ins[1])); len(got) > 0 || len(s.Held) != 1 {
		t.Errorf("got %v before the commit, and %d commits", got, len(s.Held))
	}
	s.Held[0]()
	if len(s.Held) != 2 {
		t.Error("a delivery that came during a commit is not taken after it")
	}
}

// TestBigDeliveries: deliveries that do not fit into one commit are taken in several.
func TestBigDeliveries(t *testing.T) {
	t.Parallel()
	const half = ingest.MaxEdgeIngestOps * 3 / 4
	other := syncfixture.NewHost(t, "edge-2")
	for i := range 2 * half {
		other.Open(syncfixture.Space, fmt.Sprint("s", i))
	}
	var ins []protocol.Ingest
	for i := range 2 {
		m, err := protocol.DecodeMessage(other.Upload(vclock.Seq(i*half+1), half))
		if err != nil {
			t.Fatal(err)
		}
		frames := []protocol.Frame{m.(protocol.Upload).Frame}
		ins = append(ins, protocol.Ingest{Attachment: 1, N: uint64(i + 1), Frames: frames})
	}
	s := syncfixture.NewHost(t, "edge-1")
	startUplink(s, Config{}).carryOut(&protocol.EdgeOutput{Ingest: ins})
	err := s.Disk.View(func(r session.Reader) error {
		head, err := replica.HeadOf(r, protocol.Feed{Space: syncfixture.Space, Origin: other.Origin()})
		if head.Seq != 2*half {
			t.Errorf("got %d ops, want %d", head.Seq, 2*half)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestHeadIsToldOnce: a feed that is read again and did not grow is no news for the machine.
func TestHeadIsToldOnce(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{})
	s.Open(syncfixture.Space, "a")
	u.Wake()
	f := protocol.Feed{Space: syncfixture.Space, Origin: s.Origin()}
	s.Changes.Touch(f, s.Changes.Head(f))
	s.Inputs = nil
	u.Wake()
	if want := []protocol.EdgeInput{protocol.Wake{}}; !slices.Equal(s.Inputs, want) {
		t.Errorf("the machine is told %v, want %v", s.Inputs, want)
	}
}

// startUplink starts a loop over the host.
func startUplink(s *syncfixture.Host, cfg Config) *Uplink {
	s.T.Helper()
	m := protocol.DefaultEdgeConfig()
	m.Node, m.Instance, m.Cluster, m.Origin = s.Rep.Origin().Node(), "i1", "main", s.Rep.Origin()
	m.Spaces, m.Near = []string{syncfixture.Space}, cfg.Near != nil
	m.Everything = cfg.Machine.Everything
	cfg.Machine = m
	u, err := New(s, cfg, rand.New(rand.NewPCG(1, 2)))
	if err == nil {
		err = u.Start()
	}
	if err != nil {
		s.T.Fatal(err)
	}
	u.Wake()
	s.Inputs = nil
	return u
}

// grant answers the last attach, as a single core node that holds these spaces.
func grant(s *syncfixture.Host, u *Uplink, spaces ...protocol.SpaceState) {
	s.T.Helper()
	u.Input(protocol.Received{Message: protocol.Attached{Part: protocol.Part{N: 1}, Request: s.Attach.Request, Attachment: 1, Store: "core-1",
		Incarnation: "a", Stores: 1, StoresRequired: 1, Partitions: 1, Quiet: time.Hour, Spaces: spaces}})
	if u.AttachedTo() == "" {
		s.T.Fatal("the edge is not attached")
	}
}

// The machine takes growth of any own feed but the present one for ops that the core has.
func TestMachineLearnsOfAnOriginBetweenItsFeeds(t *testing.T) {
	t.Parallel()
	g := syncfixture.NewGuestMachine(t, 0)
	u := startUplink(g.Host, Config{})
	g.Open(syncfixture.Space, "before")
	g.HardwareTime += time.Hour
	change := g.Commit(nil)
	g.Open(syncfixture.Space, "after")
	u.Wake()
	var got []string
	for _, in := range g.Inputs {
		switch in := in.(type) {
		case protocol.Persisted:
			got = append(got, string(in.Origin))
		case protocol.NewOrigin:
			got = append(got, "new origin")
		}
	}
	if want := []string{string(change.From), "new origin", string(change.To)}; !slices.Equal(got, want) {
		t.Errorf("the machine heard of %q, want %q", got, want)
	}
}

// Damage that fails each delivery ends each attachment at once, and its repair may need old messages from the core.
func TestHistoryIsFetchedWhileDeliveriesFail(t *testing.T) {
	t.Parallel()
	u := startUplink(syncfixture.NewHost(t, "edge-1"), Config{})
	for reason, want := range map[string]string{"ingest": "core-1", "silence": ""} {
		u.noteCore(protocol.Wake{}, []protocol.Fact{protocol.AttachGranted{Core: "core-1"}, protocol.AttachmentLost{Core: "core-1", Reason: reason}})
		if got := u.HistorySource(); got != want || u.AttachedTo() != "" {
			t.Errorf("after %s: the source is %q, and the edge is attached to %q; want %q and none", reason, got, u.AttachedTo(), want)
		}
		u.Input(protocol.LinkDown{})
		if got := u.HistorySource(); got != "" {
			t.Errorf("without a link the source is %q", got)
		}
	}
}
