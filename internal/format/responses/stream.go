package responses

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
)

type passedStream struct {
	keys   []string          // how the server names each item: by output_index, or else by id
	output []json.RawMessage // nil for an open item
	status string
	final  Fields // the response of the last event
}

// FromResponses reads a stream of Responses. It passes on the events about items, and numbers the items without gaps.
func FromResponses() Stream { return &passedStream{output: []json.RawMessage{}} }

func (s *passedStream) Take(data []byte) ([]Event, bool, error) {
	if string(data) == "[DONE]" {
		return nil, true, nil
	}
	const decodedLevels = 3 // the event, its response, and the list of items
	if tooManyValues(data, decodedLevels) {
		return nil, false, ErrTooMany
	}
	f := members(data)
	kind := text(f["type"])
	switch {
	case kind == "error", kind == "" && f["error"] != nil:
		return nil, false, streamError(data)
	case kind == "", strings.ContainsAny(kind, "\r\n"):
		return nil, false, ErrMalformed
	case kind == "response.failed":
		return nil, false, streamError(f["response"])
	case kind == "response.completed", kind == "response.incomplete":
		s.status, s.final = strings.TrimPrefix(kind, "response."), members(f["response"])
		if text(s.final["status"]) == "failed" {
			return nil, false, streamError(f["response"])
		}
		return nil, true, nil
	}
	item := members(f["item"])
	key := cmp.Or(string(f["output_index"]), string(f["item_id"]), string(item["id"]), string(item["call_id"]))
	if key == "" { // about the whole response, or a sign of life
		return nil, false, nil
	}
	index := slices.Index(s.keys, key)
	if kind == "response.output_item.added" && index < 0 {
		index, s.keys, s.output = len(s.keys), append(s.keys, key), append(s.output, nil)
	}
	switch {
	case index < 0, item == nil && strings.HasPrefix(kind, "response.output_item."):
		return nil, false, ErrMalformed
	case index >= MaxItems:
		return nil, false, ErrTooMany
	case kind == "response.output_item.done":
		s.output[index] = f["item"]
	}
	delete(f, "type")
	delete(f, "sequence_number")
	f["output_index"] = strconv.AppendInt(nil, int64(index), 10)
	if f["content_index"] == nil && (strings.Contains(kind, ".output_text.") || strings.Contains(kind, ".content_part.")) {
		f["content_index"] = encode(0) // the SDKs need it
	}
	return []Event{{Type: kind, Fields: f}}, false, nil
}

func (s *passedStream) End() ([]Event, Answer, error) {
	if s.final == nil {
		return nil, Answer{}, ErrCutShort
	}
	var listed []json.RawMessage
	if v := s.final["output"]; v != nil && json.Unmarshal(v, &listed) != nil {
		return nil, Answer{}, ErrMalformed
	}
	if len(listed) > MaxItems {
		return nil, Answer{}, ErrTooMany
	}
	var events []Event
	for i, item := range listed { // the last event may have items that the stream did not begin or finish
		if i == len(s.output) {
			s.output, events = append(s.output, nil), append(events, event("output_item.added", i, object{"item": item}))
		}
		if s.output[i] == nil && members(item) != nil {
			s.output[i], events = item, append(events, event("output_item.done", i, object{"item": item}))
		}
	}
	if slices.ContainsFunc(s.output, absent) {
		return nil, Answer{}, ErrCutShort
	}
	if status := text(s.final["status"]); status != "" && status != "completed" {
		s.status = "incomplete"
	}
	return events, Answer{Status: s.status, Output: s.output, Usage: s.final["usage"], IncompleteDetails: s.final["incomplete_details"]}, nil
}
