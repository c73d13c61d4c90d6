package recovery

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// The core is killed as soon as the first space has the request. Nobody asks again, and the request still reaches each space,
// and a session that a shop sends afterwards.
func TestErasureInAllSpacesOutlastsACrash(t *testing.T) {
	t.Parallel()
	const spaces = 600
	f := e2etest.NewFleet(t, 1, 1)
	core, shop := f.Cores[0], f.Edges[0]
	sessions := func(node string, n int) string { return fmt.Sprintf("%s/v1/spaces/store-%03d/sessions", node, n) }
	var opening errgroup.Group
	opening.SetLimit(16)
	for n := range spaces {
		opening.Go(func() error {
			body := map[string]any{"id": "visit", "labels": map[string]string{"user": []string{"eve", "bob"}[min(n%2+n/10, 1)]}}
			if status, code := e2etest.Try(t, sessions(core.URL(), n), body, nil); status != http.StatusCreated {
				return fmt.Errorf("open a session: %d %s", status, code)
			}
			return nil
		})
	}
	if err := opening.Wait(); err != nil {
		t.Fatal(err)
	}
	shop.Kill()
	attached := shop.Config.Core
	shop.Config.Core = []string{"nats://" + porttest.Address(t)}
	shop.Start()
	e2etest.Call(t, "POST", shop.URL()+e2etest.Sessions, map[string]any{"id": "late", "labels": map[string]string{"user": "eve"}}, http.StatusCreated, nil)

	asked := make(chan struct{})
	go func() {
		defer close(asked)
		if res, err := http.Post(core.URL()+"/v1/erasures", "application/json", strings.NewReader(`{"label": "user=eve"}`)); err == nil {
			t.Logf("the erasure was answered before the crash: %v", res.Body.Close())
		}
	}()
	for status := 0; status != http.StatusGone && t.Context().Err() == nil; {
		status, _ = e2etest.Do(t, "GET", sessions(core.URL(), 0)+"/visit", nil, nil)
		select {
		case <-asked:
			status = http.StatusGone
		default:
		}
	}
	core.Kill()
	<-asked
	core.Start()
	shop.Kill()
	shop.Config.Core = attached
	shop.Start()

	var report service.LabelReport
	e2etest.Await(t, "each space to have the request, and six sessions to be erased", func() bool {
		e2etest.Do(t, "GET", core.URL()+"/v1/erasures?label=user=eve", nil, &report)
		return report.Spaces == spaces+1 && report.Sessions == 6 && report.Left == 0
	})
	e2etest.Call(t, "GET", sessions(core.URL(), 1)+"/visit", nil, http.StatusOK, nil)
}
