package modelserver

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"
)

func TestValuesCannotSendTextElsewhere(t *testing.T) {
	t.Parallel()
	const notAllowed = ": a rollout may not set this"
	refused := map[string]string{
		"media: links":                          "media: got",
		"tokens: -1":                            "tokens: got",
		"model: 'hf/https://SECRET.example/m'":  "model: got",
		"model: 'a,SECRET'":                     "model: got",
		"model: 'big:120b-cloud'":               "model: got",
		"model: 'big:online'":                   "model: got",
		"fields: {service_tier: {url: SECRET}}": "fields.service_tier: got",
		"fields: {verbosity: 'http://SECRET'}":  "fields.verbosity: got",
		"fields: {seed: [SECRET]}":              "fields.seed: got",
		"fields: {max_tokens: 1}":               "fields.max_tokens: got",
		"fields: {provider: null}":              "fields.provider" + notAllowed,
	}
	for field := range reflect.TypeFor[Server]().Fields() { // so a key that is added later is refused too
		if key := field.Tag.Get("yaml"); !strings.Contains(" model tokens media fields ", " "+key+" ") {
			refused[key+": SECRET"] = key + notAllowed
		}
	}
	for name := range strings.FieldsSeq("api_base base_url api_key extra_headers extra_body mcp_servers tools fallbacks models " +
		"plugins callbacks success_callback metadata store web_search_options chat_template_kwargs prompt_cache_retention") {
		refused["fields: {"+name+": SECRET}"] = "fields." + name + notAllowed
	}
	for keys, want := range refused {
		_, err := ParseValues("models: {assistant: [{}, {" + keys + "}]}")
		if err == nil || !strings.Contains(err.Error(), "models.assistant[1]."+want) || strings.Contains(err.Error(), "SECRET") {
			t.Errorf("{%s} gives %v, want %q without the value", keys, err, want)
		}
	}
	for _, text := range []string{"url: x", "large", "models: [a]", "models: {a: {model: b}}", "#" + strings.Repeat("x", maxValuesBytes)} {
		if _, err := ParseValues(text); err == nil {
			t.Errorf("%.40q is taken as a version", text)
		}
	}
}

func TestValuesGoOverTheConfiguration(t *testing.T) {
	t.Parallel()
	configured := func() Config {
		return Config{"assistant": {
			{URL: "http://cloud", Key: "env:K", Model: "a", Tokens: 9, Fields: map[string]any{"max_tokens": 100, "provider": "eu"}},
			{URL: "http://site", Model: "b", Pinned: true},
		}}
	}
	want := configured()
	first := &want["assistant"][0]
	first.Model, first.Tokens, first.Media = "org/c:8b", 0, "none"
	first.Fields = map[string]any{"max_output_tokens": uint64(200), "provider": "eu", "temperature": 0.5, "seed": nil, "verbosity": "low"}
	const object = `{"models":{"assistant":[{"model":"org/c:8b","tokens":0,"media":"none",` +
		`"fields":{"max_output_tokens":200,"temperature":0.5,"seed":null,"verbosity":"low"}},{},{}]}}`
	text, err := json.Marshal(object)
	if err != nil {
		t.Fatal(err)
	}
	for _, content := range []json.RawMessage{json.RawMessage(object), text} {
		c := configured()
		values, err := ParseValues(ValuesText(content))
		if err = errors.Join(err, values.Fit(c)); err != nil {
			t.Fatal(err)
		}
		if got := values.Over(c); !reflect.DeepEqual(got, want) || !reflect.DeepEqual(c, configured()) {
			t.Errorf("got %+v from %+v, want %+v and an unchanged configuration", got, c, want)
		}
	}
	for _, values := range []Values{{"asistant": {{Model: "c"}}}, {"assistant": {{}, {}, {Model: "c"}}}} {
		if err := values.Fit(configured()); !errors.As(err, new(*UnusableError)) {
			t.Errorf("%v fits with %v, want a refusal", values, err)
		}
		if got := values.Over(configured()); !reflect.DeepEqual(got, configured()) {
			t.Errorf("%v gives %+v, want no change", values, got)
		}
	}
}
