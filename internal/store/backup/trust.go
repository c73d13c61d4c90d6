package backup

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
)

// Trust records are not in the store. A backup has them as entries all the same, under keys that sort after those of the store,
// so that the commands of earlier versions can still make and read the backup. The values are JSON in one line.
const (
	TrustRecordKey  = "\xfftrust/record/" // and the name of the record
	RevokedTokenKey = "\xfftrust/token/"  // and a number: a revocation that only the node of the backup knows
)

// trustFiles says where a restore leaves those entries for the node.
var trustFiles = map[string]string{TrustRecordKey: credentials.RestoredRecords, RevokedTokenKey: credentials.RestoredTokens}

// takesTrust takes an entry if it is one of those, and reports whether it is.
func (t *restoring) takesTrust(key string, value []byte) bool {
	for prefix, file := range trustFiles {
		if strings.HasPrefix(key, prefix) {
			t.trust[file] = append(t.trust[file], value)
			return true
		}
	}
	return false
}

func (t *restoring) keepTrust() error {
	for file, lines := range t.trust {
		if err := credentials.KeepRestored(t.dir, file, lines); err != nil {
			return err
		}
	}
	return nil
}
