package ledger

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// ShareRevocation has the whole cluster know of a token that was revoked at this node.
func (l *Ledger) ShareRevocation(ctx context.Context, r token.Revocation) error {
	name, body, err := recordOf(r)
	if err != nil {
		return err
	}
	return l.Announce(ctx, name, body)
}

// NoteRevocation is ShareRevocation for a caller that must not wait. The other core nodes hear of it a moment later.
func (l *Ledger) NoteRevocation(r token.Revocation) error {
	name, body, err := recordOf(r)
	if err == nil {
		err = l.Note(name, body)
	}
	return err
}

func recordOf(r token.Revocation) (name string, body json.RawMessage, err error) {
	if body, err = json.Marshal(r); err != nil {
		return "", nil, fmt.Errorf("share revoked token: %w", err)
	}
	sum := sha256.Sum256(body)
	return trust.TokenRecord(hex.EncodeToString(sum[:16])), body, nil
}
