package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// A plain backup becomes an encrypted node, whose backup needs the key and becomes an encrypted node again.
func TestRestoreWithStoreKey(t *testing.T) {
	t.Parallel()
	const private = "passport-of-ann"
	ctx, plain, sealed := t.Context(), t.TempDir(), t.TempDir()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	key := filepath.Join(plain, "key")
	must(nil, os.WriteFile(key, []byte(strings.Repeat("k", 32)), 0o600))
	backUp := func(data, key string, before func(*client.Session)) string {
		cfg := edge.DefaultConfig()
		cfg.Data, cfg.API, cfg.Core, cfg.Reserve, cfg.Privacy.StoreKey = data, "127.0.0.1:0", nil, 0, key
		e, err := edge.Open(ctx, cfg, "test", e2etest.LogOf(t))
		must(e, err)
		defer e2etest.Start(e.Run).End(t)
		c, err := client.New(e.URL())
		must(c, err)
		before(c.Session("default", "s"))
		ok(t, "backup", "--node", e.URL(), data+".backup")
		return data + ".backup"
	}
	file := backUp(filepath.Join(plain, "data"), "", func(s *client.Session) {
		must(s.Open(ctx, client.Opening{}))
		must(s.Append(ctx, client.Draft{Role: "user", Text: private}))
		must(s.PutFile(ctx, strings.NewReader(private)))
	})
	for _, says := range []string{"NOT ENCRYPTED", "decrypted"} {
		data := filepath.Join(sealed, says)
		if out := ok(t, "restore", "--store-key", key, file, data); !strings.Contains(out, says) || !strings.Contains(out, "1 file") {
			t.Errorf("restore says %q", out)
		}
		file = backUp(data, key, func(s *client.Session) {
			if m, err := s.Tail(ctx, 10); err != nil || len(m) != 1 {
				t.Errorf("%d messages, %v", len(m), err)
			}
		})
	}
	if code, _, errs := cli(t, "", "restore", file, t.TempDir()); code != 1 || !strings.Contains(errs, "--store-key") {
		t.Errorf("without the key: exit %d, %s", code, errs)
	}
	if storetest.FilesWith(t, filepath.Join(plain, "data"), private) == nil {
		t.Error("the search does not find the text in the store without a key")
	}
	if found := storetest.FilesWith(t, sealed, private); found != nil {
		t.Errorf("%q can be read", found)
	}
}
