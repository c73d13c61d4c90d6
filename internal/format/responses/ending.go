package responses

import "strings"

// answerEndingWith returns an answer, still without output, that has the status for a finish_reason of Chat Completions.
// Servers have reasons of their own, so only those that are known to be good make an answer complete.
func answerEndingWith(finishReason string) (Answer, error) {
	reason, _, _ := strings.Cut(strings.ToLower(finishReason), ":") // Gemini adds details behind a colon
	switch reason {
	case "":
		return Answer{}, ErrCutShort
	case "stop", "tool_calls", "function_call", "tool_call", "tool_use", "eos", "eos_token", "end_turn", "stop_sequence", "complete":
		return Answer{Status: "completed"}, nil
	case "length", "model_length", "max_tokens", "model_context_window_exceeded":
		return incompleteAnswer("max_output_tokens"), nil
	case "content_filter", "content_filtered", "guardrail_intervened", "refusal", "sensitive",
		"safety", "recitation", "blocklist", "prohibited_content", "spii":
		return incompleteAnswer("content_filter"), nil
	case "error", "abort", "insufficient_system_resource", "network_error", "function_call_filter", "malformed_function_call":
		return Answer{}, ErrFailed
	}
	return incompleteAnswer("other"), nil
}

func incompleteAnswer(reason string) Answer {
	return Answer{Status: "incomplete", IncompleteDetails: encode(object{"reason": reason})}
}
