package credentials

import (
	"cmp"
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// joiningFile keeps the key of a node that asks to join, in its data directory: if the
// answer is lost, the node asks again with the same key.
const joiningFile = "joining.key"

// Joining is a node that has an invitation and no certificate yet.
type Joining struct {
	Invitation trust.Invitation
	Root       *x509.Certificate // that the core node has shown
	// KeepsStore says that the data directory has the store that ran under the edge's present key, and no copy of it.
	KeepsStore bool
	data       string
	key        crypto.Signer // an edge's own, or that of a core node's issuer
	before     *Set          // credentials that an edge has, and that no longer count; nil: none
}

// Joined gives the credentials of a node that was stopped when it had joined with an invitation,
// and before it could say so; nil if that is not so.
func Joined(data string, i trust.Invitation) (*Set, error) {
	if _, err := os.Stat(filepath.Join(data, joiningFile)); err != nil || !Exist(data) {
		return nil, nil
	}
	own, err := Load(data)
	if err != nil || own.Settings.Invitation != i.IDText() {
		return nil, err
	}
	return own, os.Remove(filepath.Join(data, joiningFile))
}

// NewJoining makes a key for a node, or takes the one of the last try. An edge may join its
// cluster again: it was revoked, say. It returns [ErrHas] for other nodes that have a certificate.
func NewJoining(data string, i trust.Invitation) (*Joining, error) {
	var before *Set
	if Exist(data) {
		var err error
		if before, err = Load(data); err != nil {
			return nil, err
		}
		if i.Core || before.Who.Role != peers.Edge || !i.By(trust.Fingerprint(before.Root)) || before.Settings.Invitation == i.IDText() {
			return nil, fmt.Errorf("%s: %w", filepath.Join(data, Dir), ErrHas)
		}
	}
	if err := os.MkdirAll(data, 0o700); err != nil {
		return nil, fmt.Errorf("join: %w", err)
	}
	dir, err := os.OpenRoot(data)
	if err != nil {
		return nil, fmt.Errorf("join: %w", err)
	}
	defer dir.Close()
	j := &Joining{Invitation: i, data: data, before: before}
	if text, err := dir.ReadFile(joiningFile); err == nil {
		if j.key, err = ParseKey(text); err == nil {
			if _, edge := j.key.(ed25519.PrivateKey); edge != i.Core {
				return j, nil
			}
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("join: %w", err)
	}
	if i.Core {
		var s trust.Signer
		s, err = newSigner()
		j.key = s.Key
	} else {
		_, j.key, err = ed25519.GenerateKey(rand.Reader)
	}
	if err != nil {
		return nil, fmt.Errorf("join: %w", err)
	}
	text, err := encodeKey(j.key)
	if err == nil {
		err = WriteFile(data, joiningFile, text)
	}
	if err != nil {
		return nil, fmt.Errorf("join: %w", err)
	}
	return j, nil
}

// Ask is what the node says; name may be empty. An edge that joins again always gives the name that it has. So the core refuses
// the invitation of another node before that node's key is replaced.
func (j *Joining) Ask(name string) (trust.JoinAsk, error) {
	if j.before != nil {
		name = cmp.Or(name, j.before.Who.Name)
		if name != j.before.Who.Name {
			return trust.JoinAsk{}, j.otherName()
		}
	}
	request, err := trust.RequestKey(rand.Reader, j.key)
	ask := trust.JoinAsk{Node: name, Key: request}
	ask.Proof = ask.Prove(j.Invitation.Secret[:])
	if err == nil && j.before != nil && j.KeepsStore {
		ask.Succession, err = trust.SignSuccession(rand.Reader, j.before.Key, ask)
	}
	return ask, err
}

// otherName is the error for an edge that would join again under another name.
func (j *Joining) otherName() error {
	return fmt.Errorf("%s is the directory of %s, and can join only with an invitation for that name: %w", j.data, j.before.Who.Name, trust.ErrName)
}

// WaitingError says that the node is let in when an administrator has approved its key.
type WaitingError struct{ Node, Key string }

func (e *WaitingError) Error() string {
	return fmt.Sprintf("%s waits until its key %s is approved", e.Node, e.Key)
}

func (e *WaitingError) Unwrap() error { return trust.ErrWaiting }

// Take writes down what the core node answered, and makes the node a member of the cluster.
func (j *Joining) Take(told trust.JoinTold) (*Set, error) {
	if err := told.Err(); errors.Is(err, trust.ErrWaiting) {
		key, err := trust.PublicID(j.key.Public())
		if err != nil {
			return nil, err
		}
		return nil, &WaitingError{told.Name, key}
	} else if errors.Is(err, trust.ErrName) && j.before != nil {
		return nil, j.otherName()
	} else if err != nil {
		return nil, err
	}
	s := &Set{Root: j.Root, Settings: Settings{ClusterName: told.ClusterName, Cores: slices.Clone(j.Invitation.Cores),
		Invitation: j.Invitation.IDText(), Plain: told.Plain}}
	for _, addr := range told.Cores {
		if !slices.Contains(s.Settings.Cores, addr) {
			s.Settings.Cores = append(s.Settings.Cores, addr)
		}
	}
	for _, der := range told.Issuers {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return nil, fmt.Errorf("issuer in the answer: %w", err)
		}
		s.issuers = append(s.issuers, c)
	}
	mine, err := x509.ParseCertificate(told.Certificate)
	if err != nil {
		return nil, fmt.Errorf("certificate in the answer: %w", err)
	}
	if j.Invitation.Core {
		err = s.core(mine, j.key, told.Name)
	} else {
		var issuer *x509.Certificate
		issuer, err = x509.ParseCertificate(told.Issuer)
		s.Chain, s.Key = []*x509.Certificate{mine, issuer}, j.key
	}
	if err == nil {
		s.Who, err = trust.Verify(s.Root, s.Chain)
	}
	if err != nil {
		return nil, fmt.Errorf("certificate in the answer: %w", err)
	}
	if !slices.ContainsFunc(s.issuers, s.Chain[1].Equal) {
		s.issuers = append(s.issuers, s.Chain[1])
	}
	s.told = told.Records
	if told.First {
		s.Settings.Begins = s.Who.Region
	}
	if j.before != nil {
		if s.Who.Name != j.before.Who.Name {
			return nil, j.otherName()
		}
		err = s.replace(j.data)
	} else {
		err = s.write(j.data, nil)
	}
	if err != nil {
		return nil, err
	}
	if err := os.Remove(filepath.Join(j.data, joiningFile)); err != nil {
		return nil, fmt.Errorf("join: %w", err)
	}
	return s, nil
}

// core makes the certificate of a core node by its new issuer.
func (s *Set) core(issuer *x509.Certificate, key crypto.Signer, name string) error {
	cluster, err := trust.ClusterOf(s.Root)
	if err != nil {
		return err
	}
	s.Issuer = trust.Signer{Certificate: issuer, Key: key}
	_, own, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	s.Key = own
	node, err := trust.NewNode(rand.Reader, time.Now(), s.Issuer, trust.Identity{Cluster: cluster, Role: peers.Core, Name: name}, own.Public())
	s.Chain = []*x509.Certificate{node, issuer}
	return err
}

// natsFile says where the NATS server of a core node listens, for its administrator.
const natsFile = "nats"

// Reachable keeps the address, HOST:PORT, at which a core node is administered.
func (s *Set) Reachable(data, addr string) error {
	return WriteFile(filepath.Join(data, Dir), natsFile, []byte(addr+"\n"))
}

// AddressOf gives what [Set.Reachable] has kept.
func AddressOf(data string) (string, error) {
	text, err := os.ReadFile(filepath.Join(data, Dir, natsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return "", errors.New("the core node has not run since it belongs to the cluster; start it")
	}
	return strings.TrimSpace(string(text)), err
}

func encodeKey(key crypto.Signer) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), err
}

// ParseKey reads a private key in PEM (PKCS #8).
func ParseKey(text []byte) (crypto.Signer, error) {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil, errors.New("no key")
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, err
	}
	key, ok := parsed.(crypto.Signer)
	if !ok {
		return nil, fmt.Errorf("a key of type %T", parsed)
	}
	return key, nil
}
