package session

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/vclock"
)

// Claim announces that an executor is about to run a tool call. It is written before the side effect. The first claim of a key holds;
// claims made during a partition stay visible beside it.
type Claim struct {
	Key  string // what is claimed: [CallName] of a call, or [ArgumentsKey]
	By   string // the executor
	Call string // the call as the executor named it; may be empty
	Tool string // the tool, if the executor named it
	Over vclock.Dot
	// Arbitrated: nobody who could reach the core had claimed it.
	Arbitrated bool
}

// Complete records the outcome of a claim.
type Complete struct {
	Claim  vclock.Dot // of the [Claim]
	Result []byte     // JSON
	Failed bool       // Result is an error
}

// ArgumentsPrefix begins each [ArgumentsKey]. Such a key is never a [CallName], whose number is short.
const ArgumentsPrefix = "args:"

// ArgumentsKey returns the key for claiming any call of a tool with these arguments. Arguments are compared as JSON, ignoring the
// order of members. Invalid JSON gives ErrInvalid.
func ArgumentsKey(tool string, arguments []byte) (string, error) {
	if len(arguments) == 0 {
		arguments = []byte("{}")
	}
	if err := checkJSON(arguments); err != nil {
		return "", fmt.Errorf("arguments: %w", err)
	}
	text, err := CanonicalJSON(arguments)
	if err != nil {
		return "", fmt.Errorf("arguments: %w", err)
	}
	sum := sha256.Sum256(PackText(PackText(nil, tool), text))
	return ArgumentsPrefix + hex.EncodeToString(sum[:16]), nil
}

func (x *Claim) validate() error {
	switch {
	case x.Key == "" || !validText(x.Key, MaxToolBytes):
		return errors.New("key of a claim is empty, too long or not UTF-8")
	case x.By == "" || !validText(x.By, MaxActorBytes):
		return errors.New("executor is empty, too long or not UTF-8")
	case !validText(x.Call, MaxToolBytes) || !validText(x.Tool, MaxToolBytes):
		return errors.New("call or tool is too long or not UTF-8")
	}
	return validDot(x.Over, true)
}

func (x *Complete) validate() error {
	if len(x.Result) == 0 || len(x.Result) > MaxMessageBytes {
		return fmt.Errorf("result of %d bytes", len(x.Result))
	}
	return validDot(x.Claim, false)
}

// Ledger lists the claims of one key, sorted by dot. It depends only on the set of applied ops.
type Ledger []StoredClaim

// StoredClaim is a claim in a [Ledger]. Over is the claim that it took over, if any.
type StoredClaim struct {
	Dot  vclock.Dot
	Over vclock.Dot
	Done []vclock.Dot // completions
}

func (l Ledger) Append(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(l)))
	for _, c := range l {
		b = PackDot(PackDot(b, c.Dot), c.Over)
		b = binary.AppendUvarint(b, uint64(len(c.Done)))
		for _, d := range c.Done {
			b = PackDot(b, d)
		}
	}
	return b
}

func DecodeLedger(key, b []byte) (Ledger, error) {
	p := Unpacker{Rest: b}
	var l Ledger
	for range p.Count() {
		c := StoredClaim{Dot: p.Dot(), Over: p.Dot()}
		for range p.Count() {
			c.Done = append(c.Done, p.Dot())
		}
		l = append(l, c)
	}
	return l, p.End(key)
}

// LedgerDecoder is [DecodeLedger] as a [RecordDecoder].
func LedgerDecoder(b []byte) (Ledger, []byte, error) {
	l, err := DecodeLedger(nil, b)
	return l, nil, err
}

func LedgerAt(r Reader, space, session, tool string) (Ledger, error) {
	key := NamedKey(space, session, RecTool, tool)
	b, err := r.Get(key)
	if err != nil {
		return nil, fmt.Errorf("read ledger of tool call %.80q: %w", tool, err)
	}
	if b == nil {
		return nil, nil
	}
	return DecodeLedger(key, b)
}

// Find returns the index at which a claim is or belongs, and whether it is there.
func (l Ledger) Find(dot vclock.Dot) (int, bool) {
	return slices.BinarySearchFunc(l, dot, func(c StoredClaim, d vclock.Dot) int { return c.Dot.Compare(d) })
}

// ClaimAt reads the op at dot, if it is a claim in this session and held covers it. held may cover ops that the session
// lacks, because the node has given up waiting for them. Such an op is no claim.
func ClaimAt(r Reader, space, session string, held vclock.Vector, dot vclock.Dot) (Claim, bool, error) {
	if !held.Covers(dot) {
		return Claim{}, false, nil
	}
	op, _, err := CoveredOp(r, space, session, dot)
	if errors.Is(err, ErrCorrupt) {
		if applied, unread := Vector(r, space, session); unread == nil && !applied.Covers(dot) {
			return Claim{}, false, nil
		}
	}
	if err != nil {
		return Claim{}, false, err
	}
	claim, ok := op.Body.(Claim)
	return claim, ok && op.Session == session, nil
}

// ClaimTool claims the tool call with the id Call or, if Tool is set, any call of that tool with these arguments. By names the
// executor. An executor that claims again gets its existing claim.
type ClaimTool struct {
	Call      string
	Tool      string
	Arguments []byte
	By        string
	Over      *vclock.Dot // the claim to be taken over
	// Arbitrated: the core says that nobody else has claimed it.
	Arbitrated bool
	// Without the core, a node decides only the claims that no other node can decide. With CoreOnly it decides none,
	// and with Fallback it decides all.
	CoreOnly, Fallback bool

	// Approval names the approval under which the call runs, if the node cannot find it by the call.
	Approval ApprovalName
	// Decides says that the caller's program decides the call by itself, so an approval that waits does not hold it up.
	Decides bool
}

// ApprovalName names an approval as its record does. Without Message it names the latest approval of Call.
type ApprovalName struct {
	Call    string `json:"call"`
	Message string `json:"message,omitempty"`
}

// The clients claim these tools by arguments, for purposes of their own.
const (
	// AnswerTool is claimed by the clients' serve to take a question. It is no call, and has no approval.
	AnswerTool = "causeway.answer"
	// TaskTool is claimed by the MCP server for a task that a model names. The name may be the id of a call.
	TaskTool = "task"
	// FrameworkTool is claimed by the adapters for a call of a framework; see [FrameworkCall].
	FrameworkTool = "langgraph.call"
)

// FrameworkCall is the arguments of a claim of [FrameworkTool]. They name the calling message, which need not be stored.
// The key of the claim is a digest of the arguments, so all claims of that key name the same message.
type FrameworkCall struct {
	ID      string `json:"call"`
	Message string `json:"of"`
}

// FrameworkCall returns the call that a claim of [FrameworkTool] names. ok is false for any other claim, and if the
// calling message has no id.
func (do *ClaimTool) FrameworkCall() (call FrameworkCall, ok bool) {
	ok = do.Tool == FrameworkTool && json.Unmarshal(do.Arguments, &call) == nil
	return call, ok && call.ID != "" && call.Message != "" && max(len(call.ID), len(call.Message)) <= MaxToolBytes
}

// Task returns the name of the task that a claim of [TaskTool] is for, or "".
func (do *ClaimTool) Task() string {
	var arguments struct {
		Task string `json:"task"`
	}
	if do.Tool != TaskTool || json.Unmarshal(do.Arguments, &arguments) != nil {
		return ""
	}
	return arguments.Task
}

// CompleteTool stores the outcome of a claim.
type CompleteTool struct {
	Claim  vclock.Dot
	Result []byte
	Failed bool
}

func (ClaimTool) isAction()    {}
func (CompleteTool) isAction() {}

func (do *ClaimTool) check() error {
	switch {
	case do.By == "" || !utf8.ValidString(do.By):
		return fmt.Errorf("executor is empty or not UTF-8: %w", ErrInvalid)
	case len(do.By) > MaxActorBytes:
		return &LimitError{Err: ErrTooBig, What: "by", Got: len(do.By), Max: MaxActorBytes}
	case len(do.Call) > MaxToolBytes || len(do.Tool) > MaxToolBytes:
		return &LimitError{Err: ErrTooBig, What: "tool call", Got: max(len(do.Call), len(do.Tool)), Max: MaxToolBytes}
	case do.Call == "" && do.Tool == "" || !utf8.ValidString(do.Call) || !utf8.ValidString(do.Tool):
		return fmt.Errorf("neither call nor tool is named, or not in UTF-8: %w", ErrInvalid)
	case len(do.Arguments) > MaxMessageBytes:
		return &LimitError{Err: ErrTooBig, What: "arguments", Got: len(do.Arguments), Max: MaxMessageBytes}
	case len(do.Approval.Call) > MaxToolBytes || do.Approval.Message != "" && !ValidName(do.Approval.Message):
		return fmt.Errorf("approval: %w", ErrInvalid)
	case do.Over != nil && validDot(*do.Over, false) != nil:
		return fmt.Errorf("over: %w", ErrInvalid)
	}
	return nil
}

func (do *CompleteTool) check() error {
	switch {
	case validDot(do.Claim, false) != nil:
		return fmt.Errorf("claim %v: %w", do.Claim, ErrNoClaim)
	case len(do.Result) == 0:
		return fmt.Errorf("no result: %w", ErrInvalid)
	case len(do.Result) > MaxMessageBytes:
		return &LimitError{Err: ErrTooBig, What: "result", Got: len(do.Result), Max: MaxMessageBytes}
	}
	return checkWritten("outcome", part{"result", do.Result})
}

// The values of ToolClaim.Decided.
const (
	DecidedCore  = "core"
	DecidedLocal = "local"
)

// AppendBinary appends the stored form of l to b.
func (l Ledger) AppendBinary(b []byte) []byte { return l.Append(b) }
