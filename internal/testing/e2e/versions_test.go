package e2e

import (
	"bufio"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

const spaceURL = "/v1/spaces/default"

type versionedChanges struct {
	Changes []session.Change
	Next    string
}

func sessionVersion(t *testing.T, node string) string {
	t.Helper()
	var doc session.Document
	e2etest.Call(t, "GET", node+e2etest.Sessions+"/s", nil, http.StatusOK, &doc)
	return doc.Version
}

func changesSince(t *testing.T, url, since string) (page versionedChanges) {
	t.Helper()
	e2etest.Call(t, "GET", url+"/changes?limit=1000&since="+since, nil, http.StatusOK, &page)
	return page
}

// caughtUpID gives the id with which a stream of events says that its client has everything.
func caughtUpID(t *testing.T, url, since string) (id string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), "GET", url+"/events", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Last-Event-ID", since)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
		if lines.Text() == "event: caught_up" {
			return id
		}
		id = strings.TrimPrefix(lines.Text(), "id: ")
	}
	t.Fatalf("%s: %s without caught_up", url, resp.Status)
	return ""
}

// TestShortVersions: after many origins have written, versions name a checkpoint. Each node that has it takes them
// wherever it takes a version, and one that is cut off says why it cannot.
func TestShortVersions(t *testing.T) { e2etest.Virtual(t, testShortVersions) }

func testShortVersions(t *testing.T) {
	c := e2etest.NewCluster(t, 3)
	till, other, away := c.Sites[0], c.Sites[1], c.Sites[2]
	e2etest.Call(t, "POST", till.URL+e2etest.Sessions, map[string]any{"id": "s"}, http.StatusCreated, nil)
	c.Converge("default", c.URLs()...)
	away.Cut(false)
	first := e2etest.Say(t, till.URL, "s", "user", "first")
	for range session.WideVersion {
		till.Run.End(t)
		e2etest.Remove(t, filepath.Join(till.Dir, "identity")) // the node takes a new origin
		c.StartSite(till)
		e2etest.Say(t, till.URL, "s", "user", "good morning")
	}
	long := sessionVersion(t, till.URL)
	isShort := func(v string) bool { return strings.HasPrefix(v, "~") && len(v) < 120 }
	e2etest.Await(t, "short versions", func() bool {
		return isShort(sessionVersion(t, other.URL)) && isShort(changesSince(t, other.URL+spaceURL, "").Next)
	})
	c.Converge("default", c.CoreURL, till.URL, other.URL)
	short, ofSpace := sessionVersion(t, till.URL), changesSince(t, till.URL+spaceURL, "").Next
	if at := sessionVersion(t, c.CoreURL); at != short {
		t.Errorf("the core has version %s, the edge %s", at, short)
	}

	s := other.URL + e2etest.Sessions + "/s"
	for _, v := range []string{short, long} {
		e2etest.Call(t, "GET", s, nil, http.StatusNotModified, nil, "If-None-Match", `"`+v+`"`)
	}
	var said session.Message
	hello := map[string]any{"role": "user", "content": "hello"}
	h := e2etest.Call(t, "POST", s+"/messages", hello, http.StatusCreated, &said, "If-Match", short, "Causeway-Version", short)
	if !isShort(said.Version) || h.Get("Causeway-Version") != said.Version || h.Get("Causeway-Behind") != "" {
		t.Errorf("the write has version %s and headers %v", said.Version, h)
	}
	e2etest.Call(t, "POST", s+"/messages", hello, http.StatusPreconditionFailed, nil, "If-Match", short)
	for url, since := range map[string]string{s: short, s + "/": long, other.URL + spaceURL: ofSpace} {
		url = strings.TrimSuffix(url, "/")
		page := changesSince(t, url, since)
		if len(page.Changes) != 1 || page.Changes[0].Message.Version != said.Version || !isShort(page.Next) || page.Changes[0].Version != page.Next {
			t.Errorf("changes of %s since %s: %+v", url, since, page)
		}
		if id := caughtUpID(t, url, since); id != page.Next {
			t.Errorf("events of %s end at %s, its changes at %s", url, id, page.Next)
		}
	}
	var edited struct{ Version string }
	edit := func(base string) map[string]any {
		return map[string]any{"base": base, "edits": []map[string]any{{"pos": 0, "ins": "a"}}}
	}
	e2etest.Call(t, "POST", s+"/texts/notes/edits", edit(said.Version), http.StatusOK, &edited)
	if e2etest.Call(t, "POST", s+"/texts/notes/edits", edit(edited.Version), http.StatusOK, &edited); !isShort(edited.Version) {
		t.Errorf("a text has version %s", edited.Version)
	}
	if ids := e2etest.SessionIDs(t, c.CoreURL); len(ids) != 1 || e2etest.Messages(t, other.URL, "default", "s")[0].ID != first.ID {
		t.Errorf("the sessions are %v, or the first message is another one", ids)
	}

	s = away.URL + e2etest.Sessions + "/s"
	if status, code := e2etest.Do(t, "GET", s+"/changes?since="+short, nil, nil); status != http.StatusServiceUnavailable || code != "version_away" {
		t.Errorf("changes at an edge without the checkpoint: %d %s", status, code)
	}
	e2etest.Call(t, "POST", s+"/messages", hello, http.StatusPreconditionFailed, nil, "If-Match", short)
	e2etest.Call(t, "POST", s+"/texts/notes/edits", edit(short), http.StatusConflict, nil)
	away.Cut(true)
	c.Converge("default", c.URLs()...)
	if page := changesSince(t, s, short); len(page.Changes) != 3 {
		t.Errorf("%d changes when the link is back, want 3", len(page.Changes))
	}
}
