package credentials_test

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

func TestFound(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Load(data); !errors.Is(err, credentials.ErrNone) {
		t.Fatalf("before: %v", err)
	}
	left := filepath.Join(data, "trust.new-1") // by a command that was killed
	if err := errors.Join(os.MkdirAll(left, 0o700), os.WriteFile(filepath.Join(left, "root.key"), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	settings := credentials.Settings{ClusterName: "acme", Plain: true}
	made, err := credentials.Found(data, "acme", "core-1", settings)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(left); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("keys are left of a command that was killed: %v", err)
	}
	got, err := credentials.Load(data)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got.Who, made.Who) || !got.Root.Equal(made.Root) || !reflect.DeepEqual(got.Settings, settings) ||
		!reflect.DeepEqual(got.Key, made.Key) || len(got.Issuers()) != 1 || got.Issuer.Key == nil {
		t.Errorf("got %+v", got)
	}
	root, err := credentials.RootKey(data)
	if err != nil || !root.Certificate.Equal(made.Root) {
		t.Errorf("root key: %v", err)
	}
	if _, err := credentials.Found(data, "acme", "core-1", settings); !errors.Is(err, credentials.ErrHas) {
		t.Errorf("founded twice: %v", err)
	}
	for _, name := range []string{"trust/root.key", "trust/node.key", "trust/issuer.key"} {
		info, err := os.Stat(filepath.Join(data, name))
		if err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v, %v", name, info, err)
		}
	}
	if err := os.Remove(filepath.Join(data, "trust/root.key")); err != nil {
		t.Fatal(err)
	}
	if _, err := credentials.RootKey(data); !errors.Is(err, credentials.ErrNoRootKey) {
		t.Errorf("root key taken away: %v", err)
	}
	if _, err := credentials.Load(data); err != nil {
		t.Errorf("without the root key: %v", err)
	}
}

// TestForeignFiles mixes the files of two clusters, as a careless restore does.
func TestForeignFiles(t *testing.T) {
	t.Parallel()
	one, two := t.TempDir(), t.TempDir()
	for _, data := range []string{one, two} {
		if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{}); err != nil {
			t.Fatal(err)
		}
	}
	for file, want := range map[string]error{"root.crt": trust.ErrStranger, "node.key": nil, "issuer.key": nil} {
		own := filepath.Join(one, credentials.Dir, file)
		kept, err := os.ReadFile(own)
		if err != nil {
			t.Fatal(err)
		}
		other, err := os.ReadFile(filepath.Join(two, credentials.Dir, file))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(own, other, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := credentials.Load(one); err == nil || !errors.Is(err, want) && want != nil {
			t.Errorf("%s of another cluster: got %v", file, err)
		}
		if err := os.WriteFile(own, kept, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := credentials.Load(one); err != nil {
		t.Error(err)
	}
}
