package e2e

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session/sessiontest"
)

var apis = []string{"openai", "responses", "anthropic", "gemini", "interactions"}

// page is an answer to view=model.
type page struct {
	Messages []json.RawMessage
	System   json.RawMessage
	LastRole string `json:"last_role"`
	Open     []struct{ ID string }
	Next     string
	Tokens   int
}

// standIn has the rules that the provider of an API documents, also those that span requests. It shares no code with the
// model view. No real API has confirmed them.
type standIn struct {
	api     string
	answers int
	signed  map[string]string // what each signature or reasoning was given for

	thoughts, files int // that requests have brought back
}

func newStandIn(api string) *standIn { return &standIn{api: api, signed: map[string]string{}} }

func decoded[T any](raw []byte) (v T) {
	if raw != nil {
		must(json.Unmarshal(raw, &v))
	}
	return v
}

func encoded(v any) json.RawMessage {
	b, err := json.Marshal(v)
	must(err)
	return b
}

func str(v any) string { s, _ := v.(string); return s }

// answer judges a request, and returns what a client stores of the answer. With calls, the answer calls two tools.
func (m *standIn) answer(p *page, calls bool) ([]object, error) {
	list := decoded[[]object](encoded(p.Messages))
	items := p.Messages
	if m.api == "anthropic" {
		var err error
		if items, err = withoutSystem(list); err != nil {
			return nil, err
		}
	}
	if err := errors.Join(sessiontest.Valid(m.api, items), m.judgeFiles(list)); err != nil {
		return nil, err
	}
	m.answers++
	id := func(kind string) string { return fmt.Sprintf("%s_%d", kind, m.answers) }
	said, ids := "Answer "+id("to"), []string{}
	if calls {
		ids = []string{id("a"), id("b")}
	}
	switch m.api {
	case "responses":
		return m.responses(list, id("rs"), said, ids)
	case "anthropic":
		return m.anthropic(list, decoded[[]object](p.System), id("sig"), said, ids)
	case "gemini":
		return m.gemini(list, id("sig"), said, ids)
	case "interactions":
		return m.interactions(list, id("sig"), said, ids)
	}
	answer := object{"role": "assistant", "content": said}
	for _, id := range ids {
		made, _ := answer["tool_calls"].([]object)
		answer["tool_calls"] = append(made, object{"id": id, "type": "function", "function": object{"name": "find", "arguments": "{}"}})
	}
	return []object{answer}, nil
}

// withoutSystem checks the places of Anthropic's system messages, and returns the other messages.
func withoutSystem(list []object) (rest []json.RawMessage, err error) {
	before := ""
	for i, one := range list {
		role := str(one["role"])
		if role == "system" && before != "user" && before != "system" || before == "system" && role == "user" {
			return nil, fmt.Errorf("message %d of the role %s follows one of the role %q", i, role, before)
		}
		if before = role; role != "system" {
			rest = append(rest, encoded(one))
		}
	}
	return rest, nil
}

// anthropic ties a thinking block to all that stands before it, and to the thinking block before it.
func (m *standIn) anthropic(list, system []object, signature, said string, ids []string) ([]object, error) {
	prefix, last := sha256.New(), ""
	prefix.Write(encoded(system))
	for i, message := range list {
		members := maps.Clone(message)
		delete(members, "content")
		for _, b := range decoded[[]object](encoded(message["content"])) {
			if b["type"] != "thinking" {
				prefix.Write(encoded([]object{members, b}))
				continue
			}
			was, before, _ := strings.Cut(m.signed[str(b["signature"])], " ")
			if was != fmt.Sprintf("%x", prefix.Sum(nil)) || last != "" && before != last {
				return nil, fmt.Errorf("message %d: the block %s is bound to a different conversation", i, b["signature"])
			}
			last, m.thoughts = str(b["signature"]), m.thoughts+1
		}
	}
	m.signed[signature] = fmt.Sprintf("%x %s", prefix.Sum(nil), last)
	content := []object{{"type": "thinking", "thinking": "", "signature": signature}, {"type": "text", "text": said}}
	for _, id := range ids {
		content = append(content, object{"type": "tool_use", "id": id, "name": "find", "input": object{}})
	}
	return []object{{"id": "msg" + signature, "type": "message", "role": "assistant", "stop_reason": "end_turn", "content": content}}, nil
}

// responses refuses reasoning without the item that came of it, and such an item with its id but without the reasoning.
func (m *standIn) responses(list []object, reasoning, said string, ids []string) ([]object, error) {
	sent := map[string]bool{}
	for i, item := range list {
		id := str(item["id"])
		if sent[id] = true; item["type"] == "reasoning" {
			if m.thoughts++; i+1 == len(list) || list[i+1]["id"] != "msg"+id {
				return nil, fmt.Errorf("reasoning %s was provided without its required following item", id)
			}
		} else if id != "" && !sent[m.signed[id]] {
			return nil, fmt.Errorf("item %s was provided without its required reasoning", id)
		}
	}
	items := []object{{"id": reasoning, "type": "reasoning", "summary": []any{}, "encrypted_content": "x"},
		{"id": "msg" + reasoning, "type": "message", "role": "assistant", "status": "completed",
			"content": []object{{"type": "output_text", "text": said, "annotations": []any{}, "logprobs": []any{}}}}}
	for _, id := range ids {
		items = append(items, object{"id": "fc_" + id, "type": "function_call", "call_id": id, "name": "find", "arguments": "{}"})
	}
	for _, item := range items {
		m.signed[str(item["id"])] = reasoning
	}
	return items, nil
}

const placeholder = "skip_thought_signature_validator"

// gemini wants each signature in the part that it came in. A signature does not depend on the earlier messages.
func (m *standIn) gemini(list []object, signature, said string, ids []string) ([]object, error) {
	for _, content := range list {
		for _, part := range decoded[[]object](encoded(content["parts"])) {
			if given := str(part["thoughtSignature"]); given != "" && given != placeholder {
				if m.thoughts++; m.signed[given] != string(encoded(part)) {
					return nil, fmt.Errorf("the signature of %v is not valid", part)
				}
			}
		}
	}
	parts := []object{{"text": said}}
	for _, id := range ids {
		parts = append(parts, object{"functionCall": object{"id": id, "name": "find", "args": object{}}})
	}
	signed := parts[min(1, len(ids))]
	signature = base64.StdEncoding.EncodeToString([]byte(signature))
	signed["thoughtSignature"] = signature
	m.signed[signature] = string(encoded(signed))
	return []object{{"role": "model", "parts": parts}}, nil
}

func (m *standIn) interactions(list []object, signature, said string, ids []string) ([]object, error) {
	for _, step := range list {
		if given := str(step["signature"]); step["type"] == "thought" && given != placeholder {
			if m.thoughts++; m.signed[given] != string(encoded(step)) {
				return nil, fmt.Errorf("the signature of %v is not valid", step)
			}
		}
	}
	steps := []object{{"type": "thought", "signature": signature}, {"type": "model_output", "content": []object{{"type": "text", "text": said}}}}
	for _, id := range ids {
		steps = append(steps, object{"type": "function_call", "id": id, "name": "find", "arguments": object{}})
	}
	m.signed[signature] = string(encoded(steps[0]))
	return steps, nil
}

// takes lists which of the test's files each API takes, beside PNG, JPEG and PDF.
var takes = map[string][]string{
	"openai":       {"audio/wav"},
	"responses":    {word},
	"anthropic":    {"animated image/gif"},
	"gemini":       {"image/heic", "audio/m4a", "audio/webm", "audio/ogg", "audio/wav"},
	"interactions": {"animated image/gif", "image/bmp", "image/heic", "audio/m4a", "audio/webm", "audio/ogg", "audio/wav", word},
}

// judgeFiles refuses files that the API does not take, and texts that were garbled.
func (m *standIn) judgeFiles(list []object) error {
	var pictures, side, pages int
	var faults []error
	walk(list, func(part object) {
		if _, below, is := strings.Cut(str(part["text"]), "]\n"); is && !slices.ContainsFunc(attachments(), func(a attachment) bool { return a.text == below }) {
			faults = append(faults, fmt.Errorf("the text %q is garbled", part["text"]))
		}
		declared, content := fileIn(part)
		if content == nil {
			return
		}
		m.files++
		a := attachments()[slices.IndexFunc(attachments(), func(a attachment) bool { return bytes.Equal(a.content, content) })]
		if !slices.Contains(append([]string{"image/png", "image/jpeg", "application/pdf"}, takes[m.api]...), a.mediaType) ||
			strings.TrimPrefix(a.mediaType, "animated ") != declared {
			faults = append(faults, fmt.Errorf("%s is sent as %s", a.name, declared))
		}
		pictures, side, pages = pictures+min(1, a.side), max(side, a.side), pages+a.pages
	})
	if m.api == "anthropic" && (side > 8000 || pictures > 20 && side > 2000 || pictures > 100 || pages > 100) || m.api != "openai" && m.api != "responses" && pages > 1000 {
		faults = append(faults, fmt.Errorf("%d pictures of up to %d pixels, and %d pages", pictures, side, pages))
	}
	return errors.Join(faults...)
}

// fileIn returns the file that an object has in any API's form.
func fileIn(part object) (mediaType string, content []byte) {
	data := str(part["data"])
	mediaType = str(part["media_type"]) + str(part["mimeType"]) + str(part["mime_type"])
	if format := str(part["format"]); format != "" {
		mediaType = "audio/" + format
	}
	if url, is := strings.CutPrefix(str(part["url"])+str(part["image_url"])+str(part["file_data"]), "data:"); is {
		mediaType, data, _ = strings.Cut(url, ";base64,")
	}
	if data == "" {
		return "", nil
	}
	content, err := base64.StdEncoding.DecodeString(data)
	must(err)
	return mediaType, content
}

// walk visits all objects in a value.
func walk(v any, visit func(object)) {
	switch v := v.(type) {
	case []object:
		for _, one := range v {
			walk(one, visit)
		}
	case []any:
		for _, one := range v {
			walk(one, visit)
		}
	case object:
		visit(v)
		for _, one := range v {
			walk(one, visit)
		}
	}
}
