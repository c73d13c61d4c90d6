package client

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/session"
)

// This file decides which messages wait for an answer. testdata/serving.json holds all clients to the same rules.

const answerPrefix = "answer-to-"

// answerID is the id that every agent gives to the answer to a question.
func answerID(question string) string {
	if len(answerPrefix)+len(question) <= session.MaxNameBytes {
		return answerPrefix + question
	}
	sum := sha256.Sum256([]byte(question))
	return answerPrefix + hex.EncodeToString(sum[:16])
}

// openQuestions gives the questions without an answer, in the order of the messages.
func openQuestions(messages []session.Message) []session.Message {
	human, answered := lastHumanReply(messages), map[string]bool{}
	for _, m := range slices.Backward(messages) {
		// A reply whose id names no question answers all its ancestors.
		if answered[m.ID] || isReply(m) && !strings.HasPrefix(m.ID, answerPrefix) {
			answered[m.Parent] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(messages), func(m session.Message) bool {
		return !isQuestion(m) || answered[m.ID] || m.At.Before(human) || among(messages, answerID(m.ID))
	})
}

// lastHumanReply is when a person last replied, or zero.
func lastHumanReply(messages []session.Message) (at time.Time) {
	for _, m := range messages {
		if m.At.After(at) && byHuman(m) && isReply(m) {
			at = m.At
		}
	}
	return at
}

func among(messages []session.Message, id string) bool {
	return slices.ContainsFunc(messages, func(m session.Message) bool { return m.ID == id })
}

// parentFor is the last message that descends from the question. Behind that message, an answer replaces no tool call.
func parentFor(question string, messages []session.Message) string {
	family, last := map[string]bool{question: true}, question
	for _, m := range messages {
		if family[m.Parent] {
			family[m.ID], last = true, m.ID
		}
	}
	return last
}

// effect tells whether a change may give an agent work, or may end the work that an agent has.
func effect(c session.Change) (opens, closes bool) {
	if c.Type == "message" && c.Message != nil {
		return c.Message.Role == "user", c.Message.Role == "assistant"
	}
	if c.Type == "labels" {
		return slices.ContainsFunc(waitingReasons, func(reason string) bool { return field(c.Labels, "waiting."+reason) != nil }), false
	}
	if c.Type == "context" {
		return field(c.Context, "takeovers") != nil || field(c.Context, "causeway_unanswered") != nil, false
	}
	return c.Type == "transition",
		slices.Contains([]string{"complete", "redact", "clear", "erase", "expire"}, c.Type)
}

func isQuestion(m session.Message) bool {
	return m.Role == "user" && !m.Redacted && !hasToolPart(m) && !bySaver(m) && !viaOpenAI(m)
}

// viaOpenAI tells whether a message was written through the OpenAI endpoint, where the node asks a model itself.
func viaOpenAI(m session.Message) bool {
	return strings.HasPrefix(m.ID, "msg_cw") && string(field(m.Metadata, "via")) == `"openai"`
}

// bySaver tells whether a LangGraph saver appended a message. The saver sets "foreign" when it edits another program's.
func bySaver(m session.Message) bool {
	extras := field(m.Metadata, "langchain")
	return len(extras) > 0 && extras[0] == '{' && string(field(extras, "foreign")) != "true"
}

func isReply(m session.Message) bool {
	empty := func(v json.RawMessage) bool { return slices.Contains([]string{"", "null", `""`, "[]"}, string(v)) }
	return m.Role == "assistant" && (m.Redacted || !empty(m.Content)) && empty(m.ToolCalls) && !hasToolPart(m)
}

// hasToolPart finds Anthropic's form, which has tool calls and their results inside the content.
func hasToolPart(m session.Message) bool {
	var parts []json.RawMessage
	return json.Unmarshal(m.Content, &parts) == nil && slices.ContainsFunc(parts, func(part json.RawMessage) bool {
		kind := string(field(part, "type"))
		return kind == `"tool_use"` || kind == `"tool_result"`
	})
}
