package chatfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// This file has the rule that holds for all formats of other programs: what a file says is
// imported, or the import reports it. Readers need no checks of their own for that.

// maxGaps bounds how many gaps of one conversation are described.
const maxGaps = 5

// gap records something in the file that the turns do not have as the file meant it.
func (c *Conversation) gap(format string, args ...any) {
	if c.gapCount++; c.gapCount <= maxGaps {
		c.gaps = append(c.gaps, fmt.Sprintf(format, args...))
	}
}

// Incomplete returns an error if the turns lack something that the file has. Such a
// conversation is still imported as far as it could be read.
func (c *Conversation) Incomplete() error {
	if c.gapCount == 0 {
		return nil
	}
	list := strings.Join(c.gaps, "; ")
	if more := c.gapCount - len(c.gaps); more > 0 {
		list += fmt.Sprintf("; and %d more", more)
	}
	return fmt.Errorf("imported only in part (see docs/reference/export-format.md): %s", list)
}

// checkMessage records a gap if a message of the file has words, and the turns made of it have none.
func (c *Conversation) checkMessage(name string, source any, turns []Turn) {
	if !slices.ContainsFunc(turns, Turn.says) && holdsWords(source) {
		c.gap("message %.60s has text in a member that is not known", name)
	}
}

// checkLastTurn mends the content of the last turn, and then is checkMessage, for the formats that make one turn of each message.
func (c *Conversation) checkLastTurn(number int, source json.RawMessage) error {
	last := c.Turns[len(c.Turns)-1:]
	if has(source, "role", "from", "data", "kwargs", "content") { // a message, and no item such as the run of a hosted tool
		if err := c.mendContent(fmt.Sprint(number), &last[0]); err != nil {
			return err
		}
	}
	if last[0].says() {
		return nil
	}
	v, err := decode(source)
	c.checkMessage(fmt.Sprint(number), v, last)
	return err
}

// checkWhole refuses a conversation of which nothing could be read, and one that has an id twice.
func (c *Conversation) checkWhole(source json.RawMessage) error {
	seen := map[string]bool{}
	for _, t := range c.Turns {
		if seen[t.ID] {
			return fmt.Errorf("two messages have the id %.140q", t.ID)
		}
		seen[t.ID] = t.ID != ""
	}
	if slices.ContainsFunc(c.Turns, Turn.says) {
		return nil
	}
	v, err := decode(source)
	if err == nil && holdsWords(v) {
		err = errors.Join(fmt.Errorf("the file has messages, but none could be read: %w", ErrForm), c.Incomplete())
	}
	return err
}

// says reports whether a turn has text, files, tool calls, reasoning or an error.
func (t Turn) says() bool {
	var m struct {
		Role      string          `json:"role"`
		Content   json.RawMessage `json:"content"`
		ToolCalls json.RawMessage `json:"tool_calls"`
		Metadata  any             `json:"metadata"`
	}
	if json.Unmarshal(t.Message, &m) != nil {
		return true // the node refuses it, and says why
	}
	if len(m.Content) > len(`""`) && m.Content[0] == '"' {
		return true
	}
	if notes := asObject(m.Metadata); notes[noteReasoning] != nil || notes[noteError] != nil || notes[noteUnread] != nil {
		return true
	}
	read := modelapi.Read(modelapi.Stored{Role: m.Role, Content: m.Content, ToolCalls: m.ToolCalls, More: t.Message})
	parts := read.Parts
	for _, r := range read.Results {
		parts = append(parts, r.Parts...)
	}
	return slices.ContainsFunc(parts, func(p modelapi.Part) bool { return p.Kind != modelapi.Text || p.Text != "" })
}
