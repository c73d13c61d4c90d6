package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// startCore runs a core node.
func startCore(t *testing.T, cfg core.Config) (data string) {
	t.Helper()
	n, err := core.Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node))
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Run(t, n.Run)
	return cfg.Data
}

// TestToken makes, uses and revokes a token as in the documentation.
func TestToken(t *testing.T) {
	t.Parallel()
	cfg := core.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.NATS, cfg.Tokens.Require = "core-1", t.TempDir(), "127.0.0.1:0", "127.0.0.1:0", "always"
	if _, err := credentials.Found(cfg.Data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	data := startCore(t, cfg)
	must := func(args ...string) string {
		t.Helper()
		code, out, errs := cli(t, "", args...)
		if code != 0 {
			t.Fatalf("causeway %s: exit %d\n%s%s", strings.Join(args, " "), code, out, errs)
		}
		return out
	}
	token := filepath.Join(t.TempDir(), "ann")
	text := must("token", "create", "ann", "--data", data, "--scope", "write:default,status", "--say", "user", "--for", "12h")
	if err := os.WriteFile(token, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	at, err := credentials.Address(data)
	if err != nil {
		t.Fatal(err)
	}
	as := []string{"--node", at, "--token-file", token}
	if out := must(append([]string{"token", "show"}, as...)...); !strings.Contains(out, "write:default status") {
		t.Errorf("token show = %s", out)
	}
	must(append([]string{"session", "create", "hello"}, as...)...)
	must(append([]string{"session", "append", "hello", "user", "Is my parcel here?"}, as...)...)
	if out := must("session", "get", "hello", "--data", data); !strings.Contains(out, "parcel") {
		t.Errorf("session get = %s", out)
	}
	for _, c := range []struct {
		args []string
		want string
	}{
		{append([]string{"session", "append", "hello", "system", "x"}, as...), "role_not_allowed"},
		{[]string{"session", "get", "hello", "--node", at}, "token_needed"},
		{append([]string{"token", "revoke", "--subject", "ann"}, as...), "scope_missing"},
		{[]string{"token", "create", "bob", "--data", data, "--scope", "everything"}, "scope"},
	} {
		if code, out, errs := cli(t, "", c.args...); code != exitFailed || !strings.Contains(errs, c.want) {
			t.Errorf("causeway %s = %d %s%s, want %s", strings.Join(c.args, " "), code, out, errs, c.want)
		}
	}
	must("token", "revoke", "--subject", "ann", "--data", data)
	if code, _, errs := cli(t, "", append([]string{"session", "get", "hello"}, as...)...); code != exitFailed || !strings.Contains(errs, "token_revoked") {
		t.Errorf("after the revocation = %d %s", code, errs)
	}
	if code, _, errs := cli(t, "", "token", "create", "ann"); code != exitUsage || !strings.Contains(errs, "--scope") {
		t.Errorf("without a scope = %d %s", code, errs)
	}
}

// TestTokenAtEdge: a token of the core holds at an edge, and is refused there soon after the core
// has revoked it.
func TestTokenAtEdge(t *testing.T) {
	t.Parallel()
	cfg := core.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.NATS = "core-1", t.TempDir(), "127.0.0.1:0", "127.0.0.1:0"
	if _, err := credentials.Found(cfg.Data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	data := startCore(t, cfg)
	must := func(args ...string) string {
		t.Helper()
		code, out, errs := cli(t, "", args...)
		if code != 0 {
			t.Fatalf("causeway %s: exit %d\n%s%s", strings.Join(args, " "), code, out, errs)
		}
		return strings.TrimSpace(out)
	}
	invitation := ""
	for code := -1; code != 0; { // until the core node is ready
		code, invitation, _ = cli(t, "", "cluster", "invite", "till-7", "--data", data, "--spaces", "store-42")
	}
	till := filepath.Join(t.TempDir(), "till")
	must("cluster", "join", strings.TrimSpace(invitation), "--data", till)
	ec := edge.DefaultConfig()
	ec.Node, ec.Data, ec.API = "till-7", till, "127.0.0.1:0"
	kept := filepath.Join(t.TempDir(), "kept")
	ec.Tokens.Files = []authn.FileConfig{{Path: kept, Subject: "ann", Scope: "read:store-42"}}
	e, err := edge.Open(t.Context(), ec, "test", nodetest.Log(t, ec.Node))
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- e.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			t.Errorf("the edge ended: %v", err)
		}
	})
	token := filepath.Join(t.TempDir(), "ann")
	if err := os.WriteFile(token, []byte(must("token", "create", "ann", "--data", data, "--scope", "write:store-42")), 0o600); err != nil {
		t.Fatal(err)
	}
	show := []string{"token", "show", "--node", "http://" + e.Addr(), "--token-file", token}
	if out := must(show...); !strings.Contains(out, "write:store-42") {
		t.Errorf("at the edge: %s", out)
	}
	if out := must("token", "show", "--node", "http://"+e.Addr(), "--token-file", kept); !strings.Contains(out, "read:store-42") {
		t.Errorf("the token file: %s", out)
	}
	// The edge's own administrator revokes there only; one of the cluster everywhere.
	if code, out, _ := cli(t, "", "token", "revoke", "--subject", "bob", "--data", till); code != exitFailed || !strings.Contains(out, "at till-7 only") {
		t.Errorf("revoked with the edge's keys: exit %d, %s", code, out)
	}
	admin, bob := filepath.Join(t.TempDir(), "admin"), filepath.Join(t.TempDir(), "bob")
	for file, who := range map[string][]string{admin: {"root", "admin"}, bob: {"bob", "read:store-42"}} {
		text := must("token", "create", who[0], "--data", data, "--scope", who[1])
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	at, err := credentials.Address(data)
	if err != nil {
		t.Fatal(err)
	}
	if out := must("token", "revoke", "--subject", "bob", "--node", "http://"+e.Addr(), "--token-file", admin); strings.Contains(out, "only") {
		t.Errorf("revoked by an administrator of the cluster: %s", out)
	}
	if _, _, errs := cli(t, "", "token", "show", "--node", at, "--token-file", bob); !strings.Contains(errs, "token_revoked") {
		t.Errorf("at the core node after the revocation at the edge: %q", errs)
	}
	must("token", "revoke", "--subject", "ann", "--data", data)
	for until := time.Now().Add(20 * time.Second); ; <-time.After(20 * time.Millisecond) {
		_, _, errs := cli(t, "", show...)
		_, _, ofFile := cli(t, "", "token", "show", "--node", "http://"+e.Addr(), "--token-file", kept)
		if strings.Contains(errs, "token_revoked") && strings.Contains(ofFile, "token_revoked") {
			return
		}
		if time.Now().After(until) {
			t.Fatalf("20 s after the revocation the edge says %q and %q", errs, ofFile)
		}
	}
}
