package core

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// mustIn returns a function that ends the test at an error.
func mustIn(t *testing.T) func(any, error) {
	return func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
}

// runningTill is an edge and its client.
type runningTill struct {
	*client.Client
	url  string
	stop func()
}

func runTill(t *testing.T, data, name string, change func(*edge.Config)) runningTill {
	t.Helper()
	cfg := edge.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.Reserve = name, data, "127.0.0.1:0", 0
	change(&cfg)
	e, err := edge.Open(t.Context(), cfg, "test", nodetest.Log(t, name))
	mustIn(t)(e, err)
	c, err := client.New(e.URL())
	mustIn(t)(c, err)
	c.Tries = 1
	return runningTill{c, e.URL(), nodetest.Run(t, e.Run)}
}

func (r runningTill) state(t *testing.T) (st service.Status) {
	t.Helper()
	res, err := http.Get(r.url + "/v1/status")
	mustIn(t)(res, err)
	defer res.Body.Close()
	mustIn(t)(nil, json.NewDecoder(res.Body).Decode(&st))
	return st
}

// servesFile reports whether a session has a file with this content.
func servesFile(t *testing.T, s *client.Session, id string, want []byte) bool {
	content, err := s.OpenFile(t.Context(), id)
	if err != nil {
		return false
	}
	defer content.Close()
	got, err := io.ReadAll(content)
	return err == nil && bytes.Equal(got, want)
}

// fileOnDisk reports whether a data directory has the whole file.
func fileOnDisk(t *testing.T, data, id string) (found bool) {
	mustIn(t)(nil, filepath.WalkDir(filepath.Join(data, "files"), func(path string, _ fs.DirEntry, err error) error {
		if found = found || filepath.Base(path) == id; errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	}))
	return found
}

// An edge that was offline sends its writes and files, and only then loses the space. It starts with its old
// configuration, and can get the space again.
func TestWithdrawFromOfflineEdge(t *testing.T) {
	t.Parallel()
	ctx, f, must := t.Context(), startFounded(t), mustIn(t)
	atCore, err := client.New("http://" + f.Addr())
	must(atCore, err)
	data, before := f.join(t, "till-7")
	for spaces, why := range map[string]string{"store-43": "has no space", "store-42:read": "has no space", "": "has no space",
		"store-42,customers-eu": "no space left"} {
		if _, err := link.Administer(ctx, f.data, trust.Withdrawal("till-7", spaces)); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("withdraw %q: %v, want %q", spaces, err, why)
		}
	}
	till := runTill(t, data, "till-7", func(c *edge.Config) { c.Core = []string{"nats://" + porttest.Address(t)} })
	must(link.Administer(ctx, f.data, trust.Withdrawal("till-7", "store-42")))
	f.grant(t, "till-7", "store-43")
	leaving := func() []string { return f.nodeNamed(t, "till-7", trust.AdminAsk{}).Leaving }
	if got := leaving(); !slices.Equal(got, []string{"store-42"}) {
		t.Errorf("the edge is leaving %q", got)
	}
	s, photo := till.Session("store-42", "s"), bytes.Repeat([]byte("photo"), 50_000)
	must(s.Open(ctx, client.Opening{}))
	file, err := s.PutFile(ctx, bytes.NewReader(photo))
	must(file, err)
	must(s.Append(ctx, client.Draft{Role: "user", Text: "offline"}))
	if till.stop(); !fileOnDisk(t, data, file.ID) {
		t.Fatal("the file is not on the edge's disk")
	}

	named := func(c *edge.Config) { c.Spaces = []string{"store-42", "customers-eu"} }
	till = runTill(t, data, "till-7", named)
	said := 1
	await(t, "the edge refuses writes", func() bool {
		_, err := till.Session("store-42", "s").Append(ctx, client.Draft{Role: "user", Text: "hello"})
		if err == nil {
			said++
		}
		return client.IsCode(err, "space_not_allowed")
	})
	holdsAll := func(at *client.Client) bool {
		s := at.Session("store-42", "s")
		m, err := s.Tail(ctx, said+1)
		return err == nil && len(m) == said && servesFile(t, s, file.ID, photo)
	}
	await(t, "the edge has given the space up", func() bool { return len(leaving()) == 0 })
	if !holdsAll(atCore) {
		t.Fatalf("the core lacks the file, or one of %d messages", said)
	}
	if nc, err := dial(f.addr, before.ToCore()); err == nil {
		nc.Close()
		t.Error("the certificate with the space is still let in")
	}
	await(t, "the copy is deleted", func() bool { return !fileOnDisk(t, data, file.ID) })
	for _, id := range []string{"running", "restarted"} {
		if _, err := till.Session("store-42", "s").Document(ctx); !client.IsCode(err, "space_not_allowed") {
			t.Errorf("%s: a read gives %v", id, err)
		}
		must(till.Session("store-43", id).Open(ctx, client.Opening{}))
		await(t, "other spaces sync", func() bool {
			_, err := atCore.Session("store-43", id).Document(ctx)
			return err == nil && *till.state(t).InSync
		})
		till.stop()
		till = runTill(t, data, "till-7", named)
	}
	f.grant(t, "till-7", "store-42")
	await(t, "the space is back", func() bool { return holdsAll(till.Client) })
	must(till.Session("store-42", "s").Append(ctx, client.Draft{Role: "user", Text: "again"}))
	said++
	await(t, "its writes arrive", func() bool { return holdsAll(atCore) })
}

// A running edge gives up a space that it reads and one that it writes, and gets them again without a restart.
func TestWithdrawAndGrantAgain(t *testing.T) {
	t.Parallel()
	ctx, f, must := t.Context(), startFounded(t), mustIn(t)
	atCore, err := client.New("http://" + f.Addr())
	must(atCore, err)
	data, _ := f.join(t, "till-7")
	f.grant(t, "till-7", "store-43")
	till := runTill(t, data, "till-7", func(*edge.Config) {})
	must(till.Session("store-42", "s").Open(ctx, client.Opening{}))
	must(atCore.Session("customers-eu", "c").Open(ctx, client.Opening{}))
	file, err := atCore.Session("customers-eu", "c").PutFile(ctx, strings.NewReader("photo"))
	must(file, err)
	reads := func() bool { return servesFile(t, till.Session("customers-eu", "c"), file.ID, []byte("photo")) }
	await(t, "the edge has the file", reads)
	origin := till.state(t).Origin
	must(link.Administer(ctx, f.data, trust.Withdrawal("till-7", "customers-eu,store-42")))
	await(t, "both copies are deleted", func() bool { return !fileOnDisk(t, data, file.ID) && till.state(t).Origin != origin })
	f.grant(t, "till-7", "customers-eu:read,store-42")
	await(t, "the edge has the file again", reads)
	await(t, "the edge writes again", func() bool {
		_, err := till.Session("store-42", "s").Append(ctx, client.Draft{Role: "user", Text: "again"})
		return err == nil
	})
	// The file of a space that the edge only reads must not hold up its retirement.
	must(link.Administer(ctx, f.data, trust.AdminAsk{Retire: "till-7"}))
	await(t, "the edge is out", func() bool { return f.nodeNamed(t, "till-7", trust.AdminAsk{}).State == "revoked" })
	if m, err := atCore.Session("store-42", "s").Tail(ctx, 2); err != nil || len(m) != 1 {
		t.Errorf("the core has %d messages, %v; want 1", len(m), err)
	}
}
