package arbiter_test

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// hub is a core node with slots that never expire. It implements [arbiter.Host].
type hub struct {
	t        *testing.T
	peer     *syncfixture.Peer
	now      uint64
	barred   string
	slots    map[string][]byte
	seqs     map[string]uint64
	reminded map[string]protocol.ClaimAsk // the last reminder of each edge
}

func newHub(t *testing.T) *hub {
	t.Helper()
	return &hub{t: t, peer: syncfixture.NewPeer(t, "core-1"), now: 1000, slots: map[string][]byte{}, seqs: map[string]uint64{},
		reminded: map[string]protocol.ClaimAsk{}}
}

func (h *hub) View(read func(session.Reader) error) error { return h.peer.Disk.View(read) }
func (h *hub) Ready() bool                                { return true }
func (h *hub) Wall() uint64                               { return h.now }
func (h *hub) Barred(edge, _ string) bool                 { return edge == h.barred }
func (h *hub) Remind(edge string, ask protocol.ClaimAsk)  { h.reminded[edge] = ask }

func (h *hub) Slot(subject string, then func([]byte, uint64, error)) {
	then(h.slots[subject], h.seqs[subject], nil)
}

func (h *hub) TakeSlot(subject string, data []byte, expect uint64, then func(bool)) {
	took := h.seqs[subject] == expect
	if took {
		h.slots[subject], h.seqs[subject] = data, expect+1
	}
	then(took)
}

func (h *hub) ask(ask protocol.ClaimAsk) (told *protocol.ClaimTold) {
	arbiter.Arbiter{Host: h, Node: "core-1"}.Decide(ask, func(answer *protocol.ClaimTold, err error) {
		if err != nil {
			h.t.Fatal(err)
		}
		told = answer
	})
	return told
}

// mustWait fails unless the core grants a claim, or with an edge's name, waits for that edge.
func (h *hub) mustWait(ask protocol.ClaimAsk, edge string) {
	h.t.Helper()
	if told := h.ask(ask); told.Waits != edge || (told.Outcome == protocol.ClaimWon) != (edge == "") {
		h.t.Fatalf("claim of %s by %s: told %+v, want it to wait for %q", ask.Key, ask.Node, told, edge)
	}
}

// shop is an edge that names the space in its configuration. It implements [arbiter.EdgeHost].
type shop struct {
	*hub
	name string
	own  *syncfixture.Peer
}

func (h *hub) shop(name string) *shop { return &shop{h, name, syncfixture.NewPeer(h.t, name)} }

func (s *shop) View(read func(session.Reader) error) error { return s.own.Disk.View(read) }
func (s *shop) Update(do func(session.Tx) error) error     { return s.own.Disk.Update(do) }
func (s *shop) Keeps(string) (keeps, named bool)           { return true, true }
func (s *shop) Behind(string) bool                         { return false }
func (s *shop) AwaitAck(string, vclock.Vector) bool        { return true }

func (s *shop) AskClaim(ask protocol.ClaimAsk) *protocol.ClaimTold {
	ask.Node = s.name
	return s.ask(ask)
}

func (s *shop) settle(writes bool) {
	s.t.Helper()
	if _, err := (arbiter.Edge{Host: s, Node: s.name}).Settle(syncfixture.Space, writes, false); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) consent() {
	s.t.Helper()
	if err := (arbiter.Edge{Host: s, Node: s.name}).Consent(s.reminded[s.name]); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) mustDecide(ask protocol.ClaimAsk, want bool) {
	s.t.Helper()
	err := s.View(func(r session.Reader) error {
		got, err := arbiter.DecidesAlone(r, s.name, ask)
		if got != want {
			s.t.Errorf("%s decides %s alone: %v, want %v", s.name, ask.Key, got, want)
		}
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

func claimOf(node, key string) protocol.ClaimAsk {
	return protocol.ClaimAsk{Node: node, Space: syncfixture.Space, Session: "a", Key: key, By: "agent-" + node, Strict: true}
}

func TestCoreNeedsTheConsentOfTheOwner(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	till, reader := core.shop("till"), core.shop("reader")
	till.settle(true)
	reader.settle(false)
	till.mustDecide(claimOf("till", "k"), true)
	reader.mustDecide(claimOf("reader", "k"), false)
	core.mustWait(claimOf("till", "own"), "")

	core.mustWait(claimOf("core-1", "k"), "till")
	till.consent()
	core.mustWait(claimOf("core-1", "k"), "")
	till.mustDecide(claimOf("till", "k"), false)
	till.mustDecide(claimOf("till", "other"), true)

	till.own.Must("a", session.OpenSession{})
	taken := till.own.Must("a", session.ClaimTool{Tool: "pay", By: "cashier"}).Tool.Key
	core.mustWait(claimOf("core-1", taken), "till")
	till.consent()
	core.mustWait(claimOf("core-1", taken), "till")

	lenient := claimOf("core-1", "lenient")
	lenient.Strict = false
	core.mustWait(lenient, "")
	core.barred = "till"
	core.mustWait(claimOf("core-1", "after the revocation"), "")
}

func TestAuthorOfAnOfflineCallComesBeforeTheOwner(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	till, guest := core.shop("till"), core.shop("guest")
	till.settle(true)
	call := claimOf("till", "m:0")
	call.Author = "guest"
	till.mustDecide(call, false)
	guest.mustDecide(call, true)
	core.mustWait(call, "guest")
	guest.consent()
	core.mustWait(call, "")
	guest.mustDecide(call, false)
}

func TestSecondWriterSharesTheSpace(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	first, second := core.shop("first"), core.shop("second")
	first.settle(true)
	second.settle(true)
	first.mustDecide(claimOf("first", "k"), true) // it has not heard of the second edge
	core.mustWait(claimOf("second", "k"), "first")

	first.settle(true)
	second.settle(true)
	first.mustDecide(claimOf("first", "k"), false)
	second.mustDecide(claimOf("second", "k"), false)
	core.mustWait(claimOf("second", "k"), "")

	core.now += uint64((arbiter.SlotAge + time.Hour).Milliseconds()) // the second edge is gone
	first.settle(true)
	first.mustDecide(claimOf("first", "other"), true)
}

func TestCoreWaitsForTheOpsOfAFormerOwner(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	first, second := core.shop("first"), core.shop("second")
	first.own.Must("a", session.OpenSession{})
	first.settle(true)
	second.settle(true)
	first.settle(true)
	first.mustDecide(claimOf("first", "k"), false)
	core.mustWait(claimOf("second", "k"), "first")
}

func TestSpaceGoesToTheEdgeThatWritesIt(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	reader, till := core.shop("reader"), core.shop("till")
	reader.settle(false)
	till.settle(true)
	reader.settle(false)
	till.settle(true)
	reader.mustDecide(claimOf("reader", "k"), false)
	till.mustDecide(claimOf("till", "k"), true)

	if err := till.Update(arbiter.DisownAll); err != nil {
		t.Fatal(err)
	}
	till.mustDecide(claimOf("till", "k"), false)
}

func TestNewOwnerWaitsForEarlierGrants(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	core.mustWait(claimOf("core-1", "k"), "")
	till := core.shop("till")
	till.settle(true)
	till.mustDecide(claimOf("till", "k"), false)
	core.now += uint64((arbiter.SlotAge + time.Hour).Milliseconds())
	till.settle(true)
	till.mustDecide(claimOf("till", "other"), true)
}
