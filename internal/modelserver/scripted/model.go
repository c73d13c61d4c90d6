// Package scripted is a model server without a model, for causeway dev and for tests.
//
// Its text says that it is scripted, and what history it got. Given function tools, it calls the first or the chosen
// one, unless the last message is the result of a tool. Arguments and structured output are made from their schema.
package scripted

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

const (
	maxRequestBytes = 64 << 20
	maxWords        = 1000 // the rest of a longer answer comes as one piece
	maxValues       = 200  // in an example of a schema
)

// Model answers requests whose path ends with /chat/completions, /responses, /embeddings or /models.
type Model struct {
	Delay time.Duration // between two words
}

// ServeHTTP implements [http.Handler].
func (m Model) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	body := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequestBytes))
	c := &call{w: w, delay: m.Delay, id: rand.Text()}
	var err error
	switch path := r.URL.Path; {
	case strings.HasSuffix(path, "/chat/completions"):
		err = c.serve(r.Context(), body, c.chat)
	case strings.HasSuffix(path, "/responses"):
		err = c.serve(r.Context(), body, c.responses)
	case strings.HasSuffix(path, "/embeddings"):
		err = embed(w, body)
	case strings.HasSuffix(path, "/models"):
		model := object{"id": "scripted", "object": "model", "created": 0, "owned_by": "causeway"}
		err = json.NewEncoder(w).Encode(object{"object": "list", "data": []any{model}})
	default:
		http.NotFound(w, r)
	}
	if err != nil {
		panic(http.ErrAbortHandler) // the client is gone
	}
}

func refuse(w http.ResponseWriter, reason error) error {
	w.WriteHeader(http.StatusBadRequest)
	return json.NewEncoder(w).Encode(object{"error": object{"type": "invalid_request_error", "message": reason.Error()}})
}

// call is one request with its reply.
type call struct {
	reply
	asked    request
	w        http.ResponseWriter
	delay    time.Duration
	id       string
	sequence int
}

// serve reads the request, and lets answer write the reply.
func (c *call) serve(ctx context.Context, body *json.Decoder, answer func(context.Context) error) error {
	err := body.Decode(&c.asked)
	if err == nil {
		c.reply, err = c.asked.reply()
	}
	if err != nil {
		return refuse(c.w, err)
	}
	if c.asked.Stream {
		c.w.Header().Set("Content-Type", "text/event-stream")
	}
	return answer(ctx)
}

// message returns a message of Chat Completions, or a piece of one.
func (c *call) message(text string, first bool) object {
	message := object{}
	if first { // the Python SDK joins the roles of all pieces
		message["role"] = "assistant"
	}
	if c.tool == "" {
		message["content"] = text
		return message
	}
	function := object{"arguments": text}
	toolCall := object{"index": 0, "function": function}
	if first {
		toolCall["id"], toolCall["type"], function["name"] = "call_"+c.id, "function", c.tool
	}
	message["tool_calls"] = []any{toolCall}
	return message
}

func (c *call) completion(kind string, choice object, last bool) object {
	o := object{"id": "chatcmpl-" + c.id, "object": kind, "created": time.Now().Unix(), "model": c.asked.Model, "choices": []any{choice}}
	choice["index"] = 0
	if last {
		choice["finish_reason"] = c.finish
		o["usage"] = object{"prompt_tokens": c.input, "completion_tokens": len(c.words), "total_tokens": c.input + len(c.words)}
	}
	return o
}

// chunks gives take a chunk of Chat Completions for each word, and a last one with the usage.
func (c *call) chunks(ctx context.Context, take func([]byte) error) error {
	for i := range len(c.words) + 1 {
		delta, last := object{}, i == len(c.words)
		if !last {
			delta = c.message(c.words[i], i == 0)
		}
		if i > 0 && !last && c.delay > 0 {
			if err := lifecycle.Sleep(ctx, c.delay); err != nil {
				return err
			}
		}
		chunk, err := json.Marshal(c.completion("chat.completion.chunk", object{"delta": delta}, last))
		if err == nil {
			err = take(chunk)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *call) send(head string, data []byte) error {
	_, err := fmt.Fprintf(c.w, "%sdata: %s\n\n", head, data)
	if f, ok := c.w.(http.Flusher); ok {
		f.Flush()
	}
	return err
}

func (c *call) chat(ctx context.Context) error {
	if !c.asked.Stream {
		choice := object{"message": c.message(strings.Join(c.words, ""), true)}
		return json.NewEncoder(c.w).Encode(c.completion("chat.completion", choice, true))
	}
	if err := c.chunks(ctx, func(chunk []byte) error { return c.send("", chunk) }); err != nil {
		return err
	}
	return c.send("", []byte("[DONE]"))
}

func (c *call) responses(ctx context.Context) error {
	response := object{"id": "resp_" + c.id, "object": "response", "created_at": time.Now().Unix(), "model": c.asked.Model,
		"status": "in_progress", "output": []any{}}
	if err := c.event("response.created", object{"response": response}); err != nil {
		return err
	}
	stream := responses.FromChat(c.id, nil)
	err := c.chunks(ctx, func(chunk []byte) error {
		events, _, err := stream.Take(chunk)
		if err != nil {
			return err
		}
		return c.events(events)
	})
	if err != nil {
		return err
	}
	events, a, err := stream.End()
	if err == nil {
		err = c.events(events)
	}
	if err != nil {
		return err
	}
	response["status"], response["output"], response["usage"], response["incomplete_details"] = a.Status, a.Output, a.Usage, a.IncompleteDetails
	if !c.asked.Stream {
		return json.NewEncoder(c.w).Encode(response)
	}
	return c.event("response."+a.Status, object{"response": response})
}

func (c *call) events(list []responses.Event) error {
	for _, e := range list {
		fields := object{}
		for name, v := range e.Fields {
			fields[name] = v
		}
		if err := c.event(e.Type, fields); err != nil {
			return err
		}
	}
	return nil
}

// event sends an event of Responses, if the client asked for a stream.
func (c *call) event(kind string, fields object) error {
	if !c.asked.Stream {
		return nil
	}
	fields["type"], fields["sequence_number"] = kind, c.sequence
	c.sequence++
	data, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	return c.send("event: "+kind+"\n", data)
}
