package responses

import (
	"bytes"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// This file has the fields of other vendors than OpenAI that decide an answer's form, its sources or its privacy.
// They are honoured or refused, and never dropped.

// formFields constrain the answer at a server of Chat Completions.
var formFields = []string{"bad_words", "ebnf", "grammar", "guided_choice", "guided_grammar", "guided_json", "guided_regex",
	"json_schema", "regex", "stop_token_ids", "structured_outputs"}

// refusedFields have the server read sources or run checks, with the operator's key. The last one is the form of Chat
// Completions in a request of Responses.
var refusedFields = []string{"cached_content", "connectors", "data_sources", "documents", "enable_search", "plugins",
	"search_domain_filter", "search_mode", "search_parameters", "search_recency_filter", "vector_store_ids", "web_search_options",
	"guardrails", "safe_prompt", "safety_settings", "response_format"}

// The fields with which a client wishes for privacy: OpenRouter's and LiteLLM's.
const (
	providerField = "provider"
	noLogField    = "no-log"
)

// PrivacyFields returns the names of the fields that can hold a wish for privacy.
func PrivacyFields() []string { return []string{noLogField, providerField} }

// asksFor reports whether a value asks for anything. Some clients send every field that they know, with a neutral value.
func asksFor(v json.RawMessage) bool {
	if absent(v) {
		return false
	}
	return !slices.Contains([]string{"false", `""`, "[]", "{}", `{"type":"text"}`}, string(encode(v)))
}

// IsRefused reports whether a field is one that the node neither passes on nor may drop.
func IsRefused(name string, value json.RawMessage) bool {
	searchesIfEmpty := name == "web_search_options" || name == "search_parameters"
	return searchesIfEmpty || slices.Contains(refusedFields, name) && asksFor(value)
}

// IsBinding reports whether [Request.Bind] takes a field.
func IsBinding(name string, value json.RawMessage) bool {
	if name == providerField {
		return len(providerWishes(value)) > 0
	}
	return (name == noLogField || slices.Contains(formFields, name)) && asksFor(value)
}

// NeedsBackend reports whether a request has a binding field that is not for a customer to give. Such a field dictates
// the answer, picks the vendor, or turns the operator's logs off.
func NeedsBackend(fields Fields) bool {
	provider := providerWishes(fields[providerField])
	return provider["only"] != nil || provider["order"] != nil || asksFor(fields[noLogField]) || BindsForm(fields)
}

// BindsForm reports whether a request constrains its answer with a grammar or the like.
func BindsForm(fields Fields) bool {
	return slices.ContainsFunc(formFields, func(name string) bool { return asksFor(fields[name]) })
}

// providerWishes returns the members of provider that limit who gets or keeps the text.
func providerWishes(provider json.RawMessage) Fields {
	wishes := members(provider)
	noOthers := string(wishes["allow_fallbacks"]) == "false"
	maps.DeleteFunc(wishes, func(name string, value json.RawMessage) bool {
		switch name {
		case "data_collection":
			return text(value) == "allow"
		case "zdr", "only", "ignore":
			return !asksFor(value)
		case "allow_fallbacks", "order":
			return !noOthers
		}
		return true
	})
	return wishes
}

// PrivacyWishes returns a request's wishes for privacy as a server is to get them, joined with the operator's fixed fields.
// By fixing such a field as null, the operator says that the server needs no wish. The error is a [*FieldError].
func PrivacyWishes(fields, fixed Fields) (Fields, error) {
	wishes := Fields{}
	for _, name := range PrivacyFields() {
		wish, set := fields[name], fixed[name]
		if !IsBinding(name, wish) || string(set) == "null" {
			continue
		}
		if name == providerField {
			joined := providerWishes(wish)
			for member, value := range members(set) {
				if joined[member] != nil && !sameValue(joined[member], value) {
					return nil, fixedFieldError(name + "." + member)
				}
				joined[member] = value
			}
			wish = encode(joined)
		}
		if set != nil && (name != providerField || members(set) == nil) && !sameValue(wish, set) {
			return nil, fixedFieldError(name)
		}
		wishes[name] = wish
	}
	return wishes, nil
}

// Bind adds the client's fields for the answer's form and for privacy, after [Request.Fix]. The site's own server passes
// no text on, so a wish for privacy is only a hint there. The error is a [*FieldError].
func (r *Request) Bind(fields, fixed Fields, ownServer bool) error {
	for _, name := range formFields {
		switch value := fields[name]; {
		case !asksFor(value):
		case fixed[name] != nil && !sameValue(fixed[name], value):
			return fixedFieldError(name)
		case fixed[name] == nil && !r.chat:
			return &FieldError{name, "needs a server of Chat Completions"}
		default:
			r.binding[name] = value
		}
	}
	wishes, err := PrivacyWishes(fields, fixed)
	if err != nil && !ownServer {
		return err
	}
	for _, name := range PrivacyFields() {
		switch {
		case wishes[name] == nil:
			r.hint(name, "", fields[name])
		case ownServer:
			r.hint(name, name, wishes[name])
		default:
			r.binding[name] = wishes[name]
			r.wishes = append(r.wishes, name)
		}
	}
	if wishes[providerField] != nil {
		sent := providerWishes(fields[providerField])
		for _, member := range slices.Sorted(maps.Keys(members(fields[providerField]))) {
			if sent[member] == nil {
				r.Ignored = append(r.Ignored, providerField+"."+member)
			}
		}
	}
	return nil
}

// RefusedWish returns a [*FieldError] if a server's error is about a wish for privacy, and otherwise nil. OpenRouter says
// 404 if no vendor meets the wish.
func (r *Request) RefusedWish(e *RefusedError) error {
	const statusNotFound = 404
	for _, name := range r.wishes {
		if e.Status == statusNotFound || !e.Filtered() && !e.Overflow() && strings.Contains(e.Param+" "+e.Message, name) {
			return &FieldError{name, "is refused by the model's server"}
		}
	}
	return nil
}

func fixedFieldError(field string) error {
	return &FieldError{field, "has another value in the fields of the model's server"}
}

func sameValue(a, b json.RawMessage) bool {
	var x, y any
	return bytes.Equal(a, b) || json.Unmarshal(a, &x) == nil && json.Unmarshal(b, &y) == nil && reflect.DeepEqual(x, y)
}
