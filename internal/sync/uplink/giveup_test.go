package uplink

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// loser is a store that gives ops up and asks for them. The first of its peers that has an answer gives it.
type loser struct {
	*syncfixture.Host
	peers  []*loser
	epochs int
	loss   origins.Loss
	asked  []string // the subjects
}

func newLoser(t *testing.T, name string) *loser {
	return &loser{Host: syncfixture.NewHost(t, name), epochs: 1}
}

func (l *loser) Rewrite(r origins.Rewrite, then func(origins.Reissued, error)) {
	id := origins.Identity{Node: l.Rep.Origin().Node(), Cluster: "main", Epoch: func() (string, error) {
		l.epochs++
		return fmt.Sprintf("epoch%03d", l.epochs), nil
	}}
	var done origins.Reissued
	l.MustUpdate(func(tx session.Tx) (err error) {
		done, err = r.Do(tx, l.Rep, replica.Now{Wall: l.WallTime}, id)
		return err
	})
	then(done, nil)
}

func (l *loser) Lost(loss origins.Loss) { l.loss = loss }

func (l *loser) Update(do func(session.Tx) error) error { return l.Disk.Update(do) }

func (l *loser) Rebuilt(string, string) {}

func (l *loser) Recovered(op protocol.FeedSeq, err error) {
	if err != nil {
		l.T.Errorf("%v is not recovered: %v", op, err)
	}
}

func (l *loser) Fetch(subject string, ask protocol.OpAsk) ([]byte, error) {
	l.asked = append(l.asked, subject)
	for _, p := range l.peers {
		if answer := p.answer(ask); answer != nil {
			return answer, nil
		}
	}
	return nil, errors.New("no answer")
}

func (l *loser) answer(ask protocol.OpAsk) (answer []byte) {
	l.read(func(r session.Reader) (err error) {
		answer, err = repair.AnswerOp(r, ask)
		return err
	})
	return answer
}

func (l *loser) read(do func(session.Reader) error) {
	l.T.Helper()
	if err := l.View(do); err != nil {
		l.T.Fatal(err)
	}
}

func (l *loser) feed() protocol.Feed {
	return protocol.Feed{Space: syncfixture.Space, Origin: l.Rep.Origin()}
}

// talk opens a session and says texts in it.
func (l *loser) talk(id string, texts ...string) {
	l.Open(syncfixture.Space, id)
	l.say(id, texts...)
}

func (l *loser) say(id string, texts ...string) {
	for _, text := range texts {
		l.Do(syncfixture.Space, id, session.Append{Messages: []session.Draft{{Role: "user", Content: fmt.Appendf(nil, "%q", text)}}})
	}
}

// take ingests all that another store has, also what this one has already: a fork fails the test.
func (l *loser) take(from *loser) {
	l.T.Helper()
	var frames []*protocol.Frame
	from.read(func(r session.Reader) (err error) {
		frames, _, _, err = replica.Missing(r, syncfixture.Space, vclock.Vector{}, replica.Budget{Ops: 1 << 20, Bytes: 1 << 30})
		return err
	})
	l.MustUpdate(func(tx session.Tx) error {
		for _, f := range frames {
			if err := f.Verify(); err != nil {
				return err
			}
			if _, err := l.Rep.Ingest(tx, replica.Now{Wall: l.WallTime}, f); err != nil {
				return err
			}
		}
		return nil
	})
}

func (l *loser) rot(key []byte) {
	l.T.Helper()
	if !l.Disk.Rot(key, rand.New(rand.NewPCG(1, 2))) {
		l.T.Fatalf("no record at %q", key)
	}
}

// lose damages ops of a feed, and gives the first of them up.
func (l *loser) lose(f protocol.Feed, seqs ...vclock.Seq) (moved origins.Reissued) {
	l.T.Helper()
	for _, seq := range seqs {
		l.rot(session.OpKey(f.Space, f.Origin, seq))
	}
	Abandon(l, protocol.OpAsk{Feed: f, Seq: seqs[0]}, func(protocol.Feed) vclock.Seq { return 0 }, nil, func(r origins.Reissued) { moved = r })
	if len(l.loss.Ops) != len(seqs) {
		l.T.Fatalf("given up: %+v, want ops %v", l.loss.Ops, seqs)
	}
	return moved
}

func (l *loser) seek(peers ...*loser) {
	l.peers = peers
	(&repair.Seeker{Host: l, Node: l.Rep.Origin().Node()}).Tick()
}

func (l *loser) keys(prefix string) (keys [][]byte) {
	l.read(func(r session.Reader) error {
		for e, err := range r.Scan([]byte(prefix), nil, false) {
			if err != nil {
				return err
			}
			keys = append(keys, slices.Clone(e.Key))
		}
		return nil
	})
	return keys
}

func (l *loser) chains(f protocol.Feed) (list []protocol.Chain) {
	l.read(func(r session.Reader) error {
		for rec, err := range session.Records(r, f.Space, f.Origin, 1) {
			if err != nil {
				return err
			}
			list = append(list, rec.Chain)
		}
		return nil
	})
	return list
}

// agree checks that all stores show these texts in session "s", have equal digests, and have no op that waits.
func agree(t *testing.T, want string, stores ...*loser) {
	t.Helper()
	var first [32]byte
	for i, l := range stores {
		l.read(func(r session.Reader) error {
			page, _, err := views.Messages(r, syncfixture.Space, "s", session.Query{})
			var got []string
			for _, m := range page {
				got = append(got, strings.Trim(string(m.Content), `"`))
			}
			if slices.Sort(got); errors.Is(err, session.ErrSessionErased) {
				got, err = []string{"erased"}, nil
			}
			totals, uncounted := replica.Count(r, syncfixture.Space)
			sum, _, undigested := views.SpaceDigest(r, syncfixture.Space)
			if i == 0 {
				first = sum
			}
			if strings.Join(got, " ") != want || totals.Waiting > 0 || sum != first {
				t.Errorf("%s shows %q with digest %x, and %d ops wait; want %q with %x", l.Rep.Origin(), got, sum[:4], totals.Waiting, want, first[:4])
			}
			return errors.Join(err, uncounted, undigested)
		})
	}
}

// TestGiveUpKeepsTheChain: whichever ops are lost, a node with the stand-ins and a node with the ops have the same
// chains, and the ops come back.
func TestGiveUpKeepsTheChain(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		lost []vclock.Seq
		left string
	}{
		"in the middle":  {[]vclock.Seq{3}, "a c d e f g"},
		"the last one":   {[]vclock.Seq{8}, "a b c d e f"},
		"in a row":       {[]vclock.Seq{6, 5, 7}, "a b c g"},
		"apart":          {[]vclock.Seq{2, 7}, "b c d e g"},
		"of two":         {[]vclock.Seq{4, 10}, "a b d e f g"},
		"a whole thread": {[]vclock.Seq{2, 3, 4, 5, 6, 7, 8}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			edge, neighbour, core := newLoser(t, "edge-1"), newLoser(t, "edge-2"), newLoser(t, "core-1")
			edge.talk("s", "a", "b", "c", "d", "e", "f", "g")
			edge.talk("t", "other")
			neighbour.take(edge)
			f := edge.feed()
			chains := edge.chains(f)
			if moved := edge.lose(f, c.lost...); len(moved.Cut) > 0 || edge.feed() != f {
				t.Errorf("ops have moved: %+v", moved)
			}
			core.take(edge)
			if !slices.Equal(edge.chains(f), chains) || !slices.Equal(core.chains(f), chains) {
				t.Error("chains have changed")
			}
			agree(t, c.left, edge, core)

			edge.say("s", "x")
			neighbour.say("s", "y") // it depends on the lost ops
			core.take(neighbour)
			core.take(edge)
			edge.take(core)
			neighbour.take(core)
			edge.seek(core)
			agree(t, strings.TrimSpace(c.left+" x y"), edge, core)

			core.seek(edge, neighbour)
			edge.seek(core)
			agree(t, "a b c d e f g x y", neighbour, edge, core)
			if notes := edge.keys("m/"); len(notes) > 0 {
				t.Errorf("notes of stand-ins are left: %q", notes)
			}
		})
	}
}

// TestGiveUpOfAnOpening: the session is opened again as it was, and a retry under its key finds it.
func TestGiveUpOfAnOpening(t *testing.T) {
	t.Parallel()
	edge, neighbour, core := newLoser(t, "edge-1"), newLoser(t, "edge-2"), newLoser(t, "core-1")
	open := func() (replayed bool) {
		edge.MustUpdate(func(tx session.Tx) error {
			done, err := edge.Rep.Write(tx, replica.Now{Wall: edge.WallTime}, session.Command{Space: syncfixture.Space, Session: "s", Key: "k",
				Do: session.OpenSession{Order: session.Chat, TTL: time.Hour, Labels: map[string]string{"a": "b"}}})
			replayed = done.Replayed
			return err
		})
		return replayed
	}
	opening := func(l *loser) (text string) {
		l.read(func(r session.Reader) error {
			doc, err := views.View(r, syncfixture.Space, "s")
			text = fmt.Sprint(doc.CreatedAt, doc.Order, doc.Labels)
			return err
		})
		return text
	}
	open()
	edge.say("s", "a")
	neighbour.take(edge)
	edge.WallTime += 60_000
	edge.lose(edge.feed(), 1)
	core.take(edge)
	agree(t, "a", edge, core)
	if got, want := opening(core), opening(neighbour); got != want || !open() {
		t.Errorf("the session is %s, want %s, and the retry replayed", got, want)
	}
	neighbour.take(core)
	core.seek(neighbour)
	edge.seek(core)
	agree(t, "a", neighbour, edge, core)
}

// A new opening takes the place of a lost one. An erasure by label covers it if it covered the lost one, and never otherwise.
func TestGiveUpOfAnOpeningKeepsItsPlaceAmongErasures(t *testing.T) {
	t.Parallel()
	const requested = 1_000_000
	for name, c := range map[string]struct {
		opened replica.Now
		first  bool // the session is opened before the request
	}{
		"before the request":                        {replica.Now{Wall: requested - 5000, Trust: clocksync.Synced}, true},
		"before the request, with no trusted clock": {replica.Now{Wall: requested + 5000}, true},
		"after the request":                         {replica.Now{Wall: requested - 400, Trust: clocksync.Synced}, false},
		"after the request, with a wrong clock":     {replica.Now{Wall: requested - 5000}, false},
	} {
		edge, core := newLoser(t, "edge-1"), newLoser(t, "core-1")
		write := func(l *loser, now replica.Now, id string, do session.Action) {
			l.MustUpdate(func(tx session.Tx) error {
				_, err := l.Rep.Write(tx, now, session.Command{Space: syncfixture.Space, Session: id, Do: do})
				return err
			})
		}
		open := session.OpenSession{Labels: map[string]string{"user": "ann"}}
		if c.first {
			write(edge, c.opened, "s", open)
		}
		write(core, replica.Now{Wall: requested, Trust: clocksync.Synced}, session.ErasureSession, session.EraseLabel{Label: "user=ann"})
		edge.WallTime = c.opened.Wall
		edge.take(core)
		if !c.first {
			write(edge, c.opened, "s", open)
		}
		edge.WallTime += 600_000
		edge.lose(edge.feed(), 1)
		core.take(edge)
		core.read(func(r session.Reader) error {
			m, err := session.HeadAt(r, syncfixture.Space, "s")
			if err != nil {
				return err
			}
			due, err := m.AnyErasureDue(r, syncfixture.Space, "s")
			if erased := due != nil; erased != c.first {
				t.Errorf("opened %s: the session is to be erased: %v, want %v", name, erased, c.first)
			}
			return err
		})
	}
}

// TestGiveUpBesideOtherDamage: a damaged idempotency key hides neither the session nor that the lost op opened it.
func TestGiveUpBesideOtherDamage(t *testing.T) {
	t.Parallel()
	edge, core := newLoser(t, "edge-1"), newLoser(t, "core-1")
	edge.MustUpdate(func(tx session.Tx) error {
		_, err := edge.Rep.Write(tx, replica.Now{Wall: edge.WallTime}, session.Command{Space: syncfixture.Space, Session: "s", Key: "k", Do: session.OpenSession{}})
		return err
	})
	edge.say("s", "a")
	edge.rot(append(session.Prefix(syncfixture.Space, "s"), "kk"...))
	edge.lose(edge.feed(), 1)
	core.take(edge)
	agree(t, "a", edge, core)
}

// TestGiveUpBetweenAttachments: deliveries that meet the damaged op end each attachment at once. The op is given up all
// the same, but not before the core has told what it holds.
func TestGiveUpBetweenAttachments(t *testing.T) {
	t.Parallel()
	edge := newLoser(t, "edge-1")
	edge.talk("s", "a")
	u := startUplink(edge.Host, Config{})
	u.host = edge
	ask := protocol.OpAsk{Feed: edge.feed(), Seq: 2}
	edge.rot(session.OpKey(syncfixture.Space, ask.Origin, 2))
	tries := func() (givenUp bool) {
		for range GiveUpAfter {
			u.Unanswered(ask)
			edge.Time = edge.Time.Later(GiveUpPause)
		}
		return len(edge.loss.Ops) > 0
	}
	if tries() {
		t.Fatal("given up without a word from the core")
	}
	u.Input(protocol.LinkUp{Core: "core-1"})
	grant(edge.Host, u)
	u.Input(protocol.LinkDown{})
	if !tries() {
		t.Error("not given up after the core has told what it holds")
	}
}

// TestGiveUpOfAnErasure: an erased session stays erased everywhere, and nobody asks for its ops.
func TestGiveUpOfAnErasure(t *testing.T) {
	t.Parallel()
	edge, core := newLoser(t, "edge-1"), newLoser(t, "core-1")
	edge.talk("s", "a", "b")
	edge.lose(edge.feed(), 2)
	core.take(edge)
	edge.Do(syncfixture.Space, "s", session.EraseSession{})
	edge.lose(edge.feed(), 4)
	core.take(edge)
	agree(t, "erased", edge, core)
	if core.seek(); len(core.asked)+len(core.keys("m/")) > 0 {
		t.Errorf("the core asks at %q, and has the notes %q", core.asked, core.keys("m/"))
	}
}

// TestGiveUpWithoutTheHash: the feed ends before the op, and what was behind it is stored again. A node that has the
// whole feed still agrees on all chains.
func TestGiveUpWithoutTheHash(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(l *loser, key []byte){
		"damaged":               (*loser).rot,
		"of an earlier release": func(l *loser, key []byte) { l.MustUpdate(func(tx session.Tx) error { return tx.Delete(key) }) },
		"out of date": func(l *loser, key []byte) {
			l.MustUpdate(func(tx session.Tx) error { return tx.Put(key, append([]byte{0}, strings.Repeat("x", 5*32)...)) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			edge, neighbour, core := newLoser(t, "edge-1"), newLoser(t, "edge-2"), newLoser(t, "core-1")
			edge.talk("s", "a", "b", "c", "d", "e", "f", "g")
			neighbour.take(edge)
			f := edge.feed()
			lose(edge, edge.keys("c/")[0])
			moved := edge.lose(f, 3, 7)
			if got := edge.chains(f); len(moved.Cut) != 1 || !slices.Equal(got, neighbour.chains(f)[:2]) {
				t.Errorf("the feed has %d ops and was cut at %v, want its first two", len(got), moved.Cut)
			}
			if detail := edge.loss.Problem().Detail; !strings.Contains(detail, "stored again") {
				t.Errorf("the operator is told %q", detail)
			}
			core.take(edge)
			agree(t, "a c d e g", edge, core)
			if core.seek(); len(core.asked) > 0 {
				t.Errorf("the core asks for ops that never had another content")
			}
			core.take(neighbour)
			neighbour.take(core)
		})
	}
}

// TestGiveUpBehindADamagedOp: of two damaged ops in a row the core has the first, which nothing behind it can prove. The
// kept hashes prove it, so it is repaired, and the second can be given up.
func TestGiveUpBehindADamagedOp(t *testing.T) {
	t.Parallel()
	edge, core := newLoser(t, "edge-1"), newLoser(t, "core-1")
	edge.talk("s", "a", "b")
	core.take(edge)
	edge.say("s", "c", "d")
	ask := protocol.OpAsk{Feed: edge.feed(), Seq: 3}
	edge.rot(session.OpKey(syncfixture.Space, ask.Origin, 3))
	edge.rot(session.OpKey(syncfixture.Space, ask.Origin, 4))
	edge.MustUpdate(func(tx session.Tx) error {
		return errors.Join(replica.KeepReleased(tx, ask.Feed, 3), repair.RestoreOp(tx, "edge-1", ask, core.answer(ask), false))
	})
	Abandon(edge, protocol.OpAsk{Feed: ask.Feed, Seq: 4}, func(protocol.Feed) vclock.Seq { return 3 }, nil, func(origins.Reissued) {})
	core.take(edge)
	agree(t, "a b d", edge, core)
}

// TestGiveUpOfAnOpThatWaits: the stand-in goes into the session in which the op waited.
func TestGiveUpOfAnOpThatWaits(t *testing.T) {
	t.Parallel()
	edge, core, again := newLoser(t, "edge-1"), newLoser(t, "core-1"), newLoser(t, "edge-1")
	core.talk("s", "a")
	edge.take(core)
	edge.say("s", "b")
	answer := edge.answer(protocol.OpAsk{Feed: edge.feed(), Seq: 1})
	again.MustUpdate(func(tx session.Tx) error {
		f, err := protocol.DecodeUpload(answer)
		if err == nil {
			_, err = again.Rep.Ingest(tx, replica.Now{}, f)
		}
		return err
	})
	again.lose(edge.feed(), 1)
	again.seek(edge) // the op would wait again
	if got := again.loss.Ops[0].Session; got != "s" || len(again.keys("w/")) > 0 {
		t.Errorf("the stand-in is in session %q, and %q wait", got, again.keys("w/"))
	}
	again.take(core)
	again.seek(edge)
	agree(t, "a b", edge, again)
}

// TestRepairSwapsOpAndStandIn: the session follows when the repair of a damaged record gets the other of the two.
func TestRepairSwapsOpAndStandIn(t *testing.T) {
	t.Parallel()
	edge, neighbour, core := newLoser(t, "edge-1"), newLoser(t, "edge-2"), newLoser(t, "core-1")
	edge.talk("s", "a", "b", "c")
	neighbour.take(edge)
	core.take(edge)
	ask := protocol.OpAsk{Feed: edge.feed(), Seq: 3}
	edge.lose(ask.Feed, 3)
	neighbour.rot(session.OpKey(syncfixture.Space, ask.Origin, 3))
	answer := edge.answer(ask)
	neighbour.MustUpdate(func(tx session.Tx) error { return repair.RestoreOp(tx, "edge-2", ask, answer, false) })
	agree(t, "a c", edge, neighbour)

	pack := neighbour.keys("h/")[0]
	neighbour.rot(pack)
	answer = core.answer(ask)
	neighbour.MustUpdate(func(tx session.Tx) error {
		_, err := replica.RemakePack(tx, pack)
		return errors.Join(err, repair.RestoreOp(tx, "edge-2", ask, answer, false))
	})
	agree(t, "a b c", core, neighbour)
}

// TestOutlineOfALostOp: an edge that has left out a content of which the core has only a stand-in can still read the
// session.
func TestOutlineOfALostOp(t *testing.T) {
	t.Parallel()
	edge, thin, core := newLoser(t, "edge-1"), newLoser(t, "edge-2"), newLoser(t, "core-1")
	edge.talk("s", "a", strings.Repeat("b", retention.MinOutlined), "c")
	thin.take(edge)
	edge.lose(edge.feed(), 3)
	core.take(edge)
	var ask protocol.ContentsAsk
	thin.MustUpdate(func(tx session.Tx) error {
		all, err := session.Vector(tx, syncfixture.Space, "s")
		if err == nil {
			_, err = retention.LeaveOut(tx, syncfixture.Space, "s", all, 1<<40, 9)
		}
		if err == nil {
			ask, err = repair.ContentsQuestion(tx, session.OpKey(syncfixture.Space, edge.Rep.Origin(), 3))
		}
		return err
	})
	var answer []byte
	core.read(func(r session.Reader) error {
		told, err := repair.ContentsOf(r, ask)
		if err == nil {
			answer, err = protocol.AppendMessage(nil, told)
		}
		return err
	})
	thin.MustUpdate(func(tx session.Tx) error { return repair.StoreContents(tx, syncfixture.Space, answer, 1) })
	agree(t, "a c", core, thin)
}

// TestSeekerTakesOnlyTheLostOp: neither a stand-in nor another op under the same number replaces a stand-in.
func TestSeekerTakesOnlyTheLostOp(t *testing.T) {
	t.Parallel()
	edge, double := newLoser(t, "edge-1"), newLoser(t, "edge-1")
	edge.talk("s", "a", "b")
	double.talk("s", "forged", "b")
	edge.lose(edge.feed(), 2)
	edge.seek(double)
	own, err := protocol.DecodeUpload(edge.answer(protocol.OpAsk{Feed: edge.feed(), Seq: 2}))
	if err != nil {
		t.Fatal(err)
	}
	err = edge.Update(func(tx session.Tx) error {
		_, err := replica.Recover(tx, own)
		return err
	})
	if !errors.Is(err, replica.ErrFork) {
		t.Errorf("Recover with a stand-in: %v, want ErrFork", err)
	}
	agree(t, "b", edge)
}

// TestSeekerAsksRarely: questions without an answer become rare, and only the core nodes and the author ask everybody.
func TestSeekerAsksRarely(t *testing.T) {
	t.Parallel()
	edge := newLoser(t, "edge-1")
	edge.talk("s", "a", "b", "c")
	edge.lose(edge.feed(), 2, 3)
	for seeker, want := range map[*repair.Seeker]string{
		{Node: "edge-1"}:             protocol.OpAskSubject,
		{Node: "core-1", Core: true}: protocol.OpAskSubject,
		{Node: "edge-2"}:             protocol.CoreOpAskSubject,
	} {
		seeker.Host, edge.asked = edge, nil
		for range 10 * repair.MaxSeekPause {
			seeker.Tick()
		}
		all := len(edge.asked)
		edge.asked = slices.DeleteFunc(edge.asked, func(subject string) bool { return seeker.Core && subject == repair.OtherRegions })
		if seeker.Core && all != 2*len(edge.asked) {
			t.Errorf("%s asks its region in %d of %d questions, want other regions in every second one", seeker.Node, len(edge.asked), all)
		}
		if n := len(edge.asked); n < 10 || n > 15 || edge.asked[0] != want {
			t.Errorf("%s asks at %q, want 10 to 15 times at %s", seeker.Node, edge.asked, want)
		}
	}
}

// TestHashesGoWithTheOutbox: a node keeps second copies of hashes only for its own ops that are not released.
func TestHashesGoWithTheOutbox(t *testing.T) {
	t.Parallel()
	edge, core := newLoser(t, "edge-1"), newLoser(t, "core-1")
	release := func(seq vclock.Seq) {
		edge.MustUpdate(func(tx session.Tx) error { return replica.KeepReleased(tx, edge.feed(), seq) })
	}
	edge.talk("s", "a", "b", "c", "d", "e", "f", "g")
	release(7)
	if core.take(edge); len(edge.keys("c/")) != 1 || len(core.keys("c/")) > 0 {
		t.Errorf("the edge has %q and the core %q, want one record at the edge", edge.keys("c/"), core.keys("c/"))
	}
	if release(8); len(edge.keys("c/")) > 0 {
		t.Errorf("left: %q", edge.keys("c/"))
	}
	edge.say("s", "h", "i") // their record begins in the middle of a group
	if moved := edge.lose(edge.feed(), 10); len(moved.Cut) > 0 {
		t.Errorf("the hash was not found: %+v", moved)
	}
}

func TestDespair(t *testing.T) {
	t.Parallel()
	ask := protocol.OpAsk{Space: syncfixture.Space, Origin: "edge-1~a", Seq: 5}
	var d LostOps
	var at protocol.Instant
	try := func(known vclock.Seq, told bool) bool {
		at = at.Later(GiveUpPause)
		return d.Unanswered(at, ask, known, told)
	}
	for i := range 10 * GiveUpAfter {
		if try(4, false) {
			t.Fatalf("given up at try %d although nobody could tell", i)
		}
		if d.Unanswered(at, ask, 5, true) {
			t.Fatalf("given up at try %d although a core node has it", i)
		}
	}
	for i := range GiveUpAfter {
		if got, want := try(4, true), i == GiveUpAfter-1; got != want {
			t.Errorf("try %d: given up %v, want %v", i+1, got, want)
		}
		if d.Unanswered(at.Later(GiveUpPause-time.Millisecond), ask, 4, true) {
			t.Errorf("try %d: one soon after it counted", i+1)
		}
	}
	if other := ask; d.Unanswered(at.Later(time.Hour), other, 4, true) {
		t.Error("what was given up is given up again at once")
	}
}
