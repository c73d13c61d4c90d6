package front

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// The files in tls.local_dir begin with the name, so a mistyped name replaces no authority that browsers trust.
const (
	localAuthority = ".authority.pem"
	localRoot      = ".root.crt"
	localServer    = ".server.pem"
)

// localCertificate is shown to clients that call the node by tls.local_name. It is also kept in a file, for the server
// of the site's pages.
type localCertificate struct {
	name, dir string // empty: there is none
	now       atomic.Pointer[tls.Certificate]
	follows   *x509.Certificate // the cluster's certificate for which the files were written. Owned by renew
}

// shownTo returns nil if the client is to get the node's usual certificate.
func (l *localCertificate) shownTo(hello *tls.ClientHelloInfo) *tls.Certificate {
	if !strings.EqualFold(hello.ServerName, l.name) {
		return nil
	}
	return l.now.Load()
}

// renew issues a certificate whenever the cluster's has changed, and with the same dates. Those come from the core's
// clock, so a wrong clock at an edge does no harm. The API shows the certificate even if the disk is full.
func (l *localCertificate) renew(cluster *x509.Certificate) error {
	if l.name == "" || cluster == l.follows {
		return nil
	}
	authority, err := l.read()
	if errors.Is(err, fs.ErrNotExist) {
		authority, err = l.create()
	}
	if err != nil {
		return err
	}
	text, err := authority.Issue(cluster.NotBefore, cluster.NotAfter)
	if err != nil {
		return err
	}
	pair, err := tls.X509KeyPair(text, text)
	if err != nil {
		return err
	}
	l.now.Store(&pair)
	if err := errors.Join(l.write(localRoot, authority.Root(), 0o644), l.write(localServer, text, 0o640)); err != nil {
		return err
	}
	l.follows = cluster
	return nil
}

func (l *localCertificate) read() (*nameAuthority, error) {
	text, err := os.ReadFile(l.path(localAuthority))
	if err != nil {
		return nil, err
	}
	authority, err := parseLocalAuthority(l.name, text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; restore the file, or remove it and give the browsers the new root", l.path(localAuthority), err)
	}
	return authority, nil
}

func (l *localCertificate) create() (*nameAuthority, error) {
	text, err := createLocalAuthority(l.name)
	if err != nil {
		return nil, err
	}
	if err := l.write(localAuthority, text, 0o600); err != nil {
		return nil, err
	}
	return parseLocalAuthority(l.name, text)
}

// write replaces a file, and gives it a mode regardless of the umask.
func (l *localCertificate) write(suffix string, text []byte, mode fs.FileMode) error {
	if err := disk.WriteFile(l.path(suffix), text); err != nil {
		return err
	}
	return os.Chmod(l.path(suffix), mode)
}

func (l *localCertificate) path(suffix string) string { return filepath.Join(l.dir, l.name+suffix) }

// checkLocal says why tls.local_name would get no certificate. It writes nothing.
func checkLocal(c AccessConfig) error {
	l := localCertificate{name: c.TLS.LocalName, dir: c.TLS.LocalDir}
	if l.name == "" {
		return nil
	}
	if !c.https() {
		return errors.New("the API speaks HTTPS only beyond loopback, in a founded cluster, without insecure")
	}
	if err := mayWrite(l.dir); err != nil {
		return fmt.Errorf("cannot write in %s: %w", l.dir, err)
	}
	if _, err := l.read(); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
