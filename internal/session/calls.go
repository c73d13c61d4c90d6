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

const (
	RoleTool      = "tool"
	RoleAssistant = "assistant"
)

// CallName names the call of a message that gave it no id of its own: message
// id, colon, place among the calls of the message. It can be used as
// tool_call_id.
func CallName(message string, index uint32) string {
	return message + ":" + strconv.FormatUint(uint64(index), 10)
}

// ParseCallName is the inverse of [CallName]; ok is false for what that does
// not give.
func ParseCallName(name string) (message string, index uint32, ok bool) {
	i := strings.LastIndexByte(name, ':')
	if i < 0 || !ValidName(name[:i]) {
		return "", 0, false
	}
	n, err := strconv.ParseUint(name[i+1:], 10, 32)
	return name[:i], uint32(n), err == nil && n < MaxCalls
}

// CallsOf reads the calls that a put opens, at most MaxCalls, in whatever form an
// API of a model gave them. A call without a name does not count.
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

// callKey is where the messages are listed that opened a call of an id.
func callKey(space, session, call string) []byte {
	sum := sha256.Sum256([]byte(call))
	return NamedKey(space, session, recCallID, string(sum[:16]))
}

// OpensOf lists the ids of the messages that opened calls of an id, as they
// arrived here; of many only the last.
func OpensOf(r Reader, space, session, call string) ([]string, error) {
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

// PutOpens stores what opensOf gives.
func PutOpens(tx Tx, space, session, call string, ids []string) error {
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

func StoredPut(x *Put) modelapi.Stored {
	return modelapi.Stored{
		ID: x.ID, Role: x.Role, Name: x.Name, ToolCallID: x.ToolCallID, Content: x.Content, ToolCalls: x.ToolCalls, More: x.More,
		Metadata: x.Metadata,
	}
}
