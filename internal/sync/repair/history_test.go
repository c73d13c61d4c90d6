package repair_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const future = 1 << 47 // before which every session was idle

func long(text string) []byte {
	return fmt.Appendf(nil, "%q", text+strings.Repeat(".", retention.MinOutlined))
}

// withHistory gives a node with a session "s" of two authors that has branches, tool calls, edits and a retry.
func withHistory(t *testing.T) *syncfixture.Peer {
	a, b := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "edge-2")
	add := func(p *syncfixture.Peer, id string, d session.Draft) {
		p.Must(id, session.Append{Messages: []session.Draft{d}})
	}
	a.Must("s", session.OpenSession{})
	add(a, "s", session.Draft{Role: "system", Content: long("rules")})
	add(a, "s", session.Draft{ID: "q", Role: "user", Content: long("question")})
	add(a, "s", session.Draft{Role: "assistant", Content: long("I look"),
		ToolCalls: []byte(`[{"id":"c1","type":"function","function":{"name":"f","arguments":"{}"}}]`)})
	b.MustIngest(a.Frame(a.Feed(), 1, 9))
	for _, p := range []*syncfixture.Peer{b, a} {
		retry := session.Command{Session: "s", Key: "k", Do: session.Append{Messages: []session.Draft{{Role: "user", Content: long("twice")}}}}
		if _, err := p.Write(retry); err != nil {
			t.Fatal(err)
		}
		add(p, "s", session.Draft{Role: "tool", ToolCallID: "c1", Content: long("result")})
	}
	b.Must("s", session.EditMessage{ID: "q", Content: long("edited")})
	a.MustIngest(b.Frame(b.Feed(), 1, 9))
	a.Must(rollout.Prefix+"prompt", session.OpenSession{})
	add(a, rollout.Prefix+"prompt", session.Draft{Role: "user", Content: long("version")})
	return a
}

// countOutlines counts the op records of a node that are outlines.
func countOutlines(p *syncfixture.Peer) (n int) {
	for key, value := range p.Records() {
		if rec, err := session.ParseRecord([]byte(key), value); strings.HasPrefix(key, "o/") && err == nil && rec.Outline != nil {
			n++
		}
	}
	return n
}

// copyOf gives a new node with all ops of p, as outlines for sessions that were idle before a time.
func copyOf(p *syncfixture.Peer, before uint64) *syncfixture.Peer {
	q := syncfixture.NewPeer(p.T, "edge-9")
	var data []byte
	p.MustView(func(r session.Reader) error {
		got, err := new(delivery.Reads).Missing(r, protocol.ReadMissing{Space: syncfixture.Space, MaxOps: 99, MaxBytes: 1 << 20})
		if err == nil {
			got, err = delivery.Outlined(r, "core-1", got, before)
		}
		if err == nil {
			data, err = protocol.AppendMessage(nil, protocol.DeliverOf(protocol.Delivery{Attachment: 1, N: 1}, got.Frames))
		}
		return err
	})
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		p.T.Fatal(err)
	}
	for _, f := range m.(protocol.Deliver).Frames {
		q.MustIngest(&f)
	}
	return q
}

// fetchContents has p get what a read of session "s" lacks from a node.
func fetchContents(p *syncfixture.Peer, from *syncfixture.Peer) {
	p.T.Helper()
	err := p.Disk.View(func(r session.Reader) error {
		_, _, err := views.Messages(r, syncfixture.Space, "s", session.Query{})
		return err
	})
	away, ok := errors.AsType[*session.CorruptError](err)
	if !ok || !errors.Is(err, session.ErrHistoryAway) {
		p.T.Fatalf("messages of outlines: %v, want ErrHistoryAway", err)
	}
	var question, answer []byte
	p.MustView(func(r session.Reader) error {
		ask, err := repair.ContentsQuestion(r, away.Key)
		if err == nil {
			question, err = protocol.AppendMessage(nil, ask)
		}
		return err
	})
	from.MustView(func(r session.Reader) (err error) {
		answer, err = delivery.AnswerSession(r, question)
		return err
	})
	p.MustUpdate(func(tx session.Tx) error { return repair.StoreContents(tx, syncfixture.Space, answer, future+1) })
}

// differing lists the records in which two nodes differ, but for what is their own.
func differing(p, q *syncfixture.Peer) (keys []string) {
	a, b := p.Records(), q.Records()
	all := maps.Clone(a)
	maps.Copy(all, b)
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if !bytes.Equal(a[key], b[key]) && !strings.HasPrefix(key, "n/") && !strings.HasSuffix(key, "\x00z2") {
			keys = append(keys, key)
		}
	}
	return keys
}

// TestOutlinesMakeTheSameSession: a node that gets outlines has the records of one that gets whole ops, but for
// those of the ops. When it has fetched the contents it has these too.
func TestOutlinesMakeTheSameSession(t *testing.T) {
	t.Parallel()
	core := withHistory(t)
	whole, thin := copyOf(core, 0), copyOf(core, future)
	for range 2 {
		keys := differing(whole, thin)
		if len(keys) != 4 || countOutlines(thin) != 4 || countOutlines(whole) != 0 {
			t.Fatalf("%d outlines, and these records differ: %q; want the 4 messages that are not of the system, of a rollout or put twice", countOutlines(thin), keys)
		}
		for _, p := range []*syncfixture.Peer{whole, thin} {
			p.MustUpdate(func(tx session.Tx) error { return replica.Rebuild(tx, syncfixture.Space, "s") })
		}
	}
	fetchContents(thin, core)
	if keys := differing(whole, thin); len(keys) > 0 {
		t.Errorf("after the fetch these records differ: %q", keys)
	}
}

func TestOutlinesAreNotPassedOn(t *testing.T) {
	t.Parallel()
	core := withHistory(t)
	thin := copyOf(core, future)
	thin.MustView(func(r session.Reader) error {
		if f, err := replica.FrameAt(r, core.Feed(), 1, replica.Budget{Ops: 99, Bytes: 1 << 20}); err != nil || f.To() != 2 {
			t.Errorf("frame from the first op on: %+v, %v; want it to end before the first outline", f, err)
		}
		if _, err := replica.FrameAt(r, core.Feed(), 3, replica.Budget{Ops: 99, Bytes: 1 << 20}); !errors.Is(err, session.ErrHistoryAway) {
			t.Errorf("frame of an outline: %v, want ErrHistoryAway", err)
		}
		return nil
	})
	f := *core.Frame(core.Feed(), 1, 9)
	f.Entries[2].Outline = true
	for _, m := range []protocol.Message{protocol.Upload{Frame: f}, protocol.Pack{Frames: []protocol.Frame{f}}} {
		if _, err := protocol.AppendMessage(nil, m); !errors.Is(err, protocol.ErrMalformed) {
			t.Errorf("%T with an outline: %v, want ErrMalformed", m, err)
		}
	}
}

func TestOtherContentIsNotFilledIn(t *testing.T) {
	t.Parallel()
	core := withHistory(t)
	thin := copyOf(core, future)
	forged := bytes.Replace(core.Frame(core.Feed(), 3, 1).Entries[0].Bytes, []byte("question"), []byte("forgery!"), 1)
	thin.MustUpdate(func(tx session.Tx) error { return retention.FillIn(tx, syncfixture.Space, forged, 5) })
	if got := countOutlines(thin); got != 4 {
		t.Errorf("%d outlines after an op with another hash, want all 4", got)
	}
}

// TestLeaveOut: contents go only when the session is idle, the core has it, and nobody has fetched them lately. The
// session can be written to and erased without them.
func TestLeaveOut(t *testing.T) {
	t.Parallel()
	core := withHistory(t)
	p := copyOf(core, 0)
	sweep := func(before uint64, atCore bool, want int) {
		t.Helper()
		var list []sweep.Idling
		p.MustView(func(r session.Reader) (err error) {
			list, _, _, err = new(sweep.IdleSessions).Next(r, before, func(string, vclock.Dot) bool { return atCore })
			return err
		})
		for _, one := range list {
			for more := true; more; {
				p.MustUpdate(func(tx session.Tx) (err error) {
					more, err = retention.LeaveOut(tx, one.Space, one.Session, one.Version, before, 2)
					return err
				})
			}
		}
		if got := countOutlines(p); got != want {
			t.Fatalf("idle before %d, at the core %v: %d outlines, want %d", before, atCore, got, want)
		}
	}
	sweep(1, true, 0)
	sweep(future, false, 0)
	sweep(future, true, 4)
	fetchContents(p, core)
	sweep(future, true, 0) // it was fetched later than that
	sweep(future+2, true, 4)

	p.Must("s", syncfixture.Say("goes on"))
	p.Must("s", session.Append{Messages: []session.Draft{{Role: "user", Parent: new("q"), Content: long("reply")}}})
	p.Must("s", session.EraseSession{})
	p.MustUpdate(func(tx session.Tx) error {
		_, err := purge.Step(tx, replica.Gone{Space: syncfixture.Space, Session: "s"})
		return err
	})
	if err := p.Frame(core.Feed(), 1, 9).Verify(); err != nil || countOutlines(p) != 0 {
		t.Errorf("after the erasure: %d outlines, frame %v; want none, and a sound one", countOutlines(p), err)
	}
}
