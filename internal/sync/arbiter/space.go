package arbiter

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

const (
	// SettleEvery is how often a connected edge tells the core again that it writes a space.
	SettleEvery = time.Hour
	// SlotAge is how long the claim stream keeps a slot. By then the claim is taken to have reached all stores.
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

// Space is what the core knows about who decides in a space. It is stored as JSON. Times are in milliseconds since 1970.
type Space struct {
	Owner string `json:"owner,omitempty"` // the edge that may decide without the core; empty if none may
	Since uint64 `json:"since,omitempty"` // when Owner got the space
	// Writers are edges that write the space. Two are enough to show each edge that it is not the only one.
	Writers []NodeEvent `json:"writers,omitempty"`
	// Claimed is the last grant that no owner knew of. Its node is empty if several nodes got such grants.
	Claimed NodeEvent `json:"claimed,omitzero"`
	// Former is the edge that gave the space up last, and FormerHeads is its [protocol.ClaimAsk].Heads.
	Former      NodeEvent `json:"former,omitzero"`
	FormerHeads string    `json:"former_heads,omitempty"`
}

// NodeEvent says when a node did something.
type NodeEvent struct {
	Node string `json:"node,omitempty"`
	At   uint64 `json:"at,omitempty"`
}

func (s NodeEvent) within(age time.Duration, now uint64) bool {
	return s.At != 0 && now < s.At+uint64(age.Milliseconds())
}

// prune drops the edges that may no longer write the space, and what is too old to count.
func (s *Space) prune(now uint64, barred func(edge string) bool) {
	if s.Owner != "" && barred(s.Owner) {
		s.Owner, s.Since = "", 0
	}
	s.Writers = slices.DeleteFunc(s.Writers, func(w NodeEvent) bool { return !w.within(SlotAge, now) || barred(w.Node) })
	if !s.Claimed.within(SlotAge+refreshAfter, now) {
		s.Claimed = NodeEvent{}
	}
	if !s.Former.within(SlotAge, now) {
		s.Former, s.FormerHeads = NodeEvent{}, ""
	}
}

// answerEdge changes the record for an edge's question about the space, and returns the answer.
func (s *Space) answerEdge(ask protocol.ClaimAsk, now uint64) *protocol.ClaimTold {
	told := &protocol.ClaimTold{Outcome: protocol.ClaimRegional, Space: protocol.SpaceNotYours}
	if ask.Kind == protocol.AskGiveUp {
		if s.Owner == ask.Node && ask.Over == ownershipTerm(s.Since) { // a late copy must not end a later ownership
			s.Owner, s.Since = "", 0
			s.Former, s.FormerHeads = NodeEvent{ask.Node, now}, ask.Heads
		}
		return told
	}

	if ask.Kind == protocol.AskAsWriter {
		s.noteWriter(ask.Node, now)
	}
	if s.Owner == "" && !s.hasWriterBeside(ask.Node) {
		s.Owner, s.Since = ask.Node, now
	}
	told.At = s.Since
	switch contested := s.Owner != "" && s.hasWriterBeside(s.Owner); {
	case contested && s.Owner == ask.Node:
		told.Space = protocol.SpaceContested
	case contested:
		told.Space, told.Waits = 0, s.Owner
	case s.Owner != ask.Node:
	case s.Claimed.At != 0 && s.Claimed.Node != ask.Node:
		told.Space = protocol.SpaceReserved
	default:
		told.Space = protocol.SpaceYours
	}
	return told
}

// ownershipTerm names one ownership by the time at which it began.
func ownershipTerm(since uint64) string { return strconv.FormatUint(since, 10) }

func (s *Space) hasWriterBeside(edge string) bool {
	return slices.ContainsFunc(s.Writers, func(w NodeEvent) bool { return w.Node != edge })
}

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

// noteGrant notes that a node may get a grant while the space has no owner. An edge that becomes the owner may lack that
// claim, so it must not decide alone for [SlotAge].
func (s *Space) noteGrant(node string, now uint64) {
	if s.Claimed.At != 0 && s.Claimed.Node != node {
		node = ""
	}
	if s.Claimed.Node != node || !s.Claimed.within(refreshAfter, now) {
		s.Claimed = NodeEvent{node, now}
	}
}
