package openaiapi

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/resent"
	"github.com/causeway-sync/causeway/internal/session"
)

// A question keeps waiting if the model has got a note in place of its picture or file. The history that a server gets has no
// ids, so the question is found by its texts. If several messages have those texts, a note in any of them counts.

// readCaptions remembers the texts of a question that has a picture or file.
func (b *unansweredQuestions) readCaptions(question *session.Message) {
	parts, _ := modelapi.Elements(question.Content)
	output, _ := modelapi.Elements(fieldsOf(question.More)["output"])
	isFile := func(part json.RawMessage) bool { return fieldsOf(part)["text"] == nil }
	if !slices.ContainsFunc(slices.Concat(parts, output), isFile) {
		return
	}
	var texts []string
	for _, part := range parts {
		if large.Size(part) == 0 { // a large value was not read
			texts = append(texts, resent.Bare(fieldsOf(part).text("text")))
		}
	}
	b.captions[question.ID] = texts
}

// readNotes finds the notes in the history that the model has got.
func (b *unansweredQuestions) readNotes(history []json.RawMessage) {
	if len(b.captions) == 0 {
		return
	}
	for _, message := range history {
		if bytes.Contains(message, []byte(modelapi.LeftOut)) {
			b.noted = append(b.noted, resent.Bare(plainText(fieldsOf(message)["content"])))
		}
	}
}

// fileWasLeftOut reports whether the model has got a note for a picture or file of a question.
func (b *unansweredQuestions) fileWasLeftOut(id string) bool {
	texts, hasFile := b.captions[id]
	return hasFile && slices.ContainsFunc(b.noted, func(words string) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(words, text) })
	})
}
