package recovery

import (
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// The core removes two files during a cut. The edge names one of them again, and uploads the other again.
func TestRemovedFilesReachTheCoreAgain(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	e2etest.AwaitClearing(t, true, c.URLs()...)
	named, uploaded := e2etest.Attach(t, s.URL, "s", "named"), e2etest.Attach(t, s.URL, "s", "uploaded")
	awaitSent(t, s)
	c.Converge("default", c.URLs()...)

	s.Cut(false)
	e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions+"/s/clear", nil, 200, nil)
	part := map[string]any{"type": "file", "file": map[string]any{"file_id": named}}
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions+"/s/messages", map[string]any{"role": "user", "content": []any{part}}, 201, nil)
	if _, err := e2etest.Admin(t, s.URL, t.TempDir()).Session("default", "s").PutFile(t.Context(), strings.NewReader("uploaded")); err != nil {
		t.Fatal(err)
	}
	e2etest.Await(t, "the core to delete both files", func() bool { return e2etest.Stocks(t, c.CoreURL)[inventory.Files].Items == 0 })

	s.Cut(true)
	e2etest.Await(t, "the core to have both files", func() bool {
		have := e2etest.FilesAt(t, c.CoreURL, "s")
		return slices.Contains(have, named) && slices.Contains(have, uploaded)
	})
}
