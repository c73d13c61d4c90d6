package front

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/format/textfile"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

const (
	lookAtFiles     = 10 * time.Second    // between two looks at the certificate's files
	lookAtAddresses = 2 * time.Second     // between two looks at the machine's addresses
	addressPatience = 10 * time.Second    // for a certificate that names a new address
	renewWeb        = 30 * 24 * time.Hour // age at which an own certificate is made anew
	webEndsSoon     = 14 * 24 * time.Hour // before the end, an operator is told
	webPatience     = 30 * time.Second    // for the first certificate of an edge, which attaches before
	webCondition    = "web_certificate"   // the degraded mode
)

// webCertificate is what clients are shown.
type webCertificate struct {
	data  string // directory of the node
	files TLSConfig
	keys  *secret.Reader
	own   *credentials.Set
	node  *node.Node
	since time.Time                       // the node runs
	now   atomic.Pointer[tls.Certificate] // nil at an edge for which the core has not made one yet
	read  [2]fileState                    // the files as they were read last

	local     localCertificate
	addresses *addresses
	unfit     time.Time // since when the certificate lacks an address; zero: it does not. Owned by Run

	tokens  *authn.Tokens             // nil: the node's clock gives the date
	fetched atomic.Pointer[time.Time] // when the core last gave a certificate
}

// fileState tells whether a file changed.
type fileState struct {
	size int64
	at   time.Time
}

func newWebCertificate(ctx context.Context, n *node.Node, c AccessConfig) (*webCertificate, error) {
	w := &webCertificate{data: c.Data, files: c.TLS, keys: c.Secrets, own: c.Own, node: n, since: time.Now(), addresses: newAddresses(c.API)}
	w.tokens = c.tokens
	w.local.name, w.local.dir = c.TLS.LocalName, c.TLS.LocalDir
	if err := w.renew(ctx); err != nil {
		return nil, err
	}
	if err := w.local.renew(w.leaf()); err != nil { // the other clients are served, and check tries again
		n.Log().Warn("certificate of tls.local_name not renewed", slog.Any("error", err))
	}
	return w, nil
}

// renew reads the files, or makes a certificate if there are none.
func (w *webCertificate) renew(ctx context.Context) error {
	if w.files.Certificate == "" {
		return w.make()
	}
	state, err := w.look()
	if err != nil {
		return err
	}
	pair, err := readPair(ctx, w.files, w.keys)
	if err != nil {
		return err
	}
	w.read = state
	w.now.Store(pair)
	return nil
}

// readPair reads the operator's own certificate and its key.
func readPair(ctx context.Context, files TLSConfig, keys *secret.Reader) (*tls.Certificate, error) {
	certificate, err := readCertificate(files)
	if err != nil {
		return nil, err
	}
	key, err := keys.Read(ctx, files.KeyRef())
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return nil, fmt.Errorf("web certificate: %w", err)
	}
	return &pair, nil
}

func readCertificate(files TLSConfig) ([]byte, error) {
	certificate, err := os.ReadFile(files.Certificate)
	if err == nil {
		certificate, err = textfile.Decode(certificate)
	}
	if err != nil {
		return nil, fmt.Errorf("web certificate: %w", err)
	}
	return certificate, nil
}

func (w *webCertificate) look() (state [2]fileState, err error) {
	names := []string{w.files.Certificate}
	if key, ok := w.files.KeyRef().File(); ok { // from elsewhere it is read when the certificate changes
		names = append(names, key)
	}
	for i, name := range names {
		info, err := os.Stat(name)
		if err != nil {
			return state, fmt.Errorf("web certificate: %w", err)
		}
		state[i] = fileState{info.Size(), info.ModTime()}
	}
	return state, nil
}

// make has the issuer of this node make a certificate.
func (w *webCertificate) make() error {
	if w.own.Issuer.Key == nil {
		return w.load()
	}
	made, err := makeWeb(w.date(), w.own, w.addresses.next(w.leaf()))
	if err == nil {
		w.now.Store(made)
	}
	return err
}

// makeWeb makes a certificate by the issuer of a core node for its own API.
func makeWeb(now time.Time, own *credentials.Set, addrs [][]byte) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // browsers take no Ed25519
	if err != nil {
		return nil, fmt.Errorf("web certificate: %w", err)
	}
	c, err := trust.NewWeb(rand.Reader, now, own.Issuer, own.Who.Name, addrs, key.Public())
	if err != nil {
		return nil, fmt.Errorf("web certificate: %w", err)
	}
	return &tls.Certificate{Certificate: [][]byte{c.Raw, own.Issuer.Certificate.Raw}, PrivateKey: key, Leaf: c}, nil
}

// Files in which an edge keeps the certificate that its core node made: it may be away when it
// starts again.
const webFile, webKeyFile = "web.crt", "web.key"

func (w *webCertificate) dir() string { return filepath.Join(w.data, credentials.Dir) }

// load reads the certificate that an edge has, if it has one.
func (w *webCertificate) load() error {
	if w.now.Load() != nil {
		return nil
	}
	pair, err := tls.LoadX509KeyPair(filepath.Join(w.dir(), webFile), filepath.Join(w.dir(), webKeyFile))
	if err == nil {
		w.now.Store(&pair)
	} else if !errors.Is(err, fs.ErrNotExist) { // the node was stopped between its two files, say
		w.node.Log().Warn("web certificate cannot be read; the core is asked for another one", slog.Any("error", err))
	}
	return nil
}

// wanted reports whether the core is to make a certificate.
func (w *webCertificate) wanted() bool {
	return w.files.Certificate == "" && w.own.Issuer.Key == nil && w.outdated()
}

// outdated reports whether the cluster's certificate is missing or old, or lacks an address of the machine.
func (w *webCertificate) outdated() bool {
	have := w.leaf()
	return have == nil || w.aged(have) || w.addresses.due(have)
}

// leaf gives the certificate that clients are shown; nil if there is none.
func (w *webCertificate) leaf() *x509.Certificate {
	if have := w.now.Load(); have != nil {
		return have.Leaf
	}
	return nil
}

// ask makes a key, and gives what takes the certificate for it.
func (w *webCertificate) ask() (trust.WebAsk, func(trust.WebTold) error, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return trust.WebAsk{}, nil, fmt.Errorf("web certificate: %w", err)
	}
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		return trust.WebAsk{}, nil, fmt.Errorf("web certificate: %w", err)
	}
	return trust.WebAsk{Key: public, Addresses: w.addresses.next(w.leaf())}, func(told trust.WebTold) error { return w.install(key, told) }, nil
}

func (w *webCertificate) install(key *ecdsa.PrivateKey, told trust.WebTold) error {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return fmt.Errorf("web certificate: %w", err)
	}
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: told.Certificate}),
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: told.Issuer})...)
	keyText := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	pair, err := tls.X509KeyPair(text, keyText)
	if err != nil {
		return fmt.Errorf("web certificate: %w", err)
	}
	w.now.Store(&pair)
	w.fetched.Store(new(time.Now()))
	w.node.SetDegraded(webCondition, false, "")
	if err := errors.Join(credentials.WriteFile(w.dir(), webKeyFile, keyText), credentials.WriteFile(w.dir(), webFile, text)); err != nil {
		return fmt.Errorf("web certificate: %w", err)
	}
	return nil
}

// Run renews the certificate until ctx ends.
func (w *webCertificate) Run(ctx context.Context) error {
	every := lookAtFiles
	if w.files.Certificate == "" {
		every = lookAtAddresses
	}
	w.check(ctx)
	return lifecycle.Every(ctx, every, func() { w.check(ctx) })
}

// check renews the certificate if there is reason to, and names what is wrong with it.
func (w *webCertificate) check(ctx context.Context) {
	err := w.refresh(ctx)
	have := w.now.Load()
	if have == nil {
		if time.Since(w.since) > webPatience {
			w.node.SetDegraded(webCondition, true, "the core has made none yet; nobody can connect")
		}
		return
	}
	end, lacks := have.Leaf.NotAfter, w.lacksForLong(have.Leaf)
	localErr := w.local.renew(have.Leaf)
	switch left := end.Sub(w.date()); {
	case err != nil:
		w.node.SetDegraded(webCondition, true, "the old one stays in force until %s: %v", end.Format(time.RFC3339), err)
	case localErr != nil:
		w.node.SetDegraded(webCondition, true, "tls.local_name: %v", localErr)
	case lacks != "":
		w.node.SetDegraded(webCondition, true, "it does not name the new address %s yet, so clients must call the node by its name; "+
			"an edge gets a new certificate when it reaches the core", lacks)
	case left < webEndsSoon:
		w.node.SetDegraded(webCondition, true, "it ends at %s", end.Format(time.RFC3339))
	default:
		w.node.SetDegraded(webCondition, false, "")
	}
}

// lacksForLong gives an address that the cluster's certificate lacks, if a renewal should have come by now.
func (w *webCertificate) lacksForLong(c *x509.Certificate) string {
	if w.files.Certificate != "" {
		return ""
	}
	missing := w.addresses.missing(c)
	switch {
	case len(missing) == 0:
		w.unfit = time.Time{}
	case w.unfit.IsZero():
		w.unfit = time.Now()
	case time.Since(w.unfit) > addressPatience:
		return missing[0].String()
	}
	return ""
}

func (w *webCertificate) refresh(ctx context.Context) error {
	if w.files.Certificate == "" {
		if w.outdated() {
			return w.make()
		}
		return nil
	}
	state, err := w.look()
	if err != nil || state == w.read {
		return err
	}
	if err := w.renew(ctx); err != nil {
		return err
	}
	w.node.Log().Info("web certificate read again")
	return nil
}

// errNoWeb says that there is nothing to show yet.
var errNoWeb = errors.New("the core has made no web certificate yet")

// clientProtocols are offered to clients over TLS. HTTP/2 lets a browser have more than six requests under way.
// For a WebSocket, a client opens a connection of its own and asks for HTTP/1.1.
var clientProtocols = []string{"h2", "http/1.1"}

// config is for the API's listener.
func (w *webCertificate) config() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12, NextProtos: clientProtocols,
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			if local := w.local.shownTo(hello); local != nil {
				return local, nil
			}
			if have := w.now.Load(); have != nil {
				return have, nil
			}
			return nil, errNoWeb
		},
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			if slices.Contains(hello.SupportedProtos, credentials.Protocol) {
				forNodes := w.own.ForEdges() // the certificate changes with the spaces
				forNodes.NextProtos = []string{"http/1.1"}
				return forNodes, nil
			}
			return nil, nil
		},
	}
}
