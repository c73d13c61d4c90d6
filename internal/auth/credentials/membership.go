package credentials

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// MembershipFile has the [Membership] of a data directory. It lies beside [Dir], so it stays when the credentials are
// removed. Founding or joining a cluster deletes it, and the node's next start writes it again.
const MembershipFile = "membership"

// ErrOtherCluster says that the store of a data directory has synced with a cluster that has another root.
var ErrOtherCluster = errors.New("the data directory belongs to another cluster")

// Membership says as whom a store has last synced. It is for commands that cannot open the store, which may be in use or
// encrypted. The zero value is that of a store that has never synced, or only with releases before 0.7.0.
type Membership struct {
	Node        string `json:"node"`
	ClusterName string `json:"cluster_name"`
	Root        []byte `json:"root,omitempty"` // the fingerprint; empty without certificates
}

// ReadMembership returns what [KeepMembership] has written.
func ReadMembership(data string) (m Membership, err error) {
	name := filepath.Join(data, MembershipFile)
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err != nil {
		return m, err
	}
	if err := json.Unmarshal(text, &m); err != nil || len(m.Root) != 0 && len(m.Root) != sha256.Size {
		return Membership{}, fmt.Errorf("%s is damaged. Delete it if the directory has not changed its cluster", name)
	}
	return m, nil
}

// KeepMembership notes that the store in a data directory syncs under these names. own is nil without certificates.
func KeepMembership(data, node, clusterName string, own *Set) error {
	m := Membership{Node: node, ClusterName: clusterName}
	if own != nil {
		root := trust.Fingerprint(own.Root)
		m.Root = root[:]
	}
	text, err := json.Marshal(m)
	if err != nil {
		return err
	}
	if kept, err := os.ReadFile(filepath.Join(data, MembershipFile)); err == nil && bytes.Equal(kept, text) {
		return nil
	}
	return WriteFile(data, MembershipFile, text)
}

// CheckRoot returns [ErrOtherCluster] if the store in data has synced under a root that isWanted does not accept.
func (m Membership) CheckRoot(data string, isWanted func(fingerprint [sha256.Size]byte) bool) error {
	if len(m.Root) == 0 || isWanted([sha256.Size]byte(m.Root)) {
		return nil
	}
	return fmt.Errorf("%w, and may have unsent writes. To begin empty, move %s away. To send its conversations to this cluster, delete %s, "+
		"and later run the command that the node's status names",
		ErrOtherCluster, data, filepath.Join(data, MembershipFile))
}

// CheckStore is [Membership.CheckRoot] for a node that starts with these credentials. A file that cannot be read stops
// no node: [KeepMembership] replaces it.
func (s *Set) CheckStore(data string) error {
	m, _ := ReadMembership(data) // after an error it is the zero value, which passes
	return m.CheckRoot(data, func(root [sha256.Size]byte) bool { return root == trust.Fingerprint(s.Root) })
}
