package session

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// modelMessage is a message as a model is told it, with the results of its calls.
type modelMessage struct {
	modelapi.Step
	head   Message // as the view shows it; without an id if it is left out
	closed []Message
	by     []string // who claimed the calls
	opened int      // how many of the calls, from the first, the store knows; see [modelapi.Told]
}

// openCalls lists the calls that have no result. It leaves out a call whose arguments have not arrived: nobody may run that yet.
// It also leaves out the calls that the store does not know: the framework that wrote them runs them.
func (t *modelMessage) openCalls() []OpenCall {
	var list []OpenCall
	for i := range t.opened {
		if large.HasPlaceholder(t.Calls[i].Arguments) {
			continue
		}
		m := &t.closed[i]
		c := OpenCall{ID: t.IDs[i], Name: t.Calls[i].Name, Arguments: json.RawMessage(t.Calls[i].ArgumentText()),
			Message: t.head.ID, Status: ToolOpen, By: t.by[i]}
		switch m.Synthetic {
		case SyntheticInProgress:
			c.Status = ToolClaimed
		case SyntheticInterrupted:
		default:
			continue
		}
		list = append(list, c)
	}
	return list
}

// modelMessages reads a group for an API. A redacted message is left out. Without an API it stands
// there without its content, as programs know it that read the page themselves.
func (rd *reading) modelMessages(g group, api modelapi.API) ([]modelMessage, error) {
	x, err := rd.exchange(g, true)
	if err == nil && x.head.Redacted && api == "" && x.head.Role != roleTool {
		t := modelMessage{head: x.head}
		t.head.Content, t.head.ToolCalls = json.RawMessage(`"[redacted]"`), nil
		t.Message = modelapi.Read(modelapi.Stored{ID: t.head.ID, Role: t.head.Role, Content: t.head.Content})
		return []modelMessage{t}, nil
	}
	if err != nil || x.head.Redacted {
		return nil, err
	}
	steps := modelapi.Tell(storedMessage(&x.head))
	if x.head.EditedAt != nil && steps[0].Opened != len(x.calls) { // the calls stood in the former content
		if err := rd.formerCalls(&x.head, &steps[0]); err != nil {
			return nil, err
		}
	}
	if steps[0].StandAlone(); steps[0].Role == modelapi.Tool {
		list := []modelMessage{orphan(x.head, steps[0].Results[0])}
		return rd.counted(append(list, x.stray(0)...))
	}
	var list []modelMessage
	var number uint32 // names the next call or step within the stored message
	for i := range steps {
		t := modelMessage{head: x.head, opened: steps[i].Opened}
		if t.Message = steps[i].Message; t.Empty() && len(t.Results) == 0 && !t.Opaque() {
			continue
		}
		if len(list) > 0 {
			t.head.ID, t.head.Synthetic, t.head.Metadata = CallName(x.head.ID, number), SyntheticPart, nil
			number++
		}
		if err := rd.closeOpened(&t, &x, api); err != nil {
			return nil, err
		}
		for number += uint32(t.opened); len(t.closed) < len(t.Calls); number++ {
			t.closeUnopened(&x, number, steps[i].Outcomes)
		}
		t.joinTwins()
		list = append(list, t)
	}
	return rd.counted(append(list, x.stray(steps[0].Opened)...))
}

// closeOpened gives an id and a result to each call that the store knows.
func (rd *reading) closeOpened(t *modelMessage, x *exchange, api modelapi.API) (err error) {
	if t.IDs, err = rd.callIDs(x.head.ID, t.Calls[:t.opened], api); err != nil {
		return err
	}
	t.Answers, t.closed, t.by = make([]modelapi.Result, t.opened), make([]Message, t.opened), make([]string, t.opened)
	for i := range t.opened {
		t.Answers[i], t.closed[i] = x.answered(i)
		if claim := x.tools[i].Claim; claim != nil {
			t.by[i] = claim.By
		}
	}
	return nil
}

// closeUnopened does the same for the next call, which the store does not know. If the result stands in a later
// message, [linked] brings it here.
//
// The call gets a made id, because no index tells whether another message has used the given one.
func (t *modelMessage) closeUnopened(x *exchange, number uint32, outcomes map[int]modelapi.Result) {
	i := len(t.closed)
	m := x.beside(CallName(x.head.ID, number), SyntheticPart)
	m.Role, m.Name = roleTool, t.Calls[i].Name
	r, ok := outcomes[i]
	if !ok {
		m.Synthetic, r = SyntheticInterrupted, modelapi.TextResult(noResult)
	}
	t.IDs, t.Answers = append(t.IDs, callID(x.head.ID, number)), append(t.Answers, r)
	t.closed, t.by = append(t.closed, m), append(t.by, "")
}

// joinTwins shows a call once that the store knows twice, with the result that either of the two has.
func (t *modelMessage) joinTwins() {
	for i := t.opened - 1; i >= 0; i-- {
		twin := t.Twin(i)
		if twin < 0 {
			continue
		}
		if t.IDs[twin] = t.IDs[i]; t.closed[twin].Synthetic == SyntheticInterrupted {
			t.Answers[twin], t.closed[twin], t.by[twin] = t.Answers[i], t.closed[i], t.by[i]
		}
		t.JoinTwin(i, twin)
		t.IDs, t.Answers = slices.Delete(t.IDs, i, i+1), slices.Delete(t.Answers, i, i+1)
		t.closed, t.by = slices.Delete(t.closed, i, i+1), slices.Delete(t.by, i, i+1)
		t.opened--
	}
}

// counted returns list, after it has counted its parts and calls against the allowance.
func (rd *reading) counted(list []modelMessage) ([]modelMessage, error) {
	n := 0
	for i := range list {
		n += list[i].weight()
	}
	return list, rd.take(n)
}

// stray gives the results of calls that the message does not have: it was put twice,
// with others.
func (x *exchange) stray(calls int) (list []modelMessage) {
	for _, a := range x.results {
		if int(a.index) >= calls && !a.Redacted {
			list = append(list, orphan(a.Message, resultOfMessage(&a.Message, false)))
		}
	}
	return list
}

// storedMessage gives a message for [modelapi.Read].
func storedMessage(m *Message) modelapi.Stored {
	return modelapi.Stored{ID: m.ID, Role: m.Role, Name: m.Name, ToolCallID: m.ToolCallID, Content: m.Content, ToolCalls: m.ToolCalls,
		More: m.More, Metadata: m.Metadata, Edited: m.EditedAt != nil && len(m.Content) > 0, Incomplete: len(m.MissingFiles) > 0}
}

// formerCalls gives an edited message the calls that it has opened, in place of those of its new content.
func (rd *reading) formerCalls(head *Message, t *modelapi.Told) error {
	op, _, err := opAt(rd.r, rd.space, head.Dot)
	if err != nil {
		return err
	}
	if put, ok := op.Body.(Put); ok {
		if err := rd.expandCalls(&put); err != nil {
			return err
		}
		former := modelapi.Calls(storedPut(&put))
		t.SetCalls(slices.Concat(former, t.Calls[t.Opened:]))
		t.Opened, t.Outcomes = len(former), nil
	}
	return nil
}

// answered gives what became of a call: its result, or what stands for one.
func (x *exchange) answered(i int) (modelapi.Result, Message) {
	var shown *Message
	for j := range x.results {
		switch a := &x.results[j]; {
		case a.index != uint32(i):
		case shown == nil:
			shown = &a.Message
		default:
			shown.Others = append(shown.Others, a.ID)
		}
	}
	switch {
	case shown == nil:
		m := x.interrupted(i)
		return resultOfMessage(&m, x.tools[i].Failed && m.Synthetic == SyntheticRecorded), m
	case shown.Redacted:
		return modelapi.TextResult("[redacted]"), *shown
	}
	return resultOfMessage(shown, false), *shown
}

func resultOfMessage(m *Message, failed bool) modelapi.Result {
	stored := storedMessage(m)
	stored.Role, stored.ToolCalls = roleTool, nil
	read := modelapi.Read(stored)
	if len(read.Results) == 0 {
		return modelapi.TextResult("")
	}
	r := read.Results[0]
	r.Failed = r.Failed || failed
	return r
}

// orphan puts a call before a result that closes none.
func orphan(m Message, r modelapi.Result) modelMessage {
	before := Message{ID: CallName(m.ID, 0), At: m.At, Origin: m.Origin, Version: m.Version, Synthetic: SyntheticOrphan}
	before.Role = roleAssistant
	call := modelapi.Call{ID: m.ToolCallID, Name: cmp.Or(r.Name, m.Name, "unknown")}
	made := modelMessage{head: before, closed: []Message{m}, by: []string{""}}
	made.Role, made.ID, made.Answers, made.IDs = roleAssistant, before.ID, []modelapi.Result{r}, []string{callID(m.ID, 0)}
	made.SetCalls([]modelapi.Call{call})
	return made
}

// callIDs names the calls of a message as all APIs take it, each by itself in the
// session: by the id that its model gave it, where that is the first of its kind.
func (rd *reading) callIDs(message string, calls []modelapi.Call, api modelapi.API) ([]string, error) {
	ids := make([]string, len(calls))
	seen := map[string]bool{}
	for i := range calls {
		ids[i] = calls[i].ID
		most := maxCallID
		if api != modelapi.OpenAI && calls[i].From(api) {
			most = maxOwnCallID
		}
		if !plainID(ids[i], most) || seen[ids[i]] {
			ids[i] = callID(message, uint32(i))
			continue
		}
		seen[ids[i]] = true
		first, err := rd.firstWith(ids[i])
		if err != nil {
			return nil, err
		}
		if first != "" && first != message {
			ids[i] = callID(message, uint32(i))
		}
	}
	return ids, nil
}

// How long the id of a call may be: for chat completions, which are the strictest, and for another API that gave it.
const (
	maxCallID    = 40
	maxOwnCallID = 64
)

func plainID(s string, most int) bool {
	return s != "" && len(s) <= most && !strings.HasPrefix(s, madeID) && !strings.ContainsFunc(s, func(r rune) bool {
		return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || r == '_' || r == '-')
	})
}

// madeID begins the ids that callID makes.
const madeID = "call_cw_"

// callID names a call in letters that all APIs take; see [callMatcher.byMadeID].
func callID(message string, index uint32) string {
	sum := sha256.Sum256([]byte(CallName(message, index)))
	return madeID + strings.ToLower(base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(sum[:15]))
}

// firstWith gives the message of the least rank that opened a call of an id, empty
// if only one is known.
func (rd *reading) firstWith(call string) (string, error) {
	if first, known := rd.firsts[call]; known {
		rd.pieces.volatile = true
		return first, nil
	}
	ids, err := opensOf(rd.r, rd.space, rd.session, call)
	if err != nil {
		return "", err
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	if len(ids) < 2 {
		return "", nil
	}
	rd.pieces.volatile = true // each piece would have to read all these messages again
	first, err := rd.earliest(ids, call)
	if err != nil {
		return "", err
	}
	if rd.firsts == nil {
		rd.firsts = map[string]string{}
	}
	rd.firsts[call] = first
	return first, nil
}

// earliest gives the message of the least rank among those that have a call of an id.
func (rd *reading) earliest(ids []string, call string) (first string, err error) {
	var least Op
	for _, id := range ids {
		at, ok, err := rd.find(id)
		if err != nil {
			return "", err
		}
		if !ok {
			continue
		}
		op, _, err := opAt(rd.r, rd.space, at.puts[0])
		if err != nil {
			return "", err
		}
		put, ok := op.Body.(Put)
		if !ok || !slices.ContainsFunc(callsOf(&put), func(c Call) bool { return c.ID == call }) {
			continue
		}
		if first == "" || rankOf(&op).Compare(rankOf(&least)) < 0 {
			first, least = id, op
		}
	}
	return first, nil
}

// messages shows a step as chat completions want it, with the members of ours. What
// says nothing gives none.
func (t *modelMessage) messages() []Message {
	if t.Empty() {
		return nil
	}
	page := []Message{shownAs(t.head, t.Completion())}
	for i := range t.closed {
		page = append(page, shownAs(t.closed[i], t.ToolMessage(i)))
	}
	return page
}

func shownAs(m Message, c modelapi.Completion) Message {
	if c.Role != modelapi.System || m.Role != "developer" {
		m.Role = c.Role
	}
	if m.Role != roleTool {
		m.Name = c.Name
	}
	m.Content, m.ToolCalls, m.ToolCallID, m.More = c.Content, c.ToolCalls, c.ToolCallID, c.More
	if string(m.Content) == "null" {
		m.Content = json.RawMessage(`""`)
	}
	return m
}

// linked moves results that stand in messages of the user to their calls.
func linked(list []modelMessage) []modelMessage {
	if !slices.ContainsFunc(list, func(t modelMessage) bool { return len(t.Results) > 0 }) {
		return list
	}
	var out []modelMessage
	for _, t := range list {
		alone := t.Empty()
		for i, r := range t.Results {
			m := t.head
			if i > 0 || !alone {
				m.ID, m.Synthetic, m.Metadata = CallName(t.head.ID, uint32(i)), SyntheticPart, nil
			}
			m.Role, m.Name = roleTool, r.Name
			if !closeIn(out, r, m) {
				out = append(out, orphan(m, r))
			}
		}
		if t.Results = nil; !alone || t.Opaque() {
			out = append(out, t)
		}
	}
	return out
}

// closeIn gives a result to the nearest open call that it names.
func closeIn(list []modelMessage, r modelapi.Result, m Message) bool {
	for i := range slices.Backward(list) {
		t := &list[i]
		for j, c := range t.Calls {
			names := r.ID != "" && (c.ID == r.ID || t.IDs[j] == r.ID) || r.ID == "" && (r.Name == "" || c.Name == r.Name)
			if names && t.closed[j].Synthetic != "" && t.closed[j].Synthetic != SyntheticPart {
				m.Name = c.Name
				t.Answers[j], t.closed[j] = r, m
				return true
			}
		}
	}
	return false
}

// EstimateTokens guesses, rather high, what a message costs a model: a token
// for three bytes of its text, what providers charge for a file, and four for its
// frame.
func (m *Message) EstimateTokens() int {
	text, files := modelapi.Weight(m.Content)
	text += len(m.Role) + len(m.Name) + len(m.ToolCallID) + modelapi.CallWeight(m.ToolCalls) + len(modelapi.Unescaped(m.More))
	return modelapi.Tokens(text) + files + 4
}
