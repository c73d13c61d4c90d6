package session

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/memo"
)

// A message that no op put is marked by why it is shown.
const (
	SyntheticInterrupted = "interrupted" // result of a call that has none
	SyntheticInProgress  = "in_progress" // the same, and the ledger has a claim of it
	SyntheticRecorded    = "recorded"    // result that is in the ledger only
	SyntheticOrphan      = "orphan"      // call of a result that closes none
	SyntheticPart        = "part"        // further result that stood in one message with others
)

// answer is a result as it is shown, and the call that it closes.
type answer struct {
	Message
	index uint32
}

// exchange is a group, read: a message, its calls, their results.
type exchange struct {
	head    Message
	calls   []Call
	results []answer
	tools   []Tool     // of the calls, if they have no result
	missing [][]string // for each of tools: the files of its result that the node lacks
	q       Query
}

// repaired reads the group at a slot, and shows it as [Query].Repair says. Nobody may change the result.
func (rd *reading) repaired(slot uint64) ([]Message, error) {
	list, err := piece(rd, memo.Key{Kind: pieceRepaired, Slot: slot}, func() ([]Message, int, error) {
		g, _, err := rd.readGroupAt(slot)
		if err != nil {
			return nil, 0, err
		}
		x, err := rd.exchange(g, true)
		if err != nil {
			return nil, 0, err
		}
		x.q.Repair = true
		list := x.messages()
		return list, rd.detachAll(list), nil
	})
	return *list, err
}

// exchange reads a group; ledger says whether calls without a result are looked up
// there.
func (rd *reading) exchange(g group, ledger bool) (x exchange, err error) {
	if x.head, x.calls, err = rd.shown(g.head); err != nil {
		return x, err
	}
	for _, at := range g.results {
		one, _, err := rd.shown(at)
		if err != nil {
			return x, err
		}
		x.results = append(x.results, answer{one, at.call})
	}
	if !ledger {
		return x, nil
	}
	x.tools, x.missing = make([]Tool, len(x.calls)), make([][]string, len(x.calls))
	for i, c := range x.calls {
		if x.closed(uint32(i)) {
			continue
		}
		if x.tools[i], err = rd.recorded(x.head.ID, uint32(i), c); err != nil {
			return x, err
		}
		if x.missing[i], err = rd.expandTool(&x.tools[i]); err != nil {
			return x, err
		}
	}
	return x, nil
}

func (x *exchange) closed(index uint32) bool {
	return slices.ContainsFunc(x.results, func(a answer) bool { return a.index == index })
}

// shown reads a message, and the calls that its put has even if it is redacted.
func (rd *reading) shown(at stop) (Message, []Call, error) {
	op, _, err := opAt(rd.r, rd.space, at.entry.shown)
	if err != nil {
		return Message{}, nil, err
	}
	msg, err := rd.show(at, &op)
	if err != nil {
		return msg, nil, err
	}
	put, ok := op.Body.(Put)
	if !ok {
		return msg, nil, nil
	}
	if msg.EditedAt == nil { // with their large values
		put.Content, put.ToolCalls, put.More = msg.Content, msg.ToolCalls, msg.More
	}
	return msg, callsOf(&put), nil
}

func (x *exchange) messages() []Message {
	page := x.orphan(x.head) // closes no call, or it would not head a group
	if x.head.Role != roleTool {
		page = []Message{x.head}
	}
	for i := range x.calls {
		page = append(page, x.closing(i)...)
	}
	for _, a := range x.results {
		if int(a.index) >= len(x.calls) { // the message was put twice, with other calls
			page = append(page, x.orphan(a.Message)...)
		}
	}
	return page
}

// closing gives the results of a call: with Repair exactly one.
func (x *exchange) closing(i int) []Message {
	var list []Message
	for _, a := range x.results {
		switch {
		case a.index != uint32(i):
		case x.q.Repair && len(list) > 0:
			list[0].Others = append(list[0].Others, a.ID)
		default:
			list = append(list, a.Message)
		}
	}
	if len(list) == 0 && x.q.Repair {
		return []Message{x.interrupted(i)}
	}
	return list
}

// noResult stands for the result of a call that has none.
const noResult = "[interrupted: no result of this call was recorded]"

// interrupted stands for the result of a call that has none among the messages.
func (x *exchange) interrupted(i int) Message {
	m := x.beside(CallName(x.head.ID, uint32(i)), SyntheticInterrupted)
	m.Role, m.ToolCallID = roleTool, x.calls[i].ID
	m.Content = json.RawMessage(`"` + noResult + `"`)
	switch t := &x.tools[i]; {
	case x.head.Redacted:
	case t.Status == ToolDone:
		m.Synthetic, m.Content, m.MissingFiles = SyntheticRecorded, t.Result, x.missing[i]
		if len(t.Result) == 0 || t.Result[0] != '"' && !isParts(t.Result) {
			m.Content = mustEncode(string(t.Result))
		}
	case t.Status == ToolClaimed:
		m.Synthetic = SyntheticInProgress
		m.Content = mustEncode("[in progress by " + t.Claim.By + "; no result yet]")
	}
	if !x.head.Redacted {
		m.Name = x.calls[i].Name
	}
	return m
}

// orphan shows a result that closes no call, with Repair behind a call made up
// for it.
func (x *exchange) orphan(m Message) []Message {
	if !x.q.Repair {
		return []Message{m}
	}
	before := (&exchange{head: m}).beside(CallName(m.ID, 0), SyntheticOrphan)
	before.Role, before.Content = roleAssistant, json.RawMessage(`""`)
	call := Call{Name: m.Name}
	if call.Name == "" {
		call.Name = "unknown"
	}
	id := m.ToolCallID
	if id == "" {
		id = before.ID
	}
	before.ToolCalls = wireCalls([]Call{call}, []string{id})
	return []Message{before, m}
}

// beside begins a synthetic message that stands beside the head.
func (x *exchange) beside(id, why string) Message {
	return Message{ID: id, At: x.head.At, Origin: x.head.Origin, Version: x.head.Version, Synthetic: why}
}

func wireCalls(calls []Call, ids []string) json.RawMessage {
	type function struct {
		Name      string `json:"name"`
		Arguments string `json:"arguments"`
	}
	type call struct {
		ID       string   `json:"id"`
		Type     string   `json:"type"`
		Function function `json:"function"`
	}
	list := make([]call, len(calls))
	for i, c := range calls {
		list[i] = call{ids[i], "function", function{c.Name, argumentText(c.Arguments)}}
	}
	return mustEncode(list)
}

// argumentText gives arguments as a model's interface wants them: as text that
// is JSON.
func argumentText(raw []byte) string {
	if len(raw) == 0 || string(raw) == "null" {
		return "{}"
	}
	if raw[0] == '"' {
		return textOf(raw)
	}
	var out bytes.Buffer
	if json.Compact(&out, raw) != nil {
		return string(raw)
	}
	return out.String()
}

// isParts reports whether content is a list of parts, each an object that says
// its type.
func isParts(content []byte) bool {
	var parts []json.RawMessage
	if json.Unmarshal(content, &parts) != nil || len(parts) == 0 {
		return false
	}
	return !slices.ContainsFunc(parts, func(p json.RawMessage) bool { return textOf(objectOf(p)["type"]) == "" })
}

// repairedPage is [Messages] with Repair: pages of whole groups.
func (rd *reading) repairedPage(slot uint64, q Query, back bool) (page []Message, next string, err error) {
	head := slot
	if slot != 0 {
		if head, err = rd.headOf(slot); err != nil {
			return nil, "", err
		}
	}
	var parts [][]Message
	n := 0
	for g, err := range rd.groups(head, back) {
		if err != nil {
			return nil, "", err
		}
		if q.Limit > 0 && n >= q.Limit || n > 0 && rd.allowance.Spent() {
			next = edgeOf(parts[len(parts)-1], back)
			break
		}
		part, err := rd.repaired(g.head.slot)
		if err != nil {
			return nil, "", err
		}
		n += len(part)
		parts = append(parts, part)
	}
	if back {
		slices.Reverse(parts)
	}
	return slices.Concat(parts...), next, nil
}

// edgeOf is the id to go on from behind a group, or before it.
func edgeOf(part []Message, back bool) string {
	id := ""
	for i := range part {
		if part[i].Synthetic == "" && (id == "" || !back) {
			id = part[i].ID
		}
	}
	return id
}
