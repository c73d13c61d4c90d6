package loop

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
)

// mender is a store whose repairs are listed. Another node answers, or nobody.
type mender struct {
	*stub
	other  *stub
	events []string
	later  func() // a commit that is under way
}

func (m *mender) Update(do func(session.Tx) error, then func(error)) {
	err := m.disk.Update(do)
	m.later = func() {
		m.events = append(m.events, "commit")
		then(err)
	}
}

func (m *mender) Remake(_ []byte, then func(string, error)) { then(shop, nil) }

func (m *mender) Fetch(ask protocol.OpAsk, then func([]byte, error)) {
	if m.other == nil {
		then(nil, errors.New("no answer"))
		return
	}
	var answer []byte
	then(answer, m.other.disk.View(func(r session.Reader) (err error) {
		answer, err = drive.AnswerOp(r, ask)
		return err
	}))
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
	m := &mender{stub: newStub(t, "edge-1")}
	m.write(shop, "a")
	sound := &stub{disk: m.disk.Clone()}
	op := session.OpKey(shop, m.Origin(), 1)
	if !m.disk.Rot(op, rand.New(rand.NewPCG(1, 2))) {
		t.Fatal("no record is damaged")
	}
	r := &Repairs{Host: m, Node: "edge-1"}
	happens := func(do func(), want ...string) {
		t.Helper()
		m.events, m.later = nil, func() {}
		do()
		if m.later(); !slices.Equal(m.events, want) {
			t.Errorf("got %q, want %q", m.events, want)
		}
	}
	happens(func() { r.Met(&session.CorruptError{Key: op}) }, "nobody has it", "mended: false")
	m.other = sound
	happens(r.Tick, "commit", "1 feeds touched", "mended: true")
	head := []byte("f/" + shop + "\x00" + string(m.Origin()))
	happens(func() { r.Met(&session.CorruptError{Key: head}) }, "1 feeds touched", "mended: true")
	for i := range maxDamaged {
		r.Met(&session.CorruptError{Key: fmt.Appendf(nil, "z/frame/%d", i)}) // nobody can mend those
	}
	happens(func() { r.Met(&session.CorruptError{Key: head}) }, "1 feeds touched", "mended: true")
}

// TestMended: what a client asks for waits until the damaged record is repaired, and is refused if that fails.
func TestMended(t *testing.T) {
	t.Parallel()
	m := &mender{stub: newStub(t, "edge-1"), later: func() {}}
	m.write(shop, "a")
	sound := &stub{disk: m.disk.Clone()}
	op := session.OpKey(shop, m.Origin(), 1)
	if !m.disk.Rot(op, rand.New(rand.NewPCG(1, 2))) {
		t.Fatal("no record is damaged")
	}
	r := &Repairs{Host: m, Node: "edge-1"}
	reads, errs := 0, []error{}
	read := func() {
		Mended(func(then func(error)) {
			reads++
			then(m.disk.View(func(v session.Reader) error {
				_, err := v.Get(op)
				return err
			}))
		}, r.Mend, func(err error) { errs = append(errs, err) })
	}
	read()
	if reads != 2 || len(errs) != 1 || !errors.Is(errs[0], session.ErrCorrupt) {
		t.Fatalf("nobody has the op: %d reads, answers %v, want 2 and ErrCorrupt", reads, errs)
	}
	m.other, reads, errs = sound, 0, nil
	if read(); len(errs) != 0 {
		t.Fatalf("answer %v before the repair", errs)
	}
	if m.later(); reads != 2 || !slices.Equal(errs, []error{nil}) {
		t.Fatalf("after the repair: %d reads, answers %v, want 2 and no error", reads, errs)
	}
}

// TestRepairsInTheWay: what is made again from a damaged op is repaired after that op, in one try.
func TestRepairsInTheWay(t *testing.T) {
	t.Parallel()
	m := &mender{stub: newStub(t, "edge-1")}
	m.write(shop, "a")
	m.other = &stub{disk: m.disk.Clone()}
	head := []byte("s/" + shop + "\x00a\x00m")
	for _, key := range [][]byte{head, session.OpKey(shop, m.Origin(), 1)} {
		if !m.disk.Rot(key, rand.New(rand.NewPCG(1, 2))) {
			t.Fatalf("record %q is not damaged", key)
		}
	}
	r := &Repairs{Host: m, Node: "edge-1"}
	done := false
	m.later = func() {}
	r.Mend(&session.CorruptError{Key: head}, func() { done = true })
	for range 3 { // commits: the session in vain, the op, the session
		m.later()
	}
	if !done || !r.sound(head) || len(r.Open()) != 0 {
		t.Errorf("done %v, session sound %v, damaged still %q", done, r.sound(head), r.Open())
	}
}

// blocked cannot make a record anew, because of one that is sound by itself.
type blocked struct {
	*mender
	by    []byte
	tries int
}

func (b *blocked) Remake(_ []byte, then func(string, error)) {
	b.tries++
	then("", &session.CorruptError{Key: b.by, Err: errors.New("it does not lead here")})
}

// TestRepairInVain: what stands in the way is not repaired again and again.
func TestRepairInVain(t *testing.T) {
	t.Parallel()
	m := &mender{stub: newStub(t, "edge-1")}
	m.write(shop, "a")
	b := &blocked{mender: m, by: session.OpKey(shop, m.Origin(), 1)}
	r := &Repairs{Host: b, Node: "edge-1"}
	r.Met(&session.CorruptError{Key: []byte("f/" + shop + "\x00" + string(m.Origin()))})
	if b.tries > 2*maxTries || len(r.Open()) != 1 {
		t.Errorf("%d tries, damaged still %q", b.tries, r.Open())
	}
	before := b.tries
	if r.Tick(); b.tries == before {
		t.Error("it is not tried again later")
	}
}

func (m *mender) FetchContents(_ protocol.ContentsAsk, then func([]byte, error)) {
	then(nil, session.ErrHistoryAway)
}

func (m *mender) Wall() uint64 { return 0 }
