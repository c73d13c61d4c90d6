package main

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// inviter is a running core node of a founded cluster.
type inviter struct{ data, url string }

func newInviter(t *testing.T) inviter {
	t.Helper()
	data := filepath.Join(t.TempDir(), "core")
	ok(t, "cluster", "found", "acme", "--data", data, "--name", "core-1")
	url, _ := startAt(t, "core", data, "--nats", "127.0.0.1:0")
	return inviter{data, url}
}

func startAt(t *testing.T, role, data string, flags ...string) (url string, stop func()) {
	t.Helper()
	said, stop := startNode(t, append([]string{role, "--data", data, "--api", "127.0.0.1:0"}, flags...)...)
	url = apiURL.FindString(said)
	awaitPrints(t, "", "status", "--ready", "--node", url)
	return url, stop
}

func awaitPrints(t *testing.T, want string, args ...string) (out string) {
	t.Helper()
	within(t, strings.Join(args, " "), func() bool {
		var code int
		code, out, _ = cli(t, "", args...)
		return code == exitOK && strings.Contains(out, want)
	})
	return out
}

func (c inviter) invite(t *testing.T, args ...string) string {
	t.Helper()
	return awaitPrints(t, "cwi_", append([]string{"cluster", "invite", "--data", c.data}, args...)...)
}

func fileWith(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// An encrypted trial joins while it runs. Its invitation lacks one of its spaces, and only reads another.
func TestTrialJoins(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"till-1", "laptop"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, data := newInviter(t), filepath.Join(t.TempDir(), "edge")
			key := "file:" + fileWith(t, base64.StdEncoding.EncodeToString([]byte("a key for the store, of 32 bytes")))
			url, stop := startAt(t, "edge", data, "--name", name, "--core", "", "--spaces", "default,archive,catalog", "--store-key", key)
			large := strings.Repeat("kept in a file ", 100_000) + "."
			say := func(space, text string) {
				ok(t, "session", "append", "talk", "user", text, "--space", space, "--node", url)
			}
			arrives := func(space, text string) {
				awaitPrints(t, text, "session", "get", "talk", "--json", "--space", space, "--node", c.url)
			}
			for _, space := range []string{"default", "archive", "catalog"} {
				ok(t, "session", "create", "talk", "--space", space, "--node", url)
				say(space, large)
			}
			ok(t, "cluster", "join", c.invite(t, "till-1", "--spaces", "default,catalog:read"), "--data", data)
			say("default", "before the restart")
			stop()

			url, stop = startAt(t, "edge", data, "--store-key", key, "--core", "nats://"+porttest.Address(t))
			if totalBacklog(t, url) < 3 {
				t.Error("the trial's writes count as sent before the edge has reached the core")
			}
			stop()
			url, _ = startAt(t, "edge", data, "--store-key", key)
			say("default", "as a shop")
			for _, text := range []string{large, "before the restart", "as a shop"} {
				arrives("default", text)
			}
			awaitPrints(t, "space archive was not granted", "status", "--node", url)
			if unlistedBacklog(t, url) == 0 {
				t.Error("the inventory lacks the writes of archive, so a retired edge would leave without sending them")
			}
			within(t, "only the files of archive and catalog wait", func() bool { return printedStatus(t, url).Files.Waiting == 2 })
			ok(t, "cluster", "grant", "till-1", "archive,catalog", "--data", c.data)
			arrives("archive", large)
			arrives("catalog", large)
			within(t, "the core has confirmed everything", func() bool { return totalBacklog(t, url) == 0 })
		})
	}
}

func printedStatus(t *testing.T, url string) (status service.Status) {
	t.Helper()
	if err := json.Unmarshal([]byte(ok(t, "status", "--json", "--node", url)), &status); err != nil {
		t.Fatal(err)
	}
	return status
}

// unlistedBacklog counts the unsent ops of the inventory that are in no listed space.
func unlistedBacklog(t *testing.T, url string) (ops uint64) {
	t.Helper()
	status := printedStatus(t, url)
	for _, stock := range status.Inventory {
		if stock.Kind == inventory.Ops {
			ops = stock.Unsent
		}
	}
	for _, space := range status.Spaces {
		ops -= space.Backlog
	}
	return ops
}

func totalBacklog(t *testing.T, url string) (ops uint64) {
	t.Helper()
	for _, space := range printedStatus(t, url).Spaces {
		ops += space.Backlog
	}
	return ops
}

func TestRefusedJoinKeepsInvitation(t *testing.T) {
	t.Parallel()
	c, data, single := newInviter(t), t.TempDir(), t.TempDir()
	_, stop := startAt(t, "core", single, "--nats", "127.0.0.1:0")
	stop()
	forEdge, forCore := c.invite(t, "till-1"), c.invite(t, "us-1", "--core", "--region", "us")
	for _, refusal := range []struct{ line, data, config, want string }{
		{forEdge, data, "node: laptop", "says node: laptop"},
		{forEdge, data, "spaces: [archive]", `spaces has "archive"`},
		{forEdge, data, "cluster_name: other", `cluster_name is "other"`},
		{forEdge, data, "core: []", "never sync"},
		{forEdge, single, "log: info", "directory for causeway core"},
		{forCore, single, "log: info", "core of its own"},
	} {
		code, _, errs := cli(t, "", "cluster", "join", refusal.line, "--data", refusal.data, "--config", fileWith(t, refusal.config))
		if code == exitOK || !strings.Contains(errs, refusal.want) {
			t.Errorf("exit %d, %s; want %q", code, errs, refusal.want)
		}
	}
	for _, line := range []string{forEdge, forCore} {
		ok(t, "cluster", "join", line, "--data", t.TempDir())
	}
}

// newUnnamedInviter founds a cluster on a core node that has run, so it keeps the default cluster_name.
func newUnnamedInviter(t *testing.T) inviter {
	t.Helper()
	c := inviter{data: t.TempDir()}
	_, stop := startAt(t, "core", c.data, "--name", "core-1", "--nats", "127.0.0.1:0")
	stop()
	ok(t, "cluster", "found", "acme", "--data", c.data, "--name", "core-1")
	c.url, _ = startAt(t, "core", c.data, "--nats", "127.0.0.1:0")
	return c
}

func wantRefusal(t *testing.T, want string, args ...string) {
	t.Helper()
	if code, _, errs := cli(t, "", args...); code == exitOK || !strings.Contains(errs, want) {
		t.Fatalf("%v: exit %d, %s; want %q", args, code, errs, want)
	}
}

func TestStoreOfAnotherClusterDoesNotJoin(t *testing.T) {
	t.Parallel()
	first, second, data, spare := newUnnamedInviter(t), newUnnamedInviter(t), t.TempDir(), t.TempDir()
	remove := func(name string) {
		if err := os.RemoveAll(filepath.Join(data, name)); err != nil {
			t.Fatal(err)
		}
	}
	ok(t, "cluster", "join", first.invite(t, "till-1"), "--data", data)
	url, stop := startAt(t, "edge", data)
	ok(t, "session", "create", "talk", "--node", url)
	awaitPrints(t, "", "session", "get", "talk", "--node", first.url)
	stop()
	remove(credentials.Dir)
	line := second.invite(t, "till-1")
	wantRefusal(t, "belongs to another cluster", "cluster", "join", line, "--data", data)

	// The invitation is unspent. Credentials that were fetched with it do not start that store either.
	ok(t, "cluster", "join", line, "--data", spare)
	if err := os.Rename(filepath.Join(spare, credentials.Dir), filepath.Join(data, credentials.Dir)); err != nil {
		t.Fatal(err)
	}
	wantRefusal(t, "belongs to another cluster", "edge", "--data", data, "--check")

	// Its own cluster takes it back, and the other one takes it once the operator has said so.
	remove(credentials.Dir)
	ok(t, "cluster", "join", first.invite(t, "till-2"), "--data", data)
	_, stop = startAt(t, "edge", data)
	stop()
	remove(credentials.Dir)
	remove(credentials.MembershipFile)
	ok(t, "cluster", "join", second.invite(t, "till-3"), "--data", data)
	url, _ = startAt(t, "edge", data)
	var id string
	within(t, "the other cluster has refused the store", func() bool {
		_, id, _ = strings.Cut(e2etest.StatusOf(t, url).Link.Refused, "causeway cluster adopt ")
		return id != ""
	})
	ok(t, "cluster", "adopt", id, "--data", second.data)
	awaitPrints(t, "", "session", "get", "talk", "--node", second.url)
}

func TestStoreWithoutCertificatesJoinsOnlyUnderItsNames(t *testing.T) {
	t.Parallel()
	for _, cluster := range []string{"causeway", "shops"} {
		t.Run(cluster, func(t *testing.T) {
			t.Parallel()
			own, other, data, nats := inviter{data: t.TempDir()}, newInviter(t), t.TempDir(), porttest.Address(t)
			flags := []string{"--name", "core-1", "--nats", nats, "--cluster-name", cluster}
			_, stop := startAt(t, "core", own.data, flags...)
			_, stopEdge := startAt(t, "edge", data, "--name", "till-1", "--core", "nats://"+nats, "--cluster-name", cluster)
			within(t, "the edge has attached", func() bool { return !absent(filepath.Join(data, credentials.MembershipFile)) })
			stopEdge()
			stop()
			line := other.invite(t, "till-1")
			wantRefusal(t, "has synced as till-1 with cluster_name "+cluster, "cluster", "join", line, "--data", data)
			ok(t, "cluster", "join", line, "--data", t.TempDir())

			ok(t, "cluster", "found", "acme", "--data", own.data, "--name", "core-1")
			startAt(t, "core", own.data, flags...)
			if cluster != "causeway" {
				wantRefusal(t, "has synced as till-1", "cluster", "join", own.invite(t, "till-2"), "--data", data)
			}
			ok(t, "cluster", "join", own.invite(t, "till-1"), "--data", data)
			url, _ := startAt(t, "edge", data, "--cluster-name", cluster)
			awaitPrints(t, "attached", "status", "--node", url)
		})
	}
}

func TestJoinAtStartNeedsNoInsecure(t *testing.T) {
	line, err := trust.Invitation{Core: true, Cores: []string{porttest.Address(t)}}.Encode()
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"core", "--data", t.TempDir(), "--nats", "0.0.0.0:7201", "--check"}
	if code, _, errs := cli(t, "", args...); code != exitUsage || !strings.Contains(errs, "First run causeway cluster join") {
		t.Errorf("without an invitation: exit %d, %s", code, errs)
	}
	t.Setenv(envInvitation, line)
	ok(t, args...)
}

func TestFoundAfterFirstStart(t *testing.T) {
	t.Parallel()
	c, data := inviter{data: t.TempDir()}, t.TempDir()
	url, stop := startAt(t, "core", c.data, "--name", "laptop-core", "--nats", "127.0.0.1:0")
	ok(t, "session", "create", "talk", "--node", url)
	stop()
	ok(t, "cluster", "found", "acme", "--data", c.data, "--name", "core-1")
	c.url, _ = startAt(t, "core", c.data, "--nats", "127.0.0.1:0")
	ok(t, "cluster", "join", c.invite(t, "till-1"), "--data", data)
	url, _ = startAt(t, "edge", data)
	awaitPrints(t, "", "session", "append", "talk", "user", "Hello", "--node", url)
	awaitPrints(t, "Hello", "session", "get", "talk", "--node", c.url)
	within(t, "the core has confirmed everything", func() bool { return totalBacklog(t, url)+totalBacklog(t, c.url) == 0 })
}

// The commands run as processes, because they change their user.
func TestRootWritesAsOwner(t *testing.T) {
	t.Parallel()
	need.Root(t)
	const owner = 12345
	c, m := newInviter(t), newMachines(t)
	home := filepath.Join(m.root, "shop")
	if err := errors.Join(os.Mkdir(home, 0o700), os.Chown(home, owner, owner), os.Chmod(filepath.Dir(m.root), 0o755)); err != nil {
		t.Fatal(err)
	}
	backup, keys := filepath.Join(m.root, "backup.gz"), filepath.Join(m.root, "keys") // only root can read them
	awaitPrints(t, "", "backup", backup, "--data", c.data)
	ok(t, "cluster", "keys", keys, "--data", c.data)
	for _, args := range [][]string{
		{"cluster", "found", "other", "--data", "founded"},
		{"cluster", "join", c.invite(t, "till-1"), "--data", "edge"},
		{"restore", backup, "seeded", "--new-node"},
		{"restore", backup, "restored", "--keys", keys},
		{"cluster", "recover", "--data", "restored"},
	} {
		if out, err := m.command(t.Context(), "shop", args).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v, %s", args, err, out)
		}
	}
	err := filepath.Walk(home, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Sys().(*syscall.Stat_t).Uid != owner {
			t.Errorf("%s does not belong to the directory's owner", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
