package credentials

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

// adminLife is how long a token of [Set.Administer] holds: a command takes no longer.
const adminLife = 10 * time.Minute

// Administer makes a token for the acts of administrators at this node. Who can read the node's
// keys can do everything there anyway, so no such token lies on the disk. now is the node's time.
func (s *Set) Administer(subject string, now time.Time) (string, error) {
	now = now.Truncate(time.Second)
	return token.Sign(&token.Claims{Subject: subject, Scope: token.Scope{Admin: true}, Actors: []string{"*"},
		Cluster: s.Who.Cluster, Issued: now, Expires: now.Add(adminLife)}, s.Key, rand.Reader)
}

// addressFile is where programs of the machine find the node.
const addressFile = "api"

// TellAddress writes down at which URL the node's API is.
func TellAddress(data, url string) error {
	return WriteFile(filepath.Join(data, Dir), addressFile, []byte(url+"\n"))
}

// Address is the URL of the node's API, as it was when the node last started.
func Address(data string) (string, error) {
	text, err := os.ReadFile(filepath.Join(data, Dir, addressFile))
	return strings.TrimSpace(string(text)), err
}
