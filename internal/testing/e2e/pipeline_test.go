package e2e

import (
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// Clients send many more writes without waiting than are carried out at a time.
// A write is let in behind those before it, so none that is inside waits for one
// that is not: such a wait would end only when MaxWait refuses a write.
func TestPipelinesShareFewPlaces(t *testing.T) { e2etest.Virtual(t, testPipelinesShareFewPlaces) }

func testPipelinesShareFewPlaces(t *testing.T) {
	const clients, writes = 4, 100
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	s.Run.End(t)
	s.Config.Limits.Writes, s.Config.Limits.MaxWait = 3, config.Duration(10*time.Second)
	c.StartSite(s)
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	var all sync.WaitGroup
	for range clients {
		all.Go(func() {
			c, err := e2etest.DialWebSocket(s.URL, "/v1/stream", wsraw.Options{})
			if err != nil {
				t.Error(err)
				return
			}
			defer c.Conn.Close()
			for range writes {
				if err := c.Send(`{"type":"append","space":"default","session":"s","brief":true,"body":{"role":"user","content":"x"}}`); err != nil {
					t.Error(err)
					return
				}
			}
			for i := range writes {
				if m, err := e2etest.NextText(c, e2etest.Timeout); err != nil || m.Type != "ack" {
					t.Errorf("answer %d is %+v: %s, %v", i, m, m.Problem, err)
					return
				}
			}
		})
	}
	all.Wait()
}
