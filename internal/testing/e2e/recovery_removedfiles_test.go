package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// hastyCluster has a core node that deletes a removed file within seconds.
func hastyCluster(t *testing.T, edges int) *e2etest.Cluster {
	t.Helper()
	c := e2etest.NewCluster(t, 0)
	c.Core.End(t)
	c.CoreConfig.Privacy.EraseWithin = config.Duration(10 * time.Second)
	c.StartCore()
	for i := range edges {
		c.AddSite(fmt.Sprint("edge-", i+1))
	}
	return c
}

// The core has the upload's version, and no message names the file.
func TestUploadIsReadAtAnotherEdgeAfterARemoval(t *testing.T) {
	e2etest.Virtual(t, testUploadIsReadAtAnotherEdgeAfterARemoval)
}

func testUploadIsReadAtAnotherEdgeAfterARemoval(t *testing.T) {
	c := hastyCluster(t, 2)
	first, second := c.Sites[0], c.Sites[1]
	removed := e2etest.Attach(t, first.URL, "s", "removed")
	awaitSent(t, first)
	e2etest.Call(t, "POST", first.URL+e2etest.Sessions+"/s/clear", nil, 200, nil)
	e2etest.Await(t, "the core to delete the file", func() bool { return e2etest.Stocks(t, c.CoreURL)[inventory.Files].Items == 0 })
	upload, err := e2etest.Admin(t, first.URL, t.TempDir()).Session("default", "s").PutFile(e2etest.Context(t), strings.NewReader("waiting"))
	if err != nil {
		t.Fatal(err)
	}
	awaitSent(t, first)
	c.Converge("default", c.URLs()...)
	if got := e2etest.Page(t, second.URL+e2etest.Sessions+"/s/files/"+upload.ID); got != "waiting" {
		t.Errorf("the other edge serves %q", got)
	}
	e2etest.Call(t, "GET", second.URL+e2etest.Sessions+"/s/files/"+removed, nil, 404, nil)
}

// The core removes two files during a cut. The edge names one of them again, and uploads the other again.
func TestRemovedFilesReachTheCoreAgain(t *testing.T) {
	e2etest.Virtual(t, testRemovedFilesReachTheCoreAgain)
}

func testRemovedFilesReachTheCoreAgain(t *testing.T) {
	c := hastyCluster(t, 1)
	s := c.Sites[0]
	named, uploaded := e2etest.Attach(t, s.URL, "s", "named"), e2etest.Attach(t, s.URL, "s", "uploaded")
	awaitSent(t, s)
	c.Converge("default", c.URLs()...)

	s.Cut(false)
	e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions+"/s/clear", nil, 200, nil)
	part := map[string]any{"type": "file", "file": map[string]any{"file_id": named}}
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions+"/s/messages", map[string]any{"role": "user", "content": []any{part}}, 201, nil)
	if _, err := e2etest.Admin(t, s.URL, t.TempDir()).Session("default", "s").PutFile(e2etest.Context(t), strings.NewReader("uploaded")); err != nil {
		t.Fatal(err)
	}
	e2etest.Await(t, "the core to delete both files", func() bool { return e2etest.Stocks(t, c.CoreURL)[inventory.Files].Items == 0 })

	s.Cut(true)
	e2etest.Await(t, "the core to have both files", func() bool {
		have := e2etest.FilesAt(t, c.CoreURL, "s")
		return slices.Contains(have, named) && slices.Contains(have, uploaded)
	})
}

// An edge takes a message for a file that it lacks only while the core can promise to keep the file.
func TestMessageNeedsItsFile(t *testing.T) { e2etest.Virtual(t, testMessageNeedsItsFile) }

func testMessageNeedsItsFile(t *testing.T) {
	c := hastyCluster(t, 1)
	s := c.Sites[0]
	e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	atCore := e2etest.Admin(t, c.CoreURL, t.TempDir()).Session("default", "s")
	upload := func(content string) string {
		file, err := atCore.PutFile(e2etest.Context(t), strings.NewReader(content))
		if err != nil {
			t.Fatal(err)
		}
		return file.ID
	}
	name := func(file string, want int, headers ...string) {
		t.Helper()
		part := map[string]any{"type": "file", "file": map[string]any{"file_id": file}}
		e2etest.Call(t, "POST", s.URL+e2etest.Sessions+"/s/messages", map[string]any{"role": "user", "content": []any{part}}, want, nil, headers...)
	}
	name(upload("promised"), 201)
	name("sha256-"+strings.Repeat("1", 64), 422, "Causeway-Age", "90000000", "Idempotency-Key", "a day old")

	behindTheCut := upload("behind the cut")
	s.Cut(false)
	e2etest.Await(t, "the link to be down", func() bool { return e2etest.StatusOf(t, s.URL).InMode("link_down") })
	name(behindTheCut, 503)
	s.Cut(true)
	e2etest.Await(t, "the link to be up", func() bool { return !e2etest.StatusOf(t, s.URL).InMode("link_down") })
	c.Converge("default", c.URLs()...)
	name(behindTheCut, 201)
}
