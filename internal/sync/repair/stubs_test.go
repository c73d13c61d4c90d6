package repair_test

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
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// nextDelivery returns the next frames of a node for p as they come off the wire, and their size there. Sessions that were
// idle before a time come as stubs and outlines.
func nextDelivery(p *syncfixture.Peer, from *syncfixture.Peer, before uint64) (frames []*protocol.Frame, size int) {
	p.T.Helper()
	ask := protocol.ReadMissing{Space: syncfixture.Space, MaxOps: protocol.MaxDeliverOps, MaxBytes: protocol.FirstFrameBytes, Sparse: true}
	p.MustView(func(r session.Reader) (err error) {
		ask.After, err = replica.Vector(r, syncfixture.Space)
		return err
	})
	from.MustView(func(r session.Reader) error {
		got, err := new(delivery.Reads).ForHistory(r, "core-1", ask, before)
		if err := errors.Join(err, got.Damage); err != nil || len(got.Frames) == 0 {
			return err
		}
		data, err := protocol.AppendMessage(nil, protocol.DeliverOf(protocol.Delivery{Attachment: 1, N: 1}, got.Frames))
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
func download(p *syncfixture.Peer, from *syncfixture.Peer, before uint64) (total int) {
	p.T.Helper()
	for frames, size := nextDelivery(p, from, before); size > 0; frames, size = nextDelivery(p, from, before) {
		if _, refused := p.MustIngest(frames...); errors.Join(refused...) != nil {
			p.T.Fatal(refused)
		}
		total += size
	}
	return total
}

func downloaded(from *syncfixture.Peer, before uint64) *syncfixture.Peer {
	p := syncfixture.NewPeer(from.T, "edge-9")
	download(p, from, before)
	return p
}

// shed leaves out all that a sweep would.
func shed(p *syncfixture.Peer) {
	p.T.Helper()
	p.MustUpdate(func(tx session.Tx) error {
		list, _, damage, err := new(sweep.IdleSessions).Next(tx, future, func(string, vclock.Dot) bool { return true })
		for _, one := range list {
			for more := true; more && err == nil; {
				more, err = retention.Shed(tx, syncfixture.Space, one.Session, one.Version, future, purge.PurgeBatch)
			}
		}
		return errors.Join(damage, err)
	})
}

// countGaps lists the keys of a node's gaps, and counts their ops.
func countGaps(p *syncfixture.Peer) (keys []string, ops int) {
	for key, value := range p.Records() {
		if rec, err := session.ParseRecord([]byte(key), value); strings.HasPrefix(key, "o/") && err == nil && rec.InGap() {
			keys, ops = append(keys, key), ops+int(rec.Fold.Last-rec.Fold.First)+1
		}
	}
	slices.Sort(keys)
	return keys, ops
}

// linked is the [Host] of an edge that reaches a core node.
type linked struct {
	repair.Host
	edge, core *syncfixture.Peer
	met        *[]*session.CorruptError
}

func (l linked) View(read func(session.Reader) error) error { return l.edge.Disk.View(read) }
func (l linked) Update(do func(session.Tx) error) error {
	err := l.edge.Disk.Update(do)
	if c, ok := errors.AsType[*session.CorruptError](err); ok {
		*l.met = append(*l.met, c)
	}
	return err
}
func (linked) Spawn(job func())                              { job() }
func (linked) Await(start func(done func()))                 { start(func() {}) }
func (linked) Wall() uint64                                  { return 1 }
func (linked) Touch([]protocol.FeedHead)                     {}
func (linked) Rebuilt(string, string)                        {}
func (linked) Unanswered(protocol.OpAsk)                     {}
func (linked) Repaired([]byte, error, *session.CorruptError) {}

func (l linked) Fetch(_ string, ask protocol.OpAsk) ([]byte, error) {
	return storeread.Value(l.core.Disk.View, func(r session.Reader) ([]byte, error) { return repair.AnswerOp(r, ask) })
}

func (l linked) FetchContents(ask protocol.ContentsAsk) ([]byte, error) {
	question := syncfixture.Encode(l.core.T, ask)
	return storeread.Value(l.core.Disk.View, func(r session.Reader) ([]byte, error) { return delivery.AnswerSession(r, question) })
}

// withCore runs a transaction as a client's request does, and fetches from core what it lacks.
func withCore(p *syncfixture.Peer, core *syncfixture.Peer, do func(session.Tx) error) {
	p.T.Helper()
	var met []*session.CorruptError
	repairs := repair.Repairer{Host: linked{edge: p, core: core, met: &met}, Node: p.ID.Node}
	var damage storeread.Damage
	for err := p.Disk.Update(do); err != nil; err = p.Disk.Update(do) {
		c := damage.Next(err)
		if c == nil {
			p.T.Fatalf("with the core: %v", err)
		}
		repairs.RequestRepair(c, func() {})
		for i := 0; i < len(met); i++ {
			repairs.ReportDamage(met[i])
		}
	}
}

// readFeeds reads all ops, as a follower of the space does.
func readFeeds(tx session.Tx) error {
	frames, _, _, err := replica.Missing(tx, syncfixture.Space, vclock.Vector{}, replica.Budget{Ops: 1 << 20, Bytes: 1 << 30})
	for _, f := range frames {
		err = errors.Join(err, f.Verify())
	}
	return err
}

func readSessions(tx session.Tx) error {
	_, _, err := views.SpaceDigest(tx, syncfixture.Space)
	return err
}

// mustMatch compares the records of the sessions of two nodes, but for the notes of the sweep. Of the heads it compares the
// format, which earlier releases must be able to read again.
func mustMatch(p *syncfixture.Peer, whole *syncfixture.Peer) {
	p.T.Helper()
	for _, key := range differing(p, whole) {
		if strings.HasPrefix(key, "s/") && (!strings.HasSuffix(key, "\x00m") || p.Records()[key][0] != whole.Records()[key][0]) {
			p.T.Fatalf("record %q is %q, and %q at a node that has everything", key, p.Records()[key], whole.Records()[key])
		}
	}
	if p.Digest().Sum != whole.Digest().Sum {
		p.T.Fatal("the digests differ")
	}
}

func documents(p *syncfixture.Peer) (docs []session.Document) {
	p.T.Helper()
	p.MustView(func(r session.Reader) (err error) {
		docs, _, err = listing.List(r, syncfixture.Space, listing.ListQuery{Limit: 100})
		return err
	})
	return docs
}

// randomTalk has two nodes write to three sessions, and returns a node with all of it.
func randomTalk(t *testing.T, rng *rand.Rand) *syncfixture.Peer {
	nodes, core := []*syncfixture.Peer{syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "edge-2")}, syncfixture.NewPeer(t, "core-1")
	var at [3]int
	ids := map[string][]string{}
	for i := range at {
		nodes[0].Must(fmt.Sprint(i), session.OpenSession{})
	}
	download(nodes[1], nodes[0], 0)
	for step := range 100 {
		i := rng.IntN(len(at))
		if rng.IntN(15) == 0 {
			if at[i] = 1 - at[i]; rng.IntN(3) > 0 {
				download(nodes[at[i]], core, 0)
			}
		}
		cmd := session.Command{Session: fmt.Sprint(i)}
		mine := fmt.Sprint(i, at[i])
		if cmd.Do = randomAction(rng, step, ids[mine]); rng.IntN(2) == 0 {
			cmd.Key = fmt.Sprint("key", step)
		}
		a, err := nodes[at[i]].Write(cmd)
		if err != nil && !errors.Is(err, session.ErrMessageRedacted) {
			t.Fatal(err)
		}
		for _, op := range a.Ops {
			if id := session.MessageID(&op); id != "" {
				ids[mine] = append(ids[mine], id)
			}
		}
		download(core, nodes[at[i]], 0)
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
			if _, ops := countGaps(thin); ops == 0 {
				t.Fatal("nothing is left out")
			}
			if got, want := documents(thin), documents(core); !reflect.DeepEqual(got, want) {
				t.Fatalf("listed are %+v, want %+v", got, want)
			}
			withCore(thin, core, read)
			mustMatch(thin, core)
			shed(thin)
		}
	}
}

// longTalk returns a node with two interleaved sessions, "s" and "other", of n messages each, which have ids and keys.
func longTalk(t *testing.T, n int) *syncfixture.Peer {
	p := syncfixture.NewPeer(t, "edge-1")
	p.Must("s", session.OpenSession{})
	p.Must("other", session.OpenSession{})
	for i := range 2 * n {
		if _, err := p.Write(numbered([]string{"s", "other"}[i%2], i/2)); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

func numbered(id string, i int) session.Command {
	d := session.Draft{ID: fmt.Sprint("m", i), Role: []string{"user", "assistant"}[i%2], Content: long("said in " + id)}
	return session.Command{Space: syncfixture.Space, Session: id, Key: fmt.Sprint("key", i), Do: session.Append{Messages: []session.Draft{d}}}
}

func TestBytesOfOldMessages(t *testing.T) {
	t.Parallel()
	const messages = 2000
	core, fresh := longTalk(t, messages/2), syncfixture.NewPeer(t, "edge-9")
	wire, old := download(fresh, core, future), downloaded(core, 0)
	shed(old)
	if wire > 25*messages || fresh.Disk.Bytes() > 30*messages || old.Disk.Bytes() > 40*messages {
		t.Errorf("for %d messages a new edge gets %d bytes and stores %d, and an old one keeps %d", messages, wire, fresh.Disk.Bytes(), old.Disk.Bytes())
	}
}

// TestWritesBesideStubs: without the core, writes that name old messages make the ops that they make at a node with
// everything. Only a retry needs the core, and then writes nothing.
func TestWritesBesideStubs(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 20)
	thin, whole := downloaded(core, future), downloaded(core, 0)
	for _, p := range []*syncfixture.Peer{thin, whole} {
		p.Must("s", syncfixture.Say("goes on"))
		p.Must("s", session.EditMessage{ID: "m5", Content: long("edited")})
		p.Must("s", session.RedactMessage{ID: "m7"})
		p.Must("s", session.Append{Messages: []session.Draft{{Role: "user", Parent: new("m9"), Content: long("branch")}}})
		p.Must("s", syncfixture.Say("on the branch"))
		if _, err := p.Write(session.Command{Session: "s", Do: numbered("s", 4).Do}); !errors.Is(err, session.ErrMessageExists) {
			t.Errorf("the id of an old message: %v, want ErrMessageExists", err)
		}
	}
	if _, err := thin.Write(numbered("s", 4)); !errors.Is(err, session.ErrHistoryAway) {
		t.Errorf("retry without the core: %v, want ErrHistoryAway", err)
	}
	withCore(thin, core, func(tx session.Tx) error {
		_, err := writes.WriteIn(tx, thin.Rep, thin.Moment(), numbered("s", 4))
		return err
	})
	if thin.Head(thin.Feed()) != whole.Head(whole.Feed()) {
		t.Error("the two nodes have written different ops")
	}
	withCore(thin, core, readSessions)
	mustMatch(thin, whole)
}

// TestRetryElsewhere: a delivery that repeats an old message fails once, and fits after the fetch that this starts.
func TestRetryElsewhere(t *testing.T) {
	t.Parallel()
	core, other := longTalk(t, 150), syncfixture.NewPeer(t, "edge-2")
	other.MustIngest(core.Frame(core.Feed(), 1, 2))
	if _, err := other.Write(numbered("s", 4)); err != nil {
		t.Fatal(err)
	}
	thin, retry := downloaded(core, future), other.Frame(other.Feed(), 1, 1)
	away, ok := errors.AsType[*session.CorruptError](thin.Disk.Update(func(tx session.Tx) error {
		_, err := thin.Rep.Ingest(tx, thin.Moment(), retry)
		return err
	}))
	if !ok || !storeread.IsAway(away) {
		t.Fatalf("a repeat of a message in a stub: %v, want ErrHistoryAway", away)
	}
	(&repair.Repairer{Host: linked{edge: thin, core: core, met: new([]*session.CorruptError)}}).ReportDamage(away)
	thin.MustIngest(retry)
	core.MustIngest(retry)
	withCore(thin, core, readSessions)
	mustMatch(thin, core)
}

func TestGapsAreNotPassedOn(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 20)
	downloaded(core, future).MustView(func(r session.Reader) error {
		for _, seq := range []vclock.Seq{5, 20} {
			if f, err := replica.FrameAt(r, core.Feed(), seq, replica.Budget{Ops: 99, Bytes: 1 << 20}); !errors.Is(err, session.ErrHistoryAway) {
				t.Errorf("frame from op %d on: %+v, %v; want ErrHistoryAway", seq, f, err)
			}
		}
		return nil
	})
	frames, _ := nextDelivery(syncfixture.NewPeer(t, "edge-9"), core, future)
	for _, m := range []protocol.Message{protocol.Upload{Frame: *frames[0]}, protocol.Pack{Frames: []protocol.Frame{*frames[0]}}} {
		if _, err := protocol.AppendMessage(nil, m); !errors.Is(err, protocol.ErrMalformed) {
			t.Errorf("%T with a sparse frame: %v, want ErrMalformed", m, err)
		}
	}
}

func TestOtherOpsFillNoGap(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 10)
	thin, f := downloaded(core, future), core.Frame(core.Feed(), 5, 99)
	before := thin.Records()
	e := &f.Entries[3]
	e.Bytes = bytes.Replace(e.Bytes, []byte("said"), []byte("lied"), 1)
	e.Hash = protocol.HashOp(e.Bytes)
	thin.MustUpdate(func(tx session.Tx) error {
		if err := replica.FillGap(tx, f, 1); !errors.Is(err, replica.ErrFork) {
			t.Errorf("frame with another op: %v, want ErrFork", err)
		}
		_, err := repair.FillGapFrom(tx, syncfixture.Space, f.Entries, 1)
		return err
	})
	if !maps.EqualFunc(before, thin.Records(), bytes.Equal) {
		t.Error("something was stored")
	}
}

// TestStubsThatDoNotFit: an edge refuses a sparse frame if it has something that the core node did not know of.
func TestStubsThatDoNotFit(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 20)
	for name, meanwhile := range map[string]func(*syncfixture.Peer){
		"ops from a neighbour": func(p *syncfixture.Peer) { p.MustIngest(core.Frame(core.Feed(), 3, 6)) },
		"the same id":          func(p *syncfixture.Peer) { p.Must("s", numbered("s", 7).Do) },
		"an erasure":           func(p *syncfixture.Peer) { p.Must("s", session.EraseSession{}) },
	} {
		p := syncfixture.NewPeer(t, "edge-9")
		p.MustIngest(core.Frame(core.Feed(), 1, 2))
		frames, _ := nextDelivery(p, core, future)
		meanwhile(p)
		err := p.Disk.Update(func(tx session.Tx) error {
			_, _, err := ingest.InTx(tx, p.Rep, p.Moment(), frames)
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
		_, err := purge.Step(tx, replica.Gone{Space: syncfixture.Space, Session: "s"})
		return err
	}
	for i := range 4 {
		forget, corePurged := i&1 != 0, i&2 != 0
		core := longTalk(t, 40)
		thin := downloaded(core, future)
		core.Must("s", session.EraseSession{Forget: forget})
		t.Logf("forget %v, core purged %v", forget, corePurged)
		download(thin, core, future)
		if thin.MustUpdate(purge); corePurged {
			core.MustUpdate(purge)
		}
		withCore(thin, core, readSessions)
		withCore(thin, core, readFeeds)
		core.MustUpdate(purge)
		mustMatch(thin, core)
		next := downloaded(thin, 0)
		next.MustUpdate(purge)
		mustMatch(next, core)
		for key, value := range thin.Records() {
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
		if _, ops := countGaps(thin); ops != 74 {
			t.Fatalf("%d ops are in gaps before %s is forgotten, want all 74", ops, id)
		}
		thin.Must(id, session.EraseSession{Forget: true})
		thin.MustUpdate(func(tx session.Tx) error {
			_, err := purge.Step(tx, replica.Gone{Space: syncfixture.Space, Session: id})
			return err
		})
	}
	if frames, _ := nextDelivery(syncfixture.NewPeer(t, "edge-2"), thin, 0); frames[0].Folded != 82 || frames[0].Head() != core.Head(core.Feed()) {
		t.Errorf("the feed begins with %+v, want one fold of it all", frames[0])
	}
}

// TestShortMessagesStay: a session without a message that is long enough for an outline stays readable.
func TestShortMessagesStay(t *testing.T) {
	t.Parallel()
	core := syncfixture.NewPeer(t, "edge-1")
	core.Talk("s", 10)
	p := downloaded(core, future)
	shed(p)
	mustMatch(p, core)
}

// TestOutlinesBecomeStubs: an edge shrinks the outlines that it has from an earlier release.
func TestOutlinesBecomeStubs(t *testing.T) {
	t.Parallel()
	p := copyOf(longTalk(t, 20), future)
	if shed(p); countOutlines(p) != 6 {
		t.Errorf("%d outlines stay, want the first message and the last turn of both sessions", countOutlines(p))
	}
}

// TestRepeatedPatchBesideStubs: the retry of a patch at another node is merged without the messages since the first try.
func TestRepeatedPatchBesideStubs(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 0)
	other := syncfixture.NewPeer(t, "edge-2")
	download(other, core, 0)
	for _, p := range []*syncfixture.Peer{core, other} {
		if _, err := p.Write(session.Command{Session: "s", Key: "k", Do: session.PatchContext{Patch: []byte(`{"a":1}`)}}); err != nil {
			t.Fatal(err)
		}
	}
	for range 10 {
		core.Must("s", syncfixture.Say(strings.Repeat("since", 20)))
	}
	thin := downloaded(core, future)
	download(thin, other, 0)
	download(core, other, 0)
	if got, want := documents(thin), documents(core); !reflect.DeepEqual(got, want) {
		t.Errorf("listed are %+v, want %+v", got, want)
	}
}

// TestLateOpsInGaps: messages that the node which forgot their session had not seen are fetched and kept.
func TestLateOpsInGaps(t *testing.T) {
	t.Parallel()
	core, forgetter := longTalk(t, 20), syncfixture.NewPeer(t, "core-2")
	forgetter.MustIngest(core.Frame(core.Feed(), 1, 12))
	forgetter.Must("s", session.EraseSession{Forget: true})
	thin := downloaded(core, future)
	for _, p := range []*syncfixture.Peer{core, thin} {
		download(p, forgetter, 0)
		withCore(p, core, func(tx session.Tx) error {
			_, err := purge.Step(tx, replica.Gone{Space: syncfixture.Space, Session: "s"})
			return err
		})
		late := p.Records()
		if maps.DeleteFunc(late, func(key string, _ []byte) bool { return !strings.HasPrefix(key, "l/") }); len(late) != 15 {
			t.Errorf("%s keeps %d late ops, want 15", p.ID.Node, len(late))
		}
	}
}

// TestDamageBesideStubs: each op record, gap, stub and other record of a session is repaired.
func TestDamageBesideStubs(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 40)
	for key := range downloaded(core, future).Records() {
		if !strings.HasPrefix(key, "o/") && !strings.HasPrefix(key, "s/") {
			continue
		}
		t.Logf("damage in %q", key)
		thin := downloaded(core, future)
		thin.Disk.Rot([]byte(key), rand.New(rand.NewPCG(1, 1)))
		withCore(thin, core, func(tx session.Tx) error {
			_, err := tx.Get([]byte(key))
			return err
		})
		withCore(thin, core, readSessions)
		mustMatch(thin, core)
	}
}

// TestCutWithinAGap: a feed that gives way within a gap ends before that gap, and goes on from there.
func TestCutWithinAGap(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 60)
	thin := downloaded(core, future)
	withCore(thin, core, func(tx session.Tx) error {
		_, err := replica.GiveWay(tx, core.Feed(), 80)
		return err
	})
	if keys, _ := countGaps(thin); len(keys) > 0 || thin.Head(core.Feed()).Seq > 80 {
		t.Errorf("the feed ends at %d, and has the gaps %q", thin.Head(core.Feed()).Seq, keys)
	}
	download(thin, core, 0)
	withCore(thin, core, readSessions)
	mustMatch(thin, core)
}
