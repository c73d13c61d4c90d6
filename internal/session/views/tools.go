package views

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/vclock"
)

// ToolError refuses a claim or an outcome, and has the state of the call that conflicts with it.
type ToolError struct {
	Err      error // ErrToolClaimed, ErrToolDone, or why Approval keeps the call from running
	Tool     Tool
	Approval *approvals.Approval
}

func (e *ToolError) Error() string {
	if a := e.Approval; a != nil && a.IsRefused() && a.Decision.Reason != nil {
		return fmt.Sprintf("call %.140q, with the reason %.500s: %v", a.Call, large.Blank(a.Decision.Reason), e.Err)
	}
	if e.Approval != nil {
		return fmt.Sprintf("call %.140q: %v", e.Approval.Call, e.Err)
	}
	if e.Tool.Claim == nil {
		return fmt.Sprintf("%v: %.140s", e.Err, e.Tool.Key)
	}
	return fmt.Sprintf("%v: %.140s by %.140s", e.Err, e.Tool.Key, e.Tool.Claim.By)
}

// Unwrap returns Err.
func (e *ToolError) Unwrap() error { return e.Err }

// Values of [Tool.Status].
const (
	ToolOpen    = "open"    // nobody has claimed it
	ToolClaimed = "claimed" // an executor is running it, or was interrupted
	ToolDone    = "done"    // there is a result
)

// Tool is the state of a tool call in the ledger.
type Tool struct {
	Key    string     `json:"key"` // message and number of the call, or args: and a digest
	Status string     `json:"status"`
	Claim  *ToolClaim `json:"claim,omitempty"` // the one that holds
	// Others are claims that do not hold: made while nodes were apart, or taken over.
	Others  []ToolClaim     `json:"others,omitempty"`
	Result  json.RawMessage `json:"result,omitempty"`
	Failed  bool            `json:"failed,omitempty"`
	Message string          `json:"message,omitempty"` // that has the result, if it was not completed here
	// Arguments are those that staff have decided. The answer to a claim has them if the call has an approval.
	Arguments json.RawMessage `json:"arguments,omitempty"`
}

// ToolClaim is one claim and its outcome.
type ToolClaim struct {
	ID      string          `json:"id,omitempty"` // absent while only the core knows of the claim
	By      string          `json:"by"`
	Actor   string          `json:"actor,omitempty"`
	Origin  string          `json:"origin"`
	At      time.Time       `json:"at"`
	Decided string          `json:"decided"` // "core": nobody connected had it; "local": nobody at the node had
	Over    string          `json:"over,omitempty"`
	DoneAt  *time.Time      `json:"done_at,omitempty"`
	Result  json.RawMessage `json:"result,omitempty"`
	Failed  bool            `json:"failed,omitempty"`

	op   *session.Op
	dot  vclock.Dot
	rank conflict.Rank
	over bool // taken over by another
}

// ToolOf returns the state of the tool call, or of the key, that a claim names. An unknown call gives ErrNoCall.
func ToolOf(r session.Reader, space, sessionID string, do session.ClaimTool) (Tool, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return Tool{}, err
	}
	return ToolOfCall(r, space, sessionID, m, do)
}

// ToolOfCall is [ToolOf] for a caller that has the head.
func ToolOfCall(r session.Reader, space, sessionID string, m *session.Head, do session.ClaimTool) (Tool, error) {
	if task := do.Task(); task != "" { // a task that is the id of a call shares the claims of that call
		if t, err := ToolOfCall(r, space, sessionID, m, session.ClaimTool{Call: task}); !errors.Is(err, session.ErrNoCall) {
			return t, err
		}
	}
	if do.Tool != "" {
		key, err := session.ArgumentsKey(do.Tool, do.Arguments)
		if err != nil {
			return Tool{}, err
		}
		return ToolInLedger(r, space, sessionID, key)
	}
	if bytes.HasPrefix([]byte(do.Call), []byte(session.ArgumentsPrefix)) && len(do.Call) == len(session.ArgumentsPrefix)+32 {
		return ToolInLedger(r, space, sessionID, do.Call)
	}
	rd := Read(r, space, sessionID, m)
	find := CallMatcher{Reading: rd}
	ref, err := find.byID(do.Call)
	if errors.Is(err, session.ErrNoCall) && m.HasTools {
		return rd.toolWithoutMessage(do.Call, err)
	}
	answered := errors.Is(err, session.ErrCallAnswered)
	if err != nil && !answered {
		return Tool{}, err
	}
	if m.HasEdits {
		edits, err := session.EditsAt(r, space, sessionID, ref.message)
		if err != nil {
			return Tool{}, err
		}
		if edits.Redacted {
			return rd.toolWithoutMessage(do.Call, fmt.Errorf("tool call %.140q is redacted: %w", do.Call, session.ErrNoCall))
		}
	}
	t, err := ToolInLedger(r, space, sessionID, session.CallName(ref.message, ref.index))
	if err == nil && answered && t.Status != ToolDone {
		err = rd.answeredTool(&t, ref)
	}
	return t, err
}

// OpenCaller returns the latest message that has a call of this id without a result, or "". isStored reports whether any
// message has such a call, also with a result.
func OpenCaller(src *session.Source, call string) (message string, isStored bool, _ error) {
	find := CallMatcher{Reading: Read(src.Reader, src.Space, src.Session, src.Head)}
	ref, err := find.byID(call)
	if errors.Is(err, session.ErrNoCall) || errors.Is(err, session.ErrCallAnswered) {
		return "", errors.Is(err, session.ErrCallAnswered), nil
	}
	return ref.message, true, err
}

// answeredTool adds the result that a message gave.
func (rd *Reading) answeredTool(t *Tool, ref callRef) error {
	at, ok, err := session.LocateMessage(rd.Reader, rd.Space, rd.Session, rd.Head, ref.message)
	if err != nil || !ok {
		return err
	}
	stops, err := rd.Results(at.Slot)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(stops, func(s Stop) bool { return s.Call == ref.index })
	if i < 0 {
		return nil
	}
	msg, _, err := rd.Message(stops[i], false)
	t.Status, t.Message, t.Result = ToolDone, msg.ID, msg.Content
	return err
}

// ToolInLedger is [ToolAt] without checking that the session is visible.
func ToolInLedger(r session.Reader, space, sessionID, key string) (Tool, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil {
		return Tool{}, err
	}
	rd := Read(r, space, sessionID, cmp.Or(m, &session.Head{}))
	return rd.tool(key)
}

func (rd *Reading) tool(key string) (Tool, error) {
	l, err := session.LedgerAt(rd.Reader, rd.Space, rd.Session, key)
	if err != nil {
		return Tool{}, err
	}
	return toolIn(&rd.Source, key, l)
}

// toolWithoutMessage finds the latest claimed call of a name whose message is compacted or redacted. It returns unknown if there is none.
func (rd *Reading) toolWithoutMessage(call string, unknown error) (found Tool, _ error) {
	ledgers, err := session.ScanNamed(rd.Reader, rd.Space, rd.Session, session.RecTool, session.LedgerDecoder)
	for _, key := range slices.DeleteFunc(session.SortedKeys(ledgers), session.IsApprovalKey) {
		t, err := toolIn(&rd.Source, key, ledgers[key])
		if err != nil {
			return Tool{}, err
		}
		claim, _ := t.Claim.op.Body.(session.Claim)
		if (key == call || claim.Call == call) && session.CallerOf(key) != "" && (found.Claim == nil || t.Claim.At.After(found.Claim.At)) {
			found, unknown = t, nil
		}
	}
	return found, cmp.Or(err, unknown)
}

// toolIn shows a ledger.
func toolIn(src *session.Source, key string, l session.Ledger) (Tool, error) {
	t := Tool{Key: key, Status: ToolOpen}
	if len(l) == 0 {
		return t, nil
	}
	all := make([]ToolClaim, len(l))
	for i, c := range l {
		var err error
		if all[i], err = showClaim(l, src, c); err != nil {
			return t, err
		}
	}
	all = withoutRepeats(all)
	t.Claim, t.Others, t.Status = &all[0], all[1:], ToolClaimed
	if t.Claim.DoneAt != nil {
		t.Status, t.Result, t.Failed = ToolDone, t.Claim.Result, t.Claim.Failed
	}
	return t, nil
}

// withoutRepeats sorts claims, the one that holds first, and keeps one of the claims that were made for one request.
// Taking one of these over takes over all of them.
func withoutRepeats(all []ToolClaim) []ToolClaim {
	for i := range all {
		all[i].over = all[i].over || slices.ContainsFunc(all, func(c ToolClaim) bool { return c.over && session.IsRepeat(c.op, all[i].op) })
	}
	slices.SortFunc(all, ToolClaim.compare)
	var kept []ToolClaim
	for _, c := range all {
		if !slices.ContainsFunc(kept, func(k ToolClaim) bool { return session.IsRepeat(k.op, c.op) }) {
			kept = append(kept, c)
		}
	}
	return kept
}

// showClaim reads a claim and its first outcome.
func showClaim(l session.Ledger, src *session.Source, c session.StoredClaim) (ToolClaim, error) {
	op, _, err := session.OpAt(src.Reader, src.Space, c.Dot)
	if err != nil {
		return ToolClaim{}, err
	}
	x, _ := op.Body.(session.Claim)
	t := ToolClaim{
		ID: op.Dot.String(), By: x.By, Actor: op.Actor, Origin: string(op.Dot.Origin), At: op.Stamp.Time(),
		Decided: session.DecidedLocal, op: &op, dot: op.Dot, rank: session.RankOf(&op),
		over: slices.ContainsFunc(l, func(o session.StoredClaim) bool { return o.Over == c.Dot }),
	}
	if x.Arbitrated {
		t.Decided = session.DecidedCore
	}
	if c.Over != (vclock.Dot{}) {
		t.Over = c.Over.String()
	}
	var first conflict.Rank
	for _, dot := range c.Done {
		op, _, err := session.OpAt(src.Reader, src.Space, dot)
		if err == nil {
			op, err = src.Remains(op)
		}
		if err != nil {
			return t, err
		}
		done, ok := op.Body.(session.Complete)
		if rank := session.RankOf(&op); ok && (t.DoneAt == nil || rank.Compare(first) < 0) {
			first, t.DoneAt = rank, new(op.Stamp.Time())
			t.Result, t.Failed = modelapi.Whole(done.Result), done.Failed
		}
	}
	return t, nil
}

// compare puts the claim that holds first: one that nobody took over; with a
// result before one in progress before one that failed; decided by the core
// before decided locally; then the earlier.
func (c ToolClaim) compare(d ToolClaim) int {
	class := func(c *ToolClaim) int {
		switch {
		case c.DoneAt == nil:
			return 1
		case c.Failed:
			return 2
		}
		return 0
	}
	flag := func(b bool) int { return int(session.BoolNumber(b)) }
	return cmp.Or(cmp.Compare(flag(c.over), flag(d.over)), cmp.Compare(class(&c), class(&d)),
		cmp.Compare(flag(c.Decided != session.DecidedCore), flag(d.Decided != session.DecidedCore)), c.rank.Compare(d.rank))
}

// recorded returns what the ledger knows of a call that has no result among the
// messages: by its name, else by its tool and arguments.
func (rd *Reading) recorded(message string, index uint32, call session.Call) (Tool, error) {
	if !rd.Head.HasTools {
		return Tool{}, nil
	}
	t, err := rd.tool(session.CallName(message, index))
	if err != nil || t.Status != ToolOpen {
		return t, err
	}
	arguments := []byte(argumentText(call.Arguments))
	key, err := session.ArgumentsKey(call.Name, arguments)
	if err != nil {
		return t, nil // arguments that are not JSON cannot have been claimed
	}
	return rd.tool(key)
}

// ToolAt returns the state of a key in the ledger. A hidden session has no claims.
func ToolAt(r session.Reader, space, sessionID, key string) (Tool, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil || m.Refusal() != nil {
		return Tool{Key: key, Status: ToolOpen}, err
	}
	return ToolInLedger(r, space, sessionID, key)
}

// ToolOfOp shows the tool call that an op claims or completes.
func ToolOfOp(r session.Reader, op *session.Op) (Tool, error) {
	claim, ok := op.Body.(session.Claim)
	if done, completes := op.Body.(session.Complete); completes {
		var err error
		if claim, ok, err = session.ClaimAt(r, op.Space, op.Session, op.Deps, done.Claim); err != nil {
			return Tool{}, err
		}
	}
	if !ok {
		return Tool{}, fmt.Errorf("op %v: %w", op.Dot, session.ErrNoClaim)
	}
	return ToolInLedger(r, op.Space, op.Session, claim.Key)
}

// CheckClaim returns nil if [author.Run] would accept a claim of the call, or else a [ToolError]. found says that the executor already
// holds the claim.
func (t *Tool) CheckClaim(do *session.ClaimTool) (found bool, err error) {
	switch held := t.Claim; {
	case do.Over != nil && (held == nil || held.ID != do.Over.String()):
		return false, &ToolError{Err: session.ErrToolClaimed, Tool: *t}
	case do.Over != nil:
		return false, nil
	case t.Status == ToolDone:
		return false, &ToolError{Err: session.ErrToolDone, Tool: *t}
	case held == nil:
		return false, nil
	case held.By == do.By:
		return true, nil
	default:
		return false, &ToolError{Err: session.ErrToolClaimed, Tool: *t}
	}
}

// ClaimDot returns the op that made a claim.
func ClaimDot(c *ToolClaim) vclock.Dot { return c.dot }

// ClaimedAfter returns the clearing after which the key of a claim is used anew, or "". The core remembers granted claims for a
// day, and must not hold those from before the clearing against a new call.
func ClaimedAfter(r session.Reader, space, sessionID, key string) (string, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if m == nil || !m.WasCleared() {
		return "", err
	}
	clearing := m.Removals.LastClear.Dot
	if id := session.CallerOf(key); id != "" {
		at, ok, err := session.LocateMessage(r, space, sessionID, m, id)
		if _, own := session.OwnDot(id); !ok || own || session.ReservedID(id) { // a generated id is never used again
			return "", err
		}
		seen, err := session.Causes(r, space, at.Puts[0])
		if err != nil {
			return "", err
		}
		if !seen.Covers(clearing) { // a node that lacks the last clearing must come to the same result
			return lastClearingIn(&session.Source{Reader: r, Space: space, Session: sessionID, Head: m}, seen)
		}
	}
	return clearing.String(), nil
}

// lastClearingIn returns the latest clearing that seen covers, or "". It reads the whole log.
func lastClearingIn(src *session.Source, seen vclock.Vector) (clearing string, _ error) {
	var last conflict.Rank
	for slot := range src.Head.Removals.Slot {
		op, err := src.OpInSlot(slot + 1)
		if err != nil {
			return "", err
		}
		if x, _ := op.Body.(session.Remove); x.Scope != session.OnlyMessages && seen.Covers(op.Dot) && session.RankOf(&op).Compare(last) > 0 {
			last, clearing = session.RankOf(&op), op.Dot.String()
		}
	}
	return clearing, nil
}

// CallAuthor is what the op of a call says about who decides it.
type CallAuthor struct {
	Stored  bool   // the node has the calling message
	Edge    string // the edge that decides; empty if the core does
	Written uint64 // with Edge: the time of its op, in milliseconds since 1970
}

// AuthorOfCalls returns who decides the calls of a message. id may be empty.
func AuthorOfCalls(r session.Reader, space, sessionID, id string) (CallAuthor, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if id == "" || m == nil {
		return CallAuthor{}, err
	}
	at, stored, err := session.LocateMessage(r, space, sessionID, m, id)
	if !stored || err != nil {
		return CallAuthor{}, err
	}
	for _, dot := range at.Puts {
		op, _, err := session.OpAt(r, space, dot)
		if err != nil {
			return CallAuthor{}, err
		}
		if op.AuthorDecides {
			return CallAuthor{Stored: true, Edge: dot.Origin.Node(), Written: uint64(op.Stamp.Time().UnixMilli())}, nil
		}
	}
	return CallAuthor{Stored: true}, nil
}

// AuthorOfOpenCall is [AuthorOfCalls] for the latest message that has a call of this id without a result.
func AuthorOfOpenCall(r session.Reader, space, sessionID, call string) (CallAuthor, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return CallAuthor{}, err
	}
	id, _, err := OpenCaller(&session.Source{Reader: r, Space: space, Session: sessionID, Head: m}, call)
	if err != nil {
		return CallAuthor{}, err
	}
	return AuthorOfCalls(r, space, sessionID, id)
}
