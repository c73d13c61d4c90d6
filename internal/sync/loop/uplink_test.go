package loop

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// TestOrderOfInputs: inputs wait while something is written. Then come the heads that moved, what the
// write has changed, and what waited, in its order.
func TestOrderOfInputs(t *testing.T) {
	t.Parallel()
	s := newStub(t, "edge-1")
	u := s.uplink(Config{})
	u.writing = true
	u.Input(protocol.LinkUp{Core: "core-1"})
	u.Input(protocol.Incoming{})
	u.Input(protocol.LinkDown{})
	s.write(shop, "s1")
	if len(s.inputs) > 0 {
		t.Fatalf("got %v during a write, want nothing", s.inputs)
	}
	u.goOn(protocol.NotRemade{Feed: protocol.Feed{Space: shop, Origin: s.Origin()}})
	var got []string
	for _, in := range s.inputs {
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
	s := newStub(t, "edge-1")
	u := s.uplink(Config{})
	var forked []protocol.FeedSeq
	var want []protocol.EdgeInput
	for _, o := range []vclock.Origin{"edge-2~aaaaaaaa", "edge-3~aaaaaaaa"} {
		f := protocol.FeedSeq{Feed: protocol.Feed{Space: shop, Origin: o}, Seq: 3}
		forked = append(forked, f)
		want = append(want, protocol.Replaced{Feed: f.Feed, Head: protocol.Head{Seq: f.Seq}})
		u.facts = append(u.facts, protocol.Forked{Feed: f.Feed, After: f.Seq, At: f.Seq + 1})
	}
	u.react()
	u.Input(protocol.Incoming{})
	for i, f := range forked {
		if !slices.Equal(s.gaveWay, forked[:i+1]) {
			t.Fatalf("got %v to give way, want %v", s.gaveWay, forked[:i+1])
		}
		s.rewritten(Reissued{Cut: []protocol.FeedHead{{Feed: f.Feed, Head: protocol.Head{Seq: f.Seq}}}}, nil)
	}
	if want = append(want, protocol.Incoming{}); !slices.Equal(s.inputs, want) {
		t.Errorf("the machine is told %v, want %v", s.inputs, want)
	}
}

// TestGuestLeaves: a space is carried while somebody uses it, and for a while after that.
func TestGuestLeaves(t *testing.T) {
	t.Parallel()
	const idle = time.Minute
	s := newStub(t, "edge-1")
	u := s.uplink(Config{Settings: syncconfig.Settings{GuestIdle: idle}})
	if err := u.Enter("market"); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		s.now = s.now.Later(idle)
		u.Wake()
	}
	if !u.Carries("market") {
		t.Fatal("a space is left that somebody uses")
	}
	u.Leave("market")
	for range 3 {
		s.now = s.now.Later(idle)
		u.Wake()
	}
	if u.Carries("market") {
		t.Error("a space is carried that nobody uses any more")
	}
}

// TestGuestIsCurrent: who waits for a space is told that it is here, whatever is noticed besides.
func TestGuestIsCurrent(t *testing.T) {
	t.Parallel()
	s := newStub(t, "edge-1")
	u := s.uplink(Config{Settings: syncconfig.Settings{GuestIdle: time.Minute}})
	served := 0
	defer u.Visit(Visit{Space: "market", Guest: true, Serve: func(seen uint64, err error) {
		if served++; seen != 0 || err != nil {
			t.Errorf("got %d, %v, want a space that is current", seen, err)
		}
	}})()
	before := served
	u.tellGuests(protocol.Incoming{}, &protocol.EdgeOutput{Facts: []protocol.Fact{
		protocol.AttachGranted{Core: "core-1"}, protocol.PublishUnsettled{},
	}})
	u.Wake()
	if s.pass(time.Hour); before != 0 || served != 1 {
		t.Errorf("the request is served %d times before the space is here and %d in all, want never and once", before, served)
	}
}

// TestTick: the machine is told of an origin that the node has taken, and a head that could not be read
// is read again.
func TestTick(t *testing.T) {
	t.Parallel()
	s := newStub(t, "edge-1")
	u := s.uplink(Config{})
	s.write(shop, "a")
	feed := protocol.Feed{Space: shop, Origin: s.Origin()}
	if !s.disk.Rot([]byte("f/"+feed.Space+"\x00"+string(feed.Origin)), rand.New(rand.NewPCG(1, 2))) {
		t.Fatal("no head is damaged")
	}
	u.Wake()
	s.later, s.inputs = "edge-1~later", nil
	u.Tick()
	if want := []protocol.EdgeInput{protocol.NewOrigin{Origin: s.later}}; !slices.Equal(s.inputs, want) {
		t.Errorf("the machine is told %v, want %v", s.inputs, want)
	}
	if !slices.Equal(s.touched, []protocol.Feed{feed}) {
		t.Errorf("%v are read again, want %v", s.touched, feed)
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
	other := newStub(t, "edge-2")
	var ins []protocol.Ingest
	for i := range vclock.Seq(3) {
		other.write(shop, fmt.Sprint("s", i))
		m, err := protocol.DecodeMessage(other.message(1, i+1, 1).Data)
		if err != nil {
			t.Fatal(err)
		}
		frames := []protocol.Frame{m.(protocol.Upload).Frame}
		ins = append(ins, protocol.Ingest{Attachment: 1, N: uint64(i + 1), Frames: frames})
	}
	s := newStub(t, "edge-1")
	u := s.uplink(Config{})
	// result gives the deliveries that the machine is told of, negative if they were not taken.
	result := func(in ...protocol.Ingest) (list []int) {
		s.inputs = nil
		u.carryOut(&protocol.EdgeOutput{Ingest: in})
		for _, in := range s.inputs {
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
	s.failing = errors.New("disk full")
	if got := result(ins[0]); !slices.Equal(got, []int{-1}) {
		t.Errorf("got %v for a delivery whose commit failed", got)
	}
	s.failing, s.hold = nil, true
	if got := slices.Concat(result(ins[0]), result(ins[1])); len(got) > 0 || len(s.held) != 1 {
		t.Errorf("got %v before the commit, and %d commits", got, len(s.held))
	}
	s.held[0]()
	if len(s.held) != 2 {
		t.Error("a delivery that came during a commit is not taken after it")
	}
}

// TestBigDeliveries: deliveries that do not fit into one commit are taken in several.
func TestBigDeliveries(t *testing.T) {
	t.Parallel()
	const half = MaxEdgeIngestOps * 3 / 4
	other := newStub(t, "edge-2")
	for i := range 2 * half {
		other.write(shop, fmt.Sprint("s", i))
	}
	var ins []protocol.Ingest
	for i := range 2 {
		m, err := protocol.DecodeMessage(other.message(1, vclock.Seq(i*half+1), half).Data)
		if err != nil {
			t.Fatal(err)
		}
		frames := []protocol.Frame{m.(protocol.Upload).Frame}
		ins = append(ins, protocol.Ingest{Attachment: 1, N: uint64(i + 1), Frames: frames})
	}
	s := newStub(t, "edge-1")
	s.uplink(Config{}).carryOut(&protocol.EdgeOutput{Ingest: ins})
	err := s.disk.View(func(r session.Reader) error {
		head, err := replica.HeadOf(r, protocol.Feed{Space: shop, Origin: other.Origin()})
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
	s := newStub(t, "edge-1")
	u := s.uplink(Config{})
	s.write(shop, "a")
	u.Wake()
	f := protocol.Feed{Space: shop, Origin: s.Origin()}
	s.moved.Touch(f, s.moved.Head(f))
	s.inputs = nil
	u.Wake()
	if want := []protocol.EdgeInput{protocol.Wake{}}; !slices.Equal(s.inputs, want) {
		t.Errorf("the machine is told %v, want %v", s.inputs, want)
	}
}
