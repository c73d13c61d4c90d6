package protocol

import (
	"cmp"
	"encoding/json"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// ClaimAsk asks the core nodes to decide who carries out a tool call. It is
// also what the core keeps for the one who got it. It passes by both machines.
type ClaimAsk struct {
	Node    string
	Space   string
	Session string
	Key     string // what is claimed, see [session.Claim]
	By      string // the executor
	Over    string // id of the claim to be taken over; may be empty
	At      uint64 // when the asker asked, in milliseconds since 1970
	Strict  bool   // the asker refuses [ClaimRegional]
	After   string // the clearing since which the key stands for another call; may be empty
	Kind    AskKind
	Author  string // the edge that decides the call because it wrote it; empty if none does, and in a takeover
	Heads   string // with [AskGiveUp] and [AskEndVisit]: the last op of each feed of the asker in the space, with commas between them
	Remind  string // set by the home of the space: another region is only to pass the question on to this edge

	Written  uint64   // with Author: the time of the call's op
	CoreCall bool     // the asker has the call, and its op leaves the decision to the core
	Standing Standing // in a question about a space
	Keeper   string   // with [AskHandOver]

	Lock LockAsk // with [AskLock]
}

// AskKind is what a [ClaimAsk] asks for. Numbers are on the wire and never change meaning.
type AskKind uint8

// The kinds. The core passes a question on to the edge that it waits for, on [DeliverSubject].
const (
	AskCall     AskKind = 0 // who runs a tool call
	AskLock     AskKind = 1 // who gets a lock
	AskForSpace AskKind = 2 // whether the asker owns a space that it does not write by name
	AskAsWriter AskKind = 3 // whether the asker owns a space that it writes by name
	AskGiveUp   AskKind = 4 // the owner gives a space up; Over is the At of the answer that named it the owner
	AskConsent  AskKind = 5 // the asker will not decide this claim without the core
	// AskHandOver is an operator's. The core takes over all that the edge Author decides in the space, and the edge Keeper
	// is to own the space. Both may be empty.
	AskHandOver AskKind = 6
	// AskEndVisit says that the asker no longer decides the calls that it wrote in the space before Written.
	AskEndVisit AskKind = 7
)

// Standing is what an edge's own store says of a space that it asks about. Numbers are on the wire and never change meaning.
type Standing uint8

// The standings.
const (
	StandingUnknown Standing = 0 // Shim for 0.8.0: an owner of that release, or one whose claims from then may be unsent
	StandingLacks   Standing = 1 // the edge does not decide there
	StandingHolds   Standing = 2 // the edge decides there; after its upgrade it sends Heads once
)

// SpaceVerdict answers a question about a space. Numbers are on the wire and never change meaning.
type SpaceVerdict uint8

// The verdicts. Zero says that there is none yet.
const (
	SpaceYours     SpaceVerdict = 1 // the asker may decide without the core
	SpaceNotYours  SpaceVerdict = 2 // the core or another edge decides
	SpaceContested SpaceVerdict = 3 // the asker is the owner, and has to give the space up
	SpaceReserved  SpaceVerdict = 4 // the asker is the owner, but may still lack claims that the core has granted
)

// ClaimOutcome is what the core says to a [ClaimAsk]. Numbers are on the wire
// and never change meaning.
type ClaimOutcome uint8

// The outcomes.
const (
	ClaimWon  ClaimOutcome = 1 // the asker has it
	ClaimHeld ClaimOutcome = 2 // somebody else has it
	ClaimDone ClaimOutcome = 3 // it is done: there is a result
	// ClaimRegional is ClaimWon among the executors of one region: the home of the space did not decide. A node that does
	// not know of regions cannot read it, and goes on as if the core were silent. It is also the outcome of a strict claim
	// that was not decided, and of each question that is not about a call or a lock.
	ClaimRegional ClaimOutcome = 4
)

// ClaimTold answers a ClaimAsk. Of a claim that was won, only Core is set, and Node if the executor has won it at another node before.
type ClaimTold struct {
	Core    string
	Outcome ClaimOutcome
	By      string // who has it
	Node    string // where that one claimed it, or the origin of its claim
	Claim   string // id of that claim, if the core node holds it yet
	At      uint64 // in milliseconds since 1970
	Result  []byte // of ClaimDone: JSON
	Failed  bool   // the result is an error
	Waits   string // the edge without which the core cannot decide; it may help to ask again soon
	Space   SpaceVerdict
	Heads   string // with [SpaceYours]: the ops that a new owner needs first, in the form of [ClaimAsk].Heads

	// Shim for 0.8.0: Lock is true in each answer about a lock. Without it, an edge of that release ignores the answer.
	Lock bool
}

// ClaimSubject is where a node asks the core nodes for a claim.
func ClaimSubject(node string) string { return "cw.claim." + Token(node) }

// ClaimSubjects takes the claims of all nodes.
const ClaimSubjects = "cw.claim.*"

// maxDotBytes bounds the text of a dot.
const maxDotBytes = 256

// MaxHeadsBytes bounds [ClaimAsk].Heads. It is enough for ten thousand feeds.
const MaxHeadsBytes = 512 << 10

func checkClaimAsk(m ClaimAsk) error {
	return cmp.Or(checkLockAsk(m), name(m.Node, "node"), name(m.Space, "space"), name(m.Session, "session"),
		need(m.Key != "" && m.By != "", "key or by"), plainText(m.Key, session.MaxToolBytes, "key"),
		plainText(m.By, session.MaxActorBytes, "by"), plainText(m.Over, maxDotBytes, "over"), need(m.At <= maxMillis, "at"),
		need(m.Kind <= AskEndVisit, "kind"), plainText(m.Author, maxDotBytes, "author"), plainText(m.Remind, maxDotBytes, "remind"),
		most(len(m.Heads), MaxHeadsBytes, "heads"), need(validHeads(m.Heads), "heads"), need(m.Written <= maxMillis, "written"),
		need(m.Standing <= StandingHolds, "standing"), plainText(m.Keeper, maxDotBytes, "keeper"))
}

func validHeads(heads string) bool {
	for text := range strings.SplitSeq(heads, ",") {
		if _, err := vclock.ParseDot(text); err != nil {
			return heads == ""
		}
	}
	return true
}

func checkClaimTold(m ClaimTold) error {
	return cmp.Or(name(m.Core, "core"), need(m.Outcome >= ClaimWon && m.Outcome <= ClaimRegional, "outcome"),
		need(m.Outcome != ClaimHeld || m.By != "", "by"),
		plainText(m.By, session.MaxActorBytes, "by"), plainText(m.Node, maxDotBytes, "node"),
		plainText(m.Claim, maxDotBytes, "claim"), need(m.At <= maxMillis, "at"),
		plainText(m.Waits, maxDotBytes, "waits"), need(m.Space <= SpaceReserved, "space"),
		most(len(m.Heads), MaxHeadsBytes, "heads"), need(validHeads(m.Heads), "heads"),
		most(len(m.Result), session.MaxMessageBytes, "result"), need(len(m.Result) == 0 || json.Valid(m.Result), "result"))
}

func plainText(s string, bound int, what string) error {
	return cmp.Or(most(len(s), bound, what), need(utf8.ValidString(s), what))
}

// maxMillis is the year 10895.
const maxMillis = uint64(1<<48 - 1)

// Time gives when it was.
func (m *ClaimTold) Time() time.Time { return time.UnixMilli(int64(m.At)).UTC() }
