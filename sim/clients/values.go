package clients

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/sim/plan"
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

// prose returns made-up words for the message with a value. A word takes six bytes on average, with its space. As in a
// language, a few words are frequent and most are rare, so the text does not shrink to nothing on a link that compresses.
func prose(value string, words int) string {
	if words == 0 {
		return ""
	}
	const vocabulary = 20_000
	ranks := rand.NewZipf(plan.Rand(0, "prose", value), 1.1, 3, vocabulary)
	var text []byte
	for range words {
		letters := rand.NewPCG(ranks.Uint64(), 0)
		text = append(text, ' ')
		for range 2 + letters.Uint64()%7 {
			text = append(text, byte('a'+letters.Uint64()%26))
		}
	}
	return string(text)
}
