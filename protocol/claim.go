package protocol

import (
	"cmp"
	"encoding/json"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/session"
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
}

// ClaimOutcome is what the core says to a [ClaimAsk]. Numbers are on the wire
// and never change meaning.
type ClaimOutcome uint8

// The outcomes.
const (
	ClaimWon  ClaimOutcome = 1 // the asker has it
	ClaimHeld ClaimOutcome = 2 // somebody else has it
	ClaimDone ClaimOutcome = 3 // it is done: there is a result
	// ClaimRegional is ClaimWon among the executors of one region: the home of the space did not decide. A node that does
	// not know of regions cannot read it, and goes on as if the core were silent.
	ClaimRegional ClaimOutcome = 4
)

// ClaimTold answers a ClaimAsk. Of a claim that was won only Core is set.
type ClaimTold struct {
	Core    string
	Outcome ClaimOutcome
	By      string // who has it
	Node    string // where that one claimed it, or the origin of its claim
	Claim   string // id of that claim, if the core node holds it yet
	At      uint64 // in milliseconds since 1970
	Result  []byte // of ClaimDone: JSON
	Failed  bool   // the result is an error
}

// ClaimSubject is where a node asks the core nodes for a claim.
func ClaimSubject(node string) string { return "cw.claim." + Token(node) }

// ClaimSubjects takes the claims of all nodes.
const ClaimSubjects = "cw.claim.*"

// maxDotBytes bounds the text of a dot.
const maxDotBytes = 256

func checkClaimAsk(m ClaimAsk) error {
	return cmp.Or(name(m.Node, "node"), name(m.Space, "space"), name(m.Session, "session"),
		need(m.Key != "" && m.By != "", "key or by"), plainText(m.Key, session.MaxToolBytes, "key"),
		plainText(m.By, session.MaxActorBytes, "by"), plainText(m.Over, maxDotBytes, "over"), need(m.At <= maxMillis, "at"))
}

func checkClaimTold(m ClaimTold) error {
	return cmp.Or(name(m.Core, "core"), need(m.Outcome >= ClaimWon && m.Outcome <= ClaimRegional, "outcome"),
		need(m.Outcome != ClaimHeld || m.By != "", "by"),
		plainText(m.By, session.MaxActorBytes, "by"), plainText(m.Node, maxDotBytes, "node"),
		plainText(m.Claim, maxDotBytes, "claim"), need(m.At <= maxMillis, "at"),
		most(len(m.Result), session.MaxMessageBytes, "result"), need(len(m.Result) == 0 || json.Valid(m.Result), "result"))
}

func plainText(s string, bound int, what string) error {
	return cmp.Or(most(len(s), bound, what), need(utf8.ValidString(s), what))
}

// maxMillis is the year 10895.
const maxMillis = uint64(1<<48 - 1)

// Time gives when it was.
func (m *ClaimTold) Time() time.Time { return time.UnixMilli(int64(m.At)).UTC() }
