package guests_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// inn drives a Guests as an edge's loop does, with a core that the test plays.
type inn struct {
	t       *testing.T
	g       *guests.Guests
	at      protocol.Instant
	wake    protocol.Instant
	carries []string // what the machine was told last
	told    int      // how often
}

const innWall = 1_700_000_000_000 // ms, when the clock of an inn starts

func newInn(t *testing.T, kept ...guests.GuestRecord) *inn {
	i := &inn{t: t, at: 1, carries: []string{"default"}}
	i.g = guests.NewGuests(i.at, i.wall(), "edge-1", 10*time.Minute, []string{"default"}, kept, nil)
	i.turn()
	return i
}

func (i *inn) wall() uint64 { return innWall + uint64(time.Duration(i.at).Milliseconds()) }

func (i *inn) turn() {
	for {
		c, wake := i.g.Turn(i.at)
		i.wake = wake
		if c == nil {
			return
		}
		i.carries = c.Spaces
		i.told++
		i.g.Told(i.at, *c)
	}
}

// enter takes a guest as if the last one had come long ago.
func (i *inn) enter(space string) {
	i.t.Helper()
	i.g.ResetPace()
	if err := i.g.Enter(i.at, space, 0); err != nil {
		i.t.Fatalf("Enter(%s) = %v, want a place", space, err)
	}
	i.turn()
}

func (i *inn) leave(space string)   { i.g.Leave(i.at, space); i.turn() }
func (i *inn) note(f protocol.Fact) { i.g.Note(i.at, f); i.turn() }

func (i *inn) grant(behind ...protocol.FeedSeq) { i.note(protocol.AttachGranted{Behind: behind}) }

func (i *inn) holds(f protocol.FeedSeq) {
	i.g.Told(i.at, protocol.Persisted{Feed: f.Feed, Seq: f.Seq})
	i.turn()
}

// pass lets time pass, waking at each moment that was asked for.
func (i *inn) pass(d time.Duration) {
	end := i.at.Later(d)
	for i.wake != 0 && i.wake <= end {
		i.at = max(i.wake, i.at+1)
		i.turn()
	}
	i.at = end
}

func (i *inn) want(doing, space string, want guests.Standing) {
	i.t.Helper()
	got := i.g.Standing(i.at, i.wall(), space)
	got.Coming = 0
	if got != want {
		i.t.Errorf("%s: Standing(%s) = %+v, want %+v", doing, space, got, want)
	}
}

func opOf(space string, seq vclock.Seq) protocol.FeedSeq {
	return protocol.FeedSeq{Space: space, Origin: "edge-2~a", Seq: seq}
}

// A space is taken when somebody comes; requests wait until the node holds what the
// core showed, and no longer, whatever comes after that.
func TestGuestIsFetched(t *testing.T) {
	t.Parallel()
	i := newInn(t)
	i.grant()
	i.enter("mall")
	if want := []string{"default", "mall"}; !slices.Equal(i.carries, want) {
		t.Fatalf("the machine carries %q, want %q", i.carries, want)
	}
	patience := i.at.Later(guests.GuestPatience)
	i.want("taken", "mall", guests.Standing{Until: patience})
	i.grant(opOf("mall", 3), opOf("default", 9))
	i.want("shown", "mall", guests.Standing{Until: patience})
	i.holds(opOf("mall", 2))
	i.want("in part", "mall", guests.Standing{Until: patience})
	i.holds(opOf("mall", 3))
	i.want("here", "mall", guests.Standing{Current: true, Seen: i.wall()})

	i.pass(time.Minute)
	left := i.wall()
	i.note(protocol.AttachmentLost{Reason: "link"})
	i.pass(time.Hour)
	i.want("link lost", "mall", guests.Standing{Seen: left})
	i.grant(opOf("mall", 5))
	i.want("link back", "mall", guests.Standing{Seen: left})
	i.holds(opOf("mall", 5))
	i.want("caught up", "mall", guests.Standing{Current: true, Seen: i.wall()})
}

// What was granted before the machine was told says nothing of a guest, nor does an
// answer that leaves it out.
func TestGuestIsNotJudgedUnseen(t *testing.T) {
	t.Parallel()
	i := newInn(t)
	i.grant()
	if err := i.g.Enter(i.at, "mall", 0); err != nil {
		t.Fatal(err)
	}
	i.g.Note(i.at, protocol.AttachGranted{}) // of the spaces before
	i.want("granted before", "mall", guests.Standing{Until: i.at.Later(guests.GuestPatience)})
	i.turn()
	i.note(protocol.AttachGranted{Unanswered: protocol.Unanswered{From: "mall"}})
	i.want("left out", "mall", guests.Standing{Until: i.at.Later(guests.GuestPatience)})
	i.note(protocol.AttachGranted{Unasked: []string{"mall"}, Unanswered: protocol.Unanswered{From: "default"}})
	i.note(protocol.PartAnswered{})
	i.want("not in this region", "mall", guests.Standing{Until: i.at.Later(guests.GuestPatience)})
	i.grant()
	i.want("shown", "mall", guests.Standing{Current: true, Seen: i.wall()})
}

// Where the core has been away for a while nobody waits.
func TestGuestWhileTheCoreIsAway(t *testing.T) {
	t.Parallel()
	i := newInn(t, guests.GuestRecord{Space: "mall", Here: true, Seen: 77, Used: innWall}, guests.GuestRecord{Space: "kiosk", Seen: 78})
	if want := []string{"default", "mall"}; !slices.Equal(i.carries, want) {
		t.Errorf("after a restart the machine carries %q, want %q", i.carries, want)
	}
	i.want("at the start", "mall", guests.Standing{Until: i.at.Later(guests.GuestPatience), Seen: 77})
	i.pass(time.Minute)
	i.enter("pier")
	if s := i.g.Standing(i.at, i.wall(), "pier"); s.Current || s.Seen != 0 || s.Until > i.at {
		t.Errorf("a new guest while the core is away: %+v, want no waiting", s)
	}
}

// Nobody uses it for ten minutes: it goes. A follower keeps it.
func TestGuestIsReleased(t *testing.T) {
	t.Parallel()
	i := newInn(t)
	i.grant()
	i.enter("mall")
	i.grant()
	i.holds(opOf("mall", 1))
	i.pass(time.Hour)
	if !i.g.Carries("mall") {
		t.Fatal("a space that is followed was released")
	}
	i.leave("mall")
	i.pass(10*time.Minute - 1)
	i.enter("mall")
	i.leave("mall")
	i.pass(10*time.Minute - 1)
	if !i.g.Carries("mall") {
		t.Error("released before its time")
	}
	i.pass(2)
	if want := []string{"default"}; i.g.Carries("mall") || !slices.Equal(i.carries, want) {
		t.Errorf("after its time it is carried: %v, the machine carries %q, want %q", i.g.Carries("mall"), i.carries, want)
	}
	seen := i.wall()
	i.pass(time.Minute)
	i.enter("mall")
	i.want("back again", "mall", guests.Standing{Until: i.at.Later(guests.GuestPatience), Seen: seen})
}

// What was written in a space has to go up before it is released; a node that starts
// again carries it for that, also if it does not remember the guest.
func TestGuestStaysUntilAllIsSent(t *testing.T) {
	t.Parallel()
	i := newInn(t)
	i.grant()
	wrote := protocol.FeedSeq{Space: "mall", Origin: "edge-1~a", Seq: 3}
	i.holds(wrote)
	if want := []string{"default", "mall"}; !slices.Equal(i.carries, want) {
		t.Fatalf("with ops to be sent in mall the machine carries %q, want %q", i.carries, want)
	}
	i.pass(time.Hour)
	i.g.Released(protocol.FeedSeq{Feed: wrote.Feed, Seq: 2})
	i.turn()
	if !i.g.Carries("mall") {
		t.Error("the space was released before all of it was sent")
	}
	i.g.Released(wrote)
	i.turn()
	if i.g.Carries("mall") {
		t.Error("the space is carried although nobody uses it and all was sent")
	}
	i.g.Told(i.at, protocol.Replaced{Feed: wrote.Feed, Seq: 2})
	i.g.Told(i.at, protocol.Persisted{Space: "pier", Origin: "edge-1~a", Seq: 2, Released: 2})
	i.turn()
	if len(i.carries) != 1 {
		t.Errorf("the machine carries %q, want nothing for what was sent", i.carries)
	}
}

// Somebody comes while the machine is being told that a space is released: it is
// told anew, and nothing of before counts.
func TestGuestComesBackAtTheLastMoment(t *testing.T) {
	t.Parallel()
	i := newInn(t)
	i.grant()
	i.enter("mall")
	i.grant()
	i.leave("mall")
	i.at = i.at.Later(10 * time.Minute)
	c, _ := i.g.Turn(i.at)
	if c == nil || len(c.Spaces) != 1 {
		t.Fatalf("Turn gives %v, want the space released", c)
	}
	if err := i.g.Enter(i.at, "mall", 0); err != nil {
		t.Fatal(err)
	}
	i.g.Told(i.at, *c)
	i.grant() // of default alone
	i.want("between", "mall", guests.Standing{Until: i.at.Later(guests.GuestPatience), Seen: i.wall()})
	if want := []string{"default", "mall"}; !slices.Equal(i.carries, want) {
		t.Errorf("the machine carries %q, want %q", i.carries, want)
	}
	i.grant()
	i.want("after", "mall", guests.Standing{Current: true, Seen: i.wall()})
}

// Many who come at once do not keep the core from ever answering.
func TestGuestsComeTogether(t *testing.T) {
	t.Parallel()
	i := newInn(t)
	i.grant()
	before := i.told
	for n := range 50 {
		i.enter(fmt.Sprintf("s%d", n))
		i.at = i.at.Later(time.Millisecond)
	}
	if got := i.told - before; got != 1 {
		t.Errorf("the machine was told %d times while the core was to answer, want once", got)
	}
	i.grant()
	if len(i.carries) != 51 {
		t.Errorf("after the answer %d spaces are carried, want 51", len(i.carries))
	}
}

// Each new guest has the core begin deliveries of all spaces anew: they come ten at once,
// and then one a second, however fast the core answers.
func TestGuestsComeAtAPace(t *testing.T) {
	t.Parallel()
	i := newInn(t)
	i.grant()
	told := func(want int) {
		t.Helper()
		if i.told != want {
			t.Errorf("the machine was told %d times at %v, want %d", i.told, i.at, want)
		}
	}
	for n := range 30 {
		i.enterPaced(fmt.Sprintf("s%d", n))
		i.grant()
	}
	told(guests.GuestBurst)
	for range 3 {
		if i.wake != i.at.Later(guests.GuestEvery) && i.wake != i.at.Later(guests.GuestEvery)-1 {
			t.Errorf("at %v the next change comes at %v, want one after %v", i.at, i.wake, guests.GuestEvery)
		}
		i.at = i.wake
		i.turn()
		i.grant()
		i.enterPaced("more" + fmt.Sprint(i.at))
	}
	told(guests.GuestBurst + 3)
	if !slices.Contains(i.carries, "s29") {
		t.Errorf("%v are carried, want s29 among them", i.carries)
	}
}

func (i *inn) enterPaced(space string) {
	if err := i.g.Enter(i.at, space, 0); err != nil {
		i.t.Fatal(err)
	}
	i.turn()
}

// There are never more guests than fit; who was not used for the longest time goes.
func TestGuestsAreBounded(t *testing.T) {
	t.Parallel()
	i := newInn(t)
	i.grant()
	for n := range guests.MaxGuests {
		i.enter(fmt.Sprintf("s%d", n))
		i.grant()
		i.holds(opOf(fmt.Sprintf("s%d", n), 1))
	}
	for n := range guests.MaxGuests / 2 {
		i.leave(fmt.Sprintf("s%d", n))
		i.at++
	}
	if err := i.g.Enter(i.at, "more", 0); !errors.Is(err, guests.ErrManyGuests) {
		t.Errorf("Enter with all places just used = %v, want ErrManyGuests", err)
	}
	i.pass(guests.GuestStay)
	i.enter("more")
	i.grant()
	if i.g.Carries("s0") || !i.g.Carries("s1") || len(i.carries) != guests.MaxGuests+1 {
		t.Errorf("s0 is carried: %v, s1: %v, %d spaces in all, want s0 to have gone of %d", i.g.Carries("s0"), i.g.Carries("s1"),
			len(i.carries), guests.MaxGuests+1)
	}
}

// A space in which there is nothing, such as one whose name was mistyped, is in
// nobody's way.
func TestEmptyGuestsGoFirst(t *testing.T) {
	t.Parallel()
	i := newInn(t)
	i.grant()
	for n := range guests.MaxGuests {
		name := fmt.Sprintf("s%d", n)
		i.enter(name)
		i.grant()
		if n != 7 {
			i.holds(opOf(name, 1))
		}
		i.leave(name)
	}
	i.enter("more")
	if i.g.Carries("s7") || !i.g.Carries("s0") {
		t.Errorf("s7, where there is nothing, is carried: %v, s0: %v, want s0", i.g.Carries("s7"), i.g.Carries("s0"))
	}
	i.leave("more")
	i.enter("typo")
	i.grant()
	i.leave("typo")
	i.pass(guests.GuestStay)
	if i.g.Carries("typo") || !i.g.Carries("s0") {
		t.Errorf("after a while typo is carried: %v, s0: %v, want s0", i.g.Carries("typo"), i.g.Carries("s0"))
	}
}

// Whoever comes, goes, and is told whatever in whatever order: what the machine
// carries follows, it fits, and a guest is current only if the last answer showed it.
func TestGuestsAtRandom(t *testing.T) {
	t.Parallel()
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 5))
		i := newInn(t)
		users := map[string]int{}
		for range 400 {
			i.at = i.at.Later(time.Duration(rng.Int64N(int64(20 * time.Second))))
			name := fmt.Sprintf("s%d", rng.IntN(5))
			switch rng.IntN(8) {
			case 0, 1:
				i.enter(name)
				users[name]++
			case 2, 3:
				if users[name] > 0 {
					users[name]--
					i.leave(name)
				}
			case 4:
				i.grant(opOf(name, 1))
				if s := i.g; s.Carries(name) && s.Standing(i.at, i.wall(), name).Current {
					t.Fatalf("seed %d: %s is current and lacks an op", seed, name)
				}
			case 5:
				i.grant()
			case 6:
				i.note(protocol.AttachFailed{})
			case 7:
				i.pass(time.Duration(rng.Int64N(int64(20 * time.Minute))))
			}
			i.pass(guests.GuestGap) // then the machine has been told
			for name, n := range users {
				if n > 0 && !slices.Contains(i.carries, name) {
					t.Fatalf("seed %d: %s is used and the machine carries %q", seed, name, i.carries)
				}
			}
		}
		i.grant()
		for name, n := range users {
			if n > 0 && !i.g.Standing(i.at, i.wall(), name).Current {
				t.Errorf("seed %d: %s is not current although the core showed all", seed, name)
			}
		}
	}
}

// A restart knows the guests. A damaged record costs a new fetch and nothing else;
// of a copy without a record the latest activity counts.
func TestGuestRecords(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	i := newInn(t)
	i.grant()
	i.enter("mall")
	i.enter("kiosk")
	i.grant()
	i.grant()
	i.holds(opOf("kiosk", 1))
	take := func() []guests.GuestRecord {
		list := i.g.Take(i.at, i.wall())
		p.MustUpdate(func(tx session.Tx) error { return guests.KeepGuests(tx, list) })
		return list
	}
	if got := take(); len(got) != 2 {
		t.Errorf("first Take gives %v, want both guests", got)
	}
	i.pass(guests.GuestSeenEvery / 2)
	if got := take(); len(got) != 0 {
		t.Errorf("Take soon after gives %v, want nothing", got)
	}
	i.enter("typo") // in which there is nothing: nothing is kept of it
	i.grant()
	if got := take(); len(got) != 1 {
		t.Errorf("Take of a third guest gives %v, want it alone", got)
	}
	i.leave("typo")
	i.leave("kiosk")
	i.pass(time.Hour)
	ago := func(d time.Duration) uint64 { return i.wall() - uint64(d.Milliseconds()) }
	want := []guests.GuestRecord{{Space: "kiosk", Seen: ago(50 * time.Minute), Used: ago(time.Hour)}, {Space: "mall", Here: true, Seen: ago(0), Used: ago(0)}}
	take()
	p.MustView(func(r session.Reader) error {
		got, err := guests.GuestsKept(r)
		if !slices.Equal(got, want) {
			t.Errorf("GuestsKept = %v, want %v", got, want)
		}
		return err
	})

	p.Disk.Rot(guests.GuestKey("mall"), rand.New(rand.NewPCG(1, 1)))
	for key := []byte("first"); key != nil; {
		p.MustUpdate(func(tx session.Tx) (err error) { key, err = repair.RepairBeforeStart(tx); return err })
	}
	p.Talk("s", 1)
	p.MustView(func(r session.Reader) error {
		got, err := guests.GuestsKept(r)
		if !slices.Equal(got, want[:1]) {
			t.Errorf("after damage GuestsKept = %v, want %v", got, want[:1])
		}
		for name, want := range map[string]uint64{"kiosk": want[0].Seen, "mall": 0, syncfixture.Space: p.WallTime / 16_000 * 16_000} {
			if seen, damage, err := guests.GuestSeen(r, name); seen != want || damage != nil || err != nil {
				t.Errorf("GuestSeen(%s) = %d, %v, %v, want %d", name, seen, damage, err, want)
			}
		}
		return err
	})
}
