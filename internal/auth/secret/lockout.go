package secret

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/vault/api"
)

// refusalPause is how long a refused secret id is not presented again. By default, Vault locks a role for all its
// nodes after five refused logins, and forgets the count 15 minutes after the last one.
const refusalPause = 16 * time.Minute

// refusalFile holds the latest refusal in the node's directory, because a node that cannot start is restarted at once.
const refusalFile = keptFile + "-refused"

// refusal is a login that counts towards Vault's lockout.
type refusal struct {
	Login  string    `json:"login"` // SHA-256 of the secret id and of where it was presented
	At     time.Time `json:"at"`
	Answer string    `json:"answer"`
}

func (r refusal) err() error {
	return fmt.Errorf("%s; check vault.role_id, or give the node a new secret id. "+
		"This one is not tried again before %s, so that Vault does not lock the role",
		r.Answer, r.At.Add(refusalPause).UTC().Format(time.RFC3339))
}

// presentSecretID logs in, unless Vault has refused the same login within [refusalPause]. v.mu is held.
func (v *Vault) presentSecretID(ctx context.Context, id string) (*api.Secret, error) {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{v.cfg.Address, v.cfg.Namespace, v.cfg.AppRoleMount, v.cfg.RoleID, id}))
	login := hex.EncodeToString(sum[:])
	if v.refusal.Login == "" {
		if err := v.readRefusal(); err != nil {
			v.log.Warn("the last refusal of Vault cannot be read", slog.Any("error", err))
		}
	}
	age := time.Since(v.refusal.At) // negative if the clock was set back
	if v.refusal.Login == login && age >= 0 && age < refusalPause {
		return nil, v.refusal.err()
	}
	a, err := v.call(ctx, "auth/"+v.cfg.AppRoleMount+"/login", "", map[string]any{"role_id": v.cfg.RoleID, "secret_id": id})
	switch {
	case refused(err, http.StatusBadRequest):
		v.refusal = refusal{Login: login, At: time.Now(), Answer: err.Error()}
		if err := v.keep(refusalFile, v.refusal); err != nil {
			v.log.Warn("refusal not kept: restarts may lock the role in Vault", slog.Any("error", err))
		}
		return nil, v.refusal.err()
	case refused(err, http.StatusForbidden): // such a login does not prolong a lockout
		return nil, fmt.Errorf("%w; check the mount and the namespace, and whether sys/locked-users shows a lockout of the role", err)
	}
	return a, err
}

func (v *Vault) readRefusal() error {
	text, err := os.ReadFile(filepath.Join(v.data, refusalFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(text, &v.refusal)
}
