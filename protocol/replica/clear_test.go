package replica_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// newOldPeer returns a peer whose clearings begin the next session of the name.
func newOldPeer(t fataler, origin vclock.Origin) *peer {
	t.Helper()
	p := newPeer(t, origin)
	p.old = true
	return p
}

// newest gives the session that a name stands for.
func (p *peer) newest(name string) (id string) {
	p.t.Helper()
	p.view(func(r session.Reader) (err error) {
		id, err = session.Locate(r, space, name)
		return err
	})
	return id
}

// shown lists the messages of a name; none between the end of a session and the opening of the next.
func (p *peer) shown(name string) (texts []string) {
	p.t.Helper()
	p.view(func(r session.Reader) error {
		id, err := session.Locate(r, space, name)
		if err != nil {
			return err
		}
		page, _, err := views.Messages(r, space, id, session.Query{})
		if errors.Is(err, session.ErrSessionErased) {
			return nil
		}
		for i := range page {
			texts = append(texts, string(page[i].Content))
		}
		return err
	})
	return texts
}

// carry brings what came late to where it belongs, and does what else is left to do.
func (p *peer) carry() {
	p.t.Helper()
	for {
		p.purge()
		var late []session.LateDot
		p.view(func(r session.Reader) (err error) {
			late, err = author.LateCleared(r, p.r.Origin().Node(), 10)
			return err
		})
		if len(late) == 0 {
			return
		}
		for _, l := range late {
			p.must(l.Session, session.CarryLate{}, "")
		}
	}
}

// TestClear: what a node had seen is gone for all, and what others wrote at the same time goes on. A
// retry of the one and the other has no effect.
func TestClear(t *testing.T) {
	t.Parallel()
	a, b := newOldPeer(t, "a~1"), newOldPeer(t, "b~1")
	a.must("s", session.OpenSession{Order: session.Chat, Labels: map[string]string{"kind": "test"}}, "")
	a.must("s", say("old"), "")
	b.pull(a, 100)
	first := a.must("s", session.ClearSession{}, "clear")
	if again := a.must(a.newest("s"), session.ClearSession{}, "clear"); !again.Replayed || again.Version.Compare(first.Version) != 0 {
		t.Errorf("a retry gives %+v, want the first answer", again)
	}
	b.must("s", say("meanwhile"), "key")
	b.must("s", say("and more"), "")
	b.must("s", session.PatchContext{Patch: []byte(`{"n":1}`)}, "")
	b.must("s", session.AdjustContext{Changes: []session.Adjustment{{Kind: session.CounterAdd, Path: "/visits", By: 2}}}, "")
	a.must(a.newest("s"), say("new"), "")
	for range 3 {
		a.pull(b, 100)
		b.pull(a, 100)
		a.carry()
		b.carry()
	}
	b.must(b.newest("s"), say("meanwhile"), "key")
	a.pull(b, 100)
	want := []string{`"meanwhile"`, `"and more"`, `"new"`}
	for _, p := range []*peer{a, b} {
		got := p.shown("s")
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("%s shows %v, want %v", p.r.Origin(), got, want)
		}
		p.view(func(r session.Reader) error {
			doc, err := views.View(r, space, p.newest("s"))
			if string(doc.Context) != `{"n":1,"visits":2}` || doc.Order != "chat" || doc.Labels["kind"] != "test" {
				t.Errorf("%s shows %+v", p.r.Origin(), doc)
			}
			return err
		})
		if late := p.late("s"); len(late) > 0 {
			t.Errorf("%s keeps %v", p.r.Origin(), late)
		}
	}
}

// TestLateRetryOfAClearing: a retry that comes after a further clearing removes nothing, at any node.
func TestLateRetryOfAClearing(t *testing.T) {
	t.Parallel()
	a, b := newOldPeer(t, "a~1"), newOldPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	for _, key := range []string{"first", "second", "third"} {
		a.must(a.newest("s"), session.ClearSession{}, key)
	}
	a.must(a.newest("s"), say("new"), "")
	b.pull(a, 100)
	b.purge()
	for _, p := range []*peer{a, b} {
		for key, want := range map[string]error{"first": session.ErrKeyReused, "second": session.ErrKeyReused, "third": nil} {
			if _, err := p.do(p.newest("s"), session.ClearSession{}, key); !errors.Is(err, want) {
				t.Errorf("retry of the %s clearing at %s: %v, want %v", key, p.r.Origin(), err, want)
			}
		}
		if got := p.shown("s"); !slices.Equal(got, []string{`"new"`}) {
			t.Errorf("%s shows %v", p.r.Origin(), got)
		}
	}
}

// TestUnusedExpiry: a concurrent write cancels the expiry that a Redis DEL sets, at both nodes, and keeps its own deadline.
func TestUnusedExpiry(t *testing.T) {
	t.Parallel()
	set, del := session.PatchContext{Patch: []byte(`{"n":1}`)}, session.SetExpiry{In: 24 * time.Hour, IfUnused: true}
	for want, meanwhile := range map[time.Duration][]session.Action{24 * time.Hour: nil, 0: {set}, time.Hour: {set, session.SetExpiry{In: time.Hour}}} {
		for _, clears := range []bool{false, true} {
			a, b := newOldPeer(t, "a~1"), newOldPeer(t, "b~1")
			a.must("s", session.OpenSession{}, "")
			b.pull(a, 100)
			if clears {
				a.must("s", session.ClearSession{}, "")
			}
			now := a.must(a.newest("s"), del, "").Ops[0].Made().Time()
			for _, do := range meanwhile {
				b.must("s", do, "")
			}
			b.pull(a, 100)
			b.carry()
			a.pull(b, 100)
			for _, p := range []*peer{a, b} {
				p.view(func(r session.Reader) error {
					at, _, err := session.ExpiryOf(r, space, p.newest("s"))
					if (at == nil) != (want == 0) || at != nil && at.Sub(now).Round(time.Hour) != want {
						t.Errorf("cleared %t: %s has the expiry %v, want %v after %v", clears, p.r.Origin(), at, want, now)
					}
					return err
				})
			}
		}
	}
}

// TestLateDeadline: the deadline of late writes goes on in an empty session, unless that session has a later one.
func TestLateDeadline(t *testing.T) {
	t.Parallel()
	hour, day, never := session.SetExpiry{In: time.Hour}, session.SetExpiry{In: 24 * time.Hour}, session.SetExpiry{Never: true}
	for _, c := range []struct {
		next       session.Action
		late, want session.SetExpiry
	}{{nil, hour, hour}, {day, hour, day}, {hour, day, day}, {day, never, never}, {never, hour, never}, {say("in use"), hour, never}} {
		a, b := newOldPeer(t, "a~1"), newOldPeer(t, "b~1")
		now := a.must("s", session.OpenSession{}, "").Ops[0].Made().Time()
		b.pull(a, 100)
		a.must("s", session.ClearSession{}, "")
		if c.next != nil {
			a.must(a.newest("s"), c.next, "")
		}
		b.must("s", say("meanwhile"), "")
		b.must("s", c.late, "")
		b.pull(a, 100)
		b.carry()
		b.view(func(r session.Reader) error {
			at, _, err := session.ExpiryOf(r, space, b.newest("s"))
			if (at == nil) != c.want.Never || at != nil && at.Sub(now).Round(time.Hour) != c.want.In {
				t.Errorf("%+v: the session expires at %v, and began at %v", c, at, now)
			}
			return err
		})
	}
}

// TestConcurrentClearingsAreOneChange: a follower that heard of the second one would drop the messages of the next session.
func TestConcurrentClearingsAreOneChange(t *testing.T) {
	t.Parallel()
	a, b := newOldPeer(t, "a~1"), newOldPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	b.pull(a, 100)
	if x, y := a.must("s", session.ClearSession{}, "a").Ops[0], b.must("s", session.ClearSession{}, "b").Ops[0]; !session.IsRepeat(&x, &y) {
		t.Errorf("%+v does not repeat %+v", y, x)
	}
}

// TestClearThenExpire: the session that goes on has expired before others bring what they wrote.
func TestClearThenExpire(t *testing.T) {
	t.Parallel()
	a, b := newOldPeer(t, "a~1"), newOldPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	b.pull(a, 100)
	a.must("s", session.ClearSession{}, "")
	a.must(a.newest("s"), session.ExpireSession{}, "")
	b.must("s", say("meanwhile"), "")
	b.pull(a, 100)
	b.carry()
	a.pull(b, 100)
	for _, p := range []*peer{a, b} {
		if got := p.shown("s"); !slices.Equal(got, []string{`"meanwhile"`}) {
			t.Errorf("%s shows %v", p.r.Origin(), got)
		}
	}
}

// TestClearsConverge: anybody writes and clears at any time. In the end all show the same, nothing twice:
// what no clearing had seen is there; what all clearings of its session had seen is not.
func TestClearsConverge(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		peers := []*peer{newOldPeer(t, "a~1"), newOldPeer(t, "b~1"), newOldPeer(t, "c~1")}
		peers[0].must("s", session.OpenSession{}, "")
		peers[1].pull(peers[0], 10)
		peers[2].pull(peers[0], 10)
		said := map[string]string{}        // session by text
		cleared := map[string][][]string{} // what each clearing of a session had seen
		for i := range rapid.IntRange(1, 60).Draw(t, "steps") {
			p := rapid.SampledFrom(peers).Draw(t, "peer")
			id, text := p.newest("s"), fmt.Sprint(i)
			var err error
			switch rapid.IntRange(0, 9).Draw(t, "what") {
			case 0, 1:
				seen := p.shown("s")
				if _, err = p.do(id, session.ClearSession{}, ""); err == nil {
					cleared[id] = append(cleared[id], seen)
				}
			case 2:
				p.carry()
			case 3, 4, 5, 6:
				if _, err = p.do(id, say(text), rapid.SampledFrom([]string{"", text}).Draw(t, "key")); err == nil {
					said[fmt.Sprintf("%q", text)] = id
				}
			default:
				p.take(t, peers)
			}
			if err != nil && !errors.Is(err, session.ErrSessionErased) { // the next one was not opened here yet
				t.Fatal(err)
			}
		}
		for range 2 * len(peers) {
			agree(t, peers)
			for _, p := range peers {
				p.carry()
			}
		}
		agree(t, peers)
		shown := peers[0].shown("s")
		for text, id := range said {
			count, seen, unseen := 0, false, len(cleared[id]) == 0
			for _, s := range shown {
				if s == text {
					count++
				}
			}
			for _, clearing := range cleared[id] {
				unseen = unseen || !slices.Contains(clearing, text)
			}
			for _, clearings := range cleared {
				seen = seen || slices.ContainsFunc(clearings, func(list []string) bool { return slices.Contains(list, text) })
			}
			if count > 1 || count == 0 && !seen || count > 0 && !unseen {
				t.Errorf("%s is there %d times; a clearing had seen it: %v, another one had not: %v", text, count, seen, unseen)
			}
		}
	})
}

// TestClearRefused: what is not there cannot be cleared.
func TestClearRefused(t *testing.T) {
	t.Parallel()
	p := newOldPeer(t, "a~1")
	if _, err := p.do("s", session.ClearSession{}, ""); !errors.Is(err, session.ErrNoSession) {
		t.Errorf("without a session: %v", err)
	}
	p.must("s", session.OpenSession{}, "")
	p.must("s", session.EraseSession{}, "")
	if _, err := p.do("s", session.ClearSession{}, ""); !errors.Is(err, session.ErrSessionErased) {
		t.Errorf("an erased session: %v", err)
	}
}
