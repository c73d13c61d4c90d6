package releases

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Followers with the last release's client lose what is compacted or cleared, and get another site's message under a reused id.
func TestReleasedFollowersOfRemovals(t *testing.T) {
	t.Parallel()
	need.Full(t)
	c := e2etest.NewCluster(t, 2)
	open(t, c.Sites[0].URL+e2etest.Sessions, "chat", "ann")
	c.Converge("default", c.URLs()...)
	library := Last.source(t, "client/js") + "/client/js/causeway.js"
	run(t, "testdata", need.Tool(t, "node"), "follower.mjs", library, "chat", c.Sites[0].URL, c.Sites[1].URL)
}
