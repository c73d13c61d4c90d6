package secret

import (
	"bytes"
	"context"
	"crypto"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"sync"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/format/textfile"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// maxBytes bounds a secret.
const maxBytes = 1 << 20

// Environment variables that systemd sets for a service.
const (
	credentialsDirectory = "CREDENTIALS_DIRECTORY" // where the service's credentials are
	systemdPID           = "SYSTEMD_EXEC_PID"      // the process that systemd started; its children inherit the variable
)

// Reader reads secrets. The zero value is ready, knows no Vault and warns nobody.
type Reader struct {
	Vault *Vault
	Log   *slog.Logger

	warned sync.Map // keys of the configuration of which was warned
}

// Open makes a reader for a node. With a configured Vault that is not asked yet. data is the node's directory.
func Open(c VaultConfig, data string, log *slog.Logger) (*Reader, error) {
	r := &Reader{Log: log}
	if c.Address == "" {
		return r, nil
	}
	var err error
	r.Vault, err = newVault(c, data, log)
	return r, err
}

// Read gives a secret that is text, such as a password or a key in PEM or base64, decoded by [textfile.Decode].
// The error is a [config.FieldError] if the configuration is to be changed, and an [AwayError] while Vault does not answer.
func (r *Reader) Read(ctx context.Context, ref Ref) ([]byte, error) {
	content, err := r.readNamed(ctx, ref)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Decode(content)
	if err != nil {
		return nil, &config.FieldError{Path: ref.Key, Got: err.Error(), Rule: textfile.Encodings}
	}
	return text, nil
}

// readNamed gives the secret's bytes, or an error that names the key of the configuration.
func (r *Reader) readNamed(ctx context.Context, ref Ref) ([]byte, error) {
	text, err := r.read(ctx, ref)
	if _, ok := errors.AsType[*config.FieldError](err); ok || err == nil {
		return text, err
	}
	return nil, fmt.Errorf("%s: %w", ref.Key, err)
}

func (r *Reader) read(ctx context.Context, ref Ref) ([]byte, error) {
	wrong := func(got, rule string) error { return &config.FieldError{Path: ref.Key, Got: got, Rule: rule} }
	switch kind, place := ref.split(); kind {
	case kindCredential:
		dir := os.Getenv(credentialsDirectory)
		if dir == "" {
			return nil, wrong(fmt.Sprintf("%q without $%s", ref.From, credentialsDirectory), "LoadCredential= in the unit of systemd")
		}
		return readFile(filepath.Join(dir, place), func(fs.FileInfo) error { return nil }) // systemd sees to who reads it
	case kindEnv:
		text, ok := os.LookupEnv(place)
		if !ok {
			return nil, wrong(fmt.Sprintf("%q", ref.From), "the name of an environment variable that is set")
		}
		r.warn(ref, "children and crash reports see the environment")
		return []byte(text), nil
	case kindVault:
		if r == nil || r.Vault == nil {
			return nil, wrong(fmt.Sprintf("%q", ref.From), "vault.address")
		}
		return r.Vault.field(ctx, place)
	default:
		return r.readOwn(ref, place)
	}
}

// readOwn reads a file that nobody else may read.
func (r *Reader) readOwn(ref Ref, place string) ([]byte, error) {
	text, err := readFile(place, func(info fs.FileInfo) error {
		if runtime.GOOS == "windows" || !shared(info) {
			return nil
		}
		if ref.Open {
			r.warn(ref, fmt.Sprintf("others can read the file: its mode is %#o", info.Mode().Perm()))
			return nil
		}
		return &config.FieldError{Path: ref.Key, Got: fmt.Sprintf("%s with mode %#o", place, info.Mode().Perm()),
			Rule: "mode 0600 (0640 if it belongs to root): others can read it"}
	})
	if errors.Is(err, fs.ErrNotExist) && !filepath.IsAbs(place) && ref.From == place {
		dir, _ := os.Getwd() // for people only
		return nil, fmt.Errorf("%w: no such name in %s; it is not shown, as it may be the secret itself", fs.ErrNotExist, dir)
	}
	return text, err
}

// shared reports whether others than the owner can read a file, or change it. The group may
// read one of root, as Kubernetes and /etc/ssl/private have them.
func shared(info fs.FileInfo) bool {
	mode := info.Mode().Perm()
	return mode&0o077 != 0 && (mode&0o037 != 0 || !ofRoot(info))
}

func readFile(name string, check func(fs.FileInfo) error) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if err := check(info); err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.LimitReader(f, maxBytes+1))
	if err == nil && len(text) > maxBytes {
		err = fmt.Errorf("%s: more than %d bytes", name, maxBytes)
	}
	return text, err
}

// warn tells once for each key of the configuration.
func (r *Reader) warn(ref Ref, why string) {
	if r == nil || r.Log == nil {
		return
	}
	if _, told := r.warned.LoadOrStore(ref.Key, true); !told {
		r.Log.Warn("a secret is less safe than it could be", slog.String("key", ref.Key), slog.String("reason", why))
	}
}

// Key gives a private key: one that is read as PEM, or one that stays in Vault. It belongs to
// of, unless that is nil.
func (r *Reader) Key(ctx context.Context, ref Ref, of crypto.PublicKey) (crypto.Signer, error) {
	if kind, name := ref.split(); kind == kindTransit && r.Vault != nil {
		key, err := r.Vault.signer(ctx, name, of)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", ref.Key, err)
		}
		return key, nil
	}
	text, err := r.Read(ctx, ref)
	if err != nil {
		return nil, err
	}
	key, err := credentials.ParseKey(bytes.TrimSpace(text))
	if err == nil && of != nil && !equal(key.Public(), of) {
		err = errOther
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", ref.Key, err)
	}
	return key, nil
}

// errOther says that a key is another one than was wanted.
var errOther = errors.New("it is the key of another certificate")

func equal(a, b crypto.PublicKey) bool {
	c, ok := a.(interface{ Equal(crypto.PublicKey) bool })
	return ok && c.Equal(b)
}
