package trust

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// Errors of a request to join.
var (
	// ErrUnknownInvitation says that the cluster made no such invitation.
	ErrUnknownInvitation = errors.New("the cluster knows no such invitation")
	// ErrUsed says that another node joined with the invitation.
	ErrUsed = errors.New("another node has used the invitation")
	// ErrExpired says that it is too late.
	ErrExpired = errors.New("the invitation has expired")
	// ErrName says that the invitation is for a node of another name.
	ErrName = errors.New("the invitation is for another node")
	// ErrUnfit says that the node could not work with the invitation, which stays valid.
	ErrUnfit = errors.New("the invitation does not fit the node's configuration")
	// ErrRevoked says that the node is out of the cluster.
	ErrRevoked = errors.New("the node was revoked")
)

func checkSignature(by *x509.Certificate, digest, signature []byte) error {
	key, ok := by.PublicKey.(*ecdsa.PublicKey)
	if !ok || !ecdsa.VerifyASN1(key, digest, signature) {
		return errors.New("the signature is wrong")
	}
	return nil
}

// Invited is what the core nodes keep of an invitation.
type Invited struct {
	Node    string    `json:"node"` // a name, or a pattern such as desk-*
	Role    string    `json:"role"`
	Spaces  []Grant   `json:"spaces,omitempty"`
	Uses    int       `json:"uses"`
	Until   time.Time `json:"until"`
	Secret  []byte    `json:"secret"`
	Approve bool      `json:"approve,omitempty"` // each node waits until its key is approved
	Region  string    `json:"region,omitempty"`  // of a core node; empty: that of the node which invites
}

// Check says what is wrong with an invitation that somebody asks for.
func (i Invited) Check() error {
	if _, err := path.Match(i.Node, ""); err != nil || i.Node == "" {
		return fmt.Errorf("name %.80q: %w", i.Node, ErrInvalid)
	}
	who := Identity{Cluster: "x", Role: i.Role, Name: i.Node, Spaces: i.Spaces}
	if i.pattern() {
		who.Name = "x"
	}
	_, err := who.names()
	return err
}

func (i Invited) pattern() bool { return !validLabel(i.Node) }

// JoinAsk is what a node says with an invitation.
type JoinAsk struct {
	Node  string `json:"node,omitempty"` // empty: as in the invitation
	Key   []byte `json:"key"`            // see [RequestKey]: an edge's own, or that of a core node's issuer
	Proof []byte `json:"proof"`          // that it has the invitation's secret
	Needs Needs  `json:"needs,omitzero"`
	// Succession is set if an edge only changes its key, and keeps its store; see [SignSuccession].
	Succession []byte `json:"succession,omitempty"`
}

// Needs is what the configuration of a joining node demands. Empty fields demand nothing.
type Needs struct {
	ClusterName string   `json:"cluster_name,omitempty"`
	Spaces      []string `json:"spaces,omitempty"`
}

// Check returns [ErrUnfit] unless a node with this identity, in a cluster of this name, has what it needs.
func (n Needs) Check(who Identity, clusterName string) error {
	if n.ClusterName != "" && n.ClusterName != clusterName {
		return fmt.Errorf("%w: cluster_name is %.80q, and the cluster's is %q. Remove that setting", ErrUnfit, n.ClusterName, clusterName)
	}
	for _, space := range n.Spaces {
		if !who.Reads(space) {
			return fmt.Errorf("%w: spaces has %.80q, and the invitation is for %s. Invite the node with that space too, or remove the setting",
				ErrUnfit, space, FormatGrants(who.Spaces))
		}
	}
	return nil
}

// Prove makes the proof that goes with a question.
func (a JoinAsk) Prove(secret []byte) []byte {
	mac := hmac.New(sha256.New, secret)
	for _, part := range [][]byte{[]byte("causeway join 1"), []byte(a.Node), a.Key} {
		sum := sha256.Sum256(part)
		mac.Write(sum[:]) // a hash never returns an error
	}
	return mac.Sum(nil)
}

// JoinTold answers a [JoinAsk].
type JoinTold struct {
	Code        string   `json:"code,omitempty"` // why not; see [JoinCode]
	Detail      string   `json:"detail,omitempty"`
	Certificate []byte   `json:"certificate,omitempty"` // of the key that was shown
	Issuer      []byte   `json:"issuer,omitempty"`      // certificate of its issuer
	Issuers     [][]byte `json:"issuers,omitempty"`     // of all core nodes
	Name        string   `json:"name,omitempty"`        // of the node
	ClusterName string   `json:"cluster_name,omitempty"`
	Cores       []string `json:"cores,omitempty"`   // HOST:PORT
	Plain       bool     `json:"plain,omitempty"`   // for a core node: nodes without a certificate are let in
	First       bool     `json:"first,omitempty"`   // for a core node: it begins a new region
	Records     []Record `json:"records,omitempty"` // for a core node: see [Ledger.Welcome]
}

// joinCodes are stable, and those of the API.
var joinCodes = []struct {
	err  error
	code string
}{
	{ErrUnknownInvitation, "invitation_unknown"}, {ErrUsed, "invitation_used"}, {ErrExpired, "invitation_expired"},
	{ErrName, "invitation_name"}, {ErrRevoked, "node_revoked"}, {ErrWaiting, "approval_needed"}, {ErrUnfit, "invitation_unfit"},
}

// JoinCode gives the code of an error, and empty text for one that has none.
func JoinCode(err error) string {
	for _, c := range joinCodes {
		if errors.Is(err, c.err) {
			return c.code
		}
	}
	return ""
}

// Err is why the node may not join; nil if it may.
func (t JoinTold) Err() error {
	if t.Code == JoinCode(ErrUnfit) {
		return fmt.Errorf("%s: %w%s", t.Code, ErrUnfit, strings.TrimPrefix(t.Detail, ErrUnfit.Error()))
	}
	for _, c := range joinCodes {
		if c.code == t.Code {
			return fmt.Errorf("%s: %w", c.code, c.err)
		}
	}
	if t.Code != "" {
		return fmt.Errorf("%s: %s", t.Code, t.Detail)
	}
	return nil
}

// Admit judges a question. It returns the name of the node and the key that it has shown to
// be its own. Whether it comes too late, or after somebody else, is for [Ledger.Join].
func (i Invited) Admit(a JoinAsk) (name string, key crypto.PublicKey, err error) {
	if !hmac.Equal(a.Proof, a.Prove(i.Secret)) {
		return "", nil, ErrUnknownInvitation
	}
	name = a.Node
	if !i.pattern() && name == "" {
		name = i.Node
	}
	if ok, err := path.Match(i.Node, name); !ok || err != nil || !validLabel(name) {
		return "", nil, fmt.Errorf("%.80q does not fit %s: %w", name, i.Node, ErrName)
	}
	key, err = RequestedKey(a.Key)
	return name, key, err
}

// RequestKey asks for a certificate, and shows that the asker has the key.
func RequestKey(rand io.Reader, key crypto.Signer) ([]byte, error) {
	return x509.CreateCertificateRequest(rand, &x509.CertificateRequest{}, key)
}

// RequestedKey reads what [RequestKey] wrote.
func RequestedKey(request []byte) (crypto.PublicKey, error) {
	r, err := x509.ParseCertificateRequest(request)
	if err == nil {
		err = r.CheckSignature()
	}
	if err != nil {
		return nil, fmt.Errorf("certificate request: %w: %w", ErrInvalid, err)
	}
	return r.PublicKey, nil
}

// Identity is who a node becomes that joins under a name.
func (i Invited) Identity(cluster, name string) Identity {
	return Identity{Cluster: cluster, Role: i.Role, Name: name, Spaces: i.Spaces, Region: i.Region}
}

// JoinSubject is where a node with an invitation asks a core node, and JoinInbox the prefix
// of where it hears the answer.
func JoinSubject(core, id string) string { return "cw.join." + protocol.Token(core) + "." + id }

// JoinInbox is described at [JoinSubject].
func JoinInbox(id string) string { return "_INBOX.join." + id }

// IDText is the id of an invitation as it stands in subjects and records.
func (i Invitation) IDText() string { return hex.EncodeToString(i.ID[:]) }

// ValidID reports whether a text may be an invitation's id.
func ValidID(id string) bool {
	b, err := hex.DecodeString(id)
	return err == nil && len(b) == idBytes && hex.EncodeToString(b) == id
}
