package datatest

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// conversation returns a support conversation with a long system prompt, and with chained and parallel tool calls. In
// every fourth conversation a call stays without a result.
func conversation(rng *rand.Rand, number int) object {
	turns := []object{{"role": "system", "content": "# Policy\n\n" + prose(rng, 800)}}
	say := func(role string, words int) {
		turns = append(turns, object{"role": role, "content": prose(rng, words)})
	}
	callTools := func() (results []object) {
		var calls []object
		for range 1 + rng.IntN(3) {
			id, name := fmt.Sprintf("call_%x", rng.Uint64()), pick(rng, "get_order", "search_flights", "refund")
			calls = append(calls, object{"id": id, "name": name, "arguments": object{"order": rng.IntN(1e6), "notes": []string{prose(rng, 5)}}})
			found := fmt.Sprintf(`{"price": %d.50, "details": %q}`, rng.IntN(900), prose(rng, 100))
			results = append(results, object{"role": "tool", "tool_call_id": id, "name": name, "content": pick(rng, found, found, "Error: not found", "")})
		}
		turns = append(turns, object{"role": "assistant", "content": pick(rng, "", "Let me look."), "tool_calls": calls})
		return results
	}
	for round := range 2 + rng.IntN(8) {
		say("user", 25)
		if round == 0 && number%4 == 0 {
			results := callTools()
			turns = append(turns, results[1:]...)
			continue
		}
		for range rng.IntN(3) {
			results := callTools()
			turns = append(turns, results...)
		}
		say("assistant", 80)
	}
	return object{"id": fmt.Sprint("generated-", number), "source": "datatest", "licence": "Apache-2.0",
		"meta": object{"reward": rng.IntN(2)}, "turns": turns}
}

// typist edits a plain slice, which is the reference for the merged text.
type typist struct {
	text           []rune
	cursor, events int
}

// edit types, deletes or pastes, and returns the patches for a document that has offset code points before the text.
func (w *typist) edit(rng *rand.Rand, offset int) (patches [][]any) {
	replace := func(deleted int, inserted ...rune) {
		w.cursor -= deleted
		patches = append(patches, []any{offset + w.cursor, deleted, string(inserted)})
		w.text = slices.Replace(w.text, w.cursor, w.cursor+deleted, inserted...)
		w.cursor += len(inserted)
		w.events += deleted + len(inserted)
	}
	if rng.IntN(5) == 0 {
		w.cursor = rng.IntN(len(w.text) + 1)
	}
	switch kind := rng.IntN(10); {
	case kind == 0: // paste over a selection
		replace(min(w.cursor, rng.IntN(80)), []rune(prose(rng, 20))...)
	case kind < 3 && w.cursor > 0: // backspace
		for range min(w.cursor, 1+rng.IntN(8)) {
			replace(1)
		}
	default:
		for _, key := range prose(rng, 2) {
			replace(0, key)
		}
	}
	return patches
}

func sequential(rng *rand.Rand) object {
	var author typist
	txns := make([]object, 4000)
	for i := range txns {
		txns[i] = object{"patches": author.edit(rng, 0)}
	}
	return object{"startContent": "", "endContent": string(author.text), "txns": txns}
}

// concurrent returns a trace in which three authors branch and merge many times. On each branch an author edits
// another section, and nobody deletes the marks between the sections. So the final text is known without a merge algorithm.
func concurrent(rng *rand.Rand) (trace object, events, chars int) {
	var sections [3]typist
	txns := []object{{"parents": []int{}, "agent": 0, "patches": [][]any{{0, 0, "§§§"}}}}
	merged := []int{0}
	for range 200 {
		var tips []int
		offset := 0
		for i, agent := range rng.Perm(len(sections)) {
			parents, length := merged, len(sections[i].text)
			for range 1 + rng.IntN(6) {
				txns = append(txns, object{"parents": parents, "agent": agent, "patches": sections[i].edit(rng, offset)})
				parents = []int{len(txns) - 1}
			}
			tips, offset = append(tips, len(txns)-1), offset+length+1
		}
		merged = tips
	}
	var end []rune
	for _, section := range sections {
		end, events = append(append(end, section.text...), '§'), events+section.events+1
	}
	return object{"kind": "concurrent", "numAgents": len(sections), "endContent": string(end), "txns": txns}, events, len(end)
}
