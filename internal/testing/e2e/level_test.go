package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// leveled is what an answer says of durability.
type leveled struct {
	Durability, Fallback string
	Degraded             bool
}

// The policy makes messages of the assistant firm. With the link cut they are
// answered as local, which the answer, the status and the metrics name; after a
// few in vain the core is not asked any more. When it is back, firm writes are
// firm again by themselves, and nothing is lost.
func TestCoreLevelFallsBackAndReturns(t *testing.T) {
	e2etest.Virtual(t, testCoreLevelFallsBackAndReturns)
}

func testCoreLevelFallsBackAndReturns(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	s.Run.End(t)
	s.Config.Durability = []string{"default/assistant=core", "default/tool=core"}
	s.Config.CoreTimeout = config.Duration(200 * time.Millisecond)
	c.StartSite(s)
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	write := func(role string, want int, headers ...string) (got leveled) {
		t.Helper()
		e2etest.Call(t, "POST", s.URL+e2etest.Sessions+"/s/messages", map[string]any{"role": role, "content": "x"}, want,
			&got, headers...)
		return got
	}
	// A busy machine takes longer than the core timeout for some writes.
	firm := func() bool {
		var got leveled
		status, _ := e2etest.Try(t, s.URL+e2etest.Sessions+"/s/messages",
			map[string]any{"role": "assistant", "content": "x"}, &got)
		return status == 201 && got.Durability == "core" && got.Fallback == ""
	}
	e2etest.Await(t, "the first firm write", firm)
	if got := write("user", 201); got.Durability != "local" {
		t.Errorf("a user's message: %+v", got)
	}
	if got := write("assistant", 201, "Causeway-Durability", "local"); got.Durability != "local" || got.Degraded {
		t.Errorf("what the request asks for does not count: %+v", got)
	}
	s.Cut(false)
	seen, slowest := map[string]int{}, map[string]time.Duration{}
	for range 8 {
		began := time.Now()
		got := write("assistant", 202)
		slowest[got.Fallback] = max(slowest[got.Fallback], time.Since(began))
		if got.Durability != "local" || !got.Degraded {
			t.Errorf("behind the cut: %+v", got)
		}
		seen[got.Fallback]++
		if got := write("user", 201); got.Degraded || got.Durability != "local" {
			t.Errorf("a user's message behind the cut: %+v", got)
		}
	}
	if seen["core_timeout"] != 3 || seen["core_unreachable"] != 5 {
		t.Errorf("fallbacks %v, want three after their time, then the breaker open", seen)
	}
	if st := e2etest.StatusOf(t, s.URL); !st.InMode("core_unreachable") {
		t.Errorf("degraded %+v, want core_unreachable", st.Degraded)
	}
	text := e2etest.Page(t, s.URL+"/metrics")
	if !strings.Contains(text, `causeway_degraded{mode="core_unreachable"} 1`) ||
		!strings.Contains(text, `causeway_core_breaker_state{state="closed"} 0`) {
		t.Errorf("the metrics do not name the mode:\n%s", text)
	}
	s.Cut(true)
	healed := time.Now()
	e2etest.Await(t, "the breaker to close", func() bool {
		st := e2etest.StatusOf(t, s.URL)
		return !st.InMode("core_unreachable") && !st.InMode("link_down")
	})
	t.Logf("slowest answers by fallback: %v; closed %v after the cut", slowest, time.Since(healed))
	e2etest.Await(t, "a firm write after the cut", firm)
	c.Converge("default", c.URLs()...)
	here, there := e2etest.Messages(t, s.URL, "default", "s"), e2etest.Messages(t, c.CoreURL, "default", "s")
	if len(here) != len(there) || len(there) < 19 {
		t.Errorf("%d messages at the edge, %d at the core", len(here), len(there))
	}
}

// What the core has confirmed stays confirmed when the edge stops at once and starts without its link. A later write
// stays local.
func TestConfirmationsOutlastAStop(t *testing.T) {
	e2etest.Virtual(t, testConfirmationsOutlastAStop)
}

func testConfirmationsOutlastAStop(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	levels := func() (list []string) {
		var page struct{ Messages []leveled }
		e2etest.Call(t, "GET", s.URL+e2etest.Sessions+"/s/messages", nil, 200, &page)
		for _, m := range page.Messages {
			list = append(list, m.Durability)
		}
		return list
	}
	e2etest.Say(t, s.URL, "s", "user", "with the link")
	c.Converge("default", c.URLs()...)
	e2etest.Await(t, "the core's confirmation", func() bool { return slices.Equal(levels(), []string{"core"}) })
	s.Cut(false)
	e2etest.Say(t, s.URL, "s", "user", "without the link")
	s.Run.End(t)
	c.StartSite(s)
	want := []string{"core", "local"}
	e2etest.Await(t, "the levels from before the stop", func() bool { return slices.Equal(levels(), want) })
}
