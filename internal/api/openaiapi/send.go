package openaiapi

import (
	"cmp"
	"encoding/json"
	"maps"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
)

// sendResponse answers with a response, in the form of the client's API.
func (c *Call) sendResponse(response json.RawMessage) error {
	if c.chunks != nil {
		return c.reply(responses.Completion(response))
	}
	return c.reply(c.shown(response))
}

// sendOutcome answers with the finished response, or with a background response as soon as its input is stored.
func sendOutcome(c *Call, r *run) error {
	p, err := r.await(c.ctx(), 0, func(p progress) bool { return r.background && p.response != nil })
	if err != nil {
		return err
	}
	if p.response == nil || p.err != nil && !r.background {
		return p.err
	}
	c.tellGaps(&p)
	return c.sendResponse(p.response)
}

// sendEvents streams the events of a run from a number on.
func (e *Endpoint) sendEvents(c *Call, r *run, from int) error {
	s := newEventStream(c)
	defer s.close()
	p, err := s.await(r, from, func(p progress) bool { return p.response != nil })
	if err != nil || p.response == nil && !s.begun {
		return cmp.Or(err, p.err)
	}
	c.tellGaps(&p)
	for p.response != nil {
		if err := s.send(p.events...); err != nil || p.ended {
			return err
		}
		from += len(p.events)
		if p, err = s.await(r, from, func(p progress) bool { return len(p.events) > 0 }); err != nil {
			return err
		}
	}
	// The run was dropped, or was refused after a keep-alive. SDKs raise the member error.
	why := e.Explain(p.err)
	f := fields{"type": encode("server_error"), "code": encode(why.Code), "message": encode(why.Message), "param": encode(orNull(why.Param))}
	f["error"] = encode(f)
	return s.send(eventOf("error", from, f))
}

// sendStored answers with a response from the store. Its stream has one delta for each text. A stream that resumes gets
// only the last event.
func (e *Endpoint) sendStored(c *Call, at ref, rec *record, stream bool, from int) error {
	output, err := e.storedItems(c, rec.Output)
	if err = cmp.Or(err, e.withRepeats(c, rec)); err != nil {
		return err
	}
	response := responseOf(at, rec.Response, output)
	if !stream {
		return c.sendResponse(encode(response))
	}
	if rec.status() == inProgress {
		return runsElsewhere(rec)
	}
	var events [][]byte
	add := func(kind string, f fields) { events = append(events, eventOf(kind, from+len(events), f)) }
	if from == 0 {
		first := responseOf(at, rec.Response, nil)
		first["status"] = encode(inProgress)
		add("response.created", fields{"response": encode(first)})
		for i, item := range output {
			replayItem(i, item, add)
		}
	}
	add(lastEvent(rec.status()), fields{"response": encode(response)})
	s := newEventStream(c)
	defer s.close()
	return s.send(events...)
}

// replayItem calls add with the events that make the item at an index of the output.
func replayItem(index int, item fields, add func(kind string, f fields)) {
	empty := maps.Clone(item)
	var parts []json.RawMessage
	if item.text("type") == "message" {
		parts, _ = modelapi.Elements(item["content"])
		empty["content"] = json.RawMessage("[]")
	}
	add("response.output_item.added", fields{"output_index": encode(index), "item": encode(empty)})
	for i, whole := range parts {
		ofPart := partEvents(index, i, item, add)
		part := fieldsOf(whole)
		text := part["text"]
		if text != nil {
			part["text"] = encode("")
		}
		ofPart("response.content_part.added", fields{"part": encode(part)})
		if text != nil {
			ofPart("response.output_text.delta", fields{"delta": text, "logprobs": json.RawMessage("[]")})
			ofPart("response.output_text.done", fields{"text": text, "logprobs": json.RawMessage("[]")})
		}
		ofPart("response.content_part.done", fields{"part": whole})
	}
	add("response.output_item.done", fields{"output_index": encode(index), "item": encode(item)})
}

// partEvents returns add for the events about one part of the item at an index.
func partEvents(index, part int, item fields, add func(kind string, f fields)) func(kind string, f fields) {
	return func(kind string, f fields) {
		f["output_index"], f["content_index"], f["item_id"] = encode(index), encode(part), item["id"]
		add(kind, f)
	}
}
