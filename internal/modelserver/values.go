package modelserver

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// Values are what a rollout sets for the servers of a [Config]: by model, and then by the server's position.
//
// HAZARD: whoever may start a rollout writes them, and must not be able to send text or a key elsewhere. So keys and
// fields are allow-lists. Gateways read fields such as api_base, extra_headers, fallbacks, provider and mcp_servers.
type Values map[string][]ServerValues

// ServerValues are the [Values] of one server. What is zero stays as it is configured.
type ServerValues struct {
	Model  string          `yaml:"model"`
	Tokens *int            `yaml:"tokens"`
	Media  responses.Media `yaml:"media"`
	Fields map[string]any  `yaml:"fields"` // each replaces the configured field of its name
}

// maxValuesBytes bounds the text of a version.
const maxValuesBytes = 16 << 10

var (
	rolledKeys   = []string{"model", "tokens", "media", "fields"}
	rolledFields = []string{"frequency_penalty", "max_completion_tokens", "max_output_tokens", "max_tokens", "max_tool_calls", "min_p",
		"parallel_tool_calls", "presence_penalty", "reasoning_effort", "repeat_penalty", "repetition_penalty", "seed", "service_tier",
		"temperature", "top_k", "top_p", "verbosity"}
	rolledWord  = regexp.MustCompile(`^[a-z_]{1,32}$`)
	rolledModel = regexp.MustCompile(`^[A-Za-z0-9@][A-Za-z0-9._:/@+-]{0,127}$`)
	// Some servers take a URL in the name of a model, or a suffix with which they pass the text on to a cloud or a web search.
	forwardingModel = regexp.MustCompile(`(?i)//|\.\.|[:-]cloud($|:)|:online($|:)`)
)

// ValuesText returns the text of a version's content, which is a string of YAML or a JSON object.
func ValuesText(content json.RawMessage) string {
	var text string
	if json.Unmarshal(content, &text) != nil {
		return string(content)
	}
	return text
}

// ParseValues reads and checks a version. An empty text sets nothing. No error shows the value of a key that is not allowed.
func ParseValues(text string) (Values, error) {
	if len(text) > maxValuesBytes {
		return nil, &config.FieldError{Path: "version", Got: fmt.Sprintf("%d bytes", len(text)), Rule: fmt.Sprintf("at most %d", maxValuesBytes)}
	}
	if err := checkRolledKeys(text); err != nil {
		return nil, err
	}
	var version struct {
		Models Values `yaml:"models"`
	}
	if err := config.Parse("version", []byte(text), &version); err != nil {
		return nil, err
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(version.Models)) {
		for i, s := range version.Models[name] {
			errs = append(errs, s.validate(pathOf(name, i)))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	return version.Models, nil
}

// checkRolledKeys says what a rollout may set. The strict parser would only call a key such as url unknown.
func checkRolledKeys(text string) error {
	var version struct {
		Models map[string][]map[string]any `yaml:"models"`
	}
	if err := config.Parse("version", []byte(text), &version); err != nil {
		return err
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(version.Models)) {
		for i, keys := range version.Models[name] {
			errs = append(errs, allowOnly(rolledKeys, pathOf(name, i), keys))
		}
	}
	return errors.Join(errs...)
}

func allowOnly(allowed []string, path string, keys map[string]any) error {
	var errs []error
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if !slices.Contains(allowed, key) {
			errs = append(errs, fmt.Errorf("%s.%s: a rollout may not set this, only %s", path, key, strings.Join(allowed, ", ")))
		}
	}
	return errors.Join(errs...)
}

func (v ServerValues) validate(path string) error {
	if err := allowOnly(rolledFields, path+".fields", v.Fields); err != nil {
		return err
	}
	var errs []error
	want := func(ok bool, key, got, rule string) {
		if !ok {
			errs = append(errs, &config.FieldError{Path: path + "." + key, Got: got, Rule: rule})
		}
	}
	want(v.Model == "" || rolledModel.MatchString(v.Model), "model", "another text", "a name of up to 128 letters, digits and ._:/@+-")
	want(!forwardingModel.MatchString(v.Model), "model", "a name with which a server may pass text on", "no URL, -cloud, :cloud or :online")
	want(slices.Contains([]responses.Media{"", responses.NoMedia, responses.InlineMedia}, v.Media),
		"media", strconv.Quote(string(v.Media)), "none or inline in a rollout")
	if v.Tokens != nil {
		want(*v.Tokens >= 0, "tokens", strconv.Itoa(*v.Tokens), "0 for no limit, or more")
	}
	for _, name := range slices.Sorted(maps.Keys(v.Fields)) {
		want(isPlain(v.Fields[name]), "fields."+name, "another value", "a number, true, false, null or a word in lower case")
	}
	_, err := Server{Fields: v.Fields}.fixedFields(path)
	return errors.Join(append(errs, err)...)
}

// isPlain reports whether the value of a field has no room for an address or for further fields.
func isPlain(value any) bool {
	switch value := value.(type) {
	case nil, bool, int, int64, uint64, float64:
		return true
	case string:
		return rolledWord.MatchString(value)
	}
	return false
}

// Over returns a copy of a configuration with the values. Those for servers that it lacks have no effect.
func (v Values) Over(c Config) Config {
	out := make(Config, len(c))
	for name, servers := range c {
		out[name] = slices.Clone(servers)
		for i := range min(len(servers), len(v[name])) {
			out[name][i] = v[name][i].over(servers[i])
		}
	}
	return out
}

func (v ServerValues) over(s Server) Server {
	s.Model, s.Media = cmp.Or(v.Model, s.Model), cmp.Or(v.Media, s.Media)
	if v.Tokens != nil {
		s.Tokens = *v.Tokens
	}
	if len(v.Fields) == 0 {
		return s
	}
	fields := map[string]any{}
	for name, value := range s.Fields {
		if !responses.IsOutputLimit(name) || !limitsOutput(v.Fields) { // the limit has three names, and the lowest would count
			fields[name] = value
		}
	}
	maps.Copy(fields, v.Fields)
	s.Fields = fields
	return s
}

func limitsOutput(fields map[string]any) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(fields)), responses.IsOutputLimit)
}

// Fit returns an [*UnusableError] if there are values for a server that a configuration lacks.
func (v Values) Fit(c Config) error {
	for _, name := range slices.Sorted(maps.Keys(v)) {
		for i, s := range v[name] {
			sets := s.Model != "" || s.Tokens != nil || s.Media != "" || len(s.Fields) > 0
			if sets && i >= len(c[name]) {
				return &UnusableError{pathOf(name, i) + ": the edge's configuration has no such server"}
			}
		}
	}
	return nil
}
