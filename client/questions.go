package client

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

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

// openQuestions gives the questions without an answer, in the order of the messages. unsynced is from [Session.unsyncedAtReply].
func openQuestions(messages []session.Message, unsynced []string) []session.Message {
	// A reply whose id names no question answers all its ancestors.
	answered := ancestors(messages, func(m session.Message) bool {
		return isReply(m) && !byHuman(m) && !strings.HasPrefix(m.ID, answerPrefix)
	})
	return slices.DeleteFunc(unseenByStaff(messages, unsynced), func(m session.Message) bool {
		return !isQuestion(m) || answered[m.ID] || among(messages, answerID(m.ID))
	})
}

// unseenByStaff gives the messages that no person has replied to. The last reply covers all earlier messages but those that it missed.
func unseenByStaff(messages []session.Message, unsynced []string) []session.Message {
	last, missed := lastHumanReply(messages), missedByReply(messages, unsynced)
	aboveLast := ancestors(messages, func(m session.Message) bool { return m.ID == last.ID })
	aboveOthers := ancestors(messages, func(m session.Message) bool { return isHumanReply(m) && m.ID != last.ID })
	return slices.DeleteFunc(slices.Clone(messages), func(m session.Message) bool {
		return aboveOthers[m.ID] || !missed[m.ID] && (aboveLast[m.ID] || m.At.Before(last.At))
	})
}

// missedByReply gives the ids of the earlier messages that the last reply of a person had not seen: those that its node lacked,
// and those behind the message that the reply names as the last one on the person's page.
func missedByReply(messages []session.Message, unsynced []string) map[string]bool {
	last, missed, behind := lastHumanReply(messages), map[string]bool{}, false
	var saw string
	named := json.Unmarshal(field(last.Metadata, "saw"), &saw) == nil
	for _, m := range messages {
		behind = behind && m.ID != last.ID
		missed[m.ID] = !m.At.After(last.At) && (behind || slices.Contains(unsynced, m.ID))
		behind = behind || named && m.ID == saw
	}
	return missed
}

// ancestors gives the ids of the messages above those that match.
func ancestors(messages []session.Message, matches func(session.Message) bool) map[string]bool {
	above := map[string]bool{}
	for _, m := range slices.Backward(messages) {
		if above[m.ID] || matches(m) {
			above[m.Parent] = true
		}
	}
	return above
}

// lastHumanReply is the latest reply of a person, or zero.
func lastHumanReply(messages []session.Message) (last session.Message) {
	for _, m := range messages {
		if isHumanReply(m) && !m.At.Before(last.At) {
			last = m
		}
	}
	return last
}

func isHumanReply(m session.Message) bool { return byHuman(m) && isReply(m) }

// hasBranches reports whether some message does not reply to the one before it. Only then can two messages be concurrent.
func hasBranches(messages []session.Message) bool {
	for i := 1; i < len(messages); i++ {
		if messages[i].Parent != messages[i-1].ID {
			return true
		}
	}
	return false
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
