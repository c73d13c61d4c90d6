package redis

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

const (
	noArbiter = "-ERR no_arbiter"
	null      = "$-1"
	release   = `EVAL "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) end return 0" 1 %s %s`
	redlock   = `EVAL "if redis.call('exists',KEYS[1])==1 then return 0 end redis.call('set',KEYS[1],ARGV[1],'PX',600000) return 1" 1 %s %s`
	renew     = `EVAL "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('pexpire',KEYS[1],ARGV[2]) end return 0" 1 %s %s %d`
)

// want sends a command, and fails unless the reply begins with prefix.
func (c *client) want(prefix, format string, args ...any) {
	c.t.Helper()
	if got := c.do(format, args...); !strings.HasPrefix(got, prefix) {
		c.t.Fatalf("%s = %s, want %s", fmt.Sprintf(format, args...), got, prefix)
	}
}

// await repeats a command until its reply begins with prefix.
func (c *client) await(prefix, format string, args ...any) {
	c.t.Helper()
	e2etest.Await(c.t, fmt.Sprintf(format, args...)+" gives "+prefix, func() bool { return strings.HasPrefix(c.do(format, args...), prefix) })
}

// addEdge returns a client of a new edge. The edge waits for its core no longer than by default, because the tests cut it off.
func addEdge(t *testing.T, cluster *e2etest.Cluster, name string, change func(*edge.Config)) *client {
	t.Helper()
	address := porttest.Address(t)
	cluster.AddSiteWith(name, func(cfg *edge.Config) {
		cfg.Redis.Listen, cfg.CoreTimeout = address, edge.DefaultConfig().CoreTimeout
		change(cfg)
	})
	return dial(t, address)
}

// sharedSpace returns clients of two edges that both write the space default.
func sharedSpace(t *testing.T) (cluster *e2etest.Cluster, one, two *client) {
	t.Helper()
	cluster, addresses := e2etest.NewRedis(t, 2)
	one, two = dial(t, addresses[0]), dial(t, addresses[1])
	one.await("+OK", "SET first 1 NX")
	two.await("+OK", "SET second 1 NX")
	return cluster, one, two
}

func TestOneSiteGetsALock(t *testing.T) {
	t.Parallel()
	_, one, two := sharedSpace(t)
	forms := []string{"SET k%d V NX EX 600", "SETNX k%d V", "MSETNX V%[1]d 1 k%[1]d V", "SET k%d V NX", fmt.Sprintf(redlock, "k%d", "V")}
	for round, form := range forms {
		for range 5 { // each round takes the lock that the last one released
			for value, c := range map[string]*client{"a": one, "b": two} {
				if _, err := fmt.Fprintf(c.nc, "PING\r\nGET x\r\n"+strings.ReplaceAll(form, " V", " "+value)+"\r\n", round); err != nil {
					t.Fatal(err)
				}
			}
			var winners []string
			for value, c := range map[string]*client{"a": one, "b": two} {
				c.read()
				c.read()
				switch got := c.read(); got {
				case "+OK", ":1":
					winners = append(winners, value)
				case null, ":0":
				default:
					t.Fatalf("%s = %s", form, got)
				}
			}
			if len(winners) != 1 {
				t.Fatalf("%s is granted to %v, want one site", form, winners)
			}
			one.want(winners[0], "GET k%d", round)
			two.want(winners[0], "GET k%d", round)
			one.want(":", "DEL k%[1]d a%[1]d b%[1]d", round)
			two.await(":0", "EXISTS k%[1]d a%[1]d b%[1]d", round)
		}
	}
}

func TestALockIsFreeAfterItsReleaseOrItsDeadline(t *testing.T) {
	t.Parallel()
	_, one, two := sharedSpace(t)
	one.want("+OK", "SET k a NX EX 600")
	one.want(":1", release, "k", "a")
	one.want("+OK", "SET k a NX EX 600")
	two.want(null, "SET k b NX")
	one.want(":1", release, "k", "a")
	two.await("+OK", "SET k b NX PX 200")
	one.await("+OK", "SET k a NX")
	one.want(":1", "PEXPIRE k 100")
	two.await("+OK", "SET k b NX EX 600")
}

func TestLocksOfASharedSpaceInACut(t *testing.T) {
	t.Parallel()
	cluster := e2etest.NewCluster(t, 0)
	one, two := addEdge(t, cluster, "one", func(*edge.Config) {}), addEdge(t, cluster, "two", func(*edge.Config) {})
	one.await("+OK", "SET first 1 NX")
	two.await("+OK", "SET second 1 NX")
	const span = 4 * time.Second // the holder must still have the key when it renews
	one.want("+OK", "SET released a NX EX 600")
	one.want("+OK", "SET cached a NX EX 600")
	one.want("+OK", "SET renewed a NX PX %d", span.Milliseconds())
	one.want(":1", renew, "renewed", "a", 600_000)
	one.want("+OK", "SET lapsing a NX PX %d", span.Milliseconds())
	cluster.Sites[0].Cut(false)

	one.want(noArbiter, renew, "lapsing", "a", 600_000)
	two.await("+OK", "SET lapsing b NX EX 600")
	two.want(null, "SET renewed b NX")
	one.want(noArbiter, "SET free a NX")
	one.want(null, "GET free")
	one.want(null, "SET renewed c NX")
	one.want(":1", release, "released", "a")
	two.want(null, "SET released b NX")

	one.want("+OK", "SET cached other EX 900") // it is no lock any more
	one.want(":1", "EXPIRE cached 1000")
	one.want("+OK", "MULTI")
	one.want("+QUEUED", "SET counted 0 NX EX 60")
	one.want("+QUEUED", "INCR counted")
	one.want("+OK", "EXEC")
	one.want("+OK", "MULTI")
	one.want("+QUEUED", "SET free a NX EX 60")
	one.want(noArbiter, "EXEC")
	one.want(noArbiter, redlock, "free", "a")
	one.want(null, "GET free")

	cluster.Sites[0].Cut(true)
	two.await("+OK", "SET released b NX")
	one.await("b", "GET lapsing")
}

// An edge grants locks in a cut if it owns the space, or if its locks are local. Other nodes then get none in the owner's space.
func TestLocksThatNeedNoCore(t *testing.T) {
	t.Parallel()
	cluster, _, _ := sharedSpace(t)
	inShop := func(cfg *edge.Config) { cfg.Spaces, cfg.Redis.Spaces = []string{"shop"}, []string{"shop"} }
	owner := addEdge(t, cluster, "shop", inShop)
	local := addEdge(t, cluster, "local", func(cfg *edge.Config) { cfg.Redis.Locks = "local" })
	owner.await("+OK", "SET first 1 NX")
	local.want("+OK", "SET plain 1")
	cluster.Converge("shop", cluster.Sites[2].URL)
	cluster.Sites[2].Cut(false)
	cluster.Sites[3].Cut(false)
	for _, c := range []*client{owner, local} {
		c.want("+OK", "SET drawer a NX EX 600")
		c.want(null, "SET drawer b NX EX 600")
		c.want(":1", renew, "drawer", "a", 900_000)
		c.want(":1", redlock, "safe", "a")
		c.want(":0", redlock, "safe", "b")
	}

	second := addEdge(t, cluster, "second", inShop)
	second.want(noArbiter, "SET drawer c NX")
	cluster.Sites[2].Cut(true)
	second.await("+OK", "SET other c NX")
	second.want(null, "SET drawer c NX")
	cluster.Sites[2].Cut(false)
	owner.want(noArbiter, renew, "drawer", "a", 1_000_000)
}

// While the owner of a space is connected, an office gets locks there too, and never one that the owner has.
func TestOwnerSharesItsLocks(t *testing.T) {
	t.Parallel()
	cluster := e2etest.NewCluster(t, 0)
	owner := addEdge(t, cluster, "shop", func(cfg *edge.Config) { cfg.Spaces = []string{"default"} })
	office := addEdge(t, cluster, "office", func(*edge.Config) {})
	owner.await("+OK", "SET drawer shop NX EX 600")
	office.await(null, "SET drawer office NX EX 600")
	office.await("+OK", "SET report office NX EX 600")
	owner.want(null, "SET report shop NX EX 600")
	office.want(":1", renew, "report", "office", 900_000)
	owner.want(":1", renew, "drawer", "shop", 900_000)
	for i := range 20 {
		got := make(chan string, 1)
		go func() { got <- owner.do("SET race-%d shop NX EX 600", i) }()
		if here, there := office.do("SET race-%d office NX EX 600", i), <-got; (here == "+OK") == (there == "+OK") {
			t.Errorf("lock %d: the office gets %s and the shop %s, want one OK", i, here, there)
		}
	}
	cluster.Sites[0].Cut(false)
	office.want(noArbiter, "SET later office NX")
	owner.await("+OK", "SET later shop NX")
}
