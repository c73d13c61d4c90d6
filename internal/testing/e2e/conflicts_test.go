package e2e

import (
	"net/http"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestConcurrentLabelIsAConflict: the value that lost is listed, and an export and an erasure find the session by it.
func TestConcurrentLabelIsAConflict(t *testing.T) { e2etest.Virtual(t, testConcurrentLabelIsAConflict) }

func testConcurrentLabelIsAConflict(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0], c.Sites[1]
	for _, id := range []string{"disputed", "settled", "waiting"} {
		openFor(t, one.URL, id, "guest")
	}
	c.Converge("default", c.URLs()...)
	one.Cut(false)
	for _, site := range []*e2etest.Site{one, two} {
		at := site.URL + e2etest.Sessions
		e2etest.Call(t, http.MethodPatch, at+"/disputed/labels", object{"order": site.Name}, http.StatusOK, nil)
		e2etest.Call(t, http.MethodPatch, at+"/settled/labels", object{"order": site.Name}, http.StatusOK, nil)
		e2etest.Call(t, http.MethodPatch, at+"/waiting/labels", object{"waiting.handoff": "yes"}, http.StatusOK, nil)
	}
	one.Cut(true)
	c.Converge("default", c.URLs()...)

	var doc session.Document
	e2etest.Call(t, http.MethodGet, two.URL+e2etest.Sessions+"/settled", nil, http.StatusOK, &doc)
	if len(doc.Conflicts) != 1 || doc.Conflicts[0].Kind != "label" || doc.Conflicts[0].Path != "order" {
		t.Fatalf("the conflicts are %+v, want one of the label order", doc.Conflicts)
	}
	shown, lost := doc.Conflicts[0].Shown.Value, doc.Conflicts[0].Others[0].Value
	e2etest.Call(t, http.MethodPatch, two.URL+e2etest.Sessions+"/settled/labels", object{"order": shown}, http.StatusOK, nil)
	var list struct{ Sessions []session.Document }
	e2etest.Call(t, http.MethodGet, two.URL+e2etest.Sessions+"?conflicts=true", nil, http.StatusOK, &list)
	if len(list.Sessions) != 1 || list.Sessions[0].ID != "disputed" {
		t.Fatalf("the sessions with conflicts are %+v, want only disputed", list.Sessions)
	}

	for _, site := range []*e2etest.Site{one, two} {
		if export := e2etest.Page(t, two.URL+"/v1/export?label=order="+site.Name); !strings.Contains(export, `"disputed"`) {
			t.Errorf("the export by order=%s lacks the session: %s", site.Name, export)
		}
	}
	e2etest.Call(t, http.MethodPost, two.URL+spacePath+"/erasures", object{"label": "order=" + strings.Trim(string(lost), `"`)}, http.StatusOK, nil)
	awaitOnly(t, one.URL, "settled", "waiting")
}

// TestConflictHidesAnExpiredKey: a conflict that offers a whole object does not show the Redis keys in it that have expired.
func TestConflictHidesAnExpiredKey(t *testing.T) { e2etest.Virtual(t, testConflictHidesAnExpiredKey) }

func testConflictHidesAnExpiredKey(t *testing.T) {
	c, addresses := e2etest.NewRedis(t, 2)
	one, two, redis := c.Sites[0], c.Sites[1], dialRedis(t, addresses[1])
	redis("RPUSH message_store:ann hello")
	c.Converge("default", c.URLs()...)
	one.Cut(false)
	e2etest.Call(t, http.MethodPatch, one.URL+e2etest.Sessions+"/ann/context", object{session.KeysMember: "kettle"}, http.StatusOK, nil)
	redis("SET ann fridge EX 45")
	one.Cut(true)
	c.Converge("default", c.URLs()...)
	ann := two.URL + e2etest.Sessions + "/ann"
	wantWords(t, "the session before the deadline", e2etest.Page(t, ann), "kettle fridge", "")
	e2etest.Await(t, "the key to expire", func() bool { return redis("EXISTS ann") == ":0" })
	wantWords(t, "the session", e2etest.Page(t, ann), "", "fridge")
}
