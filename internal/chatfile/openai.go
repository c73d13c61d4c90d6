package chatfile

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// Chat is a conversation in OpenAI's chat format, as files for fine-tuning and evaluation have it.
type Chat struct {
	ID       string            `json:"id"`
	Messages []ChatMessage     `json:"messages"`
	Tools    []json.RawMessage `json:"tools,omitempty"`

	Approvals []approvals.Approval `json:"approvals,omitempty"` // has the proposed arguments; Messages has those that ran
}

// ChatMessage is a message of chat completions.
type ChatMessage struct {
	Role       string          `json:"role"`
	Name       string          `json:"name,omitempty"`
	Content    json.RawMessage `json:"content"`
	ToolCalls  json.RawMessage `json:"tool_calls,omitempty"`
	ToolCallID string          `json:"tool_call_id,omitempty"`
}

// ChatOf returns a session in OpenAI's chat format, or nil if neither a user nor an assistant says anything in it. told is
// the whole model view, which has chosen among branches and paired calls with results. stored are all messages as written.
func ChatOf(d *session.Document, told, stored []session.Message) *Chat {
	byID := make(map[string]*session.Message, len(stored))
	for i := range stored {
		byID[stored[i].ID] = &stored[i]
	}
	chat, spoken := &Chat{ID: d.ID}, false
	prompt := lastPrompt(stored, byID)
	chat.Tools = responses.ChatTools(prompt["tools"])
	if prompt == nil {
		chat.Tools = importedTools(d)
	}
	if text(prompt["instructions"]) != "" {
		chat.Messages = []ChatMessage{{Role: modelapi.System, Content: prompt["instructions"]}}
	}
	for i := range told {
		m, original := &told[i], byID[told[i].ID]
		if original == nil { // the view has made it, such as a step of a longer message
			original = m
		}
		if m.Open || said.IsState(original.Role) || m.Redacted && m.Role != modelapi.Tool {
			continue
		}
		one := ChatMessage{Role: m.Role, Content: chatContent(m, original), ToolCalls: m.ToolCalls, ToolCallID: m.ToolCallID}
		if one.Content == nil && one.ToolCalls == nil { // bare reasoning, or the run of a hosted tool
			continue
		}
		if m.Role != modelapi.Tool && m.ToolCalls == nil { // else it may be the name of the tool
			one.Name = m.Name
		}
		chat.Messages = append(chat.Messages, one)
		spoken = spoken || original.Role == modelapi.User || m.Role == modelapi.Assistant
	}
	if !spoken {
		return nil
	}
	return chat
}

// lastPrompt returns the instructions and tools with which the OpenAI endpoint gave its last answer in the conversation.
func lastPrompt(stored []session.Message, byID map[string]*session.Message) map[string]json.RawMessage {
	for i := range slices.Backward(stored) {
		if !said.IsClosing(stored[i].ID) {
			continue
		}
		record := said.ReadResponseRecord(stored[i].Metadata)
		if !slices.ContainsFunc(record.Output, func(id string) bool { return byID[id] != nil && !modelapi.Aside(byID[id].Metadata) }) {
			continue
		}
		prompt := map[string]json.RawMessage{}
		for _, name := range said.PromptPath() {
			prompt[name] = record.Response[name]
			if holder := byID[record.Same[name]]; holder != nil {
				prompt[name] = said.ReadResponseRecord(holder.Metadata).Response[name]
			}
		}
		return prompt
	}
	return nil
}

// importedTools returns the tools that [Conversation.rest] has kept, if they are in OpenAI's form.
func importedTools(d *session.Document) []json.RawMessage {
	meta := json.RawMessage(d.Labels[labelMeta])
	for name, value := range modelapi.Members(d.Context) {
		if name == labelMeta {
			meta = value
		}
	}
	var kept struct{ Tools []json.RawMessage }
	if json.Unmarshal(meta, &kept) != nil { // there is no meta, or another kind
		return nil
	}
	return slices.DeleteFunc(kept.Tools, func(tool json.RawMessage) bool { return !has(tool, "function", "custom") })
}

// chatContent returns a string, which all tools for tuning take, unless a user has sent files. It is nil if there are no words.
func chatContent(m, original *session.Message) json.RawMessage {
	s := said.Of(m)
	switch {
	case m.Redacted: // a result, for which the view has a text
		return m.Content
	case m.Role == modelapi.Tool:
		var texts []string
		for _, p := range s.Pieces {
			texts = append(texts, p.Text)
		}
		return rawjson.AppendString(nil, strings.Join(texts, "\n"))
	case m.Role == modelapi.User && len(modelapi.FilesIn(original.Content)) > 0:
		return withAttachments(m, original)
	case s.Has(modelapi.PieceFile) || s.Has(modelapi.PieceData):
		return m.Content
	}
	return str(s.Words())
}

// withAttachments returns the parts of a message with files that its session keeps. The model view only mentions those in a text.
func withAttachments(m, original *session.Message) json.RawMessage {
	type file struct {
		ID        string `json:"file_id"`
		Name      string `json:"filename,omitempty"`
		MediaType string `json:"media_type,omitempty"`
	}
	var parts []any
	for _, p := range said.Of(original).Pieces {
		if p.Kind == modelapi.PieceText || p.Kind == modelapi.PieceData {
			parts = append(parts, map[string]any{"type": "text", "text": p.Text})
		} else if p.Kind == modelapi.PieceFile && session.FileNamesIn.MatchString(p.ID) {
			parts = append(parts, map[string]any{"type": "file", "file": file{p.ID, p.Name, p.MediaType}})
		}
	}
	inline, _ := modelapi.Elements(m.Content)
	for _, part := range inline {
		if !has(part, "text") && len(modelapi.FilesIn(part)) == 0 {
			parts = append(parts, part)
		}
	}
	return rawjson.MustMarshal(parts)
}
