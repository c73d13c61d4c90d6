package authn

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/format/textfile"
	"github.com/causeway-sync/causeway/internal/store/disk"
)

// LookAtFiles is the time between two calls of [Tokens.RenewFiles].
const LookAtFiles = time.Second

// tokenFile is a file in which the node keeps a valid token.
type tokenFile struct {
	FileConfig
	id   string // of all its tokens
	text string // the last token that was written; guarded by [Tokens.renewing]
}

// KeepFiles names the token files, and what is told of each token that is written to one. It is called before Run and Check.
func (t *Tokens) KeepFiles(files []FileConfig, nodeRevoked func() bool, made func(*token.Claims)) {
	for _, f := range files {
		t.files = append(t.files, &tokenFile{FileConfig: f, id: token.FileID(t.own.Who.Name, f.Subject)})
	}
	t.nodeRevoked, t.madeForFile = nodeRevoked, made
}

// lapsed reports whether a revocation may be forgotten. One that ends a token file never may, or the access would come back.
func (t *Tokens) lapsed(r token.Revocation, now token.Clock) bool {
	return now.Passed(r.Until) && !slices.ContainsFunc(t.files, func(f *tokenFile) bool {
		return r.ID == f.id || r.ID == "" && r.Subject == f.Subject
	})
}

// RenewFiles writes each token file that is missing, or whose token is past a quarter of its life. The error names the files
// that are not kept fresh.
func (t *Tokens) RenewFiles() error {
	t.renewing.Lock()
	defer t.renewing.Unlock()
	var errs []error
	for _, f := range t.files {
		if err := t.renew(f); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", f.Path, err))
		}
	}
	return errors.Join(errs...)
}

// renewExpired replaces an expired token that is still in its file, as after a leap of the time. So the client finds a valid
// one when it is refused.
func (t *Tokens) renewExpired(text string) error {
	t.renewing.Lock()
	defer t.renewing.Unlock()
	for _, f := range t.files {
		if f.text == text {
			return t.renew(f)
		}
	}
	return nil
}

func (t *Tokens) renew(f *tokenFile) error {
	c, err := f.claims(t.Now())
	if err != nil {
		return err
	}
	c.ID, c.Cluster = f.id, t.own.Who.Cluster
	if err := t.mayRenew(&c); err != nil {
		return err
	}
	found, err := readTokenFile(f.Path)
	if err != nil {
		return err
	}
	if old, err := t.check(f.text); err == nil && found == f.text && c.Issued.Sub(old.Issued).Abs() < f.life()/4 {
		return nil
	}
	text, err := token.Sign(&c, t.own.Key, rand.Reader) // never by an issuer: the token is valid at this node only
	if err != nil {
		return err
	}
	if err := writeTokenFile(f.Path, text); err != nil {
		return err
	}
	f.text = text
	t.madeForFile(&c)
	return nil
}

// mayRenew refuses the next token of a file if its id, its subject or this node was revoked.
func (t *Tokens) mayRenew(c *token.Claims) error {
	if t.nodeRevoked() {
		return trust.ErrRevoked
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.revoked.Hits(c) {
		return fmt.Errorf("%w; to give access again, configure another subject than %q", token.ErrRevoked, c.Subject)
	}
	return nil
}

// errNoTokenFile keeps a mistyped path from destroying another file.
var errNoTokenFile = errors.New("something other than a token is there, and is not replaced")

// readTokenFile returns the token in a file; "" if the file is missing or empty.
func readTokenFile(path string) (string, error) {
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", nil
	case err != nil:
		return "", err
	case !info.Mode().IsRegular() || info.Size() > token.MaxProviderBytes:
		return "", errNoTokenFile
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	content, err = textfile.Decode(content)
	if err != nil {
		return "", fmt.Errorf("%w: %w", errNoTokenFile, err)
	}
	text := strings.TrimSpace(string(content))
	if text != "" && !strings.HasPrefix(text, "eyJ") {
		return "", errNoTokenFile
	}
	return text, nil
}

// writeTokenFile replaces a file atomically. The group may read it only in a directory with the setgid bit, by which the
// operator has chosen that group. The node cannot choose one: its systemd unit forbids chown.
func writeTokenFile(path, text string) error {
	dir, err := os.Stat(filepath.Dir(path))
	if err != nil {
		return err
	}
	return disk.Write(path+".new", 0o600, func(w io.Writer) (string, error) {
		if dir.Mode()&fs.ModeSetgid != 0 {
			if err := w.(*os.File).Chmod(0o640); err != nil { // whatever the umask is
				return "", err
			}
		}
		_, err := io.WriteString(w, text) // without a line break, so that it can go into a header as it is
		return path, err
	})
}
