package excerpt

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/vclock"
)

// This file makes the flat format of an export, which has a row for each message, as CSV or JSON lines.

// Row is one message, or one value of [RowsWithState]. docs/reference/export-format.md describes the columns.
type Row struct {
	Space   string    `json:"space"`
	Session string    `json:"session"`
	Person  string    `json:"person"`
	Time    time.Time `json:"time"`
	Role    string    `json:"role"`
	Text    string    `json:"text"`
	Model   string    `json:"model"`
	Site    string    `json:"site"`
	Human   bool      `json:"human"`
	Author  string    `json:"author"`
	Message string    `json:"message"`

	Approvals []approvals.Approval `json:"approvals,omitempty"`

	isState bool // the row is no message
}

// RowsOf returns the rows of a session's messages in a range of dates. The copy is whole, and its messages have their origins.
func RowsOf(space string, whole *session.Copy, dates Range) []Row {
	return withApprovals(messageRows(space, whole, dates))
}

// withApprovals gives the first row the approvals that belong to no row.
func withApprovals(list []Row, apart []approvals.Approval) []Row {
	if len(list) > 0 {
		list[0].Approvals = append(apart, list[0].Approvals...)
	}
	return list
}

// messageRows also returns the approvals that belong to no row: those from before the first message, and those of a message
// that a compaction has removed.
func messageRows(space string, whole *session.Copy, dates Range) (list []Row, apart []approvals.Approval) {
	messages := make([]session.Message, len(whole.Messages))
	for i := range whole.Messages {
		messages[i] = whole.Messages[i].Message
	}
	answers, people := said.Answers(messages), newPersonFinder(whole.Session.Labels)
	asked := map[string][]approvals.Approval{} // by message
	for i := range messages {
		asked[messages[i].ID] = nil
	}
	for _, a := range approvals.InCopy(whole.Changes) {
		if _, stored := asked[a.Message]; stored {
			asked[a.Message] = append(asked[a.Message], a)
		} else if dates.Has(a.AskedAt) {
			apart = append(apart, a)
		}
	}
	for i := range messages {
		m := &messages[i]
		s, person := said.Of(m), people.next(m)
		if !dates.Has(m.At) {
			continue
		}
		if s.Hidden || said.IsState(m.Role) && m.Role != memoryRole {
			if len(list) > 0 { // an approval that belongs to no call names the last message, which may have no row
				last := &list[len(list)-1]
				last.Approvals = append(last.Approvals, asked[m.ID]...)
			} else {
				apart = append(apart, asked[m.ID]...)
			}
			continue
		}
		row := Row{
			Space: space, Session: whole.Session.ID, Person: person, Time: m.At.UTC(), Role: m.Role, Text: s.Text(), Model: modelOf(m),
			Site: vclock.Origin(m.Origin).Node(), Human: s.Human || isQuestion(m, s), Author: s.Author, Message: m.ID,
			Approvals: asked[m.ID],
		}
		if m.Redacted {
			row.Text = "[redacted]"
		}
		answer := answers[m.ID]
		if answer != nil {
			row.Model, row.Site = answer.Model, cmp.Or(answer.Node, row.Site)
		}
		list = append(list, row)
	}
	return list, apart
}

// memoryRole is the role of an item in the memory store. The other state of adapters only repeats messages.
const memoryRole = "memory"

// isQuestion reports whether a user has written a message. Some APIs give the results of tools the role "user" too, and a
// model takes any unknown role for a user, also that of a memory.
func isQuestion(m *session.Message, s said.Message) bool {
	return m.Role != memoryRole && modelapi.RoleFor(m.Role) == modelapi.User && (!s.Has(modelapi.PieceResult) || s.Words() != "")
}

// modelOf returns the model that the metadata of a message names, or "".
func modelOf(m *session.Message) string {
	return cmp.Or(textAt(m.Metadata, "model"), textAt(m.Metadata, "langchain", "response_metadata", "model_name"))
}

// textAt returns the string at a path of members, or "".
func textAt(value json.RawMessage, path ...string) (text string) {
	for name, member := range modelapi.Members(value) {
		if name != path[0] {
			continue
		}
		if len(path) > 1 {
			return textAt(member, path[1:]...)
		}
		if json.Unmarshal(member, &text) == nil {
			return text
		}
	}
	return ""
}

// personFinder finds the person of each message of a session.
type personFinder struct {
	first  string            // the label "user"
	shared bool              // several people have asked
	askers map[string]string // names by tag
	others bool              // another person has asked in an earlier message
}

func newPersonFinder(labels map[string]string) *personFinder {
	p := &personFinder{first: labels[session.UserLabel], shared: session.IsShared(labels), askers: map[string]string{}}
	for _, name := range append(session.NamesIn(labels), session.AskersIn(labels)...) {
		p.askers[session.AskerTag(name)] = name
	}
	return p
}

// next returns the person of the next message. As for an erasure, a message without an asker belongs to the first asker
// until somebody else has asked, and then to nobody.
func (p *personFinder) next(m *session.Message) string {
	if !p.shared {
		return p.first
	}
	tag := session.AskerOf(m.Metadata)
	if tag == "" && !p.others {
		return p.first
	}
	p.others = p.others || p.askers[tag] != p.first
	return p.askers[tag]
}
