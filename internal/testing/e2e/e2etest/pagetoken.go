package e2etest

import (
	"encoding/json"
	"flag"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
)

// ProgramWithToken is [Program] beside edges that answer only clients with a token, and serve no Redis.
//
// page is a file of the documentation with one command `causeway token create`. A GET of CAUSEWAY_PAGE_TOKEN/SPACE gives
// the token of that command, with SPACE in place of the space default. CAUSEWAY_OPERATOR_TOKEN may write and erase
// everything, and is for what a test does in the part of another program.
func ProgramWithToken(t *testing.T, page string, reads []string, name string, args ...string) {
	t.Helper()
	recommended := TokenOfPage(t, page)
	c := NewFounded(t, 0)
	for _, site := range []string{"edge-1", "edge-2"} {
		s := c.AddSiteWith(site, func(cfg *edge.Config) { cfg.Tokens.Require = "always" })
		Call(t, http.MethodGet, s.URL+"/v1/spaces/default/sessions", nil, http.StatusUnauthorized, nil)
	}
	admin := Admin(t, c.CoreURL, c.CoreConfig.Data)
	create := func(ask TokenRequest) (string, error) {
		body, err := json.Marshal(ask)
		if err != nil {
			return "", err
		}
		var made struct{ Token string }
		err = admin.Do(t.Context(), client.Call{Method: http.MethodPost, Path: "/v1/tokens", Body: body}, &made)
		return made.Token, err
	}
	operator, err := create(TokenRequest{Subject: "operator", Scope: "erase:* status"})
	if err != nil {
		t.Fatal(err)
	}
	tokens := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ask := recommended
		ask.Scope = strings.ReplaceAll(ask.Scope, ":default", ":"+strings.TrimPrefix(r.URL.Path, "/"))
		token, err := create(ask)
		if err == nil {
			_, err = io.WriteString(w, token)
		}
		if err != nil {
			t.Errorf("the token of %s: %v", page, err)
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
	t.Cleanup(tokens.Close)
	t.Logf("%s recommends %+v", page, recommended)
	runProgram(t, append(waysEnv(t, c, "Authorization", "Bearer "+operator), "CAUSEWAY_PAGE_TOKEN="+tokens.URL, "CAUSEWAY_OPERATOR_TOKEN="+operator), reads, name, args...)
}

// TokenRequest is the body of POST /v1/tokens.
type TokenRequest struct {
	Subject string   `json:"subject"`
	Scope   string   `json:"scope"`
	Say     []string `json:"say,omitempty"`
	Actors  []string `json:"actors,omitempty"`
}

var tokenCommand = regexp.MustCompile("causeway token create ([^`\n]+)")

// TokenOfPage reads the one command `causeway token create SUBJECT FLAGS` of a page.
func TokenOfPage(t *testing.T, page string) TokenRequest {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	found := tokenCommand.FindAllStringSubmatch(string(text), -1)
	if len(found) != 1 {
		t.Fatalf("%s has %d commands that create a token, want 1", page, len(found))
	}
	words := strings.Fields(strings.ReplaceAll(found[0][1], "'", ""))
	fs := flag.NewFlagSet(page, flag.ContinueOnError)
	scope, say, actors := fs.String("scope", "", ""), fs.String("say", "", ""), fs.String("actors", "", "")
	if err := fs.Parse(words[1:]); err != nil || fs.NArg() > 0 {
		t.Fatalf("%s: cannot read %q: error %v, left over %q", page, found[0][0], err, fs.Args())
	}
	listed := func(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }
	return TokenRequest{Subject: words[0], Scope: strings.Join(listed(*scope), " "), Say: listed(*say), Actors: listed(*actors)}
}
