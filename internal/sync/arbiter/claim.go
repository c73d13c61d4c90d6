package arbiter

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// ClaimSlot is the subject of a call's slot in the core's claim stream. While the core can be reached, the executor that
// takes the slot first runs the call.
func ClaimSlot(ask protocol.ClaimAsk) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\x00%s\x00%s", ask.Space, ask.Session, ask.Key+ask.After))
	return claimSlotPrefix + hex.EncodeToString(sum[:16])
}

const claimSlotPrefix = "cw.slot."

// ClaimSlots takes the slots of all calls.
const ClaimSlots = claimSlotPrefix + ">"

// JudgeClaim tells what a core node's ledger says of a claim that is asked for;
// nil if nothing stands against it. Of a claim that is to be taken over, over
// is the executor.
func JudgeClaim(r session.Reader, ask protocol.ClaimAsk) (told *protocol.ClaimTold, over string, err error) {
	if clearing, malformed := vclock.ParseDot(ask.After); malformed == nil {
		if held, err := session.Vector(r, ask.Space, ask.Session); !held.Covers(clearing) { // the ledger here is from before
			return nil, "", err
		}
	}
	t, err := views.ToolAt(r, ask.Space, ask.Session, ask.Key)
	if err != nil {
		return nil, "", fmt.Errorf("ledger of %s: %w", ask.Session, err)
	}
	held := t.Claim
	switch {
	case held == nil: // what is to be taken over may be on its way
		return nil, "", nil
	case ask.Over == held.ID:
		return nil, held.By, nil
	}
	told = &protocol.ClaimTold{
		Outcome: protocol.ClaimHeld, By: held.By, Node: held.Origin, Claim: held.ID, At: uint64(held.At.UnixMilli()),
	}
	if t.Status == views.ToolDone {
		told.Outcome, told.Result, told.Failed = protocol.ClaimDone, t.Result, t.Failed
	}
	return told, "", nil
}

// JudgeSlot tells whether the slot of a call may be taken in spite of what it
// holds, nil if nothing; else what to answer. over is the executor whose claim
// is to be taken over, empty if none is.
func JudgeSlot(ask protocol.ClaimAsk, held *protocol.ClaimAsk, over string) (take bool, told *protocol.ClaimTold) {
	switch {
	case held == nil:
		return true, nil
	case held.By == ask.By && held.Node == ask.Node:
		return false, &protocol.ClaimTold{Outcome: protocol.ClaimWon}
	case held.By == ask.By: // the executor has failed over, or two executors share a name
		return false, &protocol.ClaimTold{Outcome: protocol.ClaimWon, Node: held.Node}
	case ask.Over != "" && ask.Over != held.Over && (over == "" || over == held.By):
		return true, nil
	}
	return false, &protocol.ClaimTold{Outcome: protocol.ClaimHeld, By: held.By, Node: held.Node, At: held.At}
}

// ErrNoArbiter says that a claim which only the core may decide could not be
// decided, because the core cannot be reached.
var ErrNoArbiter = errors.New("drive: the core cannot be asked")

// ClaimVerdict is what a node does about a claim when the core has answered, or
// has not.
type ClaimVerdict struct {
	Write      bool // write the claim
	Arbitrated bool // the core granted it
	Degraded   bool // it could not be asked: the claim is only this node's
	// Tool is what the client is told instead, with Err: somebody else has it; or
	// without: the executor has it already, by a claim that is not here yet.
	Tool *views.Tool
	Err  error
}

// JudgeTold decides about a claim of do under key; told is nil if the core
// could not be asked. With coreOnly the claim is then refused.
func JudgeTold(do session.ClaimTool, key string, told *protocol.ClaimTold, coreOnly bool) ClaimVerdict {
	switch unsure := told == nil || told.Outcome == protocol.ClaimRegional; {
	case unsure && coreOnly:
		return ClaimVerdict{Err: ErrNoArbiter}
	case unsure:
		return ClaimVerdict{Write: true, Degraded: true}
	case told.Outcome == protocol.ClaimWon:
		return ClaimVerdict{Write: true, Arbitrated: true}
	}
	t := views.Tool{Key: key, Status: views.ToolClaimed, Claim: &views.ToolClaim{
		ID: told.Claim, By: told.By, Origin: told.Node, At: told.Time(), Decided: session.DecidedCore,
	}}
	if told.Outcome == protocol.ClaimDone {
		t.Status, t.Result, t.Failed = views.ToolDone, told.Result, told.Failed
		return ClaimVerdict{Tool: &t, Err: &views.ToolError{Err: session.ErrToolDone, Tool: t}}
	}
	if told.By == do.By && do.Over == nil {
		return ClaimVerdict{Tool: &t}
	}
	return ClaimVerdict{Tool: &t, Err: &views.ToolError{Err: session.ErrToolClaimed, Tool: t}}
}
