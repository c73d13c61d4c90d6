package responses

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// chunk is one event of Chat Completions.
type chunk struct {
	Error   json.RawMessage
	Choices [1]struct { // the node asks for one, and further ones are not decoded
		Finish   string `json:"finish_reason"`
		Delta    withMembers[messageDelta]
		Logprobs json.RawMessage
	}
	Usage *struct {
		Input        int `json:"prompt_tokens"`
		Output       int `json:"completion_tokens"`
		Total        int `json:"total_tokens"`
		InputDetails struct {
			Cached  int `json:"cached_tokens"`
			Written int `json:"cache_write_tokens"`
		} `json:"prompt_tokens_details"`
		OutputDetails struct {
			Reasoning int `json:"reasoning_tokens"`
		} `json:"completion_tokens_details"`
	}
}

type messageDelta struct {
	Content deltaText
	Refusal string
	Calls   []withMembers[callDelta] `json:"tool_calls"`
}

// deltaText is the text of a delta, which comes as a string or as a list of parts. Other parts, such as thinking, are left out.
type deltaText string

func (d *deltaText) UnmarshalJSON(data []byte) error {
	if data[0] != '[' {
		return json.Unmarshal(data, (*string)(d))
	}
	var words strings.Builder
	for _, raw := range elements(data) {
		if part := members(raw); text(part["type"]) == "text" {
			words.WriteString(text(part["text"]))
		}
	}
	*d = deltaText(words.String())
	return nil
}

type callDelta struct {
	Index    int
	ID       string
	Function struct{ Name, Arguments string }
}

// The kinds of items, named as in their events.
const (
	kindText    = "output_text"
	kindRefusal = "refusal"
	kindCall    = "function_call_arguments"
)

// item is a function call, or a message with one part.
type item struct {
	index    int
	kind, id string
	callID   string
	tool     toolKind
	attached modelapi.Attached
	content  []byte          // the text or the arguments
	logprobs jsonList        // of the text
	done     json.RawMessage // nil while the item is open

	idJSON, indexJSON json.RawMessage // encoded once for all deltas
}

func (it *item) part() object {
	if it.kind == kindRefusal {
		return object{"type": it.kind, "refusal": string(it.content)}
	}
	return object{"type": it.kind, "text": string(it.content), "annotations": []any{}, "logprobs": it.logprobs.json()}
}

func (it *item) call(status string) object {
	call := object{"type": "function_call", "id": it.id, "status": status, "call_id": it.callID, "name": it.tool.name}
	if !it.tool.custom {
		call["arguments"] = string(it.content)
	} else {
		call["type"], call["input"] = "custom_tool_call", cmp.Or(text(members(it.content)["input"]), string(it.content))
	}
	if it.tool.namespace != "" {
		call["namespace"] = it.tool.namespace
	}
	if attached := it.attached.JSON(); attached != nil {
		call[modelapi.AttachedMember] = attached
	}
	return call
}

func (it *item) whole(status string) object {
	if it.kind == kindCall {
		return it.call(status)
	}
	parts := []object{}
	if status != "in_progress" {
		parts = append(parts, it.part())
	}
	return object{"type": "message", "id": it.id, "status": status, "role": "assistant", "content": parts}
}

type chatStream struct {
	unique   string
	tools    map[string]toolKind
	attached attachments // of the message; the first call keeps them
	items    []*item
	message  *item         // the open message, if any
	calls    map[int]*item // by the server's index; all stay open to the end, because their deltas may alternate
	logprobs jsonList      // of tokens whose text is still to come, such as the first bytes of a character
	finish   string
	usage    json.RawMessage
	events   []Event // of the current step
}

// FromChat reads a stream of Chat Completions. unique goes into the ids of items, and of calls that come without one.
func FromChat(unique string, tools map[string]toolKind) Stream {
	return &chatStream{unique: unique, tools: tools, calls: map[int]*item{}, attached: attachments{}}
}

func (s *chatStream) Take(data []byte) ([]Event, bool, error) {
	if string(data) == "[DONE]" {
		return nil, true, nil
	}
	if words := wordsOfChunk(data); words != nil && len(s.items) < MaxItems {
		s.events = nil
		s.say(kindText, text(words))
		return s.events, false, nil
	}
	return s.decode(data)
}

// decode is Take for any chunk.
func (s *chatStream) decode(data []byte) ([]Event, bool, error) {
	if tooManyValues(data, math.MaxInt) {
		return nil, false, ErrTooMany
	}
	var c chunk
	if json.Unmarshal(data, &c) != nil {
		return nil, false, ErrMalformed
	}
	if !absent(c.Error) {
		return nil, false, streamError(data)
	}
	if u := c.Usage; u != nil {
		if thinking := u.Total - u.Input - u.Output; thinking > 0 && u.Input > 0 { // Gemini counts its thinking only in the total
			u.Output, u.OutputDetails.Reasoning = u.Output+thinking, max(u.OutputDetails.Reasoning, thinking)
		}
		s.usage = encode(object{"input_tokens": u.Input, "output_tokens": u.Output, "total_tokens": u.Input + u.Output,
			"input_tokens_details": u.InputDetails, "output_tokens_details": u.OutputDetails})
	}
	choice := c.Choices[0]
	s.events, s.finish = nil, cmp.Or(choice.Finish, s.finish)
	s.attached.add(modelapi.Unknown(choice.Delta.all))
	s.logprobs.add(members(choice.Logprobs)["content"])
	s.say(kindText, string(choice.Delta.known.Content))
	s.say(kindRefusal, choice.Delta.known.Refusal)
	for _, d := range choice.Delta.known.Calls {
		if len(s.items) <= MaxItems {
			s.call(d.known, modelapi.Unknown(d.all))
		}
	}
	if len(s.items) > MaxItems {
		return nil, false, ErrTooMany
	}
	return s.events, false, nil
}

func (s *chatStream) say(kind, delta string) {
	if delta == "" {
		return
	}
	if s.message == nil || s.message.kind != kind {
		s.message = s.open("msg", &item{kind: kind})
	}
	s.extend(s.message, delta)
}

func (s *chatStream) call(d callDelta, attached Fields) {
	it, tool := s.calls[d.Index], cmp.Or(s.tools[d.Function.Name], toolKind{name: d.Function.Name})
	if it == nil || d.ID != "" && d.ID != it.callID && d.Function.Name != "" { // some servers give every call the index 0
		it = s.open("fc", &item{kind: kindCall, callID: cmp.Or(d.ID, s.nextID("call")), tool: tool})
		it.attached.Call = (Fields{})
		if len(s.calls) == 0 {
			it.attached.Message = s.attached
		}
		s.calls[d.Index] = it
	}
	it.tool = cmp.Or(it.tool, tool)
	attachments(it.attached.Call).add(attached)
	if d.Function.Arguments != "" {
		s.extend(it, d.Function.Arguments)
	}
}

func (s *chatStream) nextID(prefix string) string {
	return fmt.Sprintf("%s_%s%d", prefix, s.unique, len(s.items))
}

func (s *chatStream) open(prefix string, it *item) *item {
	if s.message != nil {
		s.close(s.message, "completed")
		s.message = nil
	}
	it.index, it.id = len(s.items), s.nextID(prefix)
	it.indexJSON, it.idJSON = encode(it.index), encode(it.id)
	s.items = append(s.items, it)
	s.events = append(s.events, event("output_item.added", it.index, object{"item": it.whole("in_progress")}))
	if it.kind != kindCall {
		s.tell(it, "content_part.added", object{"part": it.part()})
	}
	return it
}

func (s *chatStream) extend(it *item, delta string) {
	it.content = append(it.content, delta...)
	if it.tool.custom { // its input is known only when the arguments are whole
		return
	}
	if it.kind != kindText {
		s.tell(it, it.kind+".delta", object{"delta": delta})
		return
	}
	logprobs := s.logprobs.json()
	it.logprobs.add(logprobs)
	s.logprobs = nil
	s.events = append(s.events, Event{Type: TextDelta, Fields: Fields{"delta": rawjson.AppendString(make([]byte, 0, len(delta)+2), delta),
		"logprobs": logprobs, "item_id": it.idJSON, "output_index": it.indexJSON, "content_index": json.RawMessage("0")}})
}

func (s *chatStream) close(it *item, status string) {
	switch content := string(it.content); {
	case it.tool.custom:
		input := it.call(status)["input"]
		s.tell(it, "custom_tool_call_input.delta", object{"delta": input})
		s.tell(it, "custom_tool_call_input.done", object{"input": input})
	case it.kind == kindCall:
		s.tell(it, it.kind+".done", object{"arguments": content, "name": it.tool.name})
	case it.kind == kindRefusal:
		s.tell(it, it.kind+".done", object{"refusal": content})
	default:
		s.tell(it, it.kind+".done", object{"text": content, "logprobs": it.logprobs.json()})
	}
	if it.kind != kindCall {
		s.tell(it, "content_part.done", object{"part": it.part()})
	}
	it.done = encode(it.whole(status))
	s.events = append(s.events, event("output_item.done", it.index, object{"item": it.done}))
}

// tell adds an event about the content of an item.
func (s *chatStream) tell(it *item, kind string, fields object) {
	fields["item_id"] = it.id
	if it.kind != kindCall {
		fields["content_index"] = 0
	}
	s.events = append(s.events, event(kind, it.index, fields))
}

func (s *chatStream) End() ([]Event, Answer, error) {
	a, err := answerEndingWith(s.finish)
	if err != nil {
		return nil, Answer{}, err
	}
	a.Output, a.Usage = []json.RawMessage{}, s.usage
	s.events = nil
	for _, it := range s.items {
		if it.kind == kindCall && it.tool.name == "" {
			return nil, Answer{}, ErrMalformed
		}
		if it.kind == kindCall && len(it.content) == 0 && a.Status == "completed" {
			s.extend(it, "{}") // clients parse the arguments
		}
		if it.done == nil {
			s.close(it, a.Status)
		}
		a.Output = append(a.Output, it.done)
	}
	return s.events, a, nil
}
