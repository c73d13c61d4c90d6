package clients

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/sim/internal/plan"
)

// LeafPath gives the path of a leaf; some lie below others.
func LeafPath(target int) string {
	if target%4 == 3 {
		return fmt.Sprintf("/o/x%d", target)
	}
	return fmt.Sprintf("/l%d", target)
}

// PatchOf gives the merge patch that sets one leaf.
func PatchOf(path, value string) []byte {
	if path[1] == 'o' {
		return fmt.Appendf(nil, `{"o":{%q:%s}}`, path[3:], Quoted(value))
	}
	return fmt.Appendf(nil, `{%q:%s}`, path[1:], Quoted(value))
}

// Quoted returns v as a JSON string.
func Quoted(v string) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("sim: marshal %q: %v", v, err)) // a string never fails
	}
	return b
}

// TextName gives the name of a text.
func TextName(target int) string { return fmt.Sprintf("t%d", target%plan.TextCount) }

// wordEnd ends every word of a text, so that clients see where one may stand. It
// is one code point and two bytes.
const wordEnd = "·"

// Typed gives what a client types for the n-th time in a text that it sees: a
// word between two others, and now and then the deletion of one, which is named.
func Typed(seen, value string, n int) (edits []text.Edit, word string, drops []string) {
	words := strings.SplitAfter(seen, wordEnd)
	words = words[:len(words)-1] // what is behind the last end
	word = value + wordEnd
	begins := func(i int) int { return utf8.RuneCountInString(strings.Join(words[:i], "")) }
	edits = append(edits, text.Edit{Pos: begins(n * 31 % (len(words) + 1)), Ins: word})
	if n%4 == 3 && len(words) > 0 {
		i := n * 17 % len(words)
		drops = append(drops, words[i])
		gone := text.Edit{Pos: begins(i), Del: utf8.RuneCountInString(words[i])}
		edits = append([]text.Edit{gone}, text.Transform(edits[0], gone, text.BFirst)...)
	}
	return edits, word, drops
}
