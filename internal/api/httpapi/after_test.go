package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/vclock"
)

// Each way to append stores a version that the node lacks, as one more op, and no version that the node has.
func TestUnmetVersionsAreStored(t *testing.T) {
	t.Parallel()
	elsewhere := vclock.Of(vclock.Dot{Origin: "office~1", Seq: 7}).String()
	batch := `{"writes":[{"session":"s","type":"append","body":` + hello + `}]}`
	for name, call := range map[string]struct{ url, body string }{
		"append": {at("s", "messages"), hello},
		"brief":  {at("s", "messages?brief=true"), hello},
		"batch":  {strings.TrimSuffix(sessionsURL, "sessions") + "batch", batch},
	} {
		svc := &httpapitest.Service{}
		f := &fixture{svc: svc, h: httpapi.Handler(svc, nil)}
		seen := f.must(t, "POST", sessionsURL, `{"id":"s"}`).Header().Get("Causeway-After")
		for _, step := range []struct {
			why, more string
			ops       vclock.Seq
		}{{"a version that is met", "", 1}, {"an unmet version", ", " + elsewhere, 2}, {"the same again", ", " + elsewhere, 1}} {
			w := f.do(request("POST", call.url, call.body, "Causeway-After", seen+step.more))
			before := opsIn(t, seen)
			seen = w.Header().Get("Causeway-After")
			if got := opsIn(t, seen) - before; w.Code >= 300 || got != step.ops {
				t.Errorf("%s with %s = %d and %d ops, want %d ops", name, step.why, w.Code, got, step.ops)
			}
		}
		for _, read := range []string{"messages", "messages?view=model", "changes"} {
			if got := f.must(t, "GET", at("s", read), "").Header().Get("Causeway-After"); got != seen {
				t.Errorf("GET %s: Causeway-After = %q, want %q", read, got, seen)
			}
		}
	}
}

func opsIn(t *testing.T, version string) (ops vclock.Seq) {
	t.Helper()
	v, err := vclock.Parse(version)
	if err != nil {
		t.Fatal(err)
	}
	for _, seq := range v.All() {
		ops += seq
	}
	return ops
}

func TestStrangeVersionsInAfter(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	f := &fixture{svc: svc, h: httpapi.Handler(svc, nil)}
	met := f.must(t, "POST", sessionsURL, `{"id":"s"}`).Header().Get("Causeway-After")
	own, err := vclock.Parse(met)
	if err != nil {
		t.Fatal(err)
	}
	var huge []vclock.Dot
	for origin := range own.All() {
		huge = append(huge, vclock.Dot{Origin: origin, Seq: 1 << 50})
	}
	for i := range 1000 {
		huge = append(huge, vclock.Dot{Origin: vclock.Origin(fmt.Sprintf("e%d~1", i)), Seq: 1 << 50})
	}
	for name, c := range map[string]struct {
		after  string
		status int
	}{
		"no version":            {met + ", ?", http.StatusBadRequest},
		"too many":              {strings.Repeat(met+",", 257), http.StatusBadRequest},
		"an unknown checkpoint": {"~AQIDBAUGBwg" + met, http.StatusCreated},
		"made up":               {vclock.Of(huge...).String(), http.StatusCreated},
	} {
		if w := f.do(request("POST", at("s", "messages"), hello, "Causeway-After", c.after)); w.Code != c.status {
			t.Errorf("%s = %d, want %d: %s", name, w.Code, c.status, w.Body)
		}
	}
	if got := strings.Count(f.must(t, "GET", at("s", "messages"), "").Body.String(), `"role"`); got != 2 {
		t.Errorf("the session has %d messages, want 2", got)
	}
}
