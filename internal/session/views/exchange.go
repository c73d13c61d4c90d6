package views

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// Values of [session.Message.Synthetic].
const (
	SyntheticInterrupted = "interrupted" // result of a call that has none
	SyntheticInProgress  = "in_progress" // the same, and the ledger has a claim of it
	SyntheticRecorded    = "recorded"    // result that is in the ledger only
	SyntheticOrphan      = "orphan"      // call of a result that closes none
	SyntheticPart        = "part"        // further result that stood in one message with others
	SyntheticMemories    = "memories"    // what is remembered of the person
)

// answer is a result as it is shown, and the call that it closes.
type answer struct {
	session.Message
	Index uint32
}

// Exchange is the content of a [Group]: a message, its calls and their results.
type Exchange struct {
	Head    session.Message
	Calls   []session.Call
	Results []answer
	Tools   []Tool     // of the calls, if they have no result
	missing [][]string // for each of Tools: the files of its result that the node lacks
}

// repaired reads the group at a slot, and shows it as [session.Query].Repair says. Nobody may change the result.
func (rd *Reading) repaired(slot uint64) ([]session.Message, error) {
	list, err := Piece(rd, session.MemoKey{Kind: pieceRepaired, Slot: slot}, func() ([]session.Message, int, error) {
		g, _, err := rd.ReadGroupAt(slot)
		if err != nil {
			return nil, 0, err
		}
		x, err := rd.Exchange(g)
		if err != nil {
			return nil, 0, err
		}
		list := x.messages()
		return list, rd.DetachAll(list), nil
	})
	return *list, err
}

// Exchange reads a group. It looks up calls without a result in the ledger.
func (rd *Reading) Exchange(g Group) (x Exchange, err error) {
	if x.Head, x.Calls, err = rd.shown(g.Head); err != nil {
		return x, err
	}
	for _, at := range g.results {
		one, _, err := rd.shown(at)
		if err != nil {
			return x, err
		}
		x.Results = append(x.Results, answer{one, at.Call})
	}
	x.Tools, x.missing = make([]Tool, len(x.Calls)), make([][]string, len(x.Calls))
	for i, c := range x.Calls {
		if x.closed(uint32(i)) {
			continue
		}
		if x.Tools[i], err = rd.recorded(x.Head.ID, uint32(i), c); err != nil {
			return x, err
		}
		if x.missing[i], err = rd.expandTool(session.CallName(x.Head.ID, uint32(i)), &x.Tools[i]); err != nil {
			return x, err
		}
	}
	return x, nil
}

func (x *Exchange) closed(index uint32) bool {
	return slices.ContainsFunc(x.Results, func(a answer) bool { return a.Index == index })
}

// shown reads a message, and the calls that its put has even if it is redacted.
func (rd *Reading) shown(at Stop) (session.Message, []session.Call, error) {
	op, _, err := session.OpAt(rd.Reader, rd.Space, at.Entry.Shown)
	if err != nil {
		return session.Message{}, nil, err
	}
	msg, err := rd.show(at, &op)
	if err != nil {
		return msg, nil, err
	}
	put, ok := op.Body.(session.Put)
	if !ok {
		return msg, nil, nil
	}
	if msg.EditedAt == nil { // with their large values
		put.Content, put.ToolCalls, put.More = msg.Content, msg.ToolCalls, msg.More
	}
	return msg, session.CallsOf(&put), nil
}

func (x *Exchange) messages() []session.Message {
	page := x.orphan(x.Head) // closes no call, or it would not head a group
	if x.Head.Role != session.RoleTool {
		page = []session.Message{x.Head}
	}
	for i := range x.Calls {
		page = append(page, x.closing(i)...)
	}
	for _, a := range x.Results {
		if int(a.Index) >= len(x.Calls) { // the message was put twice, with other calls
			page = append(page, x.orphan(a.Message)...)
		}
	}
	return page
}

// closing returns exactly one result for a call.
func (x *Exchange) closing(i int) []session.Message {
	var list []session.Message
	for _, a := range x.Results {
		switch {
		case a.Index != uint32(i):
		case len(list) > 0:
			list[0].Others = append(list[0].Others, a.ID)
		default:
			list = append(list, a.Message)
		}
	}
	if len(list) == 0 {
		return []session.Message{x.Interrupted(i)}
	}
	return list
}

// NoResult is the placeholder text for a call without a result.
const NoResult = "[interrupted: no result of this call was recorded]"

// Interrupted returns a synthetic result for call i, which no message answers.
func (x *Exchange) Interrupted(i int) session.Message {
	m := x.Beside(session.CallName(x.Head.ID, uint32(i)), SyntheticInterrupted)
	m.Role, m.ToolCallID = session.RoleTool, x.Calls[i].ID
	m.Content = json.RawMessage(`"` + NoResult + `"`)
	switch t := &x.Tools[i]; {
	case x.Head.Redacted:
	case t.Status == ToolDone:
		m.Synthetic, m.Content, m.MissingFiles = SyntheticRecorded, t.Result, x.missing[i]
		if len(t.Result) == 0 || t.Result[0] != '"' && !isParts(t.Result) {
			m.Content = session.MustEncode(string(t.Result))
		}
	case t.Status == ToolClaimed:
		m.Synthetic = SyntheticInProgress
		m.Content = session.MustEncode("[in progress by " + t.Claim.By + "; no result yet]")
	}
	if !x.Head.Redacted {
		m.Name = x.Calls[i].Name
	}
	return m
}

// orphan shows a result that closes no call behind a call made up for it.
func (x *Exchange) orphan(m session.Message) []session.Message {
	before := (&Exchange{Head: m}).Beside(session.CallName(m.ID, 0), SyntheticOrphan)
	before.Role, before.Content = session.RoleAssistant, json.RawMessage(`""`)
	call := session.Call{Name: cmp.Or(m.Name, "unknown")}
	id := cmp.Or(m.ToolCallID, before.ID)
	before.ToolCalls = wireCalls([]session.Call{call}, []string{id})
	return []session.Message{before, m}
}

// Beside returns an empty synthetic message with the time, origin and version of x.Head.
func (x *Exchange) Beside(id, why string) session.Message {
	return session.Message{ID: id, At: x.Head.At, Origin: x.Head.Origin, Version: x.Head.Version, Synthetic: why}
}

func wireCalls(calls []session.Call, ids []string) json.RawMessage {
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
	return session.MustEncode(list)
}

// argumentText returns arguments as JSON text, as model APIs expect.
func argumentText(raw []byte) string {
	if len(raw) == 0 || string(raw) == "null" {
		return "{}"
	}
	if raw[0] == '"' {
		return TextOf(raw)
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
	return !slices.ContainsFunc(parts, func(p json.RawMessage) bool { return TextOf(objectOf(p)["type"]) == "" })
}

// repairedPage is [Messages] with Repair: pages of whole groups.
func (rd *Reading) repairedPage(slot uint64, q session.Query, back bool) (page []session.Message, next string, err error) {
	head := slot
	if slot != 0 {
		if head, err = rd.HeadOf(slot); err != nil {
			return nil, "", err
		}
	}
	var parts [][]session.Message
	n := 0
	for g, err := range rd.Groups(head, back) {
		if err != nil {
			return nil, "", err
		}
		if q.Limit > 0 && n >= q.Limit || n > 0 && rd.Allowance.Spent() {
			next = EdgeOf(parts[len(parts)-1], back)
			break
		}
		part, err := rd.repaired(g.Head.Slot)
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

// EdgeOf returns the id of the last stored message of a group, or with back the first. The next page continues from there.
func EdgeOf(part []session.Message, back bool) string {
	id := ""
	for i := range part {
		if part[i].Synthetic == "" && (id == "" || !back) {
			id = part[i].ID
		}
	}
	return id
}

// objectOf returns the members of a JSON object, nil for anything else.
func objectOf(raw []byte) map[string]json.RawMessage {
	var members map[string]json.RawMessage
	if len(raw) == 0 || json.Unmarshal(raw, &members) != nil {
		return nil
	}
	return members
}

// TextOf returns a JSON string, empty for anything else.
func TextOf(raw []byte) string {
	var s string
	if len(raw) == 0 || json.Unmarshal(raw, &s) != nil {
		return ""
	}
	return s
}
