package resent

import (
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// Reasoning is the role of an item that has a model's reasoning.
const Reasoning = "reasoning"

// Item is what a message, a tool call or a result says, without the ids, defaults and spacing that frameworks change.
type Item struct {
	Role      string // a role for a model, or [Reasoning]
	Call      string // the id of a tool call, also in its result
	Words     string // the text, or the name of the tool that is called
	Arguments string // of a call
	Summary   bool   // the item stands for all items before it
}

var withoutSpacing = strings.NewReplacer(" ", "", "\n", "", "\r", "", "\t", "")

// Bare returns a text in the form that an [Item] has.
func Bare(text string) string { return withoutSpacing.Replace(text) }

// Asks reports whether the item is a user's message or a tool's result.
func (i Item) Asks() bool { return i.Role == modelapi.User || i.Role == modelapi.Tool }

// Answers reports whether the item is the assistant's message or tool call.
func (i Item) Answers() bool { return i.Role == modelapi.Assistant }

// Spoken reports whether the item asks or answers.
func (i Item) Spoken() bool { return i.Asks() || i.Answers() }

// Equals compares two items without the arguments of a call, which frameworks encode anew.
func (i Item) Equals(other Item) bool {
	return i.Role == other.Role && i.Call == other.Call && i.Words == other.Words
}

func (i Item) isCall() bool   { return i.Answers() && i.Call != "" }
func (i Item) isResult() bool { return i.Role == modelapi.Tool }

// Stored is an item of a session.
type Stored struct {
	Item
	ID      string // of its message
	Removed bool   // it was redacted or edited, so only its role is known
	ByModel bool   // it is in the output of a response
	Failed  bool   // no model has answered it, and no response follows it
}

func (s Stored) isModelsAnswer() bool { return s.Answers() && s.ByModel }

// is reports whether a resent item is this one. A voice agent resends only the part of an answer that it has spoken.
// A program may number its own calls anew in each turn, so the arguments of such a call count.
func (s Stored) is(sent Item) bool {
	if s.Removed || s.Role != sent.Role || s.Call != sent.Call {
		return false
	}
	if !s.ByModel && s.Arguments != sent.Arguments {
		return false
	}
	return s.Words == sent.Words || sent.Answers() && strings.HasPrefix(s.Words, sent.Words)
}

// beginsWith is [Stored.is] for the text of an answer. It looks at the first words first, because most texts differ there.
func (s Stored) beginsWith(text string) bool {
	const firstBytes = 32
	return strings.HasPrefix(s.Words, Bare(text[:min(len(text), firstBytes)])) && strings.HasPrefix(s.Words, Bare(text))
}

// lastIndex returns the index of the last element that satisfies a test, or -1.
func lastIndex[T any](list []T, test func(T) bool) int {
	for i := range slices.Backward(list) {
		if test(list[i]) {
			return i
		}
	}
	return -1
}
