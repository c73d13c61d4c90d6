package loop

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// nextDelivery returns the next frames of a node for p as they come off the wire, and their size there. Sessions that were
// idle before a time come as stubs and outlines.
func (p *peer) nextDelivery(from *peer, before uint64) (frames []*protocol.Frame, size int) {
	p.t.Helper()
	ask := protocol.ReadMissing{Space: space, MaxOps: protocol.MaxDeliverOps, MaxBytes: protocol.FirstFrameBytes, Sparse: true}
	p.view(func(r session.Reader) (err error) {
		ask.After, err = replica.Vector(r, space)
		return err
	})
	from.view(func(r session.Reader) error {
		got, err := new(Reads).ForHistory(r, "core-1", ask, before)
		if err := errors.Join(err, got.Damage); err != nil || len(got.Frames) == 0 {
			return err
		}
		data, err := protocol.AppendMessage(nil, DeliverOf(protocol.Delivery{Attachment: 1, N: 1}, got.Frames))
		if err != nil {
			return err
		}
		m, err := protocol.DecodeMessage(data)
		delivery, _ := m.(protocol.Deliver)
		for _, f := range delivery.Frames {
			frames = append(frames, &f)
		}
		size = len(data)
		return err
	})
	return frames, size
}

// download takes all that another node has, and returns the bytes on the wire.
func (p *peer) download(from *peer, before uint64) (total int) {
	p.t.Helper()
	for frames, size := p.nextDelivery(from, before); size > 0; frames, size = p.nextDelivery(from, before) {
		if _, refused := p.ingest(frames...); errors.Join(refused...) != nil {
			p.t.Fatal(refused)
		}
		total += size
	}
	return total
}

func downloaded(from *peer, before uint64) *peer {
	p := newPeer(from.t, "edge-9")
	p.download(from, before)
	return p
}

// shed leaves out all that a sweep would.
func (p *peer) shed() {
	p.t.Helper()
	p.update(func(tx session.Tx) error {
		list, _, damage, err := new(IdleSessions).Next(tx, future, func(string, vclock.Dot) bool { return true })
		for _, one := range list {
			for more := true; more && err == nil; {
				more, err = session.Shed(tx, space, one.Session, one.Version, future, PurgeBatch)
			}
		}
		return errors.Join(damage, err)
	})
}

// gaps lists the keys of a node's gaps, and counts their ops.
func (p *peer) gaps() (keys []string, ops int) {
	for key, value := range p.records() {
		if rec, err := session.ParseRecord([]byte(key), value); strings.HasPrefix(key, "o/") && err == nil && rec.InGap() {
			keys, ops = append(keys, key), ops+int(rec.Fold.Last-rec.Fold.First)+1
		}
	}
	slices.Sort(keys)
	return keys, ops
}

// linked is the [RepairHost] of an edge that reaches a core node.
type linked struct {
	RepairHost
	edge, core *peer
	met        *[]*session.CorruptError
}

func (l linked) View(read func(session.Reader) error) error { return l.edge.disk.View(read) }
func (l linked) Update(do func(session.Tx) error, then func(error)) {
	err := l.edge.disk.Update(do)
	if c, ok := errors.AsType[*session.CorruptError](err); ok {
		*l.met = append(*l.met, c)
	}
	then(err)
}
func (linked) Wall() uint64                                  { return 1 }
func (linked) Touch([]protocol.FeedHead)                     {}
func (linked) Rebuilt(string, string)                        {}
func (linked) Unanswered(protocol.OpAsk)                     {}
func (linked) Repaired([]byte, error, *session.CorruptError) {}

func (l linked) Fetch(_ string, ask protocol.OpAsk, then func([]byte, error)) {
	l.core.view(func(r session.Reader) error { then(AnswerOp(r, ask)); return nil })
}

func (l linked) FetchContents(ask protocol.ContentsAsk, then func([]byte, error)) {
	l.core.view(func(r session.Reader) error {
		question, err := protocol.AppendMessage(nil, ask)
		then(AnswerSession(r, question))
		return err
	})
}

// with runs a transaction as a client's request does, and fetches from core what it lacks.
func (p *peer) with(core *peer, do func(session.Tx) error) {
	p.t.Helper()
	var met []*session.CorruptError
	repairs := Repairs{Host: linked{edge: p, core: core, met: &met}, Node: p.id.Node}
	Mended(func(then func(error)) { then(p.disk.Update(do)) }, func(c *session.CorruptError, then func()) {
		repairs.Mend(c, func() {})
		for i := 0; i < len(met); i++ {
			repairs.Met(met[i])
		}
		then()
	}, func(err error) {
		if err != nil {
			p.t.Fatalf("with the core: %v", err)
		}
	})
}

// readFeeds reads all ops, as a follower of the space does.
func readFeeds(tx session.Tx) error {
	frames, _, _, err := replica.Missing(tx, space, vclock.Vector{}, replica.Budget{Ops: 1 << 20, Bytes: 1 << 30})
	for _, f := range frames {
		err = errors.Join(err, f.Verify())
	}
	return err
}

func readSessions(tx session.Tx) error {
	_, _, err := session.SpaceDigest(tx, space)
	return err
}

// mustMatch compares the records of the sessions of two nodes, but for the notes of the sweep. Of the heads it compares the
// format, which earlier releases must be able to read again.
func (p *peer) mustMatch(whole *peer) {
	p.t.Helper()
	for _, key := range differing(p, whole) {
		if strings.HasPrefix(key, "s/") && (!strings.HasSuffix(key, "\x00m") || p.records()[key][0] != whole.records()[key][0]) {
			p.t.Fatalf("record %q is %q, and %q at a node that has everything", key, p.records()[key], whole.records()[key])
		}
	}
	if p.digest().Sum != whole.digest().Sum {
		p.t.Fatal("the digests differ")
	}
}

func (p *peer) documents() (docs []session.Document) {
	p.t.Helper()
	p.view(func(r session.Reader) (err error) {
		docs, _, err = session.List(r, space, session.ListQuery{Limit: 100})
		return err
	})
	return docs
}

// randomTalk has two nodes write to three sessions, and returns a node with all of it.
func randomTalk(t *testing.T, rng *rand.Rand) *peer {
	nodes, core := []*peer{newPeer(t, "edge-1"), newPeer(t, "edge-2")}, newPeer(t, "core-1")
	var at [3]int
	ids := map[string][]string{}
	for i := range at {
		nodes[0].must(fmt.Sprint(i), session.OpenSession{})
	}
	nodes[1].download(nodes[0], 0)
	for step := range 100 {
		i := rng.IntN(len(at))
		if rng.IntN(15) == 0 {
			if at[i] = 1 - at[i]; rng.IntN(3) > 0 {
				nodes[at[i]].download(core, 0)
			}
		}
		cmd := session.Command{Session: fmt.Sprint(i)}
		mine := fmt.Sprint(i, at[i])
		if cmd.Do = randomAction(rng, step, ids[mine]); rng.IntN(2) == 0 {
			cmd.Key = fmt.Sprint("key", step)
		}
		a, err := nodes[at[i]].write(cmd)
		if err != nil && !errors.Is(err, session.ErrMessageRedacted) {
			t.Fatal(err)
		}
		for _, op := range a.Ops {
			if id := session.MessageID(&op); id != "" {
				ids[mine] = append(ids[mine], id)
			}
		}
		core.download(nodes[at[i]], 0)
	}
	return core
}

func randomAction(rng *rand.Rand, step int, ids []string) session.Action {
	var drafts []session.Draft
	for i := range 1 + rng.IntN(3) {
		d := session.Draft{Role: []string{"user", "assistant"}[rng.IntN(2)], Content: long(fmt.Sprint(step))}
		if rng.IntN(3) == 0 {
			d.ID = fmt.Sprintf("m%d-%d", step, i)
		}
		drafts = append(drafts, d)
	}
	switch n := rng.IntN(30); {
	case len(ids) == 0:
	case n == 0:
		return session.EditMessage{ID: ids[rng.IntN(len(ids))], Content: long("edited")}
	case n == 1:
		return session.RedactMessage{ID: ids[rng.IntN(len(ids))]}
	case n == 2:
		drafts[0].Parent = &ids[rng.IntN(len(ids))]
	case n == 3:
		drafts[0].Role = "system"
	case n == 4:
		for i := range drafts {
			drafts[i].Parent = new("")
		}
	case n < 7:
		return session.PatchContext{Patch: fmt.Appendf(nil, `{"step":%d}`, step)}
	case n < 14:
		call := fmt.Sprint("c", rng.IntN(4))
		drafts = append(drafts, session.Draft{Role: "assistant",
			ToolCalls: fmt.Appendf(nil, `[{"id":%q,"type":"function","function":{"name":"f","arguments":"{}"}}]`, call)})
		if n > 7 {
			drafts = append(drafts, session.Draft{Role: "tool", ToolCallID: call, Content: long("result")})
		}
	}
	return session.Append{Messages: drafts}
}

// TestStubsMakeTheSameSessions: a node with stubs, delivered or of its own making, lists what a node with everything
// lists, and has the same records after it has fetched the messages.
func TestStubsMakeTheSameSessions(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		t.Log("seed", seed)
		core := randomTalk(t, rand.New(rand.NewPCG(seed, 0)))
		thin := downloaded(core, future)
		for _, read := range []func(session.Tx) error{readSessions, readFeeds} {
			if _, ops := thin.gaps(); ops == 0 {
				t.Fatal("nothing is left out")
			}
			if got, want := thin.documents(), core.documents(); !reflect.DeepEqual(got, want) {
				t.Fatalf("listed are %+v, want %+v", got, want)
			}
			thin.with(core, read)
			thin.mustMatch(core)
			thin.shed()
		}
	}
}

// longTalk returns a node with two interleaved sessions, "s" and "other", of n messages each, which have ids and keys.
func longTalk(t *testing.T, n int) *peer {
	p := newPeer(t, "edge-1")
	p.must("s", session.OpenSession{})
	p.must("other", session.OpenSession{})
	for i := range 2 * n {
		if _, err := p.write(numbered([]string{"s", "other"}[i%2], i/2)); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

func numbered(id string, i int) session.Command {
	d := session.Draft{ID: fmt.Sprint("m", i), Role: []string{"user", "assistant"}[i%2], Content: long("said in " + id)}
	return session.Command{Space: space, Session: id, Key: fmt.Sprint("key", i), Do: session.Append{Messages: []session.Draft{d}}}
}

func TestBytesOfOldMessages(t *testing.T) {
	t.Parallel()
	const messages = 2000
	core, fresh := longTalk(t, messages/2), newPeer(t, "edge-9")
	wire, old := fresh.download(core, future), downloaded(core, 0)
	old.shed()
	if wire > 25*messages || fresh.disk.Bytes() > 30*messages || old.disk.Bytes() > 40*messages {
		t.Errorf("for %d messages a new edge gets %d bytes and stores %d, and an old one keeps %d", messages, wire, fresh.disk.Bytes(), old.disk.Bytes())
	}
}

// TestWritesBesideStubs: without the core, writes that name old messages make the ops that they make at a node with
// everything. Only a retry needs the core, and then writes nothing.
func TestWritesBesideStubs(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 20)
	thin, whole := downloaded(core, future), downloaded(core, 0)
	for _, p := range []*peer{thin, whole} {
		p.must("s", say("goes on"))
		p.must("s", session.EditMessage{ID: "m5", Content: long("edited")})
		p.must("s", session.RedactMessage{ID: "m7"})
		p.must("s", session.Append{Messages: []session.Draft{{Role: "user", Parent: new("m9"), Content: long("branch")}}})
		p.must("s", say("on the branch"))
		if _, err := p.write(session.Command{Session: "s", Do: numbered("s", 4).Do}); !errors.Is(err, session.ErrMessageExists) {
			t.Errorf("the id of an old message: %v, want ErrMessageExists", err)
		}
	}
	if _, err := thin.write(numbered("s", 4)); !errors.Is(err, session.ErrHistoryAway) {
		t.Errorf("retry without the core: %v, want ErrHistoryAway", err)
	}
	thin.with(core, func(tx session.Tx) error {
		_, err := WriteIn(tx, thin.rep, thin.now(), numbered("s", 4))
		return err
	})
	if thin.head(thin.feed()) != whole.head(whole.feed()) {
		t.Error("the two nodes have written different ops")
	}
	thin.with(core, readSessions)
	thin.mustMatch(whole)
}

// TestRetryElsewhere: a delivery that repeats an old message fails once, and fits after the fetch that this starts.
func TestRetryElsewhere(t *testing.T) {
	t.Parallel()
	core, other := longTalk(t, 150), newPeer(t, "edge-2")
	other.ingest(core.frame(core.feed(), 1, 2))
	if _, err := other.write(numbered("s", 4)); err != nil {
		t.Fatal(err)
	}
	thin, retry := downloaded(core, future), other.frame(other.feed(), 1, 1)
	away, ok := errors.AsType[*session.CorruptError](thin.disk.Update(func(tx session.Tx) error {
		_, err := thin.rep.Ingest(tx, thin.now(), retry)
		return err
	}))
	if !ok || !isAway(away) {
		t.Fatalf("a repeat of a message in a stub: %v, want ErrHistoryAway", away)
	}
	(&Repairs{Host: linked{edge: thin, core: core, met: new([]*session.CorruptError)}}).Met(away)
	thin.ingest(retry)
	core.ingest(retry)
	thin.with(core, readSessions)
	thin.mustMatch(core)
}

func TestGapsAreNotPassedOn(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 20)
	downloaded(core, future).view(func(r session.Reader) error {
		for _, seq := range []vclock.Seq{5, 20} {
			if f, err := replica.FrameAt(r, core.feed(), seq, replica.Budget{Ops: 99, Bytes: 1 << 20}); !errors.Is(err, session.ErrHistoryAway) {
				t.Errorf("frame from op %d on: %+v, %v; want ErrHistoryAway", seq, f, err)
			}
		}
		return nil
	})
	frames, _ := newPeer(t, "edge-9").nextDelivery(core, future)
	for _, m := range []protocol.Message{protocol.Upload{Frame: *frames[0]}, protocol.Pack{Frames: []protocol.Frame{*frames[0]}}} {
		if _, err := protocol.AppendMessage(nil, m); !errors.Is(err, protocol.ErrMalformed) {
			t.Errorf("%T with a sparse frame: %v, want ErrMalformed", m, err)
		}
	}
}

func TestOtherOpsFillNoGap(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 10)
	thin, f := downloaded(core, future), core.frame(core.feed(), 5, 99)
	before := thin.records()
	e := &f.Entries[3]
	e.Bytes = bytes.Replace(e.Bytes, []byte("said"), []byte("lied"), 1)
	e.Hash = protocol.HashOp(e.Bytes)
	thin.update(func(tx session.Tx) error {
		if err := replica.FillGap(tx, f, 1); !errors.Is(err, replica.ErrFork) {
			t.Errorf("frame with another op: %v, want ErrFork", err)
		}
		_, err := fillGapFrom(tx, space, f.Entries, 1)
		return err
	})
	if !maps.EqualFunc(before, thin.records(), bytes.Equal) {
		t.Error("something was stored")
	}
}

// TestStubsThatDoNotFit: an edge refuses a sparse frame if it has something that the core node did not know of.
func TestStubsThatDoNotFit(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 20)
	for name, meanwhile := range map[string]func(*peer){
		"ops from a neighbour": func(p *peer) { p.ingest(core.frame(core.feed(), 3, 6)) },
		"the same id":          func(p *peer) { p.must("s", numbered("s", 7).Do) },
		"an erasure":           func(p *peer) { p.must("s", session.EraseSession{}) },
	} {
		p := newPeer(t, "edge-9")
		p.ingest(core.frame(core.feed(), 1, 2))
		frames, _ := p.nextDelivery(core, future)
		meanwhile(p)
		err := p.disk.Update(func(tx session.Tx) error {
			_, _, err := IngestIn(tx, p.rep, p.now(), frames)
			return err
		})
		if !errors.Is(err, session.ErrStubMisfit) {
			t.Errorf("%s: %v, want ErrStubMisfit", name, err)
		}
	}
}

// TestRemovalBesideStubs: an erased or forgotten session is purged without the core. Its messages do not come back with
// those of another session in the same gaps, whether the core has purged them or not.
func TestRemovalBesideStubs(t *testing.T) {
	t.Parallel()
	purge := func(tx session.Tx) error {
		_, err := Purge(tx, replica.Gone{Space: space, Session: "s"})
		return err
	}
	for i := range 4 {
		forget, corePurged := i&1 != 0, i&2 != 0
		core := longTalk(t, 40)
		thin := downloaded(core, future)
		core.must("s", session.EraseSession{Forget: forget})
		t.Logf("forget %v, core purged %v", forget, corePurged)
		thin.download(core, future)
		if thin.update(purge); corePurged {
			core.update(purge)
		}
		thin.with(core, readSessions)
		thin.with(core, readFeeds)
		core.update(purge)
		thin.mustMatch(core)
		next := downloaded(thin, 0)
		next.update(purge)
		next.mustMatch(core)
		for key, value := range thin.records() {
			if bytes.Contains(value, []byte("said in s")) {
				t.Errorf("%q has a message", key)
			}
		}
	}
}

// TestForgottenGapsAreFolded: a gap becomes a fold when the last of its sessions is forgotten, and not before.
func TestForgottenGapsAreFolded(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 40)
	thin := downloaded(core, future)
	for _, id := range []string{"s", "other"} {
		if _, ops := thin.gaps(); ops != 74 {
			t.Fatalf("%d ops are in gaps before %s is forgotten, want all 74", ops, id)
		}
		thin.must(id, session.EraseSession{Forget: true})
		thin.update(func(tx session.Tx) error {
			_, err := Purge(tx, replica.Gone{Space: space, Session: id})
			return err
		})
	}
	if frames, _ := newPeer(t, "edge-2").nextDelivery(thin, 0); frames[0].Folded != 82 || frames[0].Head() != core.head(core.feed()) {
		t.Errorf("the feed begins with %+v, want one fold of it all", frames[0])
	}
}

// TestShortMessagesStay: a session without a message that is long enough for an outline stays readable.
func TestShortMessagesStay(t *testing.T) {
	t.Parallel()
	core := newPeer(t, "edge-1")
	core.talk("s", 10)
	p := downloaded(core, future)
	p.shed()
	p.mustMatch(core)
}

// TestOutlinesBecomeStubs: an edge shrinks the outlines that it has from an earlier release.
func TestOutlinesBecomeStubs(t *testing.T) {
	t.Parallel()
	p := copyOf(longTalk(t, 20), future)
	if p.shed(); p.outlines() != 6 {
		t.Errorf("%d outlines stay, want the first message and the last turn of both sessions", p.outlines())
	}
}

// TestRepeatedPatchBesideStubs: the retry of a patch at another node is merged without the messages since the first try.
func TestRepeatedPatchBesideStubs(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 0)
	other := newPeer(t, "edge-2")
	other.download(core, 0)
	for _, p := range []*peer{core, other} {
		if _, err := p.write(session.Command{Session: "s", Key: "k", Do: session.PatchContext{Patch: []byte(`{"a":1}`)}}); err != nil {
			t.Fatal(err)
		}
	}
	for range 10 {
		core.must("s", say(strings.Repeat("since", 20)))
	}
	thin := downloaded(core, future)
	thin.download(other, 0)
	core.download(other, 0)
	if got, want := thin.documents(), core.documents(); !reflect.DeepEqual(got, want) {
		t.Errorf("listed are %+v, want %+v", got, want)
	}
}

// TestLateOpsInGaps: messages that the node which forgot their session had not seen are fetched and kept.
func TestLateOpsInGaps(t *testing.T) {
	t.Parallel()
	core, forgetter := longTalk(t, 20), newPeer(t, "core-2")
	forgetter.ingest(core.frame(core.feed(), 1, 12))
	forgetter.must("s", session.EraseSession{Forget: true})
	thin := downloaded(core, future)
	for _, p := range []*peer{core, thin} {
		p.download(forgetter, 0)
		p.with(core, func(tx session.Tx) error {
			_, err := Purge(tx, replica.Gone{Space: space, Session: "s"})
			return err
		})
		late := p.records()
		if maps.DeleteFunc(late, func(key string, _ []byte) bool { return !strings.HasPrefix(key, "l/") }); len(late) != 15 {
			t.Errorf("%s keeps %d late ops, want 15", p.id.Node, len(late))
		}
	}
}

// TestDamageBesideStubs: each op record, gap, stub and other record of a session is repaired.
func TestDamageBesideStubs(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 40)
	for key := range downloaded(core, future).records() {
		if !strings.HasPrefix(key, "o/") && !strings.HasPrefix(key, "s/") {
			continue
		}
		t.Logf("damage in %q", key)
		thin := downloaded(core, future)
		thin.disk.Rot([]byte(key), rand.New(rand.NewPCG(1, 1)))
		thin.with(core, func(tx session.Tx) error {
			_, err := tx.Get([]byte(key))
			return err
		})
		thin.with(core, readSessions)
		thin.mustMatch(core)
	}
}

// TestCutWithinAGap: a feed that gives way within a gap ends before that gap, and goes on from there.
func TestCutWithinAGap(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 60)
	thin := downloaded(core, future)
	thin.with(core, func(tx session.Tx) error {
		_, err := replica.GiveWay(tx, core.feed(), 80)
		return err
	})
	if keys, _ := thin.gaps(); len(keys) > 0 || thin.head(core.feed()).Seq > 80 {
		t.Errorf("the feed ends at %d, and has the gaps %q", thin.head(core.feed()).Seq, keys)
	}
	thin.download(core, 0)
	thin.with(core, readSessions)
	thin.mustMatch(core)
}
