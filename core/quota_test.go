package core

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// TestQuotaDelays: an edge that sends more than it may loses nothing.
func TestQuotaDelays(t *testing.T) {
	t.Parallel()
	coreData := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(coreData, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	f, _ := startCore(t, coreData, porttest.Address(t), func(c *Config) { c.Limits.EdgeRate = 1 })
	data, _ := f.join(t, "till-7")
	e, _ := startEdge(t, data, "till-7")
	at, err := client.New("http://" + e.Addr())
	if err != nil {
		t.Fatal(err)
	}
	atCore, err := client.New("http://" + f.Addr())
	if err != nil {
		t.Fatal(err)
	}
	opened := 0
	for ; f.quotas.Refused() < 2; opened++ {
		if _, err := at.Session("store-42", fmt.Sprint("s-", opened)).Open(t.Context(), client.Opening{}); err != nil {
			t.Fatal(err)
		}
	}
	for i := range opened {
		await(t, "the core has all", func() bool {
			_, err := atCore.Session("store-42", fmt.Sprint("s-", i)).Document(t.Context())
			return err == nil
		})
	}
}
