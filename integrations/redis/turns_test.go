package redis

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// Three sites want one lock all the time, as redis-py's Lock does: each asks again at once after its release, and a tenth of
// a second after a refusal. The last site is far from the core.
func TestNoSiteStarves(t *testing.T) {
	t.Parallel()
	const least, most = 5, 25
	cluster, addresses := e2etest.NewRedis(t, 3)
	var clients []*client
	for i, address := range addresses {
		clients = append(clients, dial(t, address))
		clients[i].await("+OK", "SET first-%d 1 NX", i)
		cluster.Sites[i].Proxy.Set(linkproxy.State{Up: true, Latency: time.Duration(5+i*i*10) * time.Millisecond})
	}
	var mu sync.Mutex // guards holders and got
	var holders int
	var got [3]int
	count := func(site, change int) (over bool) {
		mu.Lock()
		defer mu.Unlock()
		holders += change
		got[site] += max(change, 0)
		if holders > 1 {
			t.Errorf("%d sites hold the lock", holders)
		}
		return min(got[0], got[1], got[2]) >= least || max(got[0], got[1], got[2]) > most || t.Failed()
	}
	var sites sync.WaitGroup
	for i, c := range clients {
		sites.Go(func() {
			for try := 0; !count(i, 0); try++ {
				token := fmt.Sprintf("site-%d-%d", i, try)
				switch reply := c.do(redlock, "job", token); {
				case reply == ":1":
					count(i, 1)
					<-time.After(50 * time.Millisecond)
					count(i, -1)
					c.do(release, "job", token)
				case strings.HasPrefix(reply, "-"):
					t.Errorf("site %d gets %s", i, reply)
				default:
					<-time.After(100 * time.Millisecond)
				}
			}
		})
	}
	sites.Wait()
	t.Logf("the sites got the lock %v times", got)
	if min(got[0], got[1], got[2]) < least {
		t.Errorf("want %d times for each site, before one has had it more than %d times", least, most)
	}
}
