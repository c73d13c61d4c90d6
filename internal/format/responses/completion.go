package responses

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

const fingerprint = "system_fingerprint"

// This file translates a response and its events for a client of Chat Completions.

// Completion returns a finished response as a chat completion.
func Completion(response json.RawMessage) json.RawMessage {
	r := members(response)
	message := Fields{"role": encode("assistant"), "content": nil, "refusal": nil}
	var calls []Fields
	var content, refusal string
	var logprobs []json.RawMessage
	for _, raw := range elements(r["output"]) {
		item := members(raw)
		if call := chatCall(item, argumentsOf(item)); call != nil {
			attached := modelapi.ReadAttached(item[modelapi.AttachedMember])
			maps.Copy(message, attached.Message)
			maps.Copy(call, attached.Call)
			calls = append(calls, call)
		}
		content, refusal = content+wordsOf(item, "text"), refusal+wordsOf(item, "refusal")
		for _, part := range elements(item["content"]) {
			logprobs = append(logprobs, members(part)["logprobs"])
		}
	}
	if calls != nil {
		message["tool_calls"] = encode(calls)
	}
	if refusal != "" {
		message["refusal"] = encode(refusal)
	}
	if content != "" || calls == nil && refusal == "" {
		message["content"] = encode(content)
	}
	completion := headOf(r, "chat.completion")
	completion["choices"] = []object{{"index": 0, "message": message, "logprobs": chatLogprobs(logprobs...), "finish_reason": finishReason(r, calls != nil)}}
	completion["usage"] = chatUsage(r)
	if r[fingerprint] != nil {
		completion[fingerprint] = r[fingerprint]
	}
	return encode(completion)
}

// chatLogprobs joins lists of log probabilities in the form of Chat Completions. It returns nil if they are empty.
func chatLogprobs(lists ...json.RawMessage) Fields {
	var all jsonList
	for _, list := range lists {
		all.add(list)
	}
	if all == nil {
		return nil
	}
	return Fields{"content": all.json(), "refusal": nil}
}

// Text returns what the messages among some output items say.
func Text(output []json.RawMessage) (words string) {
	for _, item := range output {
		words += wordsOf(members(item), "text")
	}
	return words
}

// wordsOf joins one member of all parts of a message.
func wordsOf(item Fields, member string) (words string) {
	if text(item["type"]) != "message" {
		return ""
	}
	for _, part := range elements(item["content"]) {
		words += text(members(part)[member])
	}
	return words
}

func argumentsOf(item Fields) string { return text(item["arguments"]) + text(item["input"]) }

// chatCall returns an item as a tool call with the given arguments, or nil if the item is no call.
func chatCall(item Fields, arguments string) Fields {
	switch text(item["type"]) {
	case "function_call":
		return Fields{"id": item["call_id"], "type": encode("function"), "function": encode(object{"name": item["name"], "arguments": arguments})}
	case "custom_tool_call":
		return Fields{"id": item["call_id"], "type": encode("custom"), "custom": encode(object{"name": item["name"], "input": arguments})}
	}
	return nil
}

func headOf(response Fields, kind string) object {
	id := "chatcmpl-" + strings.TrimPrefix(text(response["id"]), "resp_")
	return object{"id": id, "object": kind, "created": response["created_at"], "model": response["model"]}
}

func finishReason(response Fields, calls bool) string {
	switch {
	case text(members(response["incomplete_details"])["reason"]) == "content_filter":
		return "content_filter"
	case text(response["status"]) != "completed":
		return "length"
	case calls:
		return "tool_calls"
	}
	return "stop"
}

func chatUsage(response Fields) Fields {
	u := members(response["usage"])
	if u == nil {
		return nil
	}
	return Fields{"prompt_tokens": u["input_tokens"], "completion_tokens": u["output_tokens"], "total_tokens": u["total_tokens"],
		"prompt_tokens_details": u["input_tokens_details"], "completion_tokens_details": u["output_tokens_details"]}
}

// Chunks turns the events of one response into a stream of Chat Completions. The zero value is ready for use.
type Chunks struct {
	Usage bool // the client wants a last chunk with the usage

	head     object
	opening  []byte          // of each chunk with text, up to that text
	calls    map[string]int  // the index of each call, by its output_index
	streamed map[string]bool // by output_index: the item has had a delta
}

// Of returns the server-sent events that stand for one of Responses. There may be none. The event's data must be valid JSON.
func (c *Chunks) Of(event []byte) []byte {
	name, data, _ := bytes.Cut(event, []byte("\ndata: "))
	if string(name) == "event: "+TextDelta {
		return c.words(data)
	}
	e := members(data)
	at, item, response := string(e["output_index"]), members(e["item"]), members(e["response"])
	switch text(e["type"]) {
	case "response.created":
		c.head, c.calls, c.streamed = headOf(response, "chat.completion.chunk"), map[string]int{}, map[string]bool{}
		c.opening = fmt.Appendf(nil, `data: %s,"choices":[{"index":0,"delta":{"content":`, bytes.TrimSuffix(encode(c.head), []byte("}")))
		return c.chunk(Fields{"role": encode("assistant"), "content": encode("")}, nil)
	case "response.refusal.delta":
		c.streamed[at] = true
		return c.chunk(Fields{"refusal": e["delta"]}, nil)
	case "response.output_item.added":
		if text(item["type"]) == "function_call" {
			return c.call(at, chatCall(item, ""), Fields{})
		}
	case "response.function_call_arguments.delta":
		c.streamed[at] = true
		return c.call(at, Fields{"function": encode(object{"arguments": e["delta"]})}, Fields{})
	case "response.output_item.done":
		return c.rest(at, item)
	case "response.completed", "response.incomplete":
		c.head["model"] = response["model"] // another one, after an answer anew
		if response[fingerprint] != nil {
			c.head[fingerprint] = response[fingerprint]
		}
		end := c.chunk(Fields{}, finishReason(response, len(c.calls) > 0))
		delete(c.head, fingerprint) // LangChain joins the values of all chunks
		if c.Usage {
			c.head["choices"], c.head["usage"] = []any{}, chatUsage(response)
			end = append(end, sent(c.head)...)
		}
		return append(end, "data: [DONE]\n\n"...)
	case "response.failed":
		return sent(object{"error": response["error"]})
	case "error":
		return sent(object{"error": e["error"]})
	}
	return nil
}

// words returns the chunk for the data of a [TextDelta].
func (c *Chunks) words(data []byte) []byte {
	delta, logprobs := []byte("null"), []byte("null")
	for name, value := range rawMembers(data) {
		switch {
		case string(name) == "delta":
			delta = value
		case string(name) == "logprobs" && string(value) != "[]":
			logprobs = encode(chatLogprobs(value))
		case string(name) == "output_index":
			c.streamed[string(value)] = true
		}
	}
	return slices.Concat(c.opening, delta, []byte(`},"finish_reason":null,"logprobs":`), logprobs, []byte("}]}\n\n"))
}

// rest returns what the client lacks of a finished item.
func (c *Chunks) rest(at string, item Fields) []byte {
	delta, call := Fields{}, chatCall(item, argumentsOf(item))
	if call == nil {
		for member, field := range map[string]string{"text": "content", "refusal": "refusal"} {
			if words := wordsOf(item, member); words != "" && !c.streamed[at] {
				delta[field] = encode(words)
			}
		}
		if len(delta) == 0 {
			return nil
		}
		return c.chunk(delta, nil)
	}
	attached := modelapi.ReadAttached(item[modelapi.AttachedMember])
	if _, begun := c.calls[at]; begun {
		arguments := argumentsOf(item)
		if c.streamed[at] {
			arguments = ""
		}
		if arguments == "" && attached.JSON() == nil {
			return nil
		}
		call = Fields{"function": encode(object{"arguments": arguments})}
	}
	maps.Copy(delta, attached.Message)
	maps.Copy(call, attached.Call)
	return c.call(at, call, delta)
}

func (c *Chunks) call(at string, call, delta Fields) []byte {
	index, begun := c.calls[at]
	if !begun {
		index = len(c.calls)
	}
	c.calls[at], call["index"] = index, encode(index)
	delta["tool_calls"] = encode([]Fields{call})
	return c.chunk(delta, nil)
}

func (c *Chunks) chunk(delta Fields, finish any, logprobs ...json.RawMessage) []byte {
	c.head["choices"] = []object{{"index": 0, "delta": delta, "logprobs": chatLogprobs(logprobs...), "finish_reason": finish}}
	return sent(c.head)
}

func sent(v object) []byte { return append(append([]byte("data: "), encode(v)...), "\n\n"...) }
