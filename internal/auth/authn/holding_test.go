package authn

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// withTrust opens a node on the credentials in data.
func withTrust(t *testing.T, data string) (*node.Node, *Tokens) {
	t.Helper()
	own, err := credentials.Load(data)
	if err == nil {
		_, err = own.OpenRecords(data, func(err error) { t.Error(err) })
	}
	if err != nil {
		t.Fatal(err)
	}
	n, tokens := openOnNode(t, own, data)
	n.HoldTrust(trust.RootID(own.Root), tokens.Holding())
	return n, tokens
}

// TestTrustHolding: a signed record and a revocation that only this node knows survive damage to their files, and a restore.
func TestTrustHolding(t *testing.T) {
	t.Parallel()
	ctx, data, restored := t.Context(), t.TempDir(), t.TempDir()
	_, err := credentials.Found(data, "acme", "core-1", credentials.Settings{})
	err = errors.Join(err, os.CopyFS(restored, os.DirFS(data)),
		credentials.Enroll(data, t.TempDir(), trust.Identity{Role: peers.Edge, Name: "till-1"}))
	if err != nil {
		t.Fatal(err)
	}
	n, tokens := withTrust(t, data)
	made, err := tokens.Make(ctx, token.Claims{Subject: "ann", Scope: token.Scope{Admin: true}, Issued: tokens.Now(), Expires: tokens.Now().Add(time.Hour)})
	if err == nil {
		_, err = tokens.Revoke(ctx, token.Revocation{ID: made.ID}, "")
	}
	for _, name := range []string{"records", tokensFile} {
		err = errors.Join(err, os.WriteFile(filepath.Join(data, credentials.Dir, name), []byte("damaged"), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
	for i, step := range []struct {
		repair bool
		found  int
	}{{false, 2}, {true, 2}, {false, 0}} {
		checked, err := n.Inventory().Verify(ctx, service.CheckAsk{Kind: inventory.Trust, Repair: step.repair})
		if err != nil || checked.Items != 2 || len(checked.Findings) != step.found {
			t.Errorf("check %d: %+v, %v", i+1, checked, err)
		}
	}
	var copied bytes.Buffer
	if err := n.Backup(ctx, &copied, false); err != nil {
		t.Fatal(err)
	}
	if _, _, err := backup.Restore(&copied, restored, false); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{data, restored, restored} { // the second start has only trust/
		_, tokens := withTrust(t, dir)
		count := 0
		tokens.own.Records().Read(func(b *trust.Ledger) { count = len(b.Records()) })
		if _, err := tokens.Check(made.Text); !errors.Is(err, token.ErrRevoked) || count != 1 {
			t.Errorf("%s has %d records, and says of the revoked token: %v", dir, count, err)
		}
	}
}
