package e2etest

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
)

// FinishErasure has all nodes compact until the core's report at a path says that the erasure is finished.
func (c *Cluster) FinishErasure(t testing.TB, path string) (report service.ErasureReport) {
	t.Helper()
	admins := map[string]*client.Client{"core-1": Admin(t, c.CoreURL, c.CoreConfig.Data)}
	for _, s := range c.Sites {
		admins[s.Name] = Admin(t, s.URL, s.Dir)
	}
	for late := time.Now().Add(2 * Timeout); time.Now().Before(late); <-time.After(300 * time.Millisecond) {
		Do(t, "GET", c.CoreURL+path, nil, &report)
		if report.Finished {
			return report
		}
		for _, n := range report.Nodes {
			if n.State != "pending" {
				continue
			}
			if err := admins[n.Node].Do(Context(t), client.Call{Method: "POST", Path: "/v1/store/compact"}, nil); err != nil {
				t.Logf("compaction at %s: %v", n.Node, err)
			}
		}
	}
	t.Fatalf("the report does not finish: %+v", report)
	return report
}
