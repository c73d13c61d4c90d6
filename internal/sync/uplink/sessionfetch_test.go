package uplink

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// newcomer is an edge that has nothing yet of a space with one session, "s". The test answers its questions.
type newcomer struct {
	*syncfixture.Host
	u     *Uplink
	core  *syncfixture.Host
	set   *ahead.Set
	asked []func(error) // each has the core answer, or fails
}

func newNewcomer(t *testing.T) *newcomer {
	t.Helper()
	e := &newcomer{Host: syncfixture.NewHost(t, "edge-1"), core: syncfixture.NewHost(t, "core-1")}
	e.core.Open(syncfixture.Space, "s")
	e.core.Do(syncfixture.Space, "s", saying("hello"))
	e.start()
	e.attach(2)
	return e
}

func saying(text string) session.Append {
	return session.Append{Messages: []session.Draft{{Role: "user", Content: fmt.Appendf(nil, "%q", text)}}}
}

func (e *newcomer) start() {
	e.set, e.asked, e.u = nil, nil, startUplink(e.Host, Config{Ahead: e, AheadOps: 2})
}

// attach has the core say that it has so many ops more.
func (e *newcomer) attach(ops int) {
	granted := protocol.AttachGranted{Core: "core-1"}
	if ops > 0 {
		granted.Behind = []protocol.FeedSeq{{Space: syncfixture.Space, Origin: e.core.Origin(), Seq: 2}}
	}
	e.u.Availability.observe(protocol.Incoming{}, []protocol.Fact{granted}, false)
	e.u.Wake()
}

func (e *newcomer) AskSession(_ string, ask protocol.SessionAsk, then func([]byte, error)) {
	e.asked = append(e.asked, func(fails error) {
		question, err := protocol.AppendMessage(nil, ask)
		var answer []byte
		if err = errors.Join(err, e.core.View(func(r session.Reader) (err error) {
			answer, err = delivery.AnswerSession(r, question)
			return err
		})); err != nil {
			e.T.Fatal(err)
		}
		then(answer, fails)
	})
}

func (e *newcomer) Show(set *ahead.Set, _, _ string, _ error) { e.set = set }

func (e *newcomer) answer(fails error) {
	for len(e.asked) > 0 {
		next := e.asked[0]
		e.asked = e.asked[1:]
		next(fails)
	}
}

var errWaits = errors.New("the request waits")

// visit asks for a session. The result is errWaits until the request is served.
func (e *newcomer) visit(id string) *error {
	result := errWaits
	e.u.Availability.Await(Request{Space: syncfixture.Space, Session: id, Serve: func(_ uint64, err error) { result = err }})
	return &result
}

// fetch has "s" come ahead of its space.
func (e *newcomer) fetch() {
	e.T.Helper()
	served := e.visit("s")
	e.answer(nil)
	if *served != nil || e.set.Of(syncfixture.Space, "s") == nil {
		e.T.Fatalf("the session is not here: %v", *served)
	}
}

func (e *newcomer) say(text string) {
	e.T.Helper()
	e.MustUpdate(func(tx session.Tx) error {
		now := replica.Now{Wall: e.WallTime}
		return e.set.Write(tx, e.Rep, now, syncfixture.Space, "s", func(tx session.Tx) error {
			a, err := writes.WriteIn(tx, e.Rep, now, session.Command{Space: syncfixture.Space, Session: "s", Do: saying(text)})
			e.Changes.Note(a.Grown.Feed, a.Grown.Head)
			return err
		})
	})
	e.u.Availability.Wrote(syncfixture.Space)
}

// shows fails unless clients see these messages in "s".
func (e *newcomer) shows(want ...string) {
	e.T.Helper()
	var got []string
	err := e.View(func(r session.Reader) error {
		list, _, err := views.Messages(e.set.Over(r), syncfixture.Space, "s", session.Query{})
		for _, m := range list {
			got = append(got, string(m.Content[1:len(m.Content)-1]))
		}
		return err
	})
	if !slices.Equal(got, want) || err != nil && len(want) > 0 {
		e.T.Errorf("the edge shows %q, %v; want %q", got, err, want)
	}
}

// deliver brings the first ops of the core into the store.
func (e *newcomer) deliver(ops int) {
	e.T.Helper()
	f, err := protocol.DecodeUpload(e.core.Upload(1, ops))
	if err != nil {
		e.T.Fatal(err)
	}
	e.Ingest([]*protocol.Frame{f}, func([]replica.Ingested, []error, error) { e.Changes.Note(f.Feed, f.Head()) })
	e.u.Wake()
}

func TestSessionComesAhead(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	first, second := e.visit("s"), e.visit("s")
	if *first != errWaits || *second != errWaits || len(e.asked) != 1 {
		t.Fatalf("got %v, %v and %d questions; want two requests that wait for one", *first, *second, len(e.asked))
	}
	e.answer(nil)
	if *first != nil || *second != nil || !e.u.Availability.Behind(syncfixture.Space) || e.u.Availability.Complete() {
		t.Fatalf("got %v, %v, behind %v; want both served while the space is on its way", *first, *second, e.u.Availability.Behind(syncfixture.Space))
	}
	e.say("from the edge")
	e.shows("hello", "from the edge")
	e.core.Do(syncfixture.Space, "s", session.Append{Messages: []session.Draft{{ID: "late", Role: "user", Content: []byte(`"later"`)}}})
	e.Pass(time.Second)
	e.u.Tick()
	e.answer(nil)
	e.shows("hello", "from the edge", "later")
	e.deliver(1)
	e.shows("hello", "from the edge", "later")
	e.deliver(3)
	e.u.Tick()
	if e.set != nil || e.u.Availability.Behind(syncfixture.Space) || !e.u.Availability.Complete() {
		t.Errorf("sessions %v are still ahead, behind %v, complete %v", e.set.All(), e.u.Availability.Behind(syncfixture.Space), e.u.Availability.Complete())
	}
	e.shows("hello", "from the edge", "later")
}

// An edge that lacks little waits for its space. Only a session that it does not have at all is fetched, if that
// takes long.
func TestLittleIsLacking(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	e.u.cfg.AheadOps = 3
	e.Open(syncfixture.Space, "mine")
	unknown, known := e.visit("s"), e.visit("mine")
	if *unknown != errWaits || *known != nil || len(e.asked) > 0 {
		t.Fatalf("got %v and %v after %d questions, want that the unknown session waits, after none", *unknown, *known, len(e.asked))
	}
	e.Pass(2 * aheadWait)
	e.answer(nil)
	if *unknown != nil || *e.visit("mine") != nil || len(e.asked) > 0 {
		t.Errorf("got %v and %d more questions, want the session and none", *unknown, len(e.asked))
	}
	e.shows("hello")
}

// The id of a message of another session, which is still on its way, is no damage.
func TestIDOfAnotherSessionAhead(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	e.core.Open(syncfixture.Space, "other")
	e.core.Do(syncfixture.Space, "s", saying("again"))
	e.fetch()
	err := e.View(func(r session.Reader) error {
		_, err := views.MessageByID(e.set.Over(r), syncfixture.Space, "s", fmt.Sprint(e.core.Origin(), ".3"))
		return err
	})
	if !errors.Is(err, session.ErrNoMessage) {
		t.Errorf("got %v, want that there is no such message", err)
	}
}

// A core node that does not answer holds a request up for a while, and later ones not at all.
func TestNoAnswerForASession(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	served := e.visit("s")
	e.Pass(guests.GuestPatience + time.Second)
	if *served != nil {
		t.Errorf("after its patience: %v", *served)
	}
	e.answer(errors.New("no responders"))
	if *e.visit("s") != nil || len(e.asked) > 0 {
		t.Errorf("the core is asked again at once")
	}
	if !e.u.Availability.MayLack(syncfixture.Space, "s") {
		t.Error("the session counts as one that does not exist")
	}
	e.Pass(aheadPause)
	e.fetch()
	served = e.visit("none")
	asked := e.u.Availability.MayLack(syncfixture.Space, "none")
	e.answer(nil)
	if *served != nil || !asked || e.u.Availability.MayLack(syncfixture.Space, "none") {
		t.Errorf("the answer that there is no such session does not count: %v", *served)
	}
}

// After a restart an edge shows a session with what it wrote ahead, or not at all. It knows that it lacks something.
func TestRestartWithASessionAhead(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	e.fetch()
	e.say("from the edge")
	e.u.Tick()
	e.start()
	written, never := e.visit("s"), e.visit("never")
	e.Pass(firstAttach + time.Second)
	if !errors.Is(*written, refusal.ErrSessionAway) || *never != nil || !e.u.Availability.Behind(syncfixture.Space) {
		t.Errorf("got %v and %v, behind %v; want one session away, the other served, and behind", *written, *never, e.u.Availability.Behind(syncfixture.Space))
	}
	e.attach(2)
	e.fetch()
	e.shows("hello", "from the edge")
}

// What a write depends on may be lost for good. Then the edge takes a new origin, under which the session takes writes.
func TestCausesOfAWriteNeverCome(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	e.fetch()
	e.say("from the edge")
	e.core = syncfixture.NewHost(t, "core-1")
	e.attach(0)
	e.Pass(aheadAfter - time.Second)
	e.u.Tick()
	if e.set == nil || e.Renewed > 0 {
		t.Fatalf("the session is given up early")
	}
	e.Pass(time.Second)
	e.u.Tick()
	if e.set != nil || e.Renewed != 1 {
		t.Errorf("sessions %v are ahead after %d new origins, want none after one", e.set.All(), e.Renewed)
	}
}

// Ops that are taken out of a feed must not live on in memory, nor come with an answer that was under way.
func TestRewriteDropsSessions(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	e.fetch()
	e.core.Open(syncfixture.Space, "other")
	served := e.visit("other")
	e.u.giveWay(protocol.FeedSeq{Space: syncfixture.Space, Origin: e.core.Origin()})
	e.Rewritten(origins.Reissued{}, nil)
	e.answer(nil)
	if e.set != nil || *served != nil {
		t.Errorf("sessions %v are ahead, the request: %v", e.set.All(), *served)
	}
}

// An edge that was copied learns from the core of ops under its own origin. It must not write upon them.
func TestCopyFetchesNoSession(t *testing.T) {
	t.Parallel()
	for name, own := range map[string]int{"ops that it lacks": 0, "other ops under the same numbers": 2} {
		e := newNewcomer(t)
		e.core = syncfixture.NewHost(t, "edge-1")
		e.core.Open(syncfixture.Space, "s")
		for i := range own {
			e.Open(syncfixture.Space, fmt.Sprint("mine-", i))
		}
		served := e.visit("s")
		e.answer(nil)
		if e.set != nil || *served != nil {
			t.Errorf("%s: sessions %v are ahead, the request: %v", name, e.set.All(), *served)
		}
	}
}

// Ops of others that depend on what a copy of the edge wrote do not fit what the edge itself wrote under those numbers.
func TestOpsUponAnotherCopy(t *testing.T) {
	t.Parallel()
	e, twin := newNewcomer(t), syncfixture.NewHost(t, "edge-1")
	e.Open(syncfixture.Space, "s")
	twin.WallTime++
	twin.Open(syncfixture.Space, "s")
	f, err := protocol.DecodeUpload(twin.Upload(1, 1))
	if err != nil {
		t.Fatal(err)
	}
	e.core.Ingest([]*protocol.Frame{f}, func([]replica.Ingested, []error, error) {})
	e.core.Do(syncfixture.Space, "s", saying("to the copy"))
	served := e.visit("s")
	e.answer(nil)
	if e.set != nil || *served != nil {
		t.Errorf("sessions %v are ahead, the request: %v", e.set.All(), *served)
	}
}

// TestLongSessionComesInFewTrips: answers grow as far as the link allows.
func TestLongSessionComesInFewTrips(t *testing.T) {
	t.Parallel()
	trips := func(each time.Duration) (n int) {
		e := newNewcomer(t)
		for range 500 {
			e.core.Do(syncfixture.Space, "s", saying(string(slices.Repeat([]byte("x"), 2<<10))))
		}
		for e.visit("s"); len(e.asked) > 0; n++ {
			next := e.asked[0]
			e.asked = e.asked[1:]
			e.Pass(each)
			next(nil)
		}
		if e.set.Of(syncfixture.Space, "s") == nil {
			t.Errorf("the session is not here after %d answers of %v each", n, each)
		}
		return n
	}
	if quick, slow := trips(50*time.Millisecond), trips(2*time.Second); quick > 4 || slow < 16 {
		t.Errorf("1 MB takes %d answers over a quick link and %d over a slow one, want at most 4 and at least 16", quick, slow)
	}
}

func TestLargeSessionComesWithItsSpace(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	long := string(slices.Repeat([]byte("x"), 200<<10))
	for range ahead.MaxBytes/len(long) + 1 {
		e.core.Do(syncfixture.Space, "s", saying(long))
	}
	served := e.visit("s")
	e.answer(nil)
	e.Pass(time.Minute)
	if e.set != nil || *served != nil || *e.visit("s") != nil || len(e.asked) > 0 {
		t.Errorf("sessions %v are ahead, the request: %v, %d more questions", e.set.All(), *served, len(e.asked))
	}
}

// TestCheckpointsComeAhead: a short version can be read before its space is here.
func TestCheckpointsComeAhead(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	x := session.Checkpoint{Held: vclock.Of(vclock.Dot{Origin: e.core.Origin(), Seq: 2})}
	e.core.Do(syncfixture.Space, session.CheckpointSession, x)
	served := e.visit(session.CheckpointSession)
	e.answer(nil)
	var got vclock.Vector
	err := e.View(func(r session.Reader) (err error) {
		got, err = session.Version{Checkpoint: x.ID()}.Vector(e.set.Over(r), syncfixture.Space)
		return err
	})
	if *served != nil || err != nil || got.Compare(x.Held) != vclock.Equal {
		t.Errorf("the request got %v; the version is %v, %v", *served, got, err)
	}
}
