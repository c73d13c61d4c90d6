// Package said decides what a message said. The command line, search results, MCP, previews, the console and the export
// in OpenAI's format show what [Of] returns, so none of them knows the formats in which messages are stored.
//
// The package also reads closing messages. Those are the empty messages in which the OpenAI endpoint stores the record
// of a response; see [IsClosing] and [ResponseRecord].
//
// The package is pure.
package said

import (
	"cmp"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Message is a message as a person reads it.
type Message struct {
	Hidden bool             `json:"hidden,omitempty" doc:"a closing message, which a person neither sees nor counts"`
	Author string           `json:"author,omitempty" doc:"who wrote it, if that is known"`
	Human  bool             `json:"human,omitempty" doc:"a person wrote it in place of the agent"`
	Pieces []modelapi.Piece `json:"pieces,omitempty" doc:"none if the message is redacted"`
	Answer *Answer          `json:"answer,omitempty" doc:"what a closing message tells about the answer before it"`
}

// Answer says where an answer of the OpenAI endpoint came from.
type Answer struct {
	Messages []string `json:"messages" doc:"ids of the answer's messages"`
	Model    string   `json:"model"`
	Node     string   `json:"node"`
	Fallback bool     `json:"fallback,omitempty"`
}

// Hidden reports whether a person neither sees nor counts the message with this id.
func Hidden(id string) bool { return IsClosing(id) }

// Of returns what a message said. The caller has expanded its large values.
func Of(m *session.Message) Message {
	if Hidden(m.ID) {
		return Message{Hidden: true, Answer: answerOf(m)}
	}
	s := Message{Author: m.Actor}
	for name, value := range modelapi.Members(m.Metadata) {
		if name == "human" {
			s.Human = m.Role == modelapi.Assistant && string(value) == "true"
		}
	}
	switch {
	case m.Redacted:
	case IsState(m.Role):
		s.Pieces = []modelapi.Piece{{Kind: modelapi.PieceState, Text: string(m.Content)}}
	default:
		s.Pieces = modelapi.Pieces(session.StoredMessage(m))
	}
	namesTool := func(p modelapi.Piece) bool { return p.Name == m.Name && p.Kind != modelapi.PieceFile }
	if s.Author == "" && !slices.ContainsFunc(s.Pieces, namesTool) {
		s.Author = m.Name
	}
	return s
}

// answerOf returns nil if the response has no answer, or its record was redacted.
func answerOf(m *session.Message) *Answer {
	record := ReadResponseRecord(m.Metadata)
	if len(record.Output) == 0 {
		return nil
	}
	return &Answer{
		Messages: record.Output, Model: record.Model(), Fallback: record.Fallback,
		Node: cmp.Or(record.Node, vclock.Origin(m.Origin).Node()), // older records name no node
	}
}

// Answers returns the answers that the closing messages of a list describe, by the id of each message of an answer.
func Answers(list []session.Message) map[string]*Answer {
	answers := map[string]*Answer{}
	for i := range list {
		if !IsClosing(list[i].ID) {
			continue
		}
		if answer := answerOf(&list[i]); answer != nil {
			for _, id := range answer.Messages {
				answers[id] = answer
			}
		}
	}
	return answers
}

// IsState reports whether the adapters keep state under a role: checkpoints of release 0.2.0, and items of the memory
// store. Those may hold copies of redacted messages, or have an expiry that only the adapter knows.
func IsState(role string) bool {
	return role == "checkpoint" || role == "writes" || role == "part" || role == "memory"
}

// Has reports whether the message has a piece of a kind.
func (m Message) Has(kind string) bool {
	return slices.ContainsFunc(m.Pieces, func(p modelapi.Piece) bool { return p.Kind == kind })
}

// Without returns the message without the pieces of some kinds.
func (m Message) Without(kinds ...string) Message {
	m.Pieces = slices.DeleteFunc(slices.Clone(m.Pieces), func(p modelapi.Piece) bool { return slices.Contains(kinds, p.Kind) })
	return m
}

// Words returns what the message says in words. Tools, files, reasoning and structured data do not count.
func (m Message) Words() string {
	var lines []string
	for _, p := range m.Pieces {
		if p.Kind == modelapi.PieceText {
			lines = append(lines, p.Text)
		}
	}
	return strings.Join(lines, "\n")
}

// Text returns the whole message as plain text. Each piece begins a line.
func (m Message) Text() string {
	lines := make([]string, len(m.Pieces))
	for i, p := range m.Pieces {
		lines[i] = textOf(p)
	}
	return strings.Join(lines, "\n")
}

func textOf(p modelapi.Piece) string {
	mark := p.Kind
	switch {
	case p.Kind == modelapi.PieceText || p.Kind == modelapi.PieceData || p.Kind == modelapi.PieceState:
		return p.Text
	case p.Kind == modelapi.PieceFile:
		p.Name, p.Text = cmp.Or(p.Name, p.MediaType), cmp.Or(p.ID, p.Text)
	case p.Failed:
		mark = "error"
	}
	return strings.TrimSpace("[" + strings.TrimSpace(mark+" "+p.Name) + "] " + p.Text)
}
