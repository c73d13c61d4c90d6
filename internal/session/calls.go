package session

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// Call is a tool call that a message opened. A message of role "tool" closes
// one; see [Put.CallOf].
type Call struct {
	ID        string // as given; empty if the message gave none
	Name      string
	Arguments json.RawMessage // as given; nil if absent
}

// Roles of the messages that answer and make tool calls.
const (
	RoleTool      = "tool"
	RoleAssistant = "assistant"
)

// CallName names a tool call that has no id of its own, as MESSAGE:INDEX. The name can be used as tool_call_id.
func CallName(message string, index uint32) string {
	return message + ":" + strconv.FormatUint(uint64(index), 10)
}

// ParseCallName is the inverse of [CallName]; ok is false for any other string.
func ParseCallName(name string) (message string, index uint32, ok bool) {
	i := strings.LastIndexByte(name, ':')
	if i < 0 || !ValidName(name[:i]) {
		return "", 0, false
	}
	n, err := strconv.ParseUint(name[i+1:], 10, 32)
	return name[:i], uint32(n), err == nil && n < MaxCalls
}

// CallsOf returns up to MaxCalls tool calls of a put, in the format of any model API. It skips calls without a name.
func CallsOf(put *Put) []Call {
	var calls []Call
	for _, c := range modelapi.Calls(StoredPut(put)) {
		if len(calls) < MaxCalls {
			calls = append(calls, Call{ID: c.ID, Name: c.Name, Arguments: c.Arguments})
		}
	}
	return calls
}

// CallResult is one answer to a call: which call of the message, and the slot of
// the message that answers.
type CallResult struct {
	Index uint32
	Slot  uint64
}

// callKey is the key of the list of messages that made a call with this id.
func callKey(space, session, call string) []byte {
	sum := sha256.Sum256([]byte(call))
	return NamedKey(space, session, recCallID, string(sum[:16]))
}

// CallersOf returns the ids of the latest messages that made a call with this id, in order of arrival.
func CallersOf(r Reader, space, session, call string) ([]string, error) {
	key := callKey(space, session, call)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return nil, err
	}
	p := Unpacker{Rest: b}
	var ids []string
	for range p.Count() {
		ids = append(ids, p.Text())
	}
	return ids, p.End(key)
}

// PutCallers stores the list that [CallersOf] returns.
func PutCallers(tx Tx, space, session, call string, ids []string) error {
	if len(ids) == 0 {
		return tx.Delete(callKey(space, session, call))
	}
	ids = ids[max(len(ids)-maxCallUses, 0):]
	b := binary.AppendUvarint(nil, uint64(len(ids)))
	for _, id := range ids {
		b = PackText(b, id)
	}
	return tx.Put(callKey(space, session, call), b)
}

// maxCallUses bounds how many messages are remembered that used one call id:
// some models count their calls from zero in every turn.
const maxCallUses = 64

// ResultsKey is the key of the list that [ResultsAt] returns.
func ResultsKey(space, session string, caller uint64) []byte {
	return NamedKey(space, session, recResults, string(binary.BigEndian.AppendUint64(nil, caller)))
}

// ResultsAt lists the results of the calls of the message at a slot, as they
// arrived here.
func ResultsAt(r Reader, space, session string, caller uint64) ([]CallResult, error) {
	key := ResultsKey(space, session, caller)
	b, err := r.Get(key)
	if err != nil {
		return nil, fmt.Errorf("read results of slot %d of session %s: %w", caller, session, err)
	}
	if b == nil {
		return nil, nil
	}
	p := Unpacker{Rest: b}
	var list []CallResult
	for range p.Count() {
		list = append(list, CallResult{uint32(p.Uint()), p.Uint()})
	}
	return list, p.End(key)
}

// StoredPut converts a put for package modelapi.
func StoredPut(x *Put) modelapi.Stored {
	return modelapi.Stored{
		ID: x.ID, Role: x.Role, Name: x.Name, ToolCallID: x.ToolCallID, Content: x.Content, ToolCalls: x.ToolCalls, More: x.More,
		Metadata: x.Metadata,
	}
}
