package excerpt

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/transfer"
)

// An export by a label answers a person who asks for her data. Her address may be in the context, and a note about her in a
// text. So such an export has further rows behind the messages of each session.

// The roles of the rows that are no messages. The column "message" has the name of the value.
const (
	roleLabel    = "session.label"
	roleContext  = "session.context"
	roleText     = "session.text"
	roleMetadata = "session.metadata" // of a message
	roleConflict = "session.conflict" // a value that has lost against a concurrent one
	roleResult   = "session.result"   // of a claimed tool call
)

// RowsWithState is [RowsOf] for an export by a label. The copy comes from [ForLabel], which has taken out what belongs to other
// people, and texts has the texts that this copy names. As with [Range.Cut], a session without a message in the range has no rows.
func RowsWithState(space string, whole *session.Copy, texts map[string]string, dates Range) []Row {
	inRange := func(m session.CopiedMessage) bool { return dates.Has(m.Message.At) }
	if !dates.IsOpen() && !slices.ContainsFunc(whole.Messages, inRange) {
		return nil
	}
	messages, apart := messageRows(space, whole, dates)
	s := stateRows{
		whole: whole, rows: messages, context: map[string]json.RawMessage{}, messages: map[string]*session.Message{},
		common: Row{Space: space, Session: whole.Session.ID, Time: whole.Session.UpdatedAt.UTC(), isState: true},
	}
	if !session.IsShared(whole.Session.Labels) {
		s.common.Person = whole.Session.Labels[session.UserLabel]
	}
	for _, key := range session.SortedKeys(whole.Session.Labels) {
		s.add(s.common, roleLabel, key, whole.Session.Labels[key])
	}
	s.addContext("", whole.Session.Context)
	for _, name := range session.SortedKeys(texts) {
		s.add(s.common, roleText, name, texts[name])
	}
	s.addMetadata(messages)
	s.addChanges(dates)
	return withApprovals(s.rows, apart)
}

// CountMessages returns how many of some rows are messages.
func CountMessages(list []Row) (count int) {
	for i := range list {
		if !list[i].isState {
			count++
		}
	}
	return count
}

// stateRows collects the rows of one session.
type stateRows struct {
	whole    *session.Copy
	common   Row // what the rows of the session's own values have in common
	rows     []Row
	context  map[string]json.RawMessage  // the values that have a row, by path
	messages map[string]*session.Message // the messages that have a row, by id
}

func (s *stateRows) add(row Row, role, name, text string) {
	row.Role, row.Message, row.Text = role, name, text
	s.rows = append(s.rows, row)
}

// addContext adds a row for each value in an object of the context. It names the value by its JSON pointer.
func (s *stateRows) addContext(path string, object json.RawMessage) {
	for name, value := range modelapi.Members(object) {
		at := path + "/" + pointerEscapes.Replace(name)
		s.context[at] = value
		if hasMembers(value) {
			s.addContext(at, value)
		} else {
			s.add(s.common, roleContext, at, readable(value))
		}
	}
}

var pointerEscapes = strings.NewReplacer("~", "~0", "/", "~1")

// addMetadata adds a row for the metadata of each message that has a row.
func (s *stateRows) addMetadata(messages []Row) {
	stored := make(map[string]*session.Message, len(s.whole.Messages))
	for i := range s.whole.Messages {
		stored[s.whole.Messages[i].Message.ID] = &s.whole.Messages[i].Message
	}
	for i := range messages {
		m, row := stored[messages[i].Message], s.common
		s.messages[m.ID] = m
		if hasMembers(m.Metadata) {
			row.Person, row.Time = messages[i].Person, messages[i].Time
			s.add(row, roleMetadata, m.ID, readable(m.Metadata))
		}
	}
}

// addChanges adds the values that only the changes of the copy have.
func (s *stateRows) addChanges(dates Range) {
	claims := map[string]*session.ToolChange{} // by op
	for i := range s.whole.Changes {
		c := &s.whole.Changes[i]
		if c.Tool != nil && c.Tool.Claim == "" && !session.IsApprovalKey(c.Tool.Key) { // approvals have a column
			claims[c.Op] = c.Tool
		}
	}
	for i := range s.whole.Changes {
		c, row := &s.whole.Changes[i], s.common
		row.Time, row.Author = c.At.UTC(), c.Actor
		s.addLostValues(row, c)
		if c.Tool != nil && claims[c.Tool.Claim] != nil && dates.Has(c.At) {
			s.add(row, roleResult, claims[c.Tool.Claim].Call, readable(c.Tool.Result))
		}
	}
}

// addLostValues adds the values of a change that the session does not show.
func (s *stateRows) addLostValues(row Row, c *session.CopiedChange) {
	add := func(name string, value, shown json.RawMessage) {
		if len(value) > 0 && string(value) != "{}" && !bytes.Equal(value, shown) && !transfer.SameJSON(value, shown) {
			s.add(row, roleConflict, name, readable(value))
		}
	}
	for _, path := range session.SortedKeys(c.Set) {
		add(path, c.Set[path], s.context[path])
	}
	if c.Edit != nil && s.messages[c.Edit.Message] != nil {
		add(c.Edit.Message, c.Edit.Content, s.messages[c.Edit.Message].Content)
	}
	if c.Again != nil && s.messages[c.Again.Message.ID] != nil {
		add(c.Again.Message.ID, c.Again.Message.Content, s.messages[c.Again.Message.ID].Content)
	}
	s.addLostLabels(row, c.Labels)
	if c.Open != nil {
		s.addLostLabels(row, c.Open.Labels)
	}
}

func (s *stateRows) addLostLabels(row Row, labels map[string]string) {
	for _, key := range session.SortedKeys(labels) {
		if labels[key] != s.whole.Session.Labels[key] {
			s.add(row, roleConflict, key, labels[key])
		}
	}
}

func hasMembers(value json.RawMessage) bool {
	for range modelapi.Members(value) {
		return true
	}
	return false
}

// readable returns the text of a string, and any other value as JSON.
func readable(value json.RawMessage) (text string) {
	if bytes.HasPrefix(value, []byte(`"`)) && json.Unmarshal(value, &text) == nil {
		return text
	}
	return string(modelapi.Unescaped(value))
}
