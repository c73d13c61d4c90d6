package loop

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
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// TestHistoryNeeded: the mode is in force until every feed that was stuck has gone on, or the edge has attached again.
func TestHistoryNeeded(t *testing.T) {
	t.Parallel()
	a, b := protocol.Feed{Space: "a", Origin: "edge-1~a"}, protocol.Feed{Space: "b", Origin: "edge-1~a"}
	o := &operator{}
	u := alerts{host: o}
	for i, step := range []struct {
		in   protocol.EdgeInput
		out  protocol.EdgeOutput
		want string // in what the operator is told; empty: nothing is
	}{
		{protocol.PublishFailed{Feed: a, Kind: protocol.Unreadable}, protocol.EdgeOutput{}, ""},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, "space a "},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, ""},
		{protocol.PublishFailed{Feed: b, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, "1 more"},
		{protocol.Published{Feed: a}, protocol.EdgeOutput{}, "space b "},
		{protocol.Published{Feed: b}, protocol.EdgeOutput{}, "is over"},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, "space a "},
		{protocol.Wake{}, protocol.EdgeOutput{Facts: []protocol.Fact{protocol.AttachGranted{}}}, "is over"},
		{protocol.PublishFailed{Feed: a, Kind: protocol.LeftOut}, protocol.EdgeOutput{}, "space a "},
		{protocol.Wake{}, protocol.EdgeOutput{Released: []protocol.FeedSeq{{Feed: a, Seq: 1}}}, "is over"},
	} {
		o.told = nil
		u.noteStuck(step.in, &step.out)
		if got := strings.Join(o.told, "\n"); !strings.Contains(got, step.want) || (got == "") != (step.want == "") {
			t.Errorf("step %d: told %q, want %q", i, got, step.want)
		}
	}
}

// TestStoredAfterAStoreWasReplaced: what a core store said counts no more when it has lost its storage.
func TestStoredAfterAStoreWasReplaced(t *testing.T) {
	t.Parallel()
	f := protocol.Feed{Space: space, Origin: "edge-1~a"}
	var u Uplink
	stored := func() bool { return u.Stored(space, vclock.Dot{Origin: f.Origin, Seq: 3}) }
	u.stores.note(protocol.Wake{}, []protocol.Fact{protocol.AttachGranted{Required: 2}})
	for _, store := range []string{"core-1", "core-1", "core-2"} {
		if stored() {
			t.Fatalf("stored before the receipt of %s", store)
		}
		receipt := protocol.Receipt{Feed: f, Store: store, Head: protocol.Head{Seq: 3}}
		u.stores.note(protocol.Received{Message: protocol.Receipts{Receipts: []protocol.Receipt{receipt}}}, nil)
	}
	if !stored() {
		t.Fatal("not stored after the receipts of two stores")
	}
	if u.stores.note(protocol.Wake{}, []protocol.Fact{protocol.StoreReplaced{Store: "core-2"}}); stored() {
		t.Error("stored although one of the two stores was replaced")
	}
}

const future = 1 << 47 // before which every session was idle

func long(text string) []byte {
	return fmt.Appendf(nil, "%q", text+strings.Repeat(".", session.MinOutlined))
}

// withHistory gives a node with a session "s" of two authors that has branches, tool calls, edits and a retry.
func withHistory(t *testing.T) *peer {
	a, b := newPeer(t, "edge-1"), newPeer(t, "edge-2")
	add := func(p *peer, id string, d session.Draft) { p.must(id, session.Append{Messages: []session.Draft{d}}) }
	a.must("s", session.OpenSession{})
	add(a, "s", session.Draft{Role: "system", Content: long("rules")})
	add(a, "s", session.Draft{ID: "q", Role: "user", Content: long("question")})
	add(a, "s", session.Draft{Role: "assistant", Content: long("I look"),
		ToolCalls: []byte(`[{"id":"c1","type":"function","function":{"name":"f","arguments":"{}"}}]`)})
	b.ingest(a.frame(a.feed(), 1, 9))
	for _, p := range []*peer{b, a} {
		retry := session.Command{Session: "s", Key: "k", Do: session.Append{Messages: []session.Draft{{Role: "user", Content: long("twice")}}}}
		if _, err := p.write(retry); err != nil {
			t.Fatal(err)
		}
		add(p, "s", session.Draft{Role: "tool", ToolCallID: "c1", Content: long("result")})
	}
	b.must("s", session.EditMessage{ID: "q", Content: long("edited")})
	a.ingest(b.frame(b.feed(), 1, 9))
	a.must(rollout.Prefix+"prompt", session.OpenSession{})
	add(a, rollout.Prefix+"prompt", session.Draft{Role: "user", Content: long("version")})
	return a
}

// outlines counts the op records of a node that are outlines.
func (p *peer) outlines() (n int) {
	for key, value := range p.records() {
		if rec, err := session.ParseRecord([]byte(key), value); strings.HasPrefix(key, "o/") && err == nil && rec.Outline != nil {
			n++
		}
	}
	return n
}

// copyOf gives a new node with all ops of p, as outlines for sessions that were idle before a time.
func copyOf(p *peer, before uint64) *peer {
	q := newPeer(p.t, "edge-9")
	var data []byte
	p.view(func(r session.Reader) error {
		got, err := ReadMissing(r, protocol.ReadMissing{Space: space, MaxOps: 99, MaxBytes: 1 << 20})
		if err == nil {
			got, err = Outlined(r, "core-1", got, before)
		}
		if err == nil {
			data, err = protocol.AppendMessage(nil, DeliverOf(protocol.Delivery{Attachment: 1, N: 1}, got.Frames))
		}
		return err
	})
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		p.t.Fatal(err)
	}
	for _, f := range m.(protocol.Deliver).Frames {
		q.ingest(&f)
	}
	return q
}

// fetch has p get what a read of session "s" lacks from a node.
func (p *peer) fetch(from *peer) {
	p.t.Helper()
	err := p.disk.View(func(r session.Reader) error {
		_, _, err := session.Messages(r, space, "s", session.Query{})
		return err
	})
	away, ok := errors.AsType[*session.CorruptError](err)
	if !ok || !errors.Is(err, session.ErrHistoryAway) {
		p.t.Fatalf("messages of outlines: %v, want ErrHistoryAway", err)
	}
	var question, answer []byte
	p.view(func(r session.Reader) error {
		ask, err := ContentsQuestion(r, away.Key)
		if err == nil {
			question, err = protocol.AppendMessage(nil, ask)
		}
		return err
	})
	from.view(func(r session.Reader) (err error) {
		answer, err = AnswerSession(r, question)
		return err
	})
	p.update(func(tx session.Tx) error { return FillIn(tx, space, answer, future+1) })
}

// differing lists the records in which two nodes differ, but for what is their own.
func differing(p, q *peer) (keys []string) {
	a, b := p.records(), q.records()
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
		if len(keys) != 4 || thin.outlines() != 4 || whole.outlines() != 0 {
			t.Fatalf("%d outlines, and these records differ: %q; want the 4 messages that are not of the system, of a rollout or put twice", thin.outlines(), keys)
		}
		for _, p := range []*peer{whole, thin} {
			p.update(func(tx session.Tx) error { return replica.Rebuild(tx, space, "s") })
		}
	}
	thin.fetch(core)
	if keys := differing(whole, thin); len(keys) > 0 {
		t.Errorf("after the fetch these records differ: %q", keys)
	}
}

func TestOutlinesAreNotPassedOn(t *testing.T) {
	t.Parallel()
	core := withHistory(t)
	thin := copyOf(core, future)
	thin.view(func(r session.Reader) error {
		if f, err := replica.FrameAt(r, core.feed(), 1, replica.Budget{Ops: 99, Bytes: 1 << 20}); err != nil || f.To() != 2 {
			t.Errorf("frame from the first op on: %+v, %v; want it to end before the first outline", f, err)
		}
		if _, err := replica.FrameAt(r, core.feed(), 3, replica.Budget{Ops: 99, Bytes: 1 << 20}); !errors.Is(err, session.ErrHistoryAway) {
			t.Errorf("frame of an outline: %v, want ErrHistoryAway", err)
		}
		return nil
	})
	f := *core.frame(core.feed(), 1, 9)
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
	forged := bytes.Replace(core.frame(core.feed(), 3, 1).Entries[0].Bytes, []byte("question"), []byte("forgery!"), 1)
	thin.update(func(tx session.Tx) error { return session.FillIn(tx, space, forged, 5) })
	if got := thin.outlines(); got != 4 {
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
		var list []Idling
		p.view(func(r session.Reader) (err error) {
			list, _, _, err = new(IdleSessions).Next(r, before, func(string, vclock.Dot) bool { return atCore })
			return err
		})
		for _, one := range list {
			for more := true; more; {
				p.update(func(tx session.Tx) (err error) {
					more, err = session.LeaveOut(tx, one.Space, one.Session, one.Version, before, 2)
					return err
				})
			}
		}
		if got := p.outlines(); got != want {
			t.Fatalf("idle before %d, at the core %v: %d outlines, want %d", before, atCore, got, want)
		}
	}
	sweep(1, true, 0)
	sweep(future, false, 0)
	sweep(future, true, 4)
	p.fetch(core)
	sweep(future, true, 0) // it was fetched later than that
	sweep(future+2, true, 4)

	p.must("s", say("goes on"))
	p.must("s", session.Append{Messages: []session.Draft{{Role: "user", Parent: new("q"), Content: long("reply")}}})
	p.must("s", session.EraseSession{})
	p.update(func(tx session.Tx) error {
		_, err := Purge(tx, replica.Gone{Space: space, Session: "s"})
		return err
	})
	if err := p.frame(core.feed(), 1, 9).Verify(); err != nil || p.outlines() != 0 {
		t.Errorf("after the erasure: %d outlines, frame %v; want none, and a sound one", p.outlines(), err)
	}
}
