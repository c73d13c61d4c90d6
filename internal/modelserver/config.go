package modelserver

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/session"
)

// The values of [Server.API].
const (
	Chat      = "chat"
	Responses = "responses"
)

// Config has the servers of each model that clients may ask for, in the order in which they are tried.
type Config map[string][]Server

// Server is the configuration of one model server.
type Server struct {
	URL     string          `yaml:"url"`     // the base URL, as an OpenAI SDK takes it
	API     string          `yaml:"api"`     // Chat or Responses
	Model   string          `yaml:"model"`   // the name of the model at the server
	Key     string          `yaml:"key"`     // a reference to the API key; empty: none is sent
	Spaces  []string        `yaml:"spaces"`  // whose text the server may get: names, or prefixes that end with *
	Pinned  bool            `yaml:"pinned"`  // the server may get the text of pinned spaces too
	Tokens  int             `yaml:"tokens"`  // how much history the model takes; 0: no limit
	Media   responses.Media `yaml:"media"`   // which pictures and files the server gets
	Silence config.Duration `yaml:"silence"` // how long the server may give no output; 0: DefaultSilence
	Fields  map[string]any  `yaml:"fields"`  // of each request, in place of the client's; see [responses.Request.Fix]

	// AnswerAnew lets the server answer in a stream in which the client has seen text of a server that broke off.
	AnswerAnew bool `yaml:"answer_anew"`
}

var (
	modelName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._:/-]{0,127}$`)
	// A bare file name is not taken: it may be the key itself, which the error of opening that file would show.
	keyReference = regexp.MustCompile(`^(/|file:|credential:|env:|vault:)`)
)

func (c Config) names() []string { return slices.Sorted(maps.Keys(c)) }

func pathOf(model string, position int) string { return fmt.Sprintf("models.%s[%d]", model, position) }

func (s Server) keyRef(path string) secret.Ref { return secret.Ref{Key: path + ".key", From: s.Key} }

// Validate reports everything that is wrong. vault says whether the node has a Vault.
func (c Config) Validate(vault bool) error {
	var errs []error
	for _, name := range c.names() {
		if !modelName.MatchString(name) {
			errs = append(errs, &config.FieldError{Path: "models", Got: strconv.Quote(name), Rule: "a name of up to 128 letters, digits and ._:/-"})
		}
		if len(c[name]) == 0 {
			errs = append(errs, &config.FieldError{Path: "models." + name, Got: "no server", Rule: "at least one"})
		}
		for i, s := range c[name] {
			errs = append(errs, s.validate(pathOf(name, i), vault))
		}
	}
	return errors.Join(errs...)
}

func (s Server) validate(path string, vault bool) error {
	errs := []error{CheckURL(path+".url", s.URL), CheckKey(s.keyRef(path), vault)}
	want := func(ok bool, key, got, rule string) {
		if !ok {
			errs = append(errs, &config.FieldError{Path: path + "." + key, Got: got, Rule: rule})
		}
	}
	want(s.API == Chat || s.API == Responses, "api", strconv.Quote(s.API), "chat or responses")
	want(s.Model != "", "model", "none", "the name of the model at the server")
	want(slices.Contains([]responses.Media{"", responses.NoMedia, responses.InlineMedia, responses.LinkedMedia}, s.Media),
		"media", strconv.Quote(string(s.Media)), "none, inline or links")
	want(s.Tokens >= 0, "tokens", strconv.Itoa(s.Tokens), "0 for no limit, or more")
	want(len(s.Spaces) > 0, "spaces", "none", `the spaces whose text the server may get; ["*"] for all`)
	for i, pattern := range s.Spaces {
		want(pattern == "*" || session.ValidName(strings.TrimSuffix(pattern, "*")), fmt.Sprintf("spaces[%d]", i),
			strconv.Quote(pattern), "the name of a space, or a prefix followed by *")
	}
	if s.Silence != 0 {
		errs = append(errs, config.CheckRange(path+".silence", time.Duration(s.Silence), 10*time.Millisecond, time.Hour))
	}
	_, err := s.fixedFields(path)
	return errors.Join(append(errs, err)...)
}

// fixedFields checks Fields, and returns them as JSON.
func (s Server) fixedFields(path string) (responses.Fields, error) {
	fixed := responses.Fields{}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(s.Fields)) {
		at := path + ".fields." + name
		value, err := json.Marshal(s.Fields[name])
		if err != nil {
			errs = append(errs, &config.FieldError{Path: at, Got: err.Error(), Rule: "a value that JSON can hold"})
		} else if want, ok := responses.CheckFixed(name, value); !ok {
			errs = append(errs, &config.FieldError{Path: at, Got: fmt.Sprintf("%.60s", value), Rule: want})
		}
		fixed[name] = value
	}
	return fixed, errors.Join(errs...)
}

// CheckURL checks the base URL of a server. The error does not show the URL, which may hold a key.
func CheckURL(path, base string) error {
	u, err := url.Parse(base)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil || strings.ContainsAny(base, "?#") {
		return &config.FieldError{Path: path, Got: "no usable URL", Rule: "one like http://127.0.0.1:8080/v1, without a password or query"}
	}
	return nil
}

// CheckKey checks the form of a reference to a key, which may be empty.
func CheckKey(ref secret.Ref, vault bool) error {
	if ref.From != "" && !keyReference.MatchString(ref.From) {
		return &config.FieldError{Path: ref.Key, Got: "no reference", Rule: "file:PATH, credential:NAME, env:NAME or vault:PATH#FIELD"}
	}
	return secret.Check(vault, ref)
}

// serves reports whether the server may get the text of a space.
func (s Server) serves(space string, pinned bool) bool {
	return (s.Pinned || !pinned) && slices.ContainsFunc(s.Spaces, func(pattern string) bool {
		prefix, open := strings.CutSuffix(pattern, "*")
		return space == pattern || open && strings.HasPrefix(space, prefix)
	})
}
