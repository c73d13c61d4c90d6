package responses

import (
	"maps"
	"slices"
	"strings"
)

// serverFields are further hints that servers of Chat Completions take. Each changes only how the model picks its words.
//
// HAZARD: A field that is listed neither here nor in binding.go must not be passed on. Gateways and servers have fields
// that choose another model, key or URL (api_base, models, lora), multiply the work (best_of, ignore_eos), or replace the
// output limit or the prompt (n_predict, chat_template). They add new ones all the time.
var serverFields = []string{
	"logit_bias", "logprobs", "prediction",
	// sampling
	"top_k", "top_a", "min_p", "typical_p", "top_n_sigma", "dynatemp_range", "dynatemp_exponent", "samplers", "random_seed",
	"mirostat", "mirostat_eta", "mirostat_tau", "xtc_probability", "xtc_threshold",
	// repetition
	"repetition_penalty", "repeat_penalty", "repeat_last_n",
	"dry_multiplier", "dry_base", "dry_allowed_length", "dry_penalty_last_n", "dry_sequence_breakers",
	// how tokens become text
	"include_stop_str_in_output", "skip_special_tokens",
	// thinking
	templateArguments, "enable_thinking", "think", "thinking", "thinking_budget", "reasoning_format",
}

const templateArguments = "chat_template_kwargs"

// IsServerField reports whether a field that Responses lacks is passed on to servers of Chat Completions.
func IsServerField(name string) bool { return slices.Contains(serverFields, name) }

// addServerFields adds the client's [serverFields] as hints.
func (r *Request) addServerFields(fields Fields) {
	for _, name := range serverFields {
		switch arguments := members(fields[name]); {
		case !r.chat, name == templateArguments && arguments == nil:
			r.hint(name, "", fields[name])
		case name == templateArguments:
			r.addTemplateArguments(arguments)
		default:
			r.hint(name, name, fields[name])
		}
	}
}

// addTemplateArguments passes on only the switches for thinking. Other arguments can replace the template or its messages.
func (r *Request) addTemplateArguments(arguments Fields) {
	for _, name := range slices.Sorted(maps.Keys(arguments)) {
		if !strings.Contains(name, "think") && !strings.Contains(name, "reasoning") {
			r.Ignored = append(r.Ignored, templateArguments+"."+name)
			delete(arguments, name)
		}
	}
	if len(arguments) > 0 {
		r.hint(templateArguments, templateArguments, encode(arguments))
	}
}
