package modelserver

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestTrialTellsAFaultFromAnOutage(t *testing.T) {
	t.Parallel()
	const passes, unusable, unknown = "passes", "is unusable", "is not known"
	drops := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	only := func(route string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasSuffix(r.URL.Path, route) {
				http.Error(w, `{"error":"wrong kind of model"}`, http.StatusBadRequest)
				return
			}
			works(w, r)
		}
	}
	limited := func(w http.ResponseWriter, r *http.Request) {
		if body := peek(t, r); bytes.Contains(body, []byte("999999")) {
			http.Error(w, `{"error":"max_tokens is too high"}`, http.StatusBadRequest)
			return
		}
		works(w, r)
	}
	lacking, having, none := says(200, `{"data":[{"id":"old"},{"id":"newer"}]}`), says(200, `{"data":[{"id":"new:latest"}]}`), says(404, "")
	otherNames := says(200, `{"data":[{"id":"models/old"},{"id":"models/new"}]}`)
	overloaded := func(w http.ResponseWriter, r *http.Request) {
		status := http.StatusNotFound
		if bytes.Contains(peek(t, r), []byte(`"new"`)) {
			status = http.StatusServiceUnavailable
		}
		w.WriteHeader(status)
	}
	for name, c := range map[string]struct {
		list, old, new http.HandlerFunc
		want, why      string
	}{
		"it answers":                      {having, works, works, passes, ""},
		"an alias answers":                {lacking, works, works, passes, ""},
		"the old model is retired":        {having, says(404, ""), works, passes, ""},
		"both embed":                      {having, only("embeddings"), only("embeddings"), passes, ""},
		"no such model":                   {none, works, says(404, ""), unusable, "lacks the model new"},
		"neither model is there":          {lacking, says(404, ""), says(404, ""), unknown, "status 404"},
		"a gateway has no route for it":   {lacking, works, says(503, ""), unusable, "lacks the model new"},
		"the key may not use it":          {having, works, says(403, ""), unusable, "status 403"},
		"the output limit is too high":    {having, works, limited, unusable, "max_tokens is too high"},
		"it only embeds":                  {having, works, only("embeddings"), unusable, "wrong kind"},
		"it does not embed":               {having, only("embeddings"), only("completions"), unusable, "wrong kind"},
		"the server is away":              {drops, drops, drops, unknown, "cannot be reached"},
		"the connection breaks":           {lacking, works, drops, unknown, "no answer"},
		"a proxy has no server behind it": {none, none, none, unknown, "status 404"},
		"the key is wrong":                {says(401, ""), says(401, ""), says(401, ""), unknown, "status 401"},
		"the credit is used up":           {having, says(400, ""), says(400, ""), unknown, "status 400"},
		"the model is being loaded":       {having, works, says(503, ""), unknown, "status 503"},
		"an alias is overloaded":          {lacking, works, overloaded, unknown, "status 503"},
		"other names, and an overload":    {otherNames, works, says(503, ""), unknown, "status 503"},
		"other names, and no credit":      {otherNames, says(400, ""), says(400, ""), unknown, "status 400"},
		"other names, and a wrong one":    {otherNames, works, says(404, ""), unusable, "lacks the model new"},
		"an alias refuses a field":        {lacking, works, limited, unusable, "max_tokens is too high"},
		"the tier has no capacity":        {having, works, says(498, ""), unknown, "status 498"},
		"a rate limit":                    {lacking, works, says(429, ""), unknown, "status 429"},
	} {
		s := serve(t, "old", func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method == http.MethodGet:
				c.list(w, r)
			case bytes.Contains(peek(t, r), []byte(`"old"`)):
				c.old(w, r)
			default:
				c.new(w, r)
			}
		})
		p := open(t, Options{FirstProbe: time.Hour, PingPatience: time.Minute}, s, forbidden(t))
		next := Config{"assistant": {s, p.all()[1].Server}}
		next["assistant"][0].Model, next["assistant"][0].Fields = "new", map[string]any{"max_tokens": 999999}
		next["assistant"][1].Tokens = 500 // needs no trial
		got, why := passes, ""
		if err := p.Try(t.Context(), next); errors.As(err, new(*UnusableError)) {
			got, why = unusable, err.Error()
		} else if err != nil {
			got, why = unknown, err.Error()
		}
		if got != c.want || !strings.Contains(why, c.why) {
			t.Errorf("%s: the version %s (%s), want that it %s (%s)", name, got, why, c.want, c.why)
		}
		if st := p.Status()[0]; st.Serves != "old" || st.DownSince != nil || st.Failures != 0 {
			t.Errorf("%s: the trial has changed the server in use: %+v", name, st)
		}
	}
}

// peek returns the body of a request, and leaves it to be read again.
func peek(t *testing.T, r *http.Request) []byte {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		t.Error(err)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	return body
}
