package httpapi_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

type versionedPage struct {
	Messages      []session.Message
	Changes       []session.Change
	Version, Next string
}

// A brief page is the full one without the versions of its items.
func TestBriefPages(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.must(t, "POST", sessionsURL, `{"id":"b"}`)
	var last string
	for range 3 {
		last = f.must(t, "POST", at("b", "messages"), hello).Header().Get("Causeway-Version")
	}
	f.must(t, "PATCH", at("b", "context"), `{"later":true}`)
	for _, path := range []string{
		at("b", "messages?tail=true"), at("b", "messages?view=tree"), at("b", "messages?view=model"),
		at("b", "changes?limit=9"), strings.TrimSuffix(sessionsURL, "sessions") + "changes?limit=99",
	} {
		want := decode[versionedPage](t, f.must(t, "GET", path, ""))
		if len(want.Messages)+len(want.Changes) < 3 || want.Version != "" {
			t.Fatalf("%s = %+v", path, want)
		}
		for i := range want.Messages {
			want.Messages[i].Version, want.Version = "", last
		}
		for i := range want.Changes {
			c := &want.Changes[i]
			if c.Version = ""; c.Message != nil {
				c.Message.Version = ""
			}
		}
		if got := decode[versionedPage](t, f.must(t, "GET", path+"&brief=true", "")); !reflect.DeepEqual(got, want) {
			t.Errorf("brief %s =\n%+v, want\n%+v", path, got, want)
		}
	}
}

func TestBriefWrite(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	w := f.must(t, "PATCH", at("s-1", "context?brief=true"), `{"shelf":7}`)
	doc := decode[session.Document](t, f.must(t, "GET", at("s-1", ""), ""))
	if w.Body.Len() > 0 || w.Header().Get("Causeway-Version") != doc.Version || !strings.Contains(string(doc.Context), `"shelf":7`) {
		t.Errorf("brief write = %v %s; the session is %+v", w.Header(), w.Body, doc)
	}
	if w := f.do(request("PATCH", at("s-1", "context?brief=yes"), `{"shelf":8}`)); w.Code != 400 {
		t.Errorf("write with brief=yes = %d %s, want 400", w.Code, w.Body)
	}
	if after := decode[session.Document](t, f.must(t, "GET", at("s-1", ""), "")); after.Version != doc.Version {
		t.Error("the refused write was made")
	}
}

func TestBriefAppend(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.must(t, "POST", sessionsURL, `{"id":"b"}`)
	for i, c := range []struct{ query, body string }{{"brief=true", hello}, {"%62rief=true&", `{"messages":[` + hello + `]}`}} {
		w := f.must(t, "POST", at("b", "messages?"+c.query), c.body)
		doc := decode[session.Document](t, f.must(t, "GET", at("b", ""), ""))
		if w.Code != 201 || w.Body.Len() > 0 || w.Header().Get("Causeway-Version") != doc.Version || doc.MessageCount != i+1 {
			t.Errorf("append with %s = %d %v %s; the session is %+v", c.query, w.Code, w.Header(), w.Body, doc)
		}
	}
	if w := f.do(request("POST", at("b", "messages?brief=yes"), hello)); w.Code != 400 {
		t.Errorf("append with brief=yes = %d %s, want 400", w.Code, w.Body)
	}
}
