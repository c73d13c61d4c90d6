package authn

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

func backendFile(t *testing.T) FileConfig {
	return FileConfig{Path: filepath.Join(t.TempDir(), "token"), Subject: "backend", Scope: "write:shop", Say: []string{"user"}}
}

func (s *till) file() string {
	s.t.Helper()
	text, err := os.ReadFile(s.configs[0].Path)
	if err != nil {
		s.t.Fatal(err)
	}
	return string(text)
}

func (s *till) look(want error) {
	s.t.Helper()
	if err := s.RenewFiles(); !errors.Is(err, want) {
		s.t.Fatalf("RenewFiles = %v, want %v", err, want)
	}
}

func TestTokenFileLasts(t *testing.T) {
	t.Parallel()
	s := newTill(t, time.Unix(0, 0), backendFile(t))
	s.look(nil)
	first := s.file()
	for range 120 {
		s.pass(day)
		s.want("offline", s.file(), nil)
		s.look(nil)
	}
	if c, err := s.Check(s.file()); err != nil || s.renewed != 61 || c.Scope.String() != "write:shop" || c.MaySay("system") {
		t.Errorf("after %d tokens, want 61: %+v, %v", s.renewed, c, err)
	}
	s.want("the first token", first, token.ErrExpired)
	s.hearCore(time.Now().AddDate(3, 0, 0), false)
	s.want("after a leap", s.file(), token.ErrExpired)
	s.want("read again at once", s.file(), nil)
	s.out = true
	s.pass(8 * day)
	s.look(trust.ErrRevoked)
	s.want("at a revoked node", s.file(), token.ErrExpired)
}

func TestRevokedTokenFileStaysRevoked(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for _, r := range []token.Revocation{{Subject: "backend", Before: now}, {ID: token.FileID("core-1", "backend")}} {
		s := newTill(t, now.Add(day), backendFile(t)) // so its tokens are dated after the revocation
		s.look(nil)
		text := s.file()
		c, err := s.Check(text)
		if err != nil {
			t.Fatal(err)
		}
		child, err := s.Make(t.Context(), token.Claims{Subject: "ann", Issued: c.Issued, Expires: c.Expires, Lineage: c.ChildLineage()})
		r.Until = now.Add(token.MaxLife)
		if err := errors.Join(err, s.add(r)); err != nil {
			t.Fatal(err)
		}
		s.want("the file", text, token.ErrRevoked)
		s.want("a customer", child.Text, token.ErrRevoked)
		s.pass(400 * day)
		if err := s.add(token.Revocation{ID: "another"}); err != nil { // drops old revocations
			t.Fatal(err)
		}
		s.boot(s.wall)
		if s.look(token.ErrRevoked); s.file() != text {
			t.Error("the file was renewed")
		}
		s.configs[0].Subject = "backend-2"
		s.boot(s.wall)
		s.look(nil)
		s.want("another subject", s.file(), nil)
	}
}

func TestTokenFileOnDisk(t *testing.T) {
	t.Parallel()
	f := backendFile(t)
	dir, s := filepath.Dir(f.Path), newTill(t, time.Now(), f)
	for ofDir, want := range map[fs.FileMode]fs.FileMode{0o755: 0o600, 0o750 | fs.ModeSetgid: 0o640} {
		if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
		s.look(fs.ErrNotExist)
		if err := errors.Join(os.Mkdir(dir, 0o700), os.Chmod(dir, ofDir)); err != nil {
			t.Fatal(err)
		}
		s.look(nil)
		if info, err := os.Stat(f.Path); err != nil || runtime.GOOS != "windows" && info.Mode() != want {
			t.Errorf("in a directory with mode %v: %+v, %v, want %v", ofDir, info, err, want)
		}
	}
	if err := os.WriteFile(f.Path, []byte("a key"), 0o600); err != nil {
		t.Fatal(err)
	}
	if s.look(errNoTokenFile); s.file() != "a key" {
		t.Error("another file was replaced")
	}
}

func TestWrongTokenFiles(t *testing.T) {
	t.Parallel()
	for want, f := range map[string]FileConfig{
		"[1].path":      {Path: "./a", Subject: "s", Scope: "status"},
		"[1].subject":   {Path: "b", Scope: "status"},
		"[1].scope":     {Path: "b", Subject: "s", Scope: "shop"},
		"without admin": {Path: "b", Subject: "s", Scope: "admin"},
		"[1].for":       {Path: "b", Subject: "s", Scope: "status", For: 1},
		"say has":       {Path: "b", Subject: "s", Scope: "status", Say: []string{""}},
	} {
		errs := validateFiles([]FileConfig{{Path: "a", Subject: "s", Scope: "status"}, f})
		if len(errs) != 1 || !strings.Contains(errs[0].Error(), want) {
			t.Errorf("%+v: %v, want %s", f, errs, want)
		}
	}
}
