package replica_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// content describes the messages, tool calls and context of a name, without their ids.
func (p *peer) content(name string) (lines []string) {
	p.t.Helper()
	id := p.newest(name)
	p.view(func(r session.Reader) error {
		page, _, err := views.Messages(r, space, id, session.Query{Limit: 1000})
		if err != nil {
			return err
		}
		for _, m := range page {
			line := fmt.Sprintf("%s %s %s redacted=%t", m.Role, m.Content, m.Metadata, m.Redacted)
			if len(m.ToolCalls) > 0 {
				tool, err := views.ToolInLedger(r, space, id, session.CallName(m.ID, 0))
				if err != nil {
					return err
				}
				line += fmt.Sprintf(" %s %s others=%d", tool.Status, tool.Result, len(tool.Others))
			}
			lines = append(lines, line)
		}
		doc, err := views.View(r, space, id)
		lines = append(lines, fmt.Sprintf("%s conflicts=%d", doc.Context, len(doc.Conflicts)))
		return err
	})
	return lines
}

func callTool(id string) session.Append {
	calls := fmt.Appendf(nil, `[{"id":%q,"type":"function","function":{"name":"pay","arguments":"{}"}}]`, id)
	return session.Append{Messages: []session.Draft{{Role: "assistant", ToolCalls: calls}}}
}

// writeDrawn makes random writes to the session s.
func (p *peer) writeDrawn(t *rapid.T) {
	adjust := func(kind session.ChangeKind, value string) session.Action {
		return session.AdjustContext{Changes: []session.Adjustment{{Kind: kind, Path: "/set", Value: []byte(value)}}}
	}
	p.must("s", adjust(session.SetInsert, "0"), "")
	messages, calls, claims := []string{"none"}, []string{"none"}, []vclock.Dot{{Origin: "none~1", Seq: 1}}
	for i := range rapid.IntRange(1, 60).Draw(t, "writes") {
		name, text := fmt.Sprint("n", i), fmt.Appendf(nil, `"text %d"`, i)
		message, call := rapid.SampledFrom(messages).Draw(t, "message"), rapid.SampledFrom(calls).Draw(t, "call")
		do := rapid.SampledFrom([]session.Action{
			callTool(name),
			session.ClaimTool{Call: call, By: "agent"},
			session.CompleteTool{Claim: claims[len(claims)-1], Result: text},
			say(name),
			session.Append{Messages: []session.Draft{{ID: name, Role: "user", Content: text}}},
			session.Append{Messages: []session.Draft{{Role: "tool", ToolCallID: call, Content: text}}},
			session.EditMessage{ID: message, Content: text},
			session.EditMessage{ID: message, Content: text, Metadata: fmt.Appendf(nil, `{"m":%d}`, i)},
			session.RedactMessage{ID: message},
			session.PatchContext{Patch: fmt.Appendf(nil, `{"v":%d}`, i)},
			session.PatchContext{Patch: fmt.Appendf(nil, `{"v":{"w":%d},"count":null}`, i)},
			session.AdjustContext{Changes: []session.Adjustment{{Kind: session.CounterAdd, Path: "/count", By: 1}}},
			adjust(session.SetInsert, "1"),
			adjust(session.SetRemove, "1"),
		}).Draw(t, "write")
		w, err := p.do("s", do, rapid.SampledFrom([]string{"", name}).Draw(t, "key"))
		refusals := []error{nil, session.ErrNoMessage, session.ErrMessageRedacted, session.ErrNoCall, session.ErrCallAnswered, session.ErrNoClaim, session.ErrToolDone}
		if !slices.ContainsFunc(refusals, func(refusal error) bool { return errors.Is(err, refusal) }) {
			t.Fatal(err)
		}
		for _, op := range w.Ops {
			if put, ok := op.Body.(session.Put); ok {
				messages = append(messages, session.MessageID(&op))
				if len(put.ToolCalls) > 0 {
					calls = append(calls, name)
				}
			} else if _, ok := op.Body.(session.Claim); ok {
				claims = append(claims, op.Dot)
			}
		}
	}
}

// A clearing that has seen none of a site's writes changes nothing that the site shows, however often that happens.
func TestClearingLeavesUnseenWritesAsTheyWere(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		a, b := newOldPeer(t, "a~1"), newOldPeer(t, "b~1")
		a.must("s", session.OpenSession{}, "")
		b.pull(a, 100)
		b.writeDrawn(t)
		want := b.content("s")
		for range rapid.IntRange(1, 3).Draw(t, "clearings") {
			a.must(a.newest("s"), session.ClearSession{}, "")
			b.pull(a, 100)
			b.carry()
		}
		agree(t, []*peer{a, b})
		for _, p := range []*peer{a, b} {
			if got := p.content("s"); !slices.Equal(got, want) {
				t.Fatalf("%s shows\n%s\nwant\n%s", p.r.Origin(), strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
		}
	})
}

// What a third site did to a late message goes with that message, and the redacted text is not written again.
func TestCarriedMessagesKeepTheChangesOfOthers(t *testing.T) {
	t.Parallel()
	a, b, c := newOldPeer(t, "a~1"), newOldPeer(t, "b~1"), newOldPeer(t, "c~1")
	a.must("s", session.OpenSession{}, "")
	b.pull(a, 100)
	a.must("s", session.ClearSession{}, "")
	pin := b.must("s", say("PIN 4711"), "key").Ops[0]
	b.must("s", callTool("c1"), "")
	c.pull(b, 100)
	c.must("s", session.RedactMessage{ID: session.MessageID(&pin)}, "")
	claim := c.must("s", session.ClaimTool{Call: "c1", By: "agent"}, "").Ops[0]
	c.must("s", session.CompleteTool{Claim: claim.Dot, Result: []byte(`"paid"`)}, "")
	b.pull(c, 100)
	b.pull(a, 100)
	b.purge()
	for _, op := range b.must("s", session.CarryLate{}, "").Ops {
		if text := fmt.Sprintf("%s", op.JSON()); strings.Contains(text, "4711") {
			t.Errorf("the redacted text is written again: %s", text)
		}
	}
	if got, want := b.content("s"), c.content("s"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Two sites have taken one message. The first has redacted and carried it, and its copy is emptied before the second site carries.
func TestLateRetryOfARedactedMessageIsNotCarried(t *testing.T) {
	t.Parallel()
	a, b, c := newOldPeer(t, "a~1"), newOldPeer(t, "b~1"), newOldPeer(t, "c~1")
	a.must("s", session.OpenSession{}, "")
	b.pull(a, 100)
	c.pull(a, 100)
	a.must("s", session.ClearSession{}, "")
	c.must("s", say("PIN 4711"), "key")
	pin := b.must("s", say("PIN 4711"), "key").Ops[0]
	b.must("s", session.RedactMessage{ID: session.MessageID(&pin)}, "")
	b.pull(a, 100)
	b.carry()
	c.pull(b, 100)
	target := c.newest("s")
	if err := c.update(func(tx session.Tx) error {
		held, err := session.Vector(tx, space, target)
		if err == nil {
			_, err = retention.Scrub(tx, space, target, held, 100)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	c.carry()
	if got, want := c.content("s"), b.content("s"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The late writes need several batches, and the first try comes while the purge has found only some of them.
func TestManyLateWritesAreCarriedWhole(t *testing.T) {
	t.Parallel()
	a, b := newOldPeer(t, "a~1"), newOldPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	b.pull(a, 100)
	a.must("s", session.ClearSession{}, "")
	for i := range 2*session.MaxBatchBytes/100_000 + 2 {
		call := fmt.Sprint("c", i)
		put := b.must("s", callTool(call), "").Ops[0]
		b.must("s", session.ClaimTool{Call: call, By: "agent"}, "")
		b.must("s", session.EditMessage{ID: session.MessageID(&put), Content: fmt.Appendf(nil, `"%100000d"`, i)}, "")
	}
	want := b.content("s")
	b.pull(a, 100)
	if err := b.update(func(tx session.Tx) error {
		_, err := merge.Purge(tx, space, "s", 3)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	b.must("s", session.CarryLate{}, "")
	b.carry()
	if got := b.content("s"); !slices.Equal(got, want) {
		t.Errorf("the %d lines of the copy differ from the %d that the site showed", len(got), len(want))
	}
}

// More than a batch of late checkpoints has lost against a newer one. The message behind them must arrive.
func TestOutdatedLateValuesHoldUpNothing(t *testing.T) {
	t.Parallel()
	checkpoint := func(i int) session.Action {
		return session.PatchContext{Patch: fmt.Appendf(nil, `{"langgraph":{"k":"%100000d"}}`, i)}
	}
	a, b := newOldPeer(t, "a~1"), newOldPeer(t, "b~1")
	a.must("s", session.OpenSession{}, "")
	b.pull(a, 100)
	for i := range 2 * session.MaxBatchBytes / 100_000 {
		b.must("s", checkpoint(i), "")
	}
	b.must("s", say("last"), "")
	a.wall = b.wall + 1000
	a.must("s", session.ClearSession{}, "")
	a.must(a.newest("s"), checkpoint(-1), "")
	b.pull(a, 100)
	for range 3 { // each step sets 1 MB aside
		b.purge()
	}
	b.must("s", session.CarryLate{}, "")
	if got := b.shown("s"); !slices.Equal(got, []string{`"last"`}) {
		t.Errorf("got %v, want the last message", got)
	}
}

// Two origins of one node, as after a restore, have not seen each other's values.
func TestConcurrentLateValuesStayAConflict(t *testing.T) {
	t.Parallel()
	a, before, after := newOldPeer(t, "a~1"), newOldPeer(t, "b~1"), newOldPeer(t, "b~2")
	a.must("s", session.OpenSession{}, "")
	for i, p := range []*peer{before, after} {
		p.pull(a, 100)
		p.wall += uint64(1000 * i)
		p.must("s", session.PatchContext{Patch: fmt.Appendf(nil, `{"v":%d}`, i)}, "")
	}
	after.pull(before, 100)
	for range 2 {
		a.must(a.newest("s"), session.ClearSession{}, "")
		after.pull(a, 100)
		after.carry()
		if got := after.content("s"); !slices.Equal(got, []string{`{"v":1} conflicts=1`}) {
			t.Errorf("got %v, want both values", got)
		}
	}
}

// Two cut-off sites take one request, and each carries its own try. Other requests count, whatever they add.
func TestCarriedRetryCountsOnce(t *testing.T) {
	t.Parallel()
	add := session.AdjustContext{Changes: []session.Adjustment{{Kind: session.CounterAdd, Path: "/n", By: 1}}}
	for _, seesCopy := range []bool{false, true} {
		a, b, c := newOldPeer(t, "a~1"), newOldPeer(t, "b~1"), newOldPeer(t, "c~1")
		a.must("s", session.OpenSession{}, "")
		for i, p := range []*peer{b, c} {
			p.pull(a, 100)
			for _, key := range []string{"retried", fmt.Sprint("own", i), ""} {
				p.must("s", add, key)
			}
		}
		a.must("s", session.ClearSession{}, "")
		b.pull(a, 100)
		b.carry()
		if seesCopy {
			c.pull(b, 100)
		}
		c.pull(a, 100)
		c.carry()
		b.pull(c, 100)
		c.pull(b, 100)
		for _, p := range []*peer{b, c} {
			if got := p.content("s"); !slices.Equal(got, []string{`{"n":5} conflicts=0`}) {
				t.Errorf("the second site sees the first copy: %t; got %v, want 5 additions", seesCopy, got)
			}
		}
	}
}
