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
			if t.trust[file] == nil {
				t.trust[file] = make(map[string]int)
			}
			if _, known := t.trust[file][string(value)]; !known { // each backup of a chain has all records
				t.trust[file][string(value)] = len(t.trust[file])
			}
			return true
		}
	}
	return false
}

func (t *restoring) keepTrust() error {
	for file, places := range t.trust {
		lines := make([][]byte, len(places))
		for line, i := range places {
			lines[i] = []byte(line)
		}
		if err := credentials.KeepRestored(t.dir, file, lines); err != nil {
			return err
		}
	}
	return nil
}
