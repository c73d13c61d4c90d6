package responses

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
)

// Usage counts the tokens of one answer. Cached is a part of Input, and Reasoning a part of Output.
type Usage struct{ Input, Output, Cached, Reasoning uint32 }

// UsageOf reads the member usage of a response, or of a list of embeddings. It returns nil if that counts no token.
func UsageOf(raw json.RawMessage) *Usage {
	f := members(raw)
	u := &Usage{
		Input:     cmp.Or(tokenCount(f["input_tokens"]), tokenCount(f["prompt_tokens"])),
		Output:    tokenCount(f["output_tokens"]),
		Cached:    tokenCount(members(f["input_tokens_details"])["cached_tokens"]),
		Reasoning: tokenCount(members(f["output_tokens_details"])["reasoning_tokens"]),
	}
	if u.Input == 0 && u.Output == 0 {
		return nil
	}
	return u
}

// tokenCount returns 0 for what cannot be a count, such as the -1 of a server that does not count.
func tokenCount(v json.RawMessage) uint32 {
	n, err := strconv.ParseUint(string(v), 10, 32)
	if err != nil {
		return 0
	}
	return uint32(n)
}

// FinishReason says why the answer has ended, in the words of Chat Completions.
func (a *Answer) FinishReason() string {
	calls := slices.ContainsFunc(a.Output, func(item json.RawMessage) bool { return chatCall(members(item), "") != nil })
	return finishReason(Fields{"status": encode(a.Status), "incomplete_details": a.IncompleteDetails}, calls)
}
