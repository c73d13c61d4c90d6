package modelview

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// weight is what a message takes for a model beyond its stored bytes.
func (t *modelMessage) weight() int {
	n := session.PartBytes*len(t.Parts) + session.CallBytes*(len(t.Calls)+len(t.Results))
	for i := range t.Answers {
		n += session.PartBytes * len(t.Answers[i].Parts)
	}
	for i := range t.Results {
		n += session.PartBytes * len(t.Results[i].Parts)
	}
	return n
}

// modelMessage is a message as a model sees it, with the results of its calls.
type modelMessage struct {
	modelapi.Step
	head   session.Message // as the view shows it; without an id if it is left out
	closed []session.Message
	by     []string // who claimed the calls
	opened int      // how many of the calls, from the first, the store knows; see [modelapi.Told]
}

// openCalls lists the calls that have no result. It leaves out a call whose arguments have not arrived: nobody may run that yet.
// It also leaves out the calls that the store does not know: the framework that wrote them runs them.
func (t *modelMessage) openCalls() []session.OpenCall {
	var list []session.OpenCall
	for i := range t.opened {
		if large.HasPlaceholder(t.Calls[i].Arguments) {
			continue
		}
		m := &t.closed[i]
		c := session.OpenCall{ID: t.IDs[i], Name: t.Calls[i].Name, Arguments: json.RawMessage(t.Calls[i].ArgumentText()),
			Message: t.head.ID, Status: views.ToolOpen, By: t.by[i]}
		switch m.Synthetic {
		case views.SyntheticInProgress:
			c.Status = views.ToolClaimed
		case views.SyntheticInterrupted:
		default:
			continue
		}
		list = append(list, c)
	}
	return list
}

// modelMessages reads a group for an API, and drops a redacted message. Without an API it keeps that message without its content, as
// programs that read the page expect.
func (v *modelView) modelMessages(g views.Group, api modelapi.API) ([]modelMessage, error) {
	x, err := v.Exchange(g)
	if err == nil && x.Head.Redacted && api == "" && x.Head.Role != session.RoleTool {
		t := modelMessage{head: x.Head}
		t.head.Content, t.head.ToolCalls = json.RawMessage(`"[redacted]"`), nil
		t.Message = modelapi.Read(modelapi.Stored{ID: t.head.ID, Role: t.head.Role, Content: t.head.Content})
		return []modelMessage{t}, nil
	}
	if err != nil || x.Head.Redacted || modelapi.Aside(x.Head.Metadata) {
		return nil, err
	}
	steps := modelapi.Tell(session.StoredMessage(&x.Head))
	if x.Head.EditedAt != nil && steps[0].Opened != len(x.Calls) { // the calls stood in the former content
		if err := v.formerCalls(&x.Head, &steps[0]); err != nil {
			return nil, err
		}
	}
	if steps[0].StandAlone(); steps[0].Role == modelapi.Tool {
		list := []modelMessage{orphan(x.Head, steps[0].Results[0])}
		return v.counted(append(list, strayResult(&x, 0)...))
	}
	var list []modelMessage
	var number uint32 // names the next call or step within the stored message
	for i := range steps {
		t := modelMessage{head: x.Head, opened: steps[i].Opened}
		if t.Message = steps[i].Message; t.Empty() && len(t.Results) == 0 && !t.Opaque() {
			continue
		}
		if len(list) > 0 {
			t.head.ID, t.head.Synthetic, t.head.Metadata = session.CallName(x.Head.ID, number), views.SyntheticPart, nil
			number++
		}
		if err := v.closeOpened(&t, &x, api); err != nil {
			return nil, err
		}
		for number += uint32(t.opened); len(t.closed) < len(t.Calls); number++ {
			t.closeUnopened(&x, number, steps[i].Outcomes)
		}
		t.joinTwins()
		list = append(list, t)
	}
	return v.counted(append(list, strayResult(&x, steps[0].Opened)...))
}

// closeOpened gives an id and a result to each call that the store knows.
func (v *modelView) closeOpened(t *modelMessage, x *views.Exchange, api modelapi.API) (err error) {
	if t.IDs, err = v.callIDs(x.Head.ID, t.Calls[:t.opened], api); err != nil {
		return err
	}
	t.Answers, t.closed, t.by = make([]modelapi.Result, t.opened), make([]session.Message, t.opened), make([]string, t.opened)
	for i := range t.opened {
		t.Answers[i], t.closed[i] = answered(x, i)
		if claim := x.Tools[i].Claim; claim != nil {
			t.by[i] = claim.By
		}
	}
	return nil
}

// closeUnopened does the same for the next call, which the store does not know. If the result stands in a later
// message, [linked] brings it here.
//
// The call gets a made id, because no index tells whether another message has used the given one.
func (t *modelMessage) closeUnopened(x *views.Exchange, number uint32, outcomes map[int]modelapi.Result) {
	i := len(t.closed)
	m := x.Beside(session.CallName(x.Head.ID, number), views.SyntheticPart)
	m.Role, m.Name = session.RoleTool, t.Calls[i].Name
	r, ok := outcomes[i]
	if !ok {
		m.Synthetic, r = views.SyntheticInterrupted, modelapi.TextResult(views.NoResult)
	}
	t.IDs, t.Answers = append(t.IDs, views.CallID(x.Head.ID, number)), append(t.Answers, r)
	t.closed, t.by = append(t.closed, m), append(t.by, "")
}

// joinTwins merges two stored forms of one call, and keeps the result that either has.
func (t *modelMessage) joinTwins() {
	for i := t.opened - 1; i >= 0; i-- {
		twin := t.Twin(i)
		if twin < 0 {
			continue
		}
		if t.IDs[twin] = t.IDs[i]; t.closed[twin].Synthetic == views.SyntheticInterrupted {
			t.Answers[twin], t.closed[twin], t.by[twin] = t.Answers[i], t.closed[i], t.by[i]
		}
		t.JoinTwin(i, twin)
		t.IDs, t.Answers = slices.Delete(t.IDs, i, i+1), slices.Delete(t.Answers, i, i+1)
		t.closed, t.by = slices.Delete(t.closed, i, i+1), slices.Delete(t.by, i, i+1)
		t.opened--
	}
}

// counted returns list, after it has counted its parts and calls against the allowance.
func (v *modelView) counted(list []modelMessage) ([]modelMessage, error) {
	n := 0
	for i := range list {
		n += list[i].weight()
	}
	return list, v.Take(n)
}

// strayResult returns the results of calls that the message lacks, because it was put twice with different calls.
func strayResult(x *views.Exchange, calls int) (list []modelMessage) {
	for _, a := range x.Results {
		if int(a.Index) >= calls && !a.Redacted {
			list = append(list, orphan(a.Message, resultOfMessage(&a.Message, false)))
		}
	}
	return list
}

// formerCalls gives an edited message the calls that it has opened, in place of those of its new content.
func (v *modelView) formerCalls(head *session.Message, t *modelapi.Told) error {
	op, _, err := session.OpAt(v.Reader, v.Space, head.Dot)
	if err != nil {
		return err
	}
	if put, ok := op.Body.(session.Put); ok {
		if err := v.ExpandCalls(&put); err != nil {
			return err
		}
		former := modelapi.Calls(session.StoredPut(&put))
		t.SetCalls(slices.Concat(former, t.Calls[t.Opened:]))
		t.Opened, t.Outcomes = len(former), nil
	}
	return nil
}

// answered returns the result of a call, or a placeholder.
func answered(x *views.Exchange, i int) (modelapi.Result, session.Message) {
	var shown *session.Message
	for j := range x.Results {
		switch a := &x.Results[j]; {
		case a.Index != uint32(i):
		case shown == nil:
			shown = &a.Message
		default:
			shown.Others = append(shown.Others, a.ID)
		}
	}
	switch {
	case shown == nil:
		m := x.Interrupted(i)
		return resultOfMessage(&m, x.Tools[i].Failed && m.Synthetic == views.SyntheticRecorded), m
	case shown.Redacted:
		return modelapi.TextResult("[redacted]"), *shown
	}
	return resultOfMessage(shown, false), *shown
}

func resultOfMessage(m *session.Message, failed bool) modelapi.Result {
	stored := session.StoredMessage(m)
	stored.Role, stored.ToolCalls = session.RoleTool, nil
	read := modelapi.Read(stored)
	if len(read.Results) == 0 {
		return modelapi.TextResult("")
	}
	r := read.Results[0]
	r.Failed = r.Failed || failed
	return r
}

// orphan puts a synthetic call before a result that has no call.
func orphan(m session.Message, r modelapi.Result) modelMessage {
	before := session.Message{ID: session.CallName(m.ID, 0), At: m.At, Origin: m.Origin, Version: m.Version, Synthetic: views.SyntheticOrphan}
	before.Role = session.RoleAssistant
	call := modelapi.Call{ID: m.ToolCallID, Name: cmp.Or(r.Name, m.Name, "unknown")}
	made := modelMessage{head: before, closed: []session.Message{m}, by: []string{""}}
	made.Role, made.ID, made.Answers, made.IDs = session.RoleAssistant, before.ID, []modelapi.Result{r}, []string{views.CallID(m.ID, 0)}
	made.SetCalls([]modelapi.Call{call})
	return made
}

// callIDs returns ids for a message's calls that are unique in the session and that the API accepts. A call keeps its own id if it was
// the first to use that id.
func (v *modelView) callIDs(message string, calls []modelapi.Call, api modelapi.API) ([]string, error) {
	ids := make([]string, len(calls))
	seen := map[string]bool{}
	for i := range calls {
		ids[i] = calls[i].ID
		most := maxCallID
		if api != modelapi.OpenAI && calls[i].From(api) {
			most = maxOwnCallID
		}
		if !plainID(ids[i], most) || seen[ids[i]] {
			ids[i] = views.CallID(message, uint32(i))
			continue
		}
		seen[ids[i]] = true
		first, err := v.firstWith(ids[i])
		if err != nil {
			return nil, err
		}
		if first != "" && first != message {
			ids[i] = views.CallID(message, uint32(i))
		}
	}
	return ids, nil
}

// Longest call ids: for chat completions, the strictest API, and for another API that issued the id itself.
const (
	maxCallID    = 40
	maxOwnCallID = 64
)

func plainID(s string, most int) bool {
	return s != "" && len(s) <= most && !strings.HasPrefix(s, views.CallIDPrefix) && !strings.ContainsFunc(s, func(r rune) bool {
		return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || r == '_' || r == '-')
	})
}

// firstWith returns the lowest-ranked message that made a call with this id, or "" if only one did.
func (v *modelView) firstWith(call string) (string, error) {
	if first, known := v.Firsts[call]; known {
		v.Pieces.Volatile = true
		return first, nil
	}
	ids, err := session.CallersOf(v.Reader, v.Space, v.Session, call)
	if err != nil {
		return "", err
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	if len(ids) < 2 {
		return "", nil
	}
	v.Pieces.Volatile = true // each piece would have to read all these messages again
	first, err := v.earliest(ids, call)
	if err != nil {
		return "", err
	}
	if v.Firsts == nil {
		v.Firsts = map[string]string{}
	}
	v.Firsts[call] = first
	return first, nil
}

// earliest returns the message of the least rank among those that have a call of an id.
func (v *modelView) earliest(ids []string, call string) (first string, err error) {
	var least session.Op
	for _, id := range ids {
		at, ok, err := v.Find(id)
		if err != nil {
			return "", err
		}
		if !ok {
			continue
		}
		op, _, err := session.OpAt(v.Reader, v.Space, at.Puts[0])
		if err != nil {
			return "", err
		}
		put, ok := op.Body.(session.Put)
		if !ok || !slices.ContainsFunc(session.CallsOf(&put), func(c session.Call) bool { return c.ID == call }) {
			continue
		}
		if first == "" || session.RankOf(&op).Compare(session.RankOf(&least)) < 0 {
			first, least = id, op
		}
	}
	return first, nil
}

// appendMessages appends a step in the format of chat completions, with causeway's extra members.
func (t *modelMessage) appendMessages(page []session.Message, completions []modelapi.Completion) []session.Message {
	page = append(page, shownAs(t.head, completions[0]))
	for i := range t.closed {
		page = append(page, shownAs(t.closed[i], completions[1+i]))
	}
	return page
}

func shownAs(m session.Message, c modelapi.Completion) session.Message {
	if c.Role != modelapi.System || m.Role != "developer" {
		m.Role = c.Role
	}
	if m.Role != session.RoleTool {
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
				m.ID, m.Synthetic, m.Metadata = session.CallName(t.head.ID, uint32(i)), views.SyntheticPart, nil
			}
			m.Role, m.Name = session.RoleTool, r.Name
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
func closeIn(list []modelMessage, r modelapi.Result, m session.Message) bool {
	for i := range slices.Backward(list) {
		t := &list[i]
		for j, c := range t.Calls {
			names := r.ID != "" && (c.ID == r.ID || t.IDs[j] == r.ID) || r.ID == "" && (r.Name == "" || c.Name == r.Name)
			if names && t.closed[j].Synthetic != "" && t.closed[j].Synthetic != views.SyntheticPart {
				m.Name = c.Name
				t.Answers[j], t.closed[j] = r, m
				return true
			}
		}
	}
	return false
}
