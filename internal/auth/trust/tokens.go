package trust

import (
	"encoding/json"
	"strings"
)

// Records of clients' tokens that were revoked are named by a hash of theirs.
const tokenRecord = "token."

// TokenRecord is the name of the record of a revocation.
func TokenRecord(hash string) string { return tokenRecord + hash }

// RevokedTokens gives the bodies of those records.
func (l *Ledger) RevokedTokens() []json.RawMessage {
	var list []json.RawMessage
	for _, name := range l.news.sorted {
		if strings.HasPrefix(name, tokenRecord) {
			list = append(list, l.records[name].Body)
		}
	}
	return list
}

// WebSubject is where an edge asks its core node for a web certificate.
const WebSubject = "cw.web"

// WebAsk asks for a web certificate.
type WebAsk struct {
	Key       []byte   `json:"key"`                 // public, PKIX
	Addresses [][]byte `json:"addresses,omitempty"` // of the machine, 4 or 16 bytes each
}

// WebTold answers a [WebAsk].
type WebTold struct {
	Certificate []byte `json:"certificate"`
	Issuer      []byte `json:"issuer"`
}

// RevokeSubject is where an edge passes on which tokens an administrator of the cluster revoked
// there.
const RevokeSubject = "cw.revoke"

// RevokeAsk asks for a revocation, with the token of the client that wants it.
type RevokeAsk struct {
	Token   string `json:"token"`
	ID      string `json:"id,omitempty"`
	Subject string `json:"subject,omitempty"`
	Order   int64  `json:"order,omitempty"` // of the edge's own revocation
}

// RevokeTold answers a [RevokeAsk].
type RevokeTold struct {
	Error string `json:"error,omitempty"`
}
