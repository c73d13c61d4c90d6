package httpapi_test

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

type lastPage struct {
	Changes         []session.Change
	Next            string
	Earlier, Behind bool
}

// The pages from last on are the end of all changes, also if other sessions were written in between.
func TestLastChanges(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.must(t, "POST", sessionsURL, `{"id":"b"}`)
	for range 4 {
		f.must(t, "POST", at("b", "messages"), hello)
		f.must(t, "POST", at("s-1", "messages"), hello)
	}
	get := func(query string) lastPage {
		return decode[lastPage](t, f.must(t, "GET", at("b", "changes?"+query), ""))
	}
	all := get("limit=100")
	if len(all.Changes) < 5 || all.Earlier {
		t.Fatalf("all changes = %+v", all)
	}
	for last := 1; last <= len(all.Changes)+1; last++ {
		skipped := max(len(all.Changes)-last, 0)
		first := get(fmt.Sprintf("last=%d&limit=2", last))
		got := append(first.Changes, get("since="+first.Next).Changes...)
		if !reflect.DeepEqual(got, all.Changes[skipped:]) || first.Earlier != (skipped > 0) || first.Behind {
			t.Errorf("last=%d gives %+v and in all %+v, want %+v", last, first, got, all.Changes[skipped:])
		}
	}
	for path, want := range map[string]int{
		at("b", "changes?last=0"):                        400,
		at("b", "changes?last=1&since="+all.Next):        400,
		at("b", "changes?last=1&op="+all.Changes[0].Dot): 400,
		at("absent", "changes?last=1"):                   404,
	} {
		if w := f.do(request("GET", path, "")); w.Code != want {
			t.Errorf("%s = %d %s, want %d", path, w.Code, w.Body, want)
		}
	}
}
