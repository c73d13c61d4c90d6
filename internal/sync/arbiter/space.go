package arbiter

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

const (
	// SettleEvery is how often a connected edge asks the core again whose a space is.
	SettleEvery = time.Hour
	// SlotAge is how long the claim stream keeps a slot. By then the claim has reached all core stores,
	// or [Arbiter.RenewGrants] has written the slot again.
	SlotAge = 24 * time.Hour
	// refreshAfter is the age at which a [NodeEvent] is written again. It keeps most questions from writing to the slot.
	refreshAfter = SettleEvery / 2
)

const spaceSlotPrefix = "cw.owner."

// SpaceSlots takes the slots of all spaces. Unlike the slots of calls, they never expire.
const SpaceSlots = spaceSlotPrefix + ">"

// SpaceSlot is the subject of the slot that holds a space's [Space].
func SpaceSlot(space string) string { return spaceSlotPrefix + protocol.Token(space) }

// IsSpaceSlot reports whether a subject is a [SpaceSlot].
func IsSpaceSlot(subject string) bool { return strings.HasPrefix(subject, spaceSlotPrefix) }

// Statement says who decides in a space. It outlasts the streams; see [Host.State]. Times are in milliseconds since 1970.
type Statement struct {
	Turn   uint64 `json:"turn,omitempty"`   // the highest one counts
	Owner  string `json:"owner,omitempty"`  // the edge that may decide without the core; empty if none may
	Keeper string `json:"keeper,omitempty"` // the edge that is to be the owner, even if others write the space by name
	// Handed has the edges whose calls an operator has handed to the core, each with the time of that.
	Handed []NodeEvent `json:"handed,omitempty"`
	// Shim for 0.8.0: an owner of that release also decides the stored calls whose ops name no decider. Upgraded says
	// that the owner no longer does.
	Upgraded bool `json:"upgraded,omitempty"`
}

// blankTurn is the turn of a space about which nothing has been stated.
const blankTurn = 1

// ParseStatement reads what [Host.State] was given. Nil is the statement that the core decides.
func ParseStatement(data []byte) (Statement, error) {
	s := Statement{Turn: blankTurn}
	if data == nil {
		return s, nil
	}
	err := json.Unmarshal(data, &s)
	return s, err
}

// DeciderOf returns the edge that may decide a claim without the core, or "". It does not know of revocations.
func (s Statement) DeciderOf(ask protocol.ClaimAsk) string {
	switch {
	case ask.Author != "" && s.handedAt(ask.Author) > ask.Written:
		return ""
	case ask.Author != "":
		return ask.Author
	case ask.CoreCall && s.Upgraded:
		return ""
	}
	return s.Owner
}

func (s Statement) handedAt(edge string) uint64 {
	if i := slices.IndexFunc(s.Handed, func(h NodeEvent) bool { return h.Node == edge }); i >= 0 {
		return s.Handed[i].At
	}
	return 0
}

func (s Statement) equal(t Statement) bool {
	return s.Owner == t.Owner && s.Keeper == t.Keeper && s.Upgraded == t.Upgraded && slices.Equal(s.Handed, t.Handed)
}

// Space is what the slot of a space holds, as JSON. The core nodes change a [Statement] only there, one at a time.
type Space struct {
	Statement
	Since uint64 `json:"since,omitempty"` // when the owner last asked for the space without having it; see [ownershipTerm]
	// Writers are edges without a certificate that name the space. Two are enough to show each that it is not the only one.
	Writers []NodeEvent `json:"writers,omitempty"`
	// Claimed is the last grant that the next owner does not know of. Its node is empty if several nodes may have got such grants.
	Claimed NodeEvent `json:"claimed,omitzero"`
	// Former is the edge that gave the space up last, and FormerHeads is its [protocol.ClaimAsk].Heads.
	Former      NodeEvent `json:"former,omitzero"`
	FormerHeads string    `json:"former_heads,omitempty"`
	// Ended has the edges that have handed their calls to the core at the end of a visit.
	Ended []EndedVisit `json:"ended,omitempty"`
	// Shim for 0.8.0: FormerUpgraded is the [Statement].Upgraded that Former had.
	FormerUpgraded bool `json:"former_upgraded,omitempty"`
}

// NodeEvent says when a node did something.
type NodeEvent struct {
	Node string `json:"node,omitempty"`
	At   uint64 `json:"at,omitempty"`
}

func (s NodeEvent) within(age time.Duration, now uint64) bool {
	return s.At != 0 && now < s.At+uint64(age.Milliseconds())
}

// readSpace combines what the slot of a space holds with the last statement. same reports whether the slot may stay as it is.
func (a Arbiter) readSpace(space string, slot []byte) (s Space, same bool, _ error) {
	stated, err := a.stated(space)
	if err == nil && slot != nil {
		err = json.Unmarshal(slot, &s)
	}
	switch {
	case err != nil:
		return s, false, fmt.Errorf("owner of space %s: %w", space, err)
	case s.Turn >= stated.Turn:
		return s, true, nil
	case slot == nil || s.Turn != 0: // the streams are new, or another region was the home meanwhile
		s.Statement = stated
		return s, false, nil
	case s.Owner == stated.Owner: // Shim for 0.8.0: its core nodes write the slot without a turn.
		s.Statement = stated
		return s, true, nil
	}
	// Shim for 0.8.0: the owner that it has chosen keeps the space, unless a second edge was about to take that right away.
	s.Turn, s.Handed = max(a.Host.Wall(), stated.Turn+1), stated.Handed
	contested := slices.ContainsFunc(s.Writers, func(w NodeEvent) bool { return w.Node != s.Owner })
	if !contested && !slices.Equal(a.Host.Writers(space), []string{s.Owner}) {
		s.Keeper = s.Owner
	}
	return s, false, nil
}

func (a Arbiter) stated(space string) (Statement, error) {
	data, err := a.Host.Stated(space)
	if err != nil {
		return Statement{}, err
	}
	return ParseStatement(data)
}

// changeSpace reads the record of a space, has change edit it, and stores it if it differs. change may run more than once.
func (a Arbiter) changeSpace(space string, tries int, change func(*Space), then func(Space, error)) {
	subject := SpaceSlot(space)
	if tries == 0 {
		then(Space{}, fmt.Errorf("slot %s is taken again and again", subject))
		return
	}
	a.Host.Slot(subject, func(stored []byte, seq uint64, err error) {
		var before Space
		same := false
		if err == nil {
			before, same, err = a.readSpace(space, stored)
		}
		if err != nil {
			then(before, err)
			return
		}
		s := before
		s.Writers, s.Handed = slices.Clone(s.Writers), slices.Clone(s.Handed)
		a.prune(space, &s)
		change(&s)
		if !s.equal(before.Statement) {
			s.Turn = max(a.Host.Wall(), s.Turn+1)
		}
		next, err := json.Marshal(s)
		if err != nil || same && s.sameAs(before) {
			then(s, err)
			return
		}
		a.Host.TakeSlot(subject, next, seq, func(took bool) {
			if !took {
				a.changeSpace(space, tries-1, change, then)
				return
			}
			then(s, nil)
		})
	})
}

func (s *Space) sameAs(t Space) bool {
	return s.Turn == t.Turn && s.Since == t.Since && slices.Equal(s.Writers, t.Writers) && s.Claimed == t.Claimed &&
		s.Former == t.Former && s.FormerHeads == t.FormerHeads && slices.Equal(s.Ended, t.Ended)
}

// prune drops the edges that may no longer write the space, and what is too old to count.
func (a Arbiter) prune(space string, s *Space) {
	now := a.Host.Wall()
	if s.Owner != "" && a.Host.Barred(s.Owner, space) {
		s.dropOwner(now)
	}
	if s.Keeper != "" && a.Host.Barred(s.Keeper, space) {
		s.Keeper = ""
	}
	s.Writers = slices.DeleteFunc(s.Writers, func(w NodeEvent) bool { return !w.within(SlotAge, now) || a.Host.Certified(w.Node) })
	if !s.Former.within(SlotAge, now) {
		s.Former, s.FormerHeads = NodeEvent{}, ""
	}
}

// dropOwner leaves the space to the core. The next owner knows nothing of the grants to which this one has consented.
func (s *Space) dropOwner(now uint64) {
	s.Owner, s.Since, s.Upgraded, s.Claimed = "", 0, false, NodeEvent{At: now}
}

// entitled returns the edge that is to own the space, or "". certified is [Host.Writers].
func (s *Space) entitled(certified []string) string {
	switch {
	case s.Keeper != "":
		return s.Keeper
	case len(certified)+len(s.Writers) != 1:
		return ""
	case len(certified) == 1:
		return certified[0]
	}
	return s.Writers[0].Node
}

// answerEdge changes the record for an edge's question about the space, and returns the answer.
func (s *Space) answerEdge(ask protocol.ClaimAsk, entitled string, now uint64) *protocol.ClaimTold {
	told := &protocol.ClaimTold{Outcome: protocol.ClaimRegional, Space: protocol.SpaceNotYours}
	// Shim for 0.8.0: its edges cannot find out whether they have the claims that the core has granted, so they wait a day.
	blind := ask.Standing == protocol.StandingUnknown && s.grantedBeside(ask.Node) && s.Claimed.within(SlotAge+refreshAfter, now)
	wants := ask.Kind == protocol.AskAsWriter || ask.Standing == protocol.StandingHolds
	if s.Owner == "" && entitled == ask.Node && wants && !blind {
		s.Owner, s.Since, s.Upgraded = ask.Node, ask.At, ask.Standing != protocol.StandingUnknown
	}
	if s.Owner != ask.Node {
		if s.Owner != entitled && s.Owner != "" {
			told.Space, told.Waits = 0, s.Owner
		}
		return told
	}

	if ask.Standing == protocol.StandingLacks {
		s.Since = max(s.Since, ask.At) // a give-up that is still on its way must not end what this answer begins
	}
	if ask.Standing == protocol.StandingHolds && !s.Upgraded {
		s.Upgraded = true
		s.Former, s.FormerHeads, s.FormerUpgraded = NodeEvent{ask.Node, now}, ask.Heads, false
	}
	told.At = s.Since
	switch {
	case entitled != ask.Node:
		told.Space = protocol.SpaceContested
	case ask.Standing == protocol.StandingLacks && !s.Upgraded: // Shim for 0.8.0: a give-up brings the heads that the core needs.
		told.Space = protocol.SpaceContested
	case blind:
		told.Space = protocol.SpaceReserved
	default:
		told.Space = protocol.SpaceYours
	}
	return told
}

// giveUp changes the record for an edge that no longer decides in the space, and returns the answer.
func (s *Space) giveUp(ask protocol.ClaimAsk, entitled string, now uint64) *protocol.ClaimTold {
	told := &protocol.ClaimTold{Outcome: protocol.ClaimRegional, Space: protocol.SpaceNotYours}
	switch {
	case s.Owner != ask.Node:
	case ask.Over != ownershipTerm(s.Since): // a late copy must not end a later ownership
		told.Space = protocol.SpaceContested
	default:
		s.Former, s.FormerHeads, s.FormerUpgraded = NodeEvent{ask.Node, now}, ask.Heads, s.Upgraded
		s.dropOwner(now)
		told.Waits = entitled // it is reminded to take the space
	}
	return told
}

// handOver carries out a [protocol.AskHandOver].
func (s *Space) handOver(ask protocol.ClaimAsk, now uint64) {
	from := ask.Author
	if ask.Keeper != "" || from == "" || from == s.Keeper {
		s.Keeper = ask.Keeper
	}
	if from == "" || s.handedAt(from) >= ask.At { // each core node gets the question
		return
	}
	s.Handed = slices.DeleteFunc(s.Handed, func(h NodeEvent) bool { return h.Node == from })
	s.Handed = append(s.Handed, NodeEvent{from, ask.At})
	if s.Owner == from {
		s.dropOwner(now)
	}
	if s.Former.Node == from {
		s.Former, s.FormerHeads = NodeEvent{}, ""
	}
}

// ownershipTerm names one ownership by the time at which it began.
func ownershipTerm(since uint64) string { return strconv.FormatUint(since, 10) }

// noteWriter notes that an edge without a certificate names the space.
func (s *Space) noteWriter(edge string, now uint64) {
	at := slices.IndexFunc(s.Writers, func(w NodeEvent) bool { return w.Node == edge })
	if at < 0 && len(s.Writers) < 2 {
		s.Writers = append(s.Writers, NodeEvent{edge, now})
		return
	}
	if at < 0 {
		at = slices.IndexFunc(s.Writers, func(w NodeEvent) bool { return !w.within(2*SettleEvery, now) })
	}
	if at >= 0 && !s.Writers[at].within(refreshAfter, now) {
		s.Writers[at] = NodeEvent{edge, now}
	}
}

// noteGrant notes that a node may get a grant while the space has no owner. The next owner must wait for that claim.
func (s *Space) noteGrant(node string, now uint64) {
	if s.grantedBeside(node) {
		node = ""
	}
	if s.Claimed.Node != node || !s.Claimed.within(refreshAfter, now) {
		s.Claimed = NodeEvent{node, now}
	}
}

// grantedBeside reports whether the claim stream may have a grant to another node, of which a new owner does not know.
func (s *Space) grantedBeside(node string) bool { return s.Claimed.At != 0 && s.Claimed.Node != node }
