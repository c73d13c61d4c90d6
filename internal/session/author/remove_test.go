package author_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// mixer sends every kind of write to one session at three replicas.
type mixer struct {
	*rand.Rand
	t     *testing.T
	count int
	sent  []func(*enginetest.Replica) error
}

func (m *mixer) word() string {
	m.count++
	return fmt.Sprintf("word%dz", m.count)
}

func (m *mixer) draft() session.Draft {
	d := enginetest.Say(m.word())
	d.Role = []string{"user", "assistant", "user", "assistant", "system"}[m.IntN(5)]
	return d
}

func (m *mixer) action(r *enginetest.Replica, page []session.Message) session.Action {
	d, target := m.draft(), session.Message{}
	if len(page) > 0 {
		target = page[m.IntN(len(page))]
	}
	call := fmt.Sprint("c", m.IntN(3))
	switch m.IntN(20) {
	case 0, 1:
		d.ID = fmt.Sprint("m", m.IntN(3))
	case 2:
		d.Parent = &target.Parent
	case 3:
		d = enginetest.Call(fmt.Sprintf(`[{"id":%q,"name":"f","arguments":{"a":%q}}]`, call, m.word()))
	case 4:
		d = enginetest.ResultOf(call, "", m.word())
	case 5, 6:
		return session.EditMessage{ID: target.ID, Content: d.Content}
	case 7:
		return session.RedactMessage{ID: target.ID}
	case 8, 9:
		return enginetest.Patch(fmt.Sprintf(`{%q: %q}`, call, m.word()))
	case 10:
		return enginetest.Adjustment(session.SetInsert, "/set", string(d.Content))
	case 11:
		return session.AdjustContext{Changes: []session.Adjustment{{Path: "/n", By: 1}}}
	case 12:
		return enginetest.Insert("notes", 0, m.word())
	case 13, 14:
		if tool, err := views.ToolOf(r.Tx, enginetest.Space, "s", session.ClaimTool{Call: call}); err == nil && tool.Claim != nil {
			return session.CompleteTool{Claim: views.ClaimDot(tool.Claim), Result: d.Content}
		}
		return session.ClaimTool{Call: call, By: "agent"}
	case 15:
		return session.ClearSession{}
	case 16:
		return []session.Action{session.ExpireSession{}, session.SetExpiry{In: time.Hour}, session.Move{To: "active"}}[m.IntN(3)]
	}
	return session.Append{Messages: []session.Draft{d}}
}

// request draws a request that can be sent to any replica.
func (m *mixer) request(r *enginetest.Replica) func(*enginetest.Replica) error {
	key := fmt.Sprint("k", len(m.sent))
	page, _, err := views.Messages(r.Tx, enginetest.Space, "s", session.Query{})
	do := m.action(r, page)
	if err != nil {
		do = session.OpenSession{Renew: true, Order: session.Order(m.IntN(4) / 3), Context: fmt.Appendf(nil, `{"c0": %q}`, m.word())}
	} else if m.IntN(6) == 0 {
		rw, drafts := &session.Rewrite{Compacts: true}, []session.Draft{m.draft()}
		byContent := m.IntN(2) == 0
		for _, msg := range page {
			if m.IntN(5) > 0 {
				rw.Replaces = append(rw.Replaces, msg.ID)
			}
			if m.IntN(3) == 0 && msg.Role != "tool" && msg.Content != nil {
				rw.Keep = append(rw.Keep, session.Kept{ID: msg.ID, Before: min(len(rw.Keep), 1)})
				if byContent {
					drafts = append(drafts, session.Draft{Role: msg.Role, Content: msg.Content})
				}
			}
		}
		if byContent {
			rw = nil
		}
		return func(r *enginetest.Replica) error {
			m.t.Logf("%s %s: rewrite %+v", r.Origin, key, rw)
			return r.Rewrite("s", key, rw, drafts...)
		}
	}
	cmd := session.Command{Session: "s", Do: do}
	if m.IntN(3) > 0 {
		cmd.Key, cmd.Request = key, session.Digest{1}
	}
	return func(r *enginetest.Replica) error {
		r.Wall += 10
		w, err := r.Try(cmd)
		m.t.Logf("%s %s: %T %.90s: %v, %d ops", r.Origin, cmd.Key, do, fmt.Sprintf("%s", do), err, len(w.Ops))
		return err
	}
}

// allViews is what clients see of the session, without the names of ops and messages.
func allViews(r *enginetest.Replica) (all []string) {
	for _, q := range []session.Query{{}, {Tree: true}, {Model: true}} {
		for _, msg := range r.Messages("s", q) {
			all = append(all, fmt.Sprintln(q.Model, msg.Role, string(msg.Content), msg.Depth, msg.At.UnixMilli()))
		}
	}
	return append(all, string(r.View("s").Context))
}

func TestRemovalsMergeInAnyOrder(t *testing.T) {
	first := need.Seed(t)
	for seed := first; seed < first+150 && !t.Failed(); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			a, b, c := enginetest.Indexed(t)
			all, m := []*enginetest.Replica{a, b, c}, mixer{Rand: rand.New(rand.NewPCG(seed, 0)), t: t}
			b.Wall, c.Wall = b.Wall+3, c.Wall+6
			for range 10 + m.IntN(50) {
				r, other := all[m.IntN(3)], all[m.IntN(3)]
				var err error
				switch n := m.IntN(12); {
				case n < 2:
					t.Log(r.Origin, "pulls from", other.Origin)
					r.PullAll(other)
				case n == 2:
					t.Log(r.Origin, "pulls two ops from", other.Origin)
					r.Pull(other, other.Origin, 2)
				case n == 3:
					t.Log(r.Origin, "scrubs")
					r.Scrub("s")
				case n == 4 && len(m.sent) > 0:
					err = m.sent[m.IntN(len(m.sent))](r)
				default:
					m.sent = append(m.sent, m.request(r))
					err = m.sent[len(m.sent)-1](r)
				}
				if errors.Is(err, session.ErrCorrupt) || errors.Is(err, session.ErrInvalid) || errors.Is(err, conflict.ErrNotInTimeline) {
					t.Fatal(err)
				}
			}
			enginetest.SyncAll(all...)
			if _, err := a.Try(session.Command{Session: "s", Do: session.OpenSession{Renew: true}}); err == nil {
				enginetest.SyncAll(all...)
			}
			checkRemovals(t, a, b, c)
		})
	}
}

// checkRemovals compares replicas with one that gets only emptied ops, one that is rebuilt, and one that imports.
func checkRemovals(t *testing.T, a, b, c *enginetest.Replica) {
	enginetest.Expect(t, []*enginetest.Replica{a, b, c}, "s")
	a.Scrub("s")
	expired := len(a.KeysBelow(string(session.NamedKey(enginetest.Space, "s", session.RecExpired, "")))) > 0
	if !expired { // what an expiry hides stays until retention frees it
		checkEmptied(t, a)
	}
	late, imported := enginetest.NewReplica(t, "late"), enginetest.NewReplica(t, "imported")
	late.PullAll(a)
	if err := merge.Rebuild(b.Tx, enginetest.Space, "s"); err != nil {
		t.Fatal(err)
	}
	enginetest.Expect(t, []*enginetest.Replica{c, a, b, late}, "s")
	enginetest.PagesAgree(t, a, session.Query{})

	copied, err := transfer.CopyOf(c.Tx, enginetest.Space, "s", "", 0)
	if err != nil {
		t.Fatal(err)
	}
	open, err := session.CopiedOpen(&copied.Session.CopiedOpening)
	if err != nil {
		t.Fatal(err)
	}
	do := session.Import{Open: &session.ImportedOpening{Said: copied.Session.Said, Order: open.Order}, Changes: copied.Changes}
	for _, msg := range copied.Messages {
		if msg.Message.Redacted {
			msg.Message.Content = []byte(`""`)
		}
		do.Messages = append(do.Messages, session.ImportedMessage{Draft: transfer.DraftOf(&msg.Message), Record: msg.Record, Edited: true})
	}
	imported.Wall += 10_000
	imported.Do("s", do)
	for _, r := range []*enginetest.Replica{a, b, late, imported} {
		if got, want := allViews(r), allViews(c); !slices.Equal(got, want) {
			t.Fatalf("%s shows\n%v\nwant\n%v", r.Origin, got, want)
		}
	}

	a.Do("s", session.ClearSession{})
	a.Scrub("s")
	for _, feed := range a.Feeds {
		for _, op := range feed {
			if !expired && bytes.Contains(op, []byte("word")) {
				t.Fatalf("a cleared op still has its text: %q", op)
			}
		}
	}
}

// checkEmptied fails if a stored op still has content that a removal has hidden.
func checkEmptied(t *testing.T, r *enginetest.Replica) {
	head, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	source := session.Source{Reader: r.Tx, Space: enginetest.Space, Session: "s", Head: head}
	for _, feed := range r.Feeds {
		for _, stored := range feed {
			op, err := session.DecodeStoredOp(stored)
			if err != nil {
				t.Fatal(err)
			}
			fate, err := source.FateOf(&op)
			message, unread := source.MessageOf(&op)
			if err = errors.Join(err, unread); err != nil {
				t.Fatal(err)
			}
			mayReturn := fate == session.Blanked && message != "" && head.PutAgain // a redaction hides concurrent messages of its id
			if fate > op.Fate && !mayReturn {
				t.Fatalf("op %v has the fate %d, but is stored as %q", op.Dot, fate, stored)
			}
		}
	}
}

// A retry at a cut-off site may reach a node before the first try, between that and the clearing, or last.
func TestClearingEmptiesARetryThatItHadNotSeen(t *testing.T) {
	t.Parallel()
	for kind, do := range map[string]session.Action{
		"message": session.Append{Messages: []session.Draft{enginetest.Say("secret")}},
		"context": enginetest.Patch(`{"note": "secret"}`),
		"set":     enginetest.Adjustment(session.SetInsert, "/set", `"secret"`),
		"text":    enginetest.Insert("notes", 0, "secret"),
	} {
		for arrival, earlierOps := range map[string]int{"first": 0, "between": 2, "last": -1} {
			t.Run(kind+"/"+arrival, func(t *testing.T) {
				t.Parallel()
				a, b, c := enginetest.Indexed(t)
				c.Do("s", session.OpenSession{Context: []byte(`{"step": 1}`)})
				enginetest.SyncAll(a, b, c)
				a.Do("s", session.ClearSession{}) // so the next clearing does not search the log from its beginning
				a.Retry("s", "key", do)
				b.Retry("s", "key", do)
				a.Do("s", session.ClearSession{})
				b.Do("s", enginetest.Insert("other", 0, "stays"))

				c.Pull(a, a.Origin, earlierOps)
				c.PullAll(b)
				enginetest.SyncAll(a, b, c)
				for _, r := range []*enginetest.Replica{a, b, c} {
					r.Scrub("s")
					for _, feed := range r.Feeds {
						if ops := bytes.Join(feed, nil); bytes.Contains(ops, []byte("secret")) {
							t.Errorf("%s still has the cleared text: %q", r.Origin, ops)
						}
					}
					if got := r.Text("s", "other"); got != "stays" {
						t.Errorf("%s shows the concurrent text as %q", r.Origin, got)
					}
				}
			})
		}
	}
}

func TestTurnCostIgnoresCompactions(t *testing.T) {
	t.Parallel()
	r, _, _ := enginetest.Indexed(t)
	r.Do("s", session.OpenSession{})
	r.Do("s", session.Append{Messages: []session.Draft{{ID: "rules", Role: "system", Content: []byte(`"be brief"`)}}})
	var turn, compaction [1001]int
	for i := range turn {
		before := r.Tx.Gets
		r.Retry("s", fmt.Sprint("turn-", i), session.Append{Messages: []session.Draft{enginetest.Say("q"), {Role: "assistant", Content: []byte(`"a"`)}}})
		read := enginetest.IDsOf(r.Messages("s", session.Query{Model: true, Repair: true, Last: 100}))
		r.View("s")
		turn[i], before = r.Tx.Gets-before, r.Tx.Gets
		rw := session.Rewrite{Compacts: true, Replaces: read[1:], Keep: []session.Kept{{ID: read[len(read)-1], Before: 1}}}
		if err := r.Rewrite("s", fmt.Sprint("compaction-", i), &rw, enginetest.Say("summary")); err != nil {
			t.Fatal(err)
		}
		compaction[i] = r.Tx.Gets - before
	}
	t.Logf("after 10 and 1,000 compactions, a turn reads %d and %d records, a compaction %d and %d", turn[10], turn[1000], compaction[10], compaction[1000])
	if left := r.Messages("s", session.Query{}); turn[1000] > turn[10]*5/4 || compaction[1000] > compaction[10]*5/4 || len(left) != 3 {
		t.Errorf("the cost grows, or the session has more than the rules, a summary and a reply: %s", enginetest.Contents(left))
	}
}

// The core grants a call once under one name. Nodes must agree on that name, and a call after a clearing needs another one.
func TestClaimsAcrossClearings(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	call := session.Draft{ID: "m", Role: "assistant", ToolCalls: []byte(`[{"id":"c","function":{"name":"pay"}}]`)}
	after := func(r *enginetest.Replica) string {
		clearing, err := views.ClaimedAfter(r.Tx, enginetest.Space, "s", "m:0")
		if err != nil {
			t.Fatal(err)
		}
		return clearing
	}
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{call}})
	first := after(a)
	a.Do("s", session.ClearSession{})
	a.Do("s", session.Append{Messages: []session.Draft{call}})
	b.PullAll(a)
	if err := a.Rewrite("s", "", nil, call); err != nil {
		t.Fatal(err)
	}
	if after(a) == first || after(a) != after(b) {
		t.Errorf("the first call is claimed after %q, the second after %q and %q", first, after(a), after(b))
	}
}

// Two sites have put one id, and each takes a try of one edit. A clearing takes one put with its edit. The other edit holds.
func TestRetriedEditOutlastsTheRemovalOfItsFirstTry(t *testing.T) {
	t.Parallel()
	a, b, c := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	enginetest.SyncAll(a, b, c)
	b.Wall += 100
	draft := enginetest.Say("first")
	draft.ID = "m"
	edit := session.Command{Session: "s", Key: "k", Request: session.Digest{1}, Do: session.EditMessage{ID: "m", Content: []byte(`"edited"`)}}
	for _, r := range []*enginetest.Replica{a, b} {
		r.Do("s", session.Append{Messages: []session.Draft{draft}})
		if _, err := r.Try(edit); err != nil {
			t.Fatal(err)
		}
	}
	c.PullAll(a)
	c.PullAll(b) // so c has both tries before the clearing
	a.Do("s", session.ClearSession{})
	enginetest.SyncAll(a, b, c)
	if got := a.Messages("s", session.Query{}); len(got) != 1 || string(got[0].Content) != `"edited"` {
		t.Errorf("the session has %s, want the edited message", enginetest.Marshal(t, got))
	}
	checkRemovals(t, a, b, c)
}
