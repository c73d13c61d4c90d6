package repair_test

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

func scrub(p *syncfixture.Peer, id string) {
	p.T.Helper()
	p.MustUpdate(func(tx session.Tx) error {
		held, err := session.Vector(tx, syncfixture.Space, id)
		for done := (retention.Scrubbed{More: true}); done.More && err == nil; {
			done, err = retention.Scrub(tx, syncfixture.Space, id, held, 100)
		}
		return err
	})
}

func messageIDs(p *syncfixture.Peer) (ids []string) {
	p.T.Helper()
	p.MustView(func(r session.Reader) error {
		page, _, err := views.Messages(r, syncfixture.Space, "s", session.Query{})
		ids = enginetest.IDsOf(page)
		return err
	})
	return ids
}

func mustLack(p *syncfixture.Peer, text string) {
	p.T.Helper()
	for key, value := range p.Records() {
		if bytes.Contains(value, []byte(text)) {
			p.T.Errorf("record %q has %q", key, text)
		}
	}
}

// An edge clears a session without the core, and can use the old ids and keys again. A concurrent message stays.
func TestClearingBesideStubs(t *testing.T) {
	t.Parallel()
	for name, actions := range map[string][]session.Action{
		"clear": {session.ClearSession{}},
		"reuse": {session.ExpireSession{}, session.OpenSession{Renew: true}},
	} {
		t.Run(name, func(t *testing.T) {
			core := longTalk(t, 200)
			thin := downloaded(core, future)
			thin.Must("s", session.RedactMessage{ID: "m4"})
			for _, do := range actions {
				thin.Must("s", do)
			}
			again := numbered("s", 4)
			again.Key = "new"
			if _, err := thin.Write(again); err != nil {
				t.Fatal(err)
			}
			core.Must("s", session.EditMessage{ID: "m6", Content: long("edited")})
			core.Must("s", session.Append{Messages: []session.Draft{{ID: "beside", Role: "user", Parent: new("m9"), Content: long("stays")}}})
			download(thin, core, 0)
			download(core, thin, 0)
			if got := messageIDs(thin); !slices.Equal(slices.Sorted(slices.Values(got)), []string{"beside", "m4"}) {
				t.Errorf("the messages are %v", got)
			}
			withCore(thin, core, readFeeds)
			if thin.Digest().Sum != core.Digest().Sum {
				t.Error("the digests differ")
			}
		})
	}
}

// An edge that was offline gets a cleared message emptied, before the clearing. It still fetches nothing.
func TestClearingAfterAnEmptiedMessage(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 200)
	thin := downloaded(core, future)
	core.Must("s", syncfixture.Say("missed"))
	core.Must("s", session.ClearSession{})
	scrub(core, "s")
	download(thin, core, 0)
	if got := messageIDs(thin); len(got) > 0 {
		t.Errorf("the messages are %v", got)
	}
	withCore(thin, core, readFeeds)
	if thin.Digest().Sum != core.Digest().Sum {
		t.Error("the digests differ")
	}
}

func TestReplacementBesideStubs(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 20)
	thin := downloaded(core, future)
	cmds := []session.Command{{Session: "s", Do: session.ClearSession{}}, {Session: "s", Do: numbered("s", 5).Do}}
	session.JoinRewrites(cmds)
	for _, cmd := range cmds {
		if _, err := thin.Write(cmd); err != nil {
			t.Fatal(err)
		}
	}
	download(core, thin, 0)
	for _, p := range []*syncfixture.Peer{thin, core} {
		if got := messageIDs(p); !slices.Equal(got, []string{"m5"}) {
			t.Errorf("%s has the messages %v", p.ID.Node, got)
		}
	}
	op, err := session.DecodeOp(thin.Frame(thin.Feed(), 1, 1).Entries[0].Bytes)
	if x, _ := op.Body.(session.Remove); err != nil || !x.Partial {
		t.Errorf("the first op is %+v, %v; want a partial removal", op.Body, err)
	}
}

// Beside a concurrent write, a follower needs the id of each cleared message. Without the core it gets those that are here.
func TestClearListsStubs(t *testing.T) {
	t.Parallel()
	const messages = 200
	core := longTalk(t, messages)
	thin := downloaded(core, future)
	thin.Must("s", session.ClearSession{})
	removal, err := session.DecodeOp(thin.Frame(thin.Feed(), 1, 1).Entries[0].Bytes)
	if err != nil {
		t.Fatal(err)
	}
	core.Must("s", syncfixture.Say("beside"))
	download(thin, core, 0)
	download(core, thin, 0)
	scrub(core, "s")

	var page []session.Change
	follower := changelog.Follower{Covered: func() (bool, error) { return true, nil }, SkipAway: true}
	follow := func(tx session.Tx) (err error) {
		page, _, err = changelog.WithNotices(tx, syncfixture.Space, follower, []session.Change{session.ChangeOf(&removal)}, 0)
		return err
	}
	thin.MustUpdate(follow)
	if len(page) != 1 || len(page[0].Removed) >= messages || len(page[0].Through) == 0 {
		t.Fatalf("got %+v without the core; want the clearing, which covers the stubs without listing them", page)
	}
	follower.SkipAway = false
	withCore(thin, core, follow)
	if listed := len(page[0].Removed); listed != messages {
		t.Errorf("got %d listed ids; want %d", listed, messages)
	}
}

// The reuse of an expired name gives no notices, but its change lists the messages that its edge had only in stubs.
func TestReuseListsExpiredStubs(t *testing.T) {
	t.Parallel()
	const messages = 200
	core := longTalk(t, messages)
	thin := downloaded(core, future)
	thin.Must("s", session.ExpireSession{})
	thin.Must("s", session.OpenSession{Renew: true})
	removal, err := session.DecodeOp(thin.Frame(thin.Feed(), 2, 1).Entries[0].Bytes)
	if x, _ := removal.Body.(session.Remove); err != nil || !x.Partial {
		t.Fatalf("the second op is %+v, %v; want a partial removal", removal.Body, err)
	}
	download(core, thin, 0)

	follower := changelog.Follower{Covered: func() (bool, error) { return true, nil }}
	follow := func(tx session.Tx) error {
		page, _, err := changelog.WithNotices(tx, syncfixture.Space, follower, []session.Change{session.ChangeOf(&removal)}, 0)
		if err == nil && (len(page) != 1 || len(page[0].Removed) != messages) {
			t.Errorf("got %d changes, the first with %d ids; want one with %d", len(page), len(page[0].Removed), messages)
		}
		return err
	}
	core.MustUpdate(follow)
	withCore(thin, core, follow)
}

// Cleared messages can arrive with those of another session, before the core has emptied them.
func TestClearedStubsAreEmptiedWhenFetched(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 200)
	thin := downloaded(core, future)
	thin.Must("s", session.EditMessage{ID: "m5", Content: long("said in s")})
	thin.Must("s", session.ClearSession{})
	scrub(thin, "s")
	withCore(thin, core, func(tx session.Tx) error {
		_, _, err := views.Messages(tx, syncfixture.Space, "other", session.Query{Last: 10})
		return err
	})
	scrub(thin, "s")
	mustLack(thin, "said in s")
	shed(thin)
	withCore(thin, core, readFeeds)
	scrub(thin, "s")
	mustLack(thin, "said in s")
}

// An edge applies its own clearing and that of another node without a fetch, whatever the sessions have.
func TestRandomSessionsAreClearedBesideStubs(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		core := randomTalk(t, rand.New(rand.NewPCG(seed, 0)))
		thin := downloaded(core, future)
		thin.Must("0", session.ClearSession{})
		core.Must("1", session.ClearSession{})
		for _, id := range []string{"0", "1"} {
			thin.Must(id, syncfixture.Say("at the edge"))
			core.Must(id, syncfixture.Say("at the core"))
		}
		download(thin, core, 0)
		download(core, thin, 0)
		scrub(core, "0")
		for _, read := range []func(session.Tx) error{readSessions, readFeeds} {
			withCore(thin, core, read)
			if thin.Digest().Sum != core.Digest().Sum {
				t.Fatalf("seed %d: the digests differ", seed)
			}
		}
	}
}
