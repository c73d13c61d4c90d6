package repair_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// mender is a store whose repairs are listed. Another node answers, or nobody.
type mender struct {
	*syncfixture.Host
	other  *syncfixture.Host
	events []string
}

func (m *mender) Spawn(job func())              { job() }
func (m *mender) Await(start func(done func())) { start(func() {}) }

func (m *mender) Update(do func(session.Tx) error) error {
	err := m.Disk.Update(do)
	m.events = append(m.events, "commit")
	return err
}

func (m *mender) Remake([]byte) (string, error) { return syncfixture.Space, nil }

func (m *mender) Fetch(_ string, ask protocol.OpAsk) ([]byte, error) {
	if m.other == nil {
		return nil, errors.New("no answer")
	}
	return storeread.Value(m.other.Disk.View, func(r session.Reader) ([]byte, error) { return repair.AnswerOp(r, ask) })
}

func (m *mender) Touch(heads []protocol.FeedHead) {
	m.events = append(m.events, fmt.Sprintf("%d feeds touched", len(heads)))
}
func (m *mender) Rebuilt(string, string)    {}
func (m *mender) Unanswered(protocol.OpAsk) { m.events = append(m.events, "nobody has it") }
func (m *mender) Repaired(_ []byte, err error, _ *session.CorruptError) {
	m.events = append(m.events, fmt.Sprint("mended: ", err == nil))
}

// TestRepairs: who reads a feed goes on when a record of it is mended. An op that nobody has is told
// of, and tried again.
func TestRepairs(t *testing.T) {
	t.Parallel()
	m := &mender{Host: syncfixture.NewHost(t, "edge-1")}
	m.Open(syncfixture.Space, "a")
	sound := &syncfixture.Host{Disk: m.Disk.Clone()}
	op := session.OpKey(syncfixture.Space, m.Origin(), 1)
	if !m.Disk.Rot(op, rand.New(rand.NewPCG(1, 2))) {
		t.Fatal("no record is damaged")
	}
	r := &repair.Repairer{Host: m, Node: "edge-1"}
	happens := func(do func(), want ...string) {
		t.Helper()
		m.events = nil
		do()
		if !slices.Equal(m.events, want) {
			t.Errorf("got %q, want %q", m.events, want)
		}
	}
	happens(func() { r.ReportDamage(&session.CorruptError{Key: op}) }, "nobody has it", "mended: false")
	m.other = sound
	happens(r.RetryAll, "commit", "1 feeds touched", "mended: true")
	head := []byte("f/" + syncfixture.Space + "\x00" + string(m.Origin()))
	happens(func() { r.ReportDamage(&session.CorruptError{Key: head}) }, "1 feeds touched", "mended: true")
	for i := range repair.MaxDamaged {
		r.ReportDamage(&session.CorruptError{Key: fmt.Appendf(nil, "z/frame/%d", i)}) // nobody can mend those
	}
	happens(func() { r.ReportDamage(&session.CorruptError{Key: head}) }, "1 feeds touched", "mended: true")
}

// TestRequestRepair: a client is woken after the try, whether that fails or not, and at once if the record is sound.
func TestRequestRepair(t *testing.T) {
	t.Parallel()
	m := &mender{Host: syncfixture.NewHost(t, "edge-1")}
	m.Open(syncfixture.Space, "a")
	sound := &syncfixture.Host{Disk: m.Disk.Clone()}
	op := session.OpKey(syncfixture.Space, m.Origin(), 1)
	if !m.Disk.Rot(op, rand.New(rand.NewPCG(1, 2))) {
		t.Fatal("no record is damaged")
	}
	r := &repair.Repairer{Host: m, Node: "edge-1"}
	request := func(want ...string) {
		t.Helper()
		m.events = nil
		r.RequestRepair(&session.CorruptError{Key: op}, func() {
			m.events = append(m.events, fmt.Sprint("woken, sound: ", r.Sound(op)))
		})
		if !slices.Equal(m.events, want) {
			t.Errorf("got %q, want %q", m.events, want)
		}
	}
	request("nobody has it", "mended: false", "woken, sound: false")
	m.other = sound
	request("commit", "1 feeds touched", "mended: true", "woken, sound: true")
	request("woken, sound: true")
}

// TestClientWaitsOnlyForItsRecord: a client is woken before the next record of the queue is tried.
func TestClientWaitsOnlyForItsRecord(t *testing.T) {
	t.Parallel()
	m := &mender{Host: syncfixture.NewHost(t, "edge-1")}
	m.Open(syncfixture.Space, "a")
	op := session.OpKey(syncfixture.Space, m.Origin(), 1)
	missing := []byte("p/other") // its repair puts the op back into the queue
	if !m.Disk.Rot(op, rand.New(rand.NewPCG(1, 2))) {
		t.Fatal("no record is damaged")
	}
	r := &repair.Repairer{Host: m, Node: "edge-1"}
	r.ReportDamage(&session.CorruptError{Key: op})
	m.events = nil
	r.RequestRepair(&session.CorruptError{Key: missing}, func() { m.events = append(m.events, "woken") })
	want := []string{"1 feeds touched", "mended: true", "woken", "nobody has it", "mended: false"}
	if !slices.Equal(m.events, want) {
		t.Errorf("got %q, want %q", m.events, want)
	}
}

// TestRepairsInTheWay: what is made again from a damaged op is repaired after that op, in one try.
func TestRepairsInTheWay(t *testing.T) {
	t.Parallel()
	m := &mender{Host: syncfixture.NewHost(t, "edge-1")}
	m.Open(syncfixture.Space, "a")
	m.other = &syncfixture.Host{Disk: m.Disk.Clone()}
	head := []byte("s/" + syncfixture.Space + "\x00a\x00m")
	for _, key := range [][]byte{head, session.OpKey(syncfixture.Space, m.Origin(), 1)} {
		if !m.Disk.Rot(key, rand.New(rand.NewPCG(1, 2))) {
			t.Fatalf("record %q is not damaged", key)
		}
	}
	r := &repair.Repairer{Host: m, Node: "edge-1"}
	done := false
	r.RequestRepair(&session.CorruptError{Key: head}, func() { done = true })
	if !done || !r.Sound(head) || len(r.DamagedKeys()) != 0 {
		t.Errorf("done %v, session sound %v, damaged still %q", done, r.Sound(head), r.DamagedKeys())
	}
}

// fleet has a core node and edges that answer, the core node last. It counts the answers.
type fleet struct {
	*mender
	core, edge []byte // what each of them answers; nil: nothing
	edges      int
	released   bool // the core node does not listen at the subject of the core nodes
	answers    int
}

func (f *fleet) Fetch(subject string, _ protocol.OpAsk) ([]byte, error) {
	var all [][]byte
	if f.edge != nil && subject == protocol.OpAskSubject {
		all = slices.Repeat([][]byte{f.edge}, f.edges)
	}
	if f.core != nil && (!f.released && subject == protocol.CoreOpAskSubject || subject == protocol.OpAskSubject) {
		all = append(all, f.core)
	}
	f.answers += len(all)
	if len(all) == 0 {
		return nil, errors.New("no answer")
	}
	return all[0], nil
}

// TestCoreIsAskedFirst: a damaged op costs one answer, however many edges hold it. They are asked when the core
// brings no good copy, and before the op counts as unanswered.
func TestCoreIsAskedFirst(t *testing.T) {
	t.Parallel()
	sound := syncfixture.NewHost(t, "edge-1")
	sound.Open(syncfixture.Space, "a")
	op := session.OpKey(syncfixture.Space, sound.Origin(), 1)
	var good []byte
	if err := sound.Disk.View(func(r session.Reader) (err error) {
		good, err = repair.AnswerOp(r, protocol.OpAsk{Space: syncfixture.Space, Origin: sound.Origin(), Seq: 1})
		return err
	}); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		fleet
		onlyCore bool
		want     int // answers
	}{
		"20 edges":               {fleet{core: good, edge: good, edges: 20}, false, 1},
		"200 edges":              {fleet{core: good, edge: good, edges: 200}, false, 1},
		"the core lacks it":      {fleet{edge: good, edges: 20}, false, 20},
		"the core's copy is bad": {fleet{core: good[1:], edge: good, edges: 20}, false, 22},
		"a released core":        {fleet{core: good, released: true}, false, 1},
		"at the only core node":  {fleet{core: good[1:], edge: good, edges: 20}, true, 21},
		"nobody has it":          {fleet{edges: 20}, false, 0},
	} {
		f := &c.fleet
		f.mender = &mender{Host: &syncfixture.Host{Disk: sound.Disk.Clone()}}
		if !f.Disk.Rot(op, rand.New(rand.NewPCG(1, 2))) {
			t.Fatal("no record is damaged")
		}
		r := &repair.Repairer{Host: f, Node: "edge-1", OnlyCore: c.onlyCore}
		r.ReportDamage(&session.CorruptError{Key: op})
		lost := slices.Contains(f.events, "nobody has it")
		if f.answers != c.want || lost != (c.want == 0) || r.Sound(op) == lost {
			t.Errorf("%s: %d answers, want %d; %q", name, f.answers, c.want, f.events)
		}
	}
}

// blocked cannot make a record anew, because of one that is sound by itself.
type blocked struct {
	*mender
	by    []byte
	tries int
}

func (b *blocked) Remake([]byte) (string, error) {
	b.tries++
	return "", &session.CorruptError{Key: b.by, Err: errors.New("it does not lead here")}
}

// TestRepairInVain: what stands in the way is not repaired again and again.
func TestRepairInVain(t *testing.T) {
	t.Parallel()
	m := &mender{Host: syncfixture.NewHost(t, "edge-1")}
	m.Open(syncfixture.Space, "a")
	b := &blocked{mender: m, by: session.OpKey(syncfixture.Space, m.Origin(), 1)}
	r := &repair.Repairer{Host: b, Node: "edge-1"}
	r.ReportDamage(&session.CorruptError{Key: []byte("f/" + syncfixture.Space + "\x00" + string(m.Origin()))})
	if b.tries > 2*repair.MaxTries || len(r.DamagedKeys()) != 1 {
		t.Errorf("%d tries, damaged still %q", b.tries, r.DamagedKeys())
	}
	before := b.tries
	r.RetryAll()
	if b.tries == before {
		t.Error("it is not tried again later")
	}
}

func (m *mender) FetchContents(protocol.ContentsAsk) ([]byte, error) {
	return nil, session.ErrHistoryAway
}

func (m *mender) Wall() uint64 { return 0 }

func TestRepairOf(t *testing.T) {
	t.Parallel()
	f := protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}
	got, err := repair.PlanFor(session.OpKey(f.Space, f.Origin, 0x0100))
	if want := (repair.Plan{Op: &protocol.OpAsk{Feed: f, Seq: 0x0100}}); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("RepairOf an op = %+v, %v, want %+v", got, err, want)
	}
	got, err = repair.PlanFor(append(session.Prefix(syncfixture.Space, "s"), "m"...))
	if want := (repair.Plan{Space: syncfixture.Space, Session: "s"}); err != nil || got != want {
		t.Errorf("RepairOf a session's record = %+v, %v, want %+v", got, err, want)
	}
	for _, key := range []string{"n/origin", "f/shop\x00edge-1~a", "x/12345678\x00shop\x00s"} {
		if got, err := repair.PlanFor([]byte(key)); err != nil || got != (repair.Plan{Remake: true}) {
			t.Errorf("RepairOf(%q) = %+v, %v, want Remake", key, got, err)
		}
	}
	for _, key := range []string{"", "n/commit", "f/shop", "o/shop\x00edge-1~a", "o/shop\x00edge-1~a\x00short",
		"s/shop", "s/shop\x00s", "z/frame/shop\x00edge-1~a\x0012345678", "?/a\x00b\x00c"} {
		if got, err := repair.PlanFor([]byte(key)); !errors.Is(err, repair.ErrNoRepair) {
			t.Errorf("RepairOf(%q) = %+v, %v, want ErrNoRepair", key, got, err)
		}
	}
}

// TestRestoreOp mends an op from another replica's answer, and from nothing else.
func TestRestoreOp(t *testing.T) {
	t.Parallel()
	p, other := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "core-1")
	p.Talk("s", 4)
	f := p.Feed()
	other.MustIngest(p.Frame(f, 1, 9))
	p.Rot(f, 3)
	ask := protocol.OpAsk{Feed: f, Seq: 3}
	answerOf := func(who *syncfixture.Peer, ask protocol.OpAsk) (answer []byte, err error) {
		who.MustView(func(r session.Reader) error {
			answer, err = repair.AnswerOp(r, ask)
			return nil
		})
		return answer, err
	}
	if answer, err := answerOf(p, ask); answer != nil || !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("AnswerOp of a damaged op = %x, %v, want ErrCorrupt", answer, err)
	}
	if answer, err := answerOf(other, protocol.OpAsk{Feed: f, Seq: 6}); answer != nil || err != nil {
		t.Errorf("AnswerOp of an op that is not held = %x, %v, want silence", answer, err)
	}
	sound, err := answerOf(other, ask)
	if err != nil {
		t.Fatal(err)
	}
	wrong, err := answerOf(other, protocol.OpAsk{Feed: f, Seq: 4})
	if err != nil {
		t.Fatal(err)
	}
	damaged := append([]byte{}, sound...)
	damaged[20] ^= 1
	prev, _ := other.Frame(f, 1, 9).ChainAt(2)
	forged := protocol.NewFrame(f, protocol.Head{Seq: 2, Chain: prev}, [][]byte{[]byte("forged")})
	for _, c := range []struct {
		name   string
		answer []byte
		want   error
	}{
		{"another op", wrong, protocol.ErrUnexpected},
		{"more than the op", syncfixture.Encode(t, protocol.Upload{Frame: *other.Frame(f, 2, 2)}), protocol.ErrUnexpected},
		{"a damaged answer", damaged, protocol.ErrChecksum},
		{"another message", syncfixture.Encode(t, ask), protocol.ErrUnexpected},
		{"a forged op", syncfixture.Encode(t, protocol.Upload{Frame: forged}), replica.ErrFork},
		{"the op", sound, nil},
	} {
		err := p.Disk.Update(func(tx session.Tx) error { return repair.RestoreOp(tx, "edge-1", ask, c.answer, false) })
		if !errors.Is(err, c.want) || (err == nil) != (c.want == nil) {
			t.Errorf("RestoreOp from %s = %v, want %v", c.name, err, c.want)
		}
	}
	if got, want := p.Frame(f, 1, 9), other.Frame(f, 1, 9); !reflect.DeepEqual(got, want) {
		t.Error("the feed is not what it was")
	}
}

// TestRebuildSession mends a session, also when its log does not tell its ops.
func TestRebuildSession(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"m", "l"} {
		p := syncfixture.NewPeer(t, "edge-1")
		p.Talk("s", 4)
		p.Talk("t", 1)
		before := p.Digest()
		var key []byte
		p.MustView(func(r session.Reader) error {
			for e, err := range r.Scan(append(session.Prefix(syncfixture.Space, "s"), kind...), nil, false) {
				if err != nil {
					return err
				}
				key = e.Key
			}
			return nil
		})
		if !p.Disk.Rot(key, rand.New(rand.NewPCG(3, 4))) {
			t.Fatalf("no record %q", kind)
		}
		what, err := repair.PlanFor(key)
		if err != nil {
			t.Fatal(err)
		}
		p.MustUpdate(func(tx session.Tx) error { return repair.RebuildSession(tx, what.Space, what.Session) })
		if got := p.Digest(); got.Sum != before.Sum {
			t.Errorf("after damage to %q: digest %x, want %x", key, got.Sum, before.Sum)
		}
	}
}

// TestRepairOfAnOpAndItsSession: where an op and the log of its session are
// damaged both, the op comes back first and then the session.
func TestRepairOfAnOpAndItsSession(t *testing.T) {
	t.Parallel()
	p, other := syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "core-1")
	p.Talk("s", 4)
	other.MustIngest(p.Frame(p.Feed(), 1, 9))
	before := p.Digest()
	slot := append(append(session.Prefix(syncfixture.Space, "s"), 'l'), 0, 0, 0, 0, 0, 0, 0, 4)
	if !p.Disk.Rot(slot, rand.New(rand.NewPCG(3, 4))) {
		t.Fatal("no slot 4")
	}
	p.Rot(p.Feed(), 2)
	rebuild := func() error {
		return p.Disk.Update(func(tx session.Tx) error { return repair.RebuildSession(tx, syncfixture.Space, "s") })
	}
	if err := rebuild(); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("RebuildSession without the op = %v, want ErrCorrupt", err)
	}
	ask := protocol.OpAsk{Feed: p.Feed(), Seq: 2}
	p.MustUpdate(func(tx session.Tx) error {
		return repair.RestoreOp(tx, "edge-1", ask, syncfixture.Encode(t, protocol.Upload{Frame: *other.Frame(p.Feed(), 2, 1)}), false)
	})
	if err := rebuild(); err != nil {
		t.Errorf("RebuildSession = %v", err)
	}
	if got := p.Digest(); got.Sum != before.Sum {
		t.Errorf("digest %x, want %x", got.Sum, before.Sum)
	}
}

// TestRestoreFromAFoldBeyondTheHead checks that such a fold replaces a damaged op only if the core sent the fold,
// the op is another node's, and the history before the fold is the same.
func TestRestoreFromAFoldBeyondTheHead(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewHost(t, "edge-1")
	for _, text := range []string{"a", "b", "c"} {
		p.Open(syncfixture.Space, text)
	}
	ask := protocol.OpAsk{Space: syncfixture.Space, Origin: p.Origin(), Seq: 3}
	var same protocol.Chain
	if err := p.Disk.View(func(r session.Reader) (err error) {
		same, _, err = replica.ChainAt(r, ask.Feed, 1)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if !p.Disk.Rot(session.OpKey(syncfixture.Space, ask.Origin, ask.Seq), rand.New(rand.NewPCG(1, 2))) {
		t.Fatal("no record is damaged")
	}
	for _, c := range []struct {
		name, node string
		fromCore   bool
		before     protocol.Chain
		want       error
	}{
		{"from the core", "edge-2", true, same, nil},
		{"from any node", "edge-2", false, same, replica.ErrFork},
		{"of our own feed", "edge-1", true, same, replica.ErrFork},
		{"of another history", "edge-2", true, protocol.Chain{1}, replica.ErrFork},
	} {
		fold := protocol.Frame{Feed: ask.Feed, From: 2, Folded: 20, Prev: c.before, Last: protocol.Chain{2}}
		var repaired bool
		err := p.Disk.Clone().Update(func(tx session.Tx) (err error) {
			if err = repair.RestoreOp(tx, c.node, ask, syncfixture.Encode(t, protocol.Upload{Frame: fold}), c.fromCore); err == nil {
				repaired, err = repair.NeedsNoFetch(tx, ask)
			}
			return err
		})
		if !errors.Is(err, c.want) || repaired != (c.want == nil) {
			t.Errorf("a fold %s: repaired %v, error %v, want %v", c.name, repaired, err, c.want)
		}
	}
}
