package responses

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// This file applies stop, tool_choice and parallel_tool_calls: false to a server's stream. A server may refuse those fields, have no
// place for them, or accept and ignore them, so the node applies them to every answer.

const (
	maxStops     = 256
	maxStopBytes = 256
	// maxEventsAfterStop bounds how long the node reads on behind a stop sequence, for the usage in the server's last event.
	maxEventsAfterStop = 256
)

// cutoff says where the client wants an answer to end.
type cutoff struct {
	stops    []string // none is empty
	keepStop bool     // the text ends with the stop sequence, not before it
	oneCall  bool     // the answer ends before its second tool call
	choice   toolChoice
}

// CheckStop reports whether the node can apply a value of stop. If not, want says what it would take.
func CheckStop(stop json.RawMessage) (want string, ok bool) {
	list := stopList(stop)
	unusable := func(v json.RawMessage) bool { return !absent(v) && (v[0] != '"' || len(text(v)) > maxStopBytes) }
	if len(list) > maxStops || slices.ContainsFunc(list, unusable) {
		return fmt.Sprintf("at most %d strings of at most %d bytes", maxStops, maxStopBytes), false
	}
	return "", true
}

func stopList(stop json.RawMessage) []json.RawMessage {
	list := elements(stop)
	if list == nil {
		return []json.RawMessage{stop}
	}
	return list
}

func cutoffOf(fields Fields) cutoff {
	c := cutoff{keepStop: string(fields["include_stop_str_in_output"]) == "true", oneCall: string(fields["parallel_tool_calls"]) == "false"}
	c.choice = toolChoiceOf(fields["tool_choice"])
	c.oneCall = c.oneCall || c.choice.once
	for _, stop := range stopList(fields["stop"]) {
		if text(stop) != "" {
			c.stops = append(c.stops, text(stop))
		}
	}
	return c
}

// applies reports whether the node honours the named field itself.
func (c cutoff) applies(name string) bool {
	return name == "stop" || name == "include_stop_str_in_output" || name == "parallel_tool_calls" && c.oneCall
}

// cut returns the text up to the stop sequence that ends first. So the result does not depend on the chunks of a
// stream.
func (c cutoff) cut(words string) (kept string, found bool) {
	from, to := 0, len(words)+1
	for _, stop := range c.stops {
		at := strings.Index(words, stop)
		if at >= 0 && cmp.Or(at+len(stop)-to, at-from) < 0 {
			from, to, found = at, at+len(stop), true
		}
	}
	switch {
	case !found:
		return words, false
	case c.keepStop:
		return words[:to], true
	}
	return words[:from], true
}

// safeBytes returns how many bytes of words can be passed on. The rest may be the beginning of a stop sequence.
func (c cutoff) safeBytes(words string) int {
	safe := len(words)
	for _, stop := range c.stops {
		for at := max(len(words)-len(stop)+1, 0); at < safe; at++ {
			if strings.HasPrefix(stop, words[at:]) {
				safe = at
			}
		}
	}
	return safe
}

// cutMember cuts the member text of an event or a part, and reports whether that had a stop sequence.
func (c cutoff) cutMember(f Fields) bool {
	kept, found := c.cut(text(f["text"]))
	if found {
		f["text"] = encode(kept)
	}
	return found
}

// apply returns a stream that ends at the cutoff.
func (c cutoff) apply(s Stream) Stream {
	if len(c.stops) == 0 && !c.oneCall && !c.choice.binds() {
		return s
	}
	return &cutStream{Stream: s, cutoff: c, messages: map[int]*openMessage{}}
}

// cutStream passes on the events of a stream up to a [cutoff]. It holds back text that may be the beginning of a stop sequence.
type cutStream struct {
	Stream
	cutoff
	output   []json.RawMessage    // the items before the cutoff; nil for an open one
	messages map[int]*openMessage // by output_index
	hasCall  bool
	lostCall bool // tool_choice has forbidden a call
	reached  bool // no further item is passed on
	stopped  bool // a stop sequence has ended the text
	surplus  int  // events of the server since the answer is whole
}

// openMessage is a message whose events are being passed on.
type openMessage struct {
	item  Fields
	parts []json.RawMessage // the finished ones

	last         Event  // the latest delta of the open part
	passed       []byte // the text of that part that the client has
	held         string
	logprobs     jsonList // of passed
	heldLogprobs jsonList
}

// answerIsFinal reports whether the rest of the server's stream cannot change the answer.
func (s *cutStream) answerIsFinal() bool { return s.stopped && !slices.ContainsFunc(s.output, absent) }

func (s *cutStream) Take(data []byte) ([]Event, bool, error) {
	events, last, err := s.Stream.Take(data)
	if s.answerIsFinal() {
		s.surplus++
		return nil, last || err != nil || s.surplus >= maxEventsAfterStop, nil
	}
	return s.filter(events), last, err
}

func (s *cutStream) End() ([]Event, Answer, error) {
	events, a, err := s.Stream.End()
	if s.answerIsFinal() { // how the server has ended concerns only text that is left out
		a = Answer{Status: "completed", Output: s.output, Usage: a.Usage}
		return nil, a, s.choice.check(&a, s.lostCall)
	}
	if err != nil {
		return nil, a, err
	}
	events = s.filter(events)
	if s.reached {
		a.Output = s.output
	}
	if s.answerIsFinal() {
		a.Status, a.IncompleteDetails = "completed", nil
	}
	return events, a, s.choice.check(&a, s.lostCall)
}

func (s *cutStream) filter(events []Event) (passed []Event) {
	for _, e := range events {
		index := wholeNumber(e.Fields["output_index"])
		if e.Type == "response.output_item.added" && index == len(s.output) {
			s.addOutputItem(members(e.Fields["item"]))
		}
		if index >= len(s.output) || s.output[index] != nil {
			continue
		}
		m := s.messages[index]
		switch {
		case m != nil && e.Type == TextDelta:
			passed = append(passed, s.takeWords(m, index, e)...)
			continue
		case m != nil:
			if strings.HasSuffix(e.Type, ".done") {
				passed = append(passed, m.release(len(m.held))...)
			}
			s.cutWholeText(m, e)
		}
		if e.Type == "response.output_item.done" {
			s.output[index] = e.Fields["item"]
		}
		passed = append(passed, e)
	}
	return passed
}

// addOutputItem adds an item to the output, unless the item lies behind the cutoff.
func (s *cutStream) addOutputItem(item Fields) {
	kind := text(item["type"])
	isCall := isCallKind(kind)
	s.lostCall = s.lostCall || isCall && !s.choice.allows(item)
	s.reached = s.reached || s.lostCall || s.oneCall && s.hasCall && isCall
	if s.reached {
		return
	}
	s.hasCall = s.hasCall || isCall
	if kind == "message" && len(s.stops) > 0 {
		s.messages[len(s.output)] = &openMessage{item: item}
	}
	s.output = append(s.output, nil)
}

// takeWords returns the events for a delta. At a stop sequence they close the message.
func (s *cutStream) takeWords(m *openMessage, index int, e Event) []Event {
	m.last = e
	m.held += text(e.Fields["delta"])
	m.heldLogprobs.add(e.Fields["logprobs"])
	kept, found := s.cut(m.held)
	if !found {
		return m.release(s.safeBytes(m.held))
	}
	events := m.release(len(kept))
	part := object{"type": kindText, "text": string(m.passed), "annotations": []any{}, "logprobs": m.logprobs.json()}
	m.item["status"], m.item["content"] = encode("completed"), encode(append(m.parts, encode(part)))
	s.output[index], s.reached, s.stopped = encode(m.item), true, true
	id, at := e.Fields["item_id"], e.Fields["content_index"]
	return append(events,
		event("output_text.done", index, object{"item_id": id, "content_index": at, "text": part["text"], "logprobs": part["logprobs"]}),
		event("content_part.done", index, object{"item_id": id, "content_index": at, "part": part}),
		event("output_item.done", index, object{"item": s.output[index]}))
}

// release returns the delta for the first bytes of the held text, if there are any.
func (m *openMessage) release(bytes int) []Event {
	if bytes == 0 {
		return nil
	}
	f := maps.Clone(m.last.Fields)
	f["delta"], f["logprobs"] = encode(m.held[:bytes]), m.heldLogprobs.json()
	m.logprobs.add(m.heldLogprobs.json())
	m.passed, m.held, m.heldLogprobs = append(m.passed, m.held[:bytes]...), m.held[bytes:], nil
	return []Event{{Type: TextDelta, Fields: f}}
}

// cutWholeText cuts the texts in an event that is no delta. Some servers send text only in such events.
func (s *cutStream) cutWholeText(m *openMessage, e Event) {
	s.cutMember(e.Fields)
	part := members(e.Fields["part"])
	if s.cutMember(part) {
		e.Fields["part"] = encode(part)
	}
	if e.Type == "response.content_part.done" {
		m.parts, m.passed, m.logprobs = append(m.parts, e.Fields["part"]), nil, nil
	}
	item := members(e.Fields["item"])
	parts := elements(item["content"])
	for i := range parts {
		part := members(parts[i])
		if !s.cutMember(part) {
			continue
		}
		item["content"] = encode(append(parts[:i], encode(part)))
		if e.Type == "response.output_item.done" {
			item["status"], s.reached, s.stopped = encode("completed"), true, true
		}
		e.Fields["item"] = encode(item)
		return
	}
}
