package scripted

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// request has the fields of both APIs that the script looks at.
type request struct {
	Model, Instructions string
	Stream              bool
	Messages, Input     any
	Tools               []any
	Text                any
	ToolChoice          any `json:"tool_choice"`
	ResponseFormat      any `json:"response_format"`
	MaxTokens           int `json:"max_tokens"`
	MaxOutputTokens     int `json:"max_output_tokens"`
}

type object = map[string]any

// get returns a member of v, or the zero value if v has no such member of that type.
func get[T any](v any, name string) T {
	o, _ := v.(object)
	member, _ := o[name].(T)
	return member
}

// unwrap returns the object that Chat Completions nests under name, and that Responses does not nest.
func unwrap(v any, name string) any {
	if inner := get[object](v, name); inner != nil {
		return inner
	}
	return v
}

// history is what the model was shown.
type history struct {
	messages, pictures               int
	questions, instructions, results []string
	endsWithResult                   bool
}

func (r *request) history() (h history) {
	list, _ := r.Messages.([]any)
	switch input := r.Input.(type) {
	case string:
		list = []any{object{"role": "user", "content": input}}
	case []any:
		list = input
	}
	if r.Instructions != "" {
		h.instructions = []string{r.Instructions}
	}
	for _, m := range list {
		role, text := get[string](m, "role"), h.read(m, "content")+h.read(m, "output")
		if role == "system" || role == "developer" {
			h.instructions = append(h.instructions, text)
			continue
		}
		h.messages++
		h.endsWithResult = role == "tool" || get[string](m, "type") == "function_call_output"
		if h.endsWithResult {
			h.results = append(h.results, text)
		} else if role == "user" {
			h.questions = append(h.questions, text)
		}
	}
	return h
}

// read returns the text in a field of a message, and counts its pictures.
func (h *history) read(message any, field string) string {
	texts := []string{get[string](message, field)}
	for _, part := range get[[]any](message, field) {
		texts = append(texts, get[string](part, "text"))
		if strings.Contains(get[string](part, "type"), "image") {
			h.pictures++
		}
	}
	return strings.Join(texts, "")
}

func (h *history) describe() string {
	quote := func(what string, list []string) string {
		if len(list) == 0 {
			return ""
		}
		return " " + what + `: "` + strings.Join(list, `", "`) + `".`
	}
	text := fmt.Sprintf("This is a scripted answer, not a model's. Messages: %d.", h.messages) +
		quote("The user said", h.questions) + quote("Instructions", h.instructions)
	if h.pictures > 0 {
		text += fmt.Sprintf(" Pictures: %d.", h.pictures)
	}
	return text + quote("Tool results", h.results)
}

// reply is the script's answer. A word counts as an output token, and a message as an input token.
type reply struct {
	tool   string   // the function that is called, if any
	words  []string // of the text or the arguments
	finish string
	input  int
}

func (r *request) reply() (reply, error) {
	h := r.history()
	a, text := reply{finish: "stop", input: h.messages}, []byte(h.describe())
	format := r.ResponseFormat
	if format == nil {
		format = get[any](r.Text, "format")
	}
	var err error
	switch tool := r.tool(); {
	case tool != nil && !h.endsWithResult:
		a.tool, a.finish = get[string](tool, "name"), "tool_calls"
		text, err = example(get[any](tool, "parameters"))
	case get[string](format, "type") == "json_schema":
		text, err = example(get[any](unwrap(format, "json_schema"), "schema"))
	case get[string](format, "type") == "json_object":
		text, err = json.Marshal(object{"answer": string(text)})
	}
	a.words = strings.SplitAfterN(string(text), " ", maxWords)
	if most := cmp.Or(r.MaxTokens, r.MaxOutputTokens); most > 0 && len(a.words) > most {
		a.words, a.finish = a.words[:most], "length"
	}
	return a, err
}

// tool returns the function to call, or nil.
func (r *request) tool() any {
	chosen := get[string](unwrap(r.ToolChoice, "function"), "name")
	i := slices.IndexFunc(r.Tools, func(tool any) bool {
		return get[string](tool, "type") == "function" && (chosen == "" || chosen == get[string](unwrap(tool, "function"), "name"))
	})
	if i < 0 || r.ToolChoice == "none" {
		return nil
	}
	return unwrap(r.Tools[i], "function")
}

// example returns a value that has the types of a JSON schema.
func example(schema any) ([]byte, error) {
	e := examples{root: schema, left: maxValues}
	return json.Marshal(e.of(schema))
}

type examples struct {
	root any
	left int // a schema may refer to itself
}

func (e *examples) of(schema any) any {
	if e.left--; e.left < 0 {
		return nil
	}
	if path, ok := strings.CutPrefix(get[string](schema, "$ref"), "#/"); ok {
		section, name, _ := strings.Cut(path, "/")
		return e.of(get[any](get[any](e.root, section), name))
	}
	if value := get[any](schema, "const"); value != nil {
		return value
	}
	if values := get[[]any](schema, "enum"); len(values) > 0 {
		return values[0]
	}
	if choices := get[[]any](schema, "anyOf"); len(choices) > 0 {
		return e.of(choices[0])
	}
	kind := get[any](schema, "type")
	if kinds := get[[]any](schema, "type"); len(kinds) > 0 {
		kind = kinds[0]
	}
	switch kind {
	case "string":
		return "scripted"
	case "number", "integer":
		return 1
	case "boolean":
		return true
	case "null":
		return nil
	case "array":
		return []any{e.of(get[any](schema, "items"))}
	}
	value := object{}
	for name, property := range get[object](schema, "properties") {
		value[name] = e.of(property)
	}
	return value
}
