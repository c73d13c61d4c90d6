package arbiter_test

import (
	"maps"
	"slices"
	"strconv"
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
	writers  []string // by their certificates; nil in a cluster without certificates
	stated   []byte
	onTake   func() // runs once, before the next slot of a call is taken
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

func (h *hub) Certified(string) bool         { return h.writers != nil }
func (h *hub) Writers(string) []string       { return h.writers }
func (h *hub) Stated(string) ([]byte, error) { return h.stated, nil }

func (h *hub) State(_ string, _ uint64, statement []byte, then func(error)) {
	h.stated = statement
	then(nil)
}

func (h *hub) EachSlot(visit func(string, []byte), then func(error)) {
	for _, subject := range slices.Sorted(maps.Keys(h.slots)) {
		if !arbiter.IsSpaceSlot(subject) {
			visit(subject, h.slots[subject])
		}
	}
	then(nil)
}

func (h *hub) loseStreams() {
	clear(h.slots)
	clear(h.seqs)
}

func (h *hub) handOver(from, keeper string) {
	h.ask(protocol.ClaimAsk{Kind: protocol.AskHandOver, Node: "core-1", Space: syncfixture.Space, Author: from, Keeper: keeper})
}

func (h *hub) Slot(subject string, then func([]byte, uint64, error)) {
	then(h.slots[subject], h.seqs[subject], nil)
}

func (h *hub) TakeSlot(subject string, data []byte, expect uint64, then func(bool)) {
	if do := h.onTake; do != nil && !arbiter.IsSpaceSlot(subject) {
		h.onTake = nil
		do()
	}
	took := h.seqs[subject] == expect
	if took {
		h.slots[subject], h.seqs[subject] = data, expect+1
	}
	then(took)
}

func (h *hub) ask(ask protocol.ClaimAsk) (told *protocol.ClaimTold) {
	h.now++
	ask.At = h.now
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

// shop is an edge that writes the space by name. It implements [arbiter.EdgeHost].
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

func (s *shop) Pause(time.Duration) {}

func (s *shop) AskClaim(ask protocol.ClaimAsk) *protocol.ClaimTold {
	ask.Node = s.name
	return s.ask(ask)
}

func (s *shop) settle(want arbiter.Settled) {
	s.t.Helper()
	if got, err := (arbiter.Edge{Host: s, Node: s.name}).Settle(syncfixture.Space, false); got != want || err != nil {
		s.t.Fatalf("%s settles its space: outcome %d, %v, want %d", s.name, got, err, want)
	}
}

func (s *shop) consent() {
	s.t.Helper()
	if err := (arbiter.Edge{Host: s, Node: s.name}).Consent(s.reminded[s.name]); err != nil {
		s.t.Fatal(err)
	}
}

// mustDecide judges a claim that names no stored call.
func (s *shop) mustDecide(ask protocol.ClaimAsk, want bool) {
	s.t.Helper()
	s.mustDecideCall(ask, arbiter.Call{}, want)
}

func (s *shop) mustDecideCall(ask protocol.ClaimAsk, call arbiter.Call, want bool) {
	s.t.Helper()
	err := s.View(func(r session.Reader) error {
		got, err := arbiter.DecidesAlone(r, s.name, ask, call)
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

// storedCall returns a node's claim of a stored call that an edge decides, or the core if edge is empty.
func storedCall(node, edge string) (protocol.ClaimAsk, arbiter.Call) {
	ask := claimOf(node, session.CallName("of-"+edge, 0))
	call := arbiter.Call{Stored: true, Edge: edge, Written: 1000}
	call.Describe(&ask)
	return ask, call
}

func TestCoreNeedsTheConsentOfTheOwner(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	core.writers = []string{"till"}
	till, office := core.shop("till"), core.shop("office")
	office.settle(arbiter.Foreign)
	till.settle(arbiter.Owned)
	office.settle(arbiter.Foreign)
	till.mustDecide(claimOf("till", "k"), true)
	office.mustDecide(claimOf("office", "k"), false)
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

func TestStoredCallNamesItsDecider(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	till, guest := core.shop("till"), core.shop("guest")
	till.settle(arbiter.Owned)

	ask, call := storedCall("core-1", "")
	till.mustDecideCall(ask, call, false)
	core.mustWait(ask, "")

	ask, call = storedCall("till", "guest")
	till.mustDecideCall(ask, call, false)
	till.mustDecide(ask, false) // its message is gone here
	guest.mustDecideCall(ask, call, true)
	core.mustWait(ask, "guest")
	guest.consent()
	core.mustWait(ask, "")
	guest.mustDecideCall(ask, call, false)
}

// Other nodes may ask for a takeover, or for a graph's past call, without knowing the author. They ask the owner.
func TestOnlyAnOwnerDecidesTheLaterClaimsOfItsCall(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	till, guest := core.shop("till"), core.shop("guest")
	till.settle(arbiter.Owned)
	for _, s := range []*shop{till, guest} {
		ask, call := storedCall(s.name, s.name)
		call.Past = true
		s.mustDecideCall(ask, call, s == till)
		ask.Over, call.Past = "till~a.1", false
		s.mustDecideCall(ask, call, s == till)
	}
}

func TestSecondEdgeSharesTheSpace(t *testing.T) {
	t.Parallel()
	for _, certified := range []bool{false, true} {
		core := newHub(t)
		first, second := core.shop("first"), core.shop("second")
		certify := func(writers ...string) {
			if certified {
				core.writers = writers
			}
		}
		certify("first")
		first.settle(arbiter.Owned)
		certify("first", "second")
		second.settle(arbiter.Awaited)
		first.mustDecide(claimOf("first", "k"), true) // it has not heard of the second edge
		core.mustWait(claimOf("second", "k"), "first")

		first.settle(arbiter.Foreign)
		second.settle(arbiter.Foreign)
		first.mustDecide(claimOf("first", "k"), false)
		second.mustDecide(claimOf("second", "k"), false)
		core.mustWait(claimOf("second", "k"), "")

		certify("first")
		core.now += uint64((arbiter.SlotAge + time.Hour).Milliseconds()) // the second edge is gone
		delete(core.slots, arbiter.ClaimSlot(claimOf("second", "k")))
		first.settle(arbiter.Owned)
		first.mustDecide(claimOf("first", "other"), true)
		if err := first.Update(arbiter.DisownAll); err != nil {
			t.Fatal(err)
		}
		first.mustDecide(claimOf("first", "other"), false)
	}
}

func TestCoreWaitsForTheOpsOfAFormerOwner(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	first, second := core.shop("first"), core.shop("second")
	first.own.Must("a", session.OpenSession{})
	first.settle(arbiter.Owned)
	second.settle(arbiter.Awaited)
	first.settle(arbiter.Foreign)
	first.mustDecide(claimOf("first", "k"), false)
	core.mustWait(claimOf("second", "k"), "first")
	own, _ := storedCall("second", "")
	core.mustWait(own, "")
	core.peer.TakeAll(first.own)
	core.mustWait(claimOf("second", "k"), "")
}

func TestOwnerOutlastsTheStreams(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	core.shop("till").settle(arbiter.Owned)
	core.loseStreams()
	core.mustWait(claimOf("core-1", "k"), "till")
	core.shop("spare").settle(arbiter.Awaited)
}

func TestNewOwnerWaitsForEarlierGrants(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	till, office := core.shop("till"), core.shop("office")
	office.own.Must("a", session.OpenSession{})
	granted := claimOf("office", office.own.Must("a", session.ClaimTool{Tool: "pay", By: "agent-office"}).Tool.Key)
	core.mustWait(granted, "")
	till.settle(arbiter.Arriving)
	core.peer.TakeAll(office.own)
	till.settle(arbiter.Arriving)
	till.mustDecide(granted, false)
	till.own.TakeAll(office.own)
	till.settle(arbiter.Owned)
}

func TestGrantDoesNotCrossANewOwner(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	till := core.shop("till")
	core.onTake = func() { till.settle(arbiter.Owned) }
	core.mustWait(claimOf("core-1", "k"), "till")
}

func TestLateGiveUpDoesNotEndALaterOwnership(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	till := core.shop("till")
	till.settle(arbiter.Owned)
	late := protocol.ClaimAsk{Kind: protocol.AskGiveUp, Space: syncfixture.Space, Over: strconv.FormatUint(core.now, 10)}
	if err := till.Update(arbiter.DisownAll); err != nil {
		t.Fatal(err)
	}
	till.settle(arbiter.Owned)
	till.AskClaim(late)
	core.mustWait(claimOf("core-1", "k"), "till")
}

func TestOperatorHandsOver(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	spare, till := core.shop("spare"), core.shop("till")
	core.writers = []string{"spare"}
	spare.settle(arbiter.Owned)
	core.writers = []string{"spare", "till"}
	core.handOver("", "till")
	till.settle(arbiter.Awaited) // naming a keeper takes nothing from the owner
	old, _ := storedCall("till", "spare")
	core.mustWait(old, "spare")

	core.handOver("spare", "")
	core.loseStreams()
	core.mustWait(old, "")
	till.settle(arbiter.Owned)
	spare.settle(arbiter.Foreign)
	till.settle(arbiter.Owned)
	later := old
	later.Key, later.Written = session.CallName("later", 0), core.now
	core.mustWait(later, "spare")
}

// Shim for 0.8.0: its owner decides all calls that name no author, and keeps the space beside a second edge.
func TestOwnerOfTheLastRelease(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	core.writers = []string{"spare", "till"}
	core.slots[arbiter.SpaceSlot(syncfixture.Space)] = []byte(`{"owner":"till","since":5,"writers":[{"node":"till","at":5}]}`)
	till := core.shop("till")
	till.own.MustUpdate(func(tx session.Tx) error { return tx.Put([]byte("n/owned/"+syncfixture.Space), []byte{1}) })
	till.own.Must("a", session.OpenSession{})
	ask, _ := storedCall("core-1", "")
	core.mustWait(ask, "till")
	if told := till.AskClaim(protocol.ClaimAsk{Kind: protocol.AskAsWriter, Space: syncfixture.Space}); told.Space != protocol.SpaceYours {
		t.Fatalf("the old edge is told %+v, want it to keep the space", told)
	}
	core.shop("spare").settle(arbiter.Foreign)
	core.loseStreams()
	core.mustWait(ask, "till")

	till.settle(arbiter.Owned) // it is upgraded
	core.mustWait(ask, "till")
	core.peer.TakeAll(till.own)
	core.mustWait(ask, "")
	core.mustWait(claimOf("core-1", "k"), "till")
}

func TestOwnerConsentsToTheLocksOfOthers(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	till := core.shop("till")
	till.settle(arbiter.Owned)
	mustLock := func(want bool) {
		t.Helper()
		till.own.MustView(func(r session.Reader) error {
			got, err := arbiter.DecidesLocks(r, syncfixture.Space, core.now)
			if got != want {
				t.Errorf("the till takes locks alone: %t, want %t", got, want)
			}
			return err
		})
	}
	step := func(step protocol.LockStep) (ask protocol.ClaimAsk) {
		ask = claimOf("core-1", "redis:k")
		core.peer.MustView(func(r session.Reader) error {
			version, err := session.Vector(r, ask.Space, ask.Session)
			ask.Kind, ask.Lock = protocol.AskLock, protocol.LockAsk{Step: step, Version: version.String()}
			return err
		})
		return ask
	}
	mustBeRefused := func(s protocol.LockStep) {
		t.Helper()
		core.mustWait(step(s), "till")
		till.consent()
		core.mustWait(step(s), "till")
	}
	mustBeGranted := func(s protocol.LockStep) {
		t.Helper()
		core.mustWait(step(s), "till")
		till.consent()
		core.mustWait(step(s), "")
	}
	mustLock(true)
	till.own.Must("a", session.OpenSession{})
	mustBeRefused(protocol.LockReserve) // the asker lacks a write of the till
	mustLock(false)
	core.peer.TakeAll(till.own)
	mustBeGranted(protocol.LockReserve)
	core.peer.Must("a", syncfixture.Say("set"))
	mustBeRefused(protocol.LockConfirm) // the till lacks the asker's write
	till.own.TakeAll(core.peer)
	mustBeGranted(protocol.LockConfirm)

	core.now += uint64(time.Minute.Milliseconds())
	mustLock(true)
	core.peer.Must("a", syncfixture.Say("set"))
	till.own.Must("a", syncfixture.Say("set"))
	till.own.TakeAll(core.peer)
	mustBeRefused(protocol.LockRenew) // the till may have taken the lock meanwhile

	waits := step(protocol.LockCancel)
	waits.Lock.Waits = true
	core.ask(waits)
	till.consent()
	mustLock(false)
}

func TestGrantOfAnAbsentEdgeIsRenewed(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	van := core.shop("van")
	van.own.Must("a", session.OpenSession{})
	granted := claimOf("van", van.own.Must("a", session.ClaimTool{Tool: "pay", By: "agent-van"}).Tool.Key)
	core.mustWait(granted, "")
	mustRenew := func(away, want bool) {
		t.Helper()
		before := core.seqs[arbiter.ClaimSlot(granted)]
		arbiter.Arbiter{Host: core}.RenewGrants(func(string) bool { return away }, func(err error) {
			if got := core.seqs[arbiter.ClaimSlot(granted)] > before; got != want || err != nil {
				t.Errorf("the slot is renewed: %t, %v, want %t", got, err, want)
			}
		})
	}
	mustRenew(true, true)
	mustRenew(false, false)
	core.peer.TakeAll(van.own)
	mustRenew(true, false)
}

func TestNextOwnerWaitsForAGrantOfTheLastOwnership(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	till, spare := core.shop("till"), core.shop("spare")
	core.writers = []string{"till"}
	till.settle(arbiter.Owned)
	core.mustWait(claimOf("office", "k"), "till")
	till.consent()
	core.mustWait(claimOf("office", "k"), "")
	core.writers = []string{"spare"}
	till.settle(arbiter.Foreign)
	core.now += uint64((2 * arbiter.SlotAge).Milliseconds()) // the office is away, and its slot was renewed
	spare.settle(arbiter.Arriving)
}

func TestStoredStatementReachesOtherCoreNodes(t *testing.T) {
	t.Parallel()
	core := newHub(t)
	core.shop("till").settle(arbiter.Owned)
	core.peer.MustUpdate(func(tx session.Tx) error { return arbiter.StoreStatement(tx, syncfixture.Space, core.now, core.stated) })
	core.loseStreams()
	arbiter.Arbiter{Host: core}.Restate(func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	})
	core.stated = nil
	core.mustWait(claimOf("core-2", "k"), "till")
}
