package node_test

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// TestSessionTTL: sessions that are opened without an idle time get that of the node, and
// others keep their own.
func TestSessionTTL(t *testing.T) {
	t.Parallel()
	n := openWith(t, "edge-1", t.TempDir(), newMachine(0), func(cfg *node.Config) { cfg.SessionTTL = time.Hour })
	for id, c := range map[string]struct{ asked, want time.Duration }{"none": {0, time.Hour}, "own": {time.Minute, time.Minute}} {
		cmd := session.Command{Space: "default", Session: id, Do: session.OpenSession{TTL: c.asked}}
		a, err := n.Write(t.Context(), cmd, service.Local)
		if err != nil {
			t.Fatal(err)
		}
		if at := a.Document.ExpiresAt; at == nil || at.Sub(a.Document.CreatedAt) != c.want {
			t.Errorf("%s: opened at %v, expires at %v, want %v later", id, a.Document.CreatedAt, at, c.want)
		}
	}
}
