package credentials

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Dir is the directory within a node's data directory.
const Dir = "trust"

// Names of the files in it.
const (
	rootFile      = "root.crt"
	rootKeyFile   = "root.key"
	nodeFile      = "node.crt"
	nodeKeyFile   = "node.key"
	issuerFile    = "issuer.crt"
	issuerKeyFile = "issuer.key"
	issuersFile   = "issuers.crt"
	settingsFile  = "settings.json"
)

// Errors of credentials.
var (
	// ErrNone says that a node belongs to no cluster with identities.
	ErrNone = errors.New("the node has not joined a cluster")
	// ErrHas says that a node has credentials already.
	ErrHas = errors.New("the node belongs to a cluster already")
	// ErrNoRootKey says that the key of the root is not here.
	ErrNoRootKey = errors.New("the root key is not here")
)

// Settings are what a node learned when it joined, and needs no configuration for.
type Settings struct {
	ClusterName string   `json:"cluster_name,omitempty"` // as in the configuration; empty: unchanged
	Cores       []string `json:"cores,omitempty"`        // HOST:PORT of core nodes
	Invitation  string   `json:"invitation,omitempty"`   // id of that with which the node joined
	Plain       bool     `json:"plain,omitempty"`        // of a core node: takes nodes without a certificate too
	// Begins names the region that this core node has begun, if it was given a name. Such a node may run alone.
	Begins string `json:"begins,omitempty"`
}

func (s Settings) encode() ([]byte, error) {
	text, err := json.MarshalIndent(s, "", "  ")
	return append(text, '\n'), err
}

// Set is what a node has to show, and whom it believes.
type Set struct {
	Who      trust.Identity
	Root     *x509.Certificate
	Chain    []*x509.Certificate // of the node: its own certificate and its issuer's
	Key      crypto.Signer       // of the node: Ed25519
	Issuer   trust.Signer        // of a core node: P-256; else zero
	Settings Settings

	renewed atomic.Pointer[holding] // see [Set.Renew]; nil: none
	issuers []*x509.Certificate     // as written at the start
	records *Records                // nil until [Set.OpenRecords]
	told    []trust.Record          // at the join, to be written with the credentials

	impostors atomic.Uint64 // see [Set.Impostors]
}

// Issuers are the certificates whose keys may sign for the cluster, as far as the node
// knows: those that root has signed, but for those of core nodes that were revoked.
func (s *Set) Issuers() []*x509.Certificate {
	list := slices.Clone(s.issuers)
	if s.records == nil {
		return list
	}
	var known [][]byte
	s.records.Read(func(b *trust.Ledger) {
		_, known = b.Cores()
		list = slices.DeleteFunc(list, b.IssuerOut)
	})
	for _, der := range known {
		c, err := x509.ParseCertificate(der)
		if err != nil || slices.ContainsFunc(list, c.Equal) {
			continue
		}
		if _, err := trust.IssuerOf(s.Root, c); err == nil {
			list = append(list, c)
		}
	}
	return list
}

// Exist reports whether a node's data directory has credentials. If this user may not look there, it reports true, and
// [Load] gives the error.
func Exist(data string) bool {
	_, err := os.Stat(filepath.Join(data, Dir, rootFile))
	return err == nil || errors.Is(err, fs.ErrPermission)
}

// ClusterName is the name that the nodes of the cluster share: that of a configuration,
// unless that is the usual one and the cluster was founded under another.
func (s *Set) ClusterName(configured, usual string) string {
	if configured == usual && s.Settings.ClusterName != "" {
		return s.Settings.ClusterName
	}
	return configured
}

// Load reads the credentials in a node's data directory; [ErrNone] if there are none.
func Load(data string) (*Set, error) {
	dir, err := os.OpenRoot(filepath.Join(data, Dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNone
	}
	if err != nil {
		return nil, fmt.Errorf("credentials: %w", err)
	}
	defer dir.Close()
	s, err := load(dir)
	if err != nil {
		return nil, fmt.Errorf("credentials in %s: %w", dir.Name(), err)
	}
	return s, nil
}

func load(dir *os.Root) (*Set, error) {
	root, err := readCertificates(dir, rootFile)
	if err != nil {
		return nil, err
	}
	s := &Set{Root: root[0]}
	if s.Chain, err = readCertificates(dir, nodeFile); err != nil {
		return nil, err
	}
	if s.Who, err = trust.Verify(s.Root, s.Chain); err != nil {
		return nil, fmt.Errorf("%s: %w", nodeFile, err)
	}
	if s.Key, err = readKey(dir, nodeKeyFile, s.Chain[0]); err != nil {
		return nil, err
	}
	if s.Who.Role == peers.Core {
		c, err := readCertificates(dir, issuerFile)
		if err != nil {
			return nil, err
		}
		s.Issuer.Certificate = c[0]
		if s.Issuer.Key, err = readKey(dir, issuerKeyFile, c[0]); err != nil {
			return nil, err
		}
	}
	known, err := readCertificates(dir, issuersFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, c := range append(known, s.Chain[1]) {
		if _, err := trust.IssuerOf(s.Root, c); err == nil && !slices.ContainsFunc(s.issuers, c.Equal) {
			s.issuers = append(s.issuers, c)
		}
	}
	text, err := dir.ReadFile(settingsFile)
	if err == nil {
		err = json.Unmarshal(text, &s.Settings)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", settingsFile, err)
	}
	return s, nil
}

// RootKey reads the key of the root; [ErrNoRootKey] if it was taken elsewhere.
func RootKey(data string) (trust.Signer, error) {
	dir, err := os.OpenRoot(filepath.Join(data, Dir))
	if err != nil {
		return trust.Signer{}, fmt.Errorf("credentials: %w", err)
	}
	defer dir.Close()
	root, err := readCertificates(dir, rootFile)
	if err != nil {
		return trust.Signer{}, err
	}
	key, err := readKey(dir, rootKeyFile, root[0])
	if errors.Is(err, fs.ErrNotExist) {
		return trust.Signer{}, ErrNoRootKey
	}
	return trust.Signer{Certificate: root[0], Key: key}, err
}

// Found makes a cluster: its root, and the credentials of its first core node.
func Found(data, cluster, core string, settings Settings) (*Set, error) {
	root, err := newSigner()
	if err != nil {
		return nil, err
	}
	return found(data, cluster, core, settings, root, root.Key)
}

// FoundWith is [Found] with a key for the root that lies elsewhere, and stays there.
func FoundWith(root crypto.Signer, data, cluster, core string, settings Settings) (*Set, error) {
	return found(data, cluster, core, settings, trust.Signer{Key: root}, nil)
}

// found writes the key kept beside the credentials, unless that is nil.
func found(data, cluster, core string, settings Settings, root trust.Signer, kept crypto.Signer) (*Set, error) {
	if Exist(data) { // before a key that lies elsewhere signs anything
		return nil, fmt.Errorf("%s is there: %w", filepath.Join(data, Dir), ErrHas)
	}
	now := time.Now()
	var err error
	if root.Certificate, err = trust.NewRoot(rand.Reader, now, cluster, root.Key); err != nil {
		return nil, err
	}
	issuer, err := newSigner()
	if err != nil {
		return nil, err
	}
	if issuer.Certificate, err = trust.NewIssuer(rand.Reader, now, root, core, settings.Begins, issuer.Key.Public()); err != nil {
		return nil, err
	}
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	who := trust.Identity{Cluster: cluster, Role: peers.Core, Name: core, Region: trust.RegionOf(issuer.Certificate)}
	node, err := trust.NewNode(rand.Reader, now, issuer, who, key.Public())
	if err != nil {
		return nil, err
	}
	s := &Set{Who: who, Root: root.Certificate, Chain: []*x509.Certificate{node, issuer.Certificate}, Key: key,
		Issuer: issuer, Settings: settings, issuers: []*x509.Certificate{issuer.Certificate}}
	return s, s.write(data, kept)
}

func newSigner() (trust.Signer, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	return trust.Signer{Key: key}, err
}

// write makes the directory at once, or not at all. rootKey may be nil.
func (s *Set) write(data string, rootKey crypto.Signer) error {
	place := filepath.Join(data, Dir)
	if Exist(data) {
		return fmt.Errorf("%s is there: %w", place, ErrHas)
	}
	if err := os.MkdirAll(data, 0o700); err != nil {
		return fmt.Errorf("credentials: %w", err)
	}
	temp, err := s.prepare(data, rootKey)
	if err != nil {
		return err
	}
	if err = disk.RemoveIfThere(filepath.Join(data, MembershipFile)); err == nil {
		err = os.Rename(temp, place)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("credentials: %w", err), os.RemoveAll(temp))
	}
	return disk.SyncDir(data)
}

// Directories beside that of the credentials: one that is written, and one that was replaced.
const newDir, oldDir = Dir + ".new-", Dir + ".old"

// prepare writes a new directory. What is left of earlier ones holds keys, and is deleted.
func (s *Set) prepare(data string, rootKey crypto.Signer) (string, error) {
	left, err := os.ReadDir(data)
	for _, e := range left {
		if strings.HasPrefix(e.Name(), newDir) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(data, e.Name())))
		}
	}
	if err != nil {
		return "", fmt.Errorf("credentials: %w", err)
	}
	temp, err := os.MkdirTemp(data, newDir)
	if err == nil {
		err = s.fill(temp, rootKey)
	}
	if err != nil {
		err = errors.Join(fmt.Errorf("credentials: %w", err), os.RemoveAll(temp))
	}
	return temp, err
}

// replace puts the credentials in the place of those that an edge has. If the machine stops in
// between, the edge has none, and can join again with the same invitation.
func (s *Set) replace(data string) error {
	temp, err := s.prepare(data, nil)
	if err != nil {
		return err
	}
	place, old := filepath.Join(data, Dir), filepath.Join(data, oldDir)
	if err = keep(place, temp); err == nil {
		err = os.RemoveAll(old)
	}
	if err == nil {
		err = os.Rename(place, old)
	}
	if err == nil {
		err = os.Rename(temp, place)
	}
	if err != nil {
		return fmt.Errorf("credentials: %w", err)
	}
	if err := disk.SyncDir(data); err != nil {
		return err
	}
	return os.RemoveAll(old)
}

// keep copies the files that the new credentials do not replace. The records that came with the new credentials are added to
// those that the node has, so that it forgets no revocation.
func keep(from, to string) error {
	files, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, f := range files {
		added, err := os.ReadFile(filepath.Join(to, f.Name()))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err == nil && f.Name() != recordsFile || !f.Type().IsRegular() {
			continue
		}
		text, err := os.ReadFile(filepath.Join(from, f.Name()))
		if err == nil {
			err = WriteFile(to, f.Name(), append(text, added...))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Set) fill(place string, rootKey crypto.Signer) error {
	settings, err := s.Settings.encode()
	if err != nil {
		return err
	}
	files := map[string][]byte{
		rootFile: encodeCertificates(s.Root), nodeFile: encodeCertificates(s.Chain...),
		issuersFile: encodeCertificates(s.issuers...), settingsFile: settings,
	}
	for _, r := range s.told {
		line, err := json.Marshal(r)
		if err != nil {
			return err
		}
		files[recordsFile] = slices.Concat(files[recordsFile], []byte{'\n'}, line)
	}
	keys := map[string]crypto.Signer{nodeKeyFile: s.Key, rootKeyFile: rootKey}
	if s.Issuer.Key != nil {
		files[issuerFile], keys[issuerKeyFile] = encodeCertificates(s.Issuer.Certificate), s.Issuer.Key
	}
	for name, key := range keys {
		if key == nil {
			continue
		}
		if files[name], err = encodeKey(key); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	for name, text := range files {
		if err := WriteFile(place, name, text); err != nil {
			return err
		}
	}
	return nil
}

// WriteFile durably replaces a file beside the credentials, in the directory place.
func WriteFile(place, name string, text []byte) error {
	return disk.WriteFile(filepath.Join(place, name), text)
}

func encodeCertificates(list ...*x509.Certificate) []byte {
	var b bytes.Buffer
	for _, c := range list {
		b.Write(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw}))
	}
	return b.Bytes()
}

// readCertificates reads a file with at least one certificate.
func readCertificates(dir *os.Root, name string) ([]*x509.Certificate, error) {
	text, err := dir.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var list []*x509.Certificate
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		list = append(list, c)
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%s: no certificate", name)
	}
	return list, nil
}

// readKey reads a private key and checks that it is that of a certificate.
func readKey(dir *os.Root, name string, of *x509.Certificate) (crypto.Signer, error) {
	text, err := dir.ReadFile(name)
	if err != nil {
		return nil, err
	}
	key, err := ParseKey(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	if err == nil && !bytes.Equal(public, of.RawSubjectPublicKeyInfo) {
		err = fmt.Errorf("it does not belong to the certificate of %s", of.Subject.CommonName)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return key, nil
}
