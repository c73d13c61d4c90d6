package modelview_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/retention"
)

var allergy = "No nuts. " + strings.Repeat("Really. ", 10)

func talkAround(t *testing.T, message string) *enginetest.Replica {
	t.Helper()
	r := conversation(t, `{"role":"user","content":"Hi."}`, `{"role":"assistant","content":"`+strings.Repeat("Hello. ", 12)+`"}`, message)
	for i := range 20 {
		post(r, `{"role":"assistant","content":"Yes."}`, fmt.Sprintf(`{"id":"q%d","role":"user","content":"Question %d."}`, i, i))
	}
	return r
}

func TestPinIsShownAndCountedOnce(t *testing.T) {
	t.Parallel()
	r := talkAround(t, `{"role":"user","content":"`+allergy+`","metadata":{"pinned":true}}`)
	for _, api := range []string{"openai", "responses", "anthropic", "gemini"} {
		whole := viewFor(r, api, session.Query{})
		for tokens := 60; tokens < whole.Tokens+20; tokens += 7 {
			p := viewFor(r, api, session.Query{Tokens: tokens})
			if strings.Count(wireText(p), allergy) != 1 || p.Tokens > tokens || tokens >= whole.Tokens && p.Tokens != whole.Tokens {
				t.Fatalf("%s with %d tokens is given %d: %s", api, tokens, p.Tokens, wireText(p))
			}
		}
		if got := wireText(viewFor(r, api, session.Query{After: "q18"})); !strings.Contains(got, allergy) {
			t.Errorf("%s is given %s behind a summary", api, got)
		}
	}
}

func TestPinIsShownAtAnEdgeThatLeavesHistoryAtTheCore(t *testing.T) {
	t.Parallel()
	for _, stubs := range []bool{false, true} {
		for _, metadata := range []string{`{"pinned":true}`, `{}`} {
			office := talkAround(t, `{"id":"m","role":"user","content":"`+allergy+`","metadata":`+metadata+`}`)
			shop := enginetest.NewReplica(t, "shop")
			shop.PullAll(office)
			version, err := session.Vector(shop.Tx, enginetest.Space, "s")
			if err != nil {
				t.Fatal(err)
			}
			shrink := retention.LeaveOut
			if stubs {
				shrink = retention.Shed
			}
			if _, err := shrink(shop.Tx, enginetest.Space, "s", version, math.MaxInt64, 1000); err != nil {
				t.Fatal(err)
			}
			if metadata == `{}` {
				office.Do("s", session.EditMessage{ID: "m", Pin: new(true)})
				shop.PullAll(office)
			}
			unsaved := &session.Append{Messages: []session.Draft{asPosted(question)}}
			got := wireText(viewFor(shop, "openai", session.Query{Tokens: 100, SkipAway: true, Unsaved: unsaved}))
			if strings.Count(got, allergy) != 1 || strings.Contains(got, "either side") != (stubs && metadata == `{}`) {
				t.Errorf("stubs %t, metadata %s: the model is given %s", stubs, metadata, got)
			}
		}
	}
}
