package releases

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// A release that knows no later askers syncs their names. Its core carries out their erasure after its upgrade, and its edge
// applies that erasure and reports on it.
func TestAskerIsErasedBesideARelease(t *testing.T) {
	t.Parallel()
	need.Full(t)
	Each(t, []Release{Numbered("0.5.0"), Numbered("0.6.0")}, func(t *testing.T, r Release) {
		nodes := cluster(t, t.TempDir(), 1, 2)
		hub, old, current := nodes[0].Start(r.Binary(t)), nodes[1].Start(r.Binary(t)), nodes[2].Start(today(t))
		const space = "/v1/spaces/default"
		send(t, "POST", current.URL+e2etest.Sessions, `{"id": "team"}`)
		for _, user := range []string{"di", "cy"} {
			items := object{"items": []object{{"role": "user", "content": "I am " + user}}}
			e2etest.Call(t, "POST", current.URL+space+"/openai/conversations/team/items", items, 200, nil, "Causeway-User", user)
		}
		converge(t, nodes...)
		var asked service.ErasedInSpace
		e2etest.Call(t, "POST", hub.URL+space+"/erasures", object{"label": "user=cy"}, 200, &asked)
		hub.Stop()
		hub.Start(today(t))

		var report service.ErasureReport
		e2etest.Await(t, "the report to finish", func() bool {
			e2etest.Do(t, "GET", hub.URL+space+"/erasures/"+asked.ID, nil, &report)
			for _, n := range nodes {
				if report.Finished || report.Shared == 0 {
					break
				}
				if err := e2etest.Admin(t, n.URL, n.Data).Do(t.Context(), client.Call{Method: "POST", Path: "/v1/store/compact"}, nil); err != nil {
					t.Logf("compaction at %s: %v", n.URL, err)
				}
			}
			return report.Finished && report.States["finished"] == len(nodes)
		})
		converge(t, nodes...)
		if said := strings.Join(e2etest.Texts(e2etest.Messages(t, old.URL, "default", "team")), " "); !strings.Contains(said, "I am di") || strings.Contains(said, "I am cy") {
			t.Errorf("the released edge shows %s", said)
		}
	})
}
