// Package sessiontest judges, in tests, what sessions show.
package sessiontest

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// wireMessage is a message as a chat completion wants it.
type wireMessage struct {
	ID         string          `json:"id"`
	Role       string          `json:"role"`
	Name       string          `json:"name"`
	Content    json.RawMessage `json:"content"`
	Refusal    string          `json:"refusal"`
	ToolCalls  json.RawMessage `json:"tool_calls"`
	ToolCallID string          `json:"tool_call_id"`
}

// What the strictest servers take as the id of a call and as a name.
var (
	callID = regexp.MustCompile(`^[a-zA-Z0-9_-]{1,40}$`)
	name   = regexp.MustCompile(`^[a-zA-Z0-9_-]{1,64}$`)
)

// Strict is what an unforgiving model's interface checks of a history: each
// call has one result, right behind the message that made it; each result has
// a call; ids are unique and plain; arguments are JSON objects; nobody says
// nothing; forms, names and roles are legal. messages is a JSON list.
func Strict(messages []byte) error {
	var list []wireMessage
	if err := json.Unmarshal(messages, &list); err != nil {
		return err
	}
	if at := modelapi.Half(messages); at >= 0 {
		return fmt.Errorf("half of a surrogate pair at byte %d", at)
	}
	var open, seen []string // calls that wait for their result; all
	for i, m := range list {
		if err := m.content(); err != nil {
			return fmt.Errorf("message %d, %s, of %s: content %s: %w", i, m.ID, m.Role, m.Content, err)
		}
		if m.Role == "tool" {
			at := slices.Index(open, m.ToolCallID)
			if at < 0 || m.ToolCallID == "" {
				return fmt.Errorf("message %d, %s, answers %q; open are %q", i, m.ID, m.ToolCallID, open)
			}
			open = slices.Delete(open, at, at+1)
			continue
		}
		switch {
		case len(open) > 0:
			return fmt.Errorf("message %d, %s, of %s while %q are open", i, m.ID, m.Role, open)
		case !slices.Contains([]string{"system", "developer", "user", "assistant"}, m.Role):
			return fmt.Errorf("message %d, %s, of role %q", i, m.ID, m.Role)
		case m.Name != "" && !name.MatchString(m.Name):
			return fmt.Errorf("message %d, %s, of name %q", i, m.ID, m.Name)
		case m.ToolCalls == nil:
		case m.Role != "assistant":
			return fmt.Errorf("message %d, %s, of %s calls tools", i, m.ID, m.Role)
		default:
			ids, err := strictCalls(m.ToolCalls)
			if err != nil {
				return fmt.Errorf("message %d, %s: tool_calls %s: %w", i, m.ID, m.ToolCalls, err)
			}
			open, seen = ids, append(seen, ids...)
		}
	}
	slices.Sort(seen)
	if n := len(seen); len(slices.Compact(seen)) != n {
		return fmt.Errorf("a call has the id of another: %q", seen)
	}
	if len(open) > 0 {
		return fmt.Errorf("%q are open at the end", open)
	}
	return nil
}

// partsOf lists the parts of content that messages of a role can have.
var partsOf = map[string][]string{
	"user":      {"text", "image_url", "input_audio", "file"},
	"assistant": {"text", "refusal"},
}

func (m *wireMessage) content() error {
	var text string
	if len(m.Content) == 0 || json.Unmarshal(m.Content, &text) == nil {
		if strings.TrimSpace(text) == "" && m.ToolCalls == nil {
			return errors.New("says nothing")
		}
		return nil
	}
	var parts []struct{ Type, Text string }
	if err := json.Unmarshal(m.Content, &parts); err != nil {
		return errors.New("neither text nor parts")
	}
	allowed := partsOf[m.Role]
	if allowed == nil {
		allowed = []string{"text"}
	}
	for _, p := range parts {
		if !slices.Contains(allowed, p.Type) || p.Type == "text" && strings.TrimSpace(p.Text) == "" {
			return fmt.Errorf("part %+v", p)
		}
	}
	if len(parts) == 0 {
		return errors.New("no parts")
	}
	return nil
}

func strictCalls(raw json.RawMessage) ([]string, error) {
	var calls []struct {
		ID, Type string
		Function struct {
			Name      string
			Arguments *string
		}
		Custom struct {
			Name  string
			Input *string
		}
	}
	if err := json.Unmarshal(raw, &calls); err != nil {
		return nil, err
	}
	var ids []string
	for _, c := range calls {
		called := c.Function.Name
		switch {
		case c.Type == "custom" && c.Custom.Input != nil:
			called = c.Custom.Name
		case c.Type != "function" || c.Function.Arguments == nil:
			return nil, fmt.Errorf("call %+v", c)
		default:
			var object map[string]json.RawMessage
			if err := json.Unmarshal([]byte(*c.Function.Arguments), &object); err != nil || object == nil {
				return nil, fmt.Errorf("arguments %q: %w", *c.Function.Arguments, err)
			}
		}
		if !callID.MatchString(c.ID) || !name.MatchString(called) {
			return nil, fmt.Errorf("call %q of tool %q", c.ID, called)
		}
		ids = append(ids, c.ID)
	}
	if len(ids) == 0 {
		return nil, errors.New("none")
	}
	return ids, nil
}
