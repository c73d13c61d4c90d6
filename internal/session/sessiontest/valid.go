package sessiontest

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// schemas are what providers publish of the messages that their APIs take; it names
// its sources.
//
//go:embed schemas.json
var schemas []byte

var schemaOf = sync.OnceValues(func() (map[string]*jsonschema.Schema, error) {
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(schemas))
	if err != nil {
		return nil, fmt.Errorf("read schemas.json: %w", err)
	}
	list := map[string]*jsonschema.Schema{}
	for _, api := range []string{"openai", "responses", "anthropic", "gemini"} {
		c := jsonschema.NewCompiler()
		part, _ := doc.(map[string]any)
		if err := c.AddResource(api+".json", part[api]); err != nil {
			return nil, fmt.Errorf("schema of %s: %w", api, err)
		}
		if list[api], err = c.Compile(api + ".json"); err != nil {
			return nil, fmt.Errorf("schema of %s: %w", api, err)
		}
	}
	return list, nil
})

// Valid judges a history as the server of an API does: each message by the
// schema that its provider publishes, then their order and what belongs together.
func Valid(api string, messages []json.RawMessage) error {
	if api == "interactions" { // integrations/models checks the forms of steps with Google's SDK
		return strictSteps(messages)
	}
	list, err := schemaOf()
	if err != nil {
		return err
	}
	for i, m := range messages {
		if modelapi.Half(m) >= 0 {
			return fmt.Errorf("message %d has half of a surrogate pair: %s", i, m)
		}
		value, err := jsonschema.UnmarshalJSON(bytes.NewReader(m))
		if err != nil {
			return fmt.Errorf("message %d: %w", i, err)
		}
		if err := list[api].Validate(value); err != nil {
			return fmt.Errorf("message %d, %.2000s: %w", i, m, err)
		}
	}
	whole, err := json.Marshal(messages)
	if err != nil {
		return err
	}
	switch api {
	case "openai":
		return Strict(whole)
	case "responses":
		return strictItems(whole)
	case "anthropic":
		return strictBlocks(whole)
	default:
		return strictParts(whole)
	}
}

// strictItems checks items of Responses: each call has an output behind it, and
// reasoning is followed by what came of it.
func strictItems(messages []byte) error {
	var list []struct {
		Type, Role string
		CallID     string `json:"call_id"`
		Content    any
		Arguments  string
	}
	if err := json.Unmarshal(messages, &list); err != nil {
		return err
	}
	var open, seen []string
	for i, m := range list {
		switch {
		case strings.HasSuffix(m.Type, "_call"):
			if slices.Contains(seen, m.CallID) || !callID.MatchString(m.CallID) {
				return fmt.Errorf("item %d: call %q after %q", i, m.CallID, seen)
			}
			open, seen = append(open, m.CallID), append(seen, m.CallID)
		case strings.HasSuffix(m.Type, "_output"):
			at := slices.Index(open, m.CallID)
			if at < 0 {
				return fmt.Errorf("item %d answers %q; open are %q", i, m.CallID, open)
			}
			open = slices.Delete(open, at, at+1)
		case m.Type == "reasoning" && (i+1 == len(list) || list[i+1].Role == "user"):
			return fmt.Errorf("item %d: nothing follows the reasoning", i)
		case m.Type != "reasoning" && (m.Content == nil || m.Content == ""):
			return fmt.Errorf("item %d says nothing", i)
		}
	}
	if len(open) > 0 {
		return fmt.Errorf("calls without output: %q", open)
	}
	return nil
}

// strictBlocks checks messages of Anthropic's: the user begins, roles alternate, all
// results of calls come first in the next message.
func strictBlocks(messages []byte) error {
	var list []struct {
		Role    string
		Content []struct {
			Type, Text, ID string
			ToolUseID      string `json:"tool_use_id"`
		}
	}
	if err := json.Unmarshal(messages, &list); err != nil {
		return err
	}
	var open, seen []string
	for i, m := range list {
		if want := []string{"user", "assistant"}[i%2]; m.Role != want {
			return fmt.Errorf("message %d is of %s, want %s", i, m.Role, want)
		}
		for j, b := range m.Content {
			switch {
			case b.Type == "tool_result" && slices.Contains(open, b.ToolUseID):
				open = slices.DeleteFunc(open, func(id string) bool { return id == b.ToolUseID })
			case b.Type == "tool_result" || m.Role == "user" && len(open) > 0:
				return fmt.Errorf("message %d, block %d, %+v: open are %q", i, j, b, open)
			case b.Type == "text" && strings.TrimSpace(b.Text) == "":
				return fmt.Errorf("message %d, block %d is empty", i, j)
			case b.Type != "tool_use":
			case slices.Contains(seen, b.ID) || !callID.MatchString(b.ID):
				return fmt.Errorf("message %d: call %q after %q", i, b.ID, seen)
			default:
				open, seen = append(open, b.ID), append(seen, b.ID)
			}
		}
		if n := len(m.Content); n == 0 || strings.HasSuffix(m.Content[n-1].Type, "thinking") {
			return fmt.Errorf("message %d says nothing", i)
		}
		if m.Role == "user" && len(open) > 0 {
			return fmt.Errorf("message %d leaves %q open", i, open)
		}
	}
	if len(open) > 0 {
		return fmt.Errorf("calls without result: %q", open)
	}
	return nil
}

// strictParts checks contents of Gemini's: the user begins, roles alternate, as many
// responses as calls follow, and the first call of an answer has a signature.
func strictParts(messages []byte) error {
	var list []struct {
		Role  string
		Parts []struct {
			Text             *string
			FunctionCall     *struct{ Name string }
			FunctionResponse *struct{ Name string }
			ThoughtSignature string
		}
	}
	if err := json.Unmarshal(messages, &list); err != nil {
		return err
	}
	var calls []string
	for i, m := range list {
		if want := []string{"user", "model"}[i%2]; m.Role != want {
			return fmt.Errorf("content %d is of %s, want %s", i, m.Role, want)
		}
		var responses []string
		for _, p := range m.Parts {
			if p.FunctionResponse != nil {
				responses = append(responses, p.FunctionResponse.Name)
			}
		}
		if !slices.Equal(calls, responses) {
			return fmt.Errorf("content %d has responses of %q, want %q", i, responses, calls)
		}
		calls = nil
		for _, p := range m.Parts {
			if p.FunctionCall == nil {
				continue
			}
			if len(calls) == 0 && p.ThoughtSignature == "" {
				return fmt.Errorf("content %d: the first call has no signature", i)
			}
			calls = append(calls, p.FunctionCall.Name)
		}
		if len(m.Parts) == 0 {
			return fmt.Errorf("content %d is empty", i)
		}
	}
	if len(calls) > 0 {
		return errors.New("calls without response")
	}
	return nil
}

// strictSteps checks steps of Gemini's Interactions: the user begins, a signed thought begins each turn of the model that
// has calls, and the results of all calls follow that turn.
func strictSteps(steps []json.RawMessage) error {
	var open []string
	spoke, signed, before := false, false, ""
	for i, raw := range steps {
		var s struct {
			Type, ID, Name, Signature string
			CallID                    string `json:"call_id"`
			Arguments                 map[string]any
			Content                   []struct{ Type, Text string }
		}
		if err := json.Unmarshal(raw, &s); err != nil {
			return fmt.Errorf("step %d: %w", i, err)
		}
		input, begins := strings.HasSuffix(s.Type, "_input"), strings.HasSuffix(before, "_input") || before == "function_result"
		if spoke = spoke || s.Type == "user_input"; begins {
			signed = s.Type == "thought"
		}
		switch at := slices.Index(open, s.CallID+" "+s.Name); {
		case !spoke && !input:
			return fmt.Errorf("step %d, %s, stands before the user's first input", i, raw)
		case s.Type == "function_result" && at >= 0:
			open = slices.Delete(open, at, at+1)
		case s.Type == "function_result" || len(open) > 0 && (input || begins):
			return fmt.Errorf("step %d, %s: open are %q", i, raw, open)
		case s.Type == "thought" && (s.Signature == "" || !signed), s.Type == "function_call" && (!signed || s.ID == "" || s.Arguments == nil):
			return fmt.Errorf("step %d, %s, is incomplete, or its turn does not begin with a signed thought", i, raw)
		case s.Type == "function_call":
			open = append(open, s.ID+" "+s.Name)
		case (s.Type == "user_input" || s.Type == "model_output") && len(s.Content) == 0:
			return fmt.Errorf("step %d says nothing", i)
		}
		before = s.Type
	}
	if len(open) > 0 {
		return fmt.Errorf("calls without result: %q", open)
	}
	return nil
}
