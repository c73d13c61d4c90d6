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
	"strings"
	"time"

	"github.com/hashicorp/vault/api"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// ErrOpened says that somebody else may have the node's secret id.
var ErrOpened = errors.New("the wrapped secret id was opened before, or its time is over. " +
	"If nobody here did that, somebody else has it: destroy it in Vault. Then give the node a new one")

// Login gets a token if there is none yet.
func (v *Vault) Login(ctx context.Context) error {
	_, err := v.login(ctx, "")
	v.note(err)
	return err
}

// login gives a token other than stale.
func (v *Vault) login(ctx context.Context, stale string) (string, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.token != stale {
		return v.token, nil
	}
	id, err := v.secretID(ctx)
	if err != nil {
		return "", err
	}
	a, err := v.presentSecretID(ctx, id)
	if err != nil {
		return "", fmt.Errorf("log in to Vault: %w", err)
	}
	if a.Auth == nil || a.Auth.ClientToken == "" {
		return "", errors.New("log in to Vault: no token in the answer")
	}
	v.take(a)
	return v.token, nil
}

// take remembers what a login or a renewal gave.
func (v *Vault) take(a *api.Secret) {
	v.token, v.renewable, v.life = a.Auth.ClientToken, a.Auth.Renewable, time.Duration(a.Auth.LeaseDuration)*time.Second
}

// keptFile holds the unwrapped secret id in the node's directory: a wrapped one opens only
// once, and the node is to start again. Who reads that directory can do what the node can.
const keptFile = "vault-secret-id"

// openedID is a secret id that came wrapped.
type openedID struct {
	Wrapped string `json:"wrapped"` // SHA-256 of the wrapping token
	ID      string `json:"secret_id"`
}

// secretID reads the secret id, and unwraps it if that was not done. v.mu is held.
func (v *Vault) secretID(ctx context.Context) (string, error) {
	text, err := (&Reader{Log: v.log}).Read(ctx, v.cfg.SecretIDRef())
	if err != nil {
		return "", err
	}
	id := strings.TrimSpace(string(text))
	if !strings.HasPrefix(id, "hvs.") && !strings.HasPrefix(id, "s.") { // tokens begin so, secret ids do not
		return id, nil
	}
	sum := sha256.Sum256([]byte(id))
	wrapped := hex.EncodeToString(sum[:])
	if v.opened.Wrapped != wrapped {
		if v.opened, err = readKept(filepath.Join(v.data, keptFile)); err != nil {
			return "", err
		}
	}
	if v.opened.Wrapped == wrapped {
		return v.opened.ID, nil
	}
	a, err := v.call(ctx, "sys/wrapping/unwrap", id, map[string]any{})
	if refused(err, http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound) {
		return "", fmt.Errorf("%s: %w", v.cfg.SecretIDRef().Key, ErrOpened)
	}
	if err != nil {
		return "", fmt.Errorf("unwrap %s: %w", v.cfg.SecretIDRef().Key, err)
	}
	found := openedID{Wrapped: wrapped}
	found.ID, _ = a.Data["secret_id"].(string)
	if found.ID == "" {
		return "", fmt.Errorf("%s: something else than a secret id was wrapped", v.cfg.SecretIDRef().Key)
	}
	v.opened = found
	if err := v.keep(keptFile, v.opened); err != nil {
		v.log.Warn("secret id not kept: the next start needs a new one", slog.Any("error", err))
	}
	return found.ID, nil
}

// keep writes a value into the named file of the node's directory.
func (v *Vault) keep(name string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(v.data, 0o700); err != nil {
		return err
	}
	return credentials.WriteFile(v.data, name, text)
}

func readKept(name string) (o openedID, err error) {
	text, err := os.ReadFile(name)
	if errors.Is(err, os.ErrNotExist) {
		return o, nil
	}
	if err == nil && json.Unmarshal(text, &o) != nil {
		err = fmt.Errorf("%s is damaged; remove it, and give the node a new secret id", name)
	}
	return o, err
}

const (
	retryLogin = 10 * time.Second
	leastRenew = time.Second
	mostRenew  = time.Hour
)

// Down tells since when the node is not logged in, or cannot stay so, and why; nil if all is well.
func (v *Vault) Down() (time.Time, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.since, v.down
}

// note keeps the result of a login or a renewal for [Vault.Down].
func (v *Vault) note(err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if err != nil && v.down == nil {
		v.since = time.Now()
	}
	v.down = err
}

// Run keeps the token alive until ctx ends.
func (v *Vault) Run(ctx context.Context) error {
	var remind lifecycle.Reminder
	for {
		v.mu.Lock()
		pause := retryLogin
		if v.token != "" {
			pause = v.life / 2
			if v.life == 0 {
				pause = mostRenew
			}
			pause = min(max(pause, leastRenew), mostRenew)
		}
		v.mu.Unlock()
		if err := lifecycle.Sleep(ctx, pause); err != nil {
			return err
		}
		err := v.renew(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		v.note(err)
		if err != nil && remind.Due(time.Now()) {
			v.log.Warn("login to Vault not renewed", slog.Any("error", err))
		}
	}
}

// renew gives the token a longer life, or gets another one when it cannot have that.
func (v *Vault) renew(ctx context.Context) error {
	v.mu.Lock()
	token, life, renewable := v.token, v.life, v.renewable
	v.mu.Unlock()
	if token != "" && life == 0 {
		return nil
	}
	if token != "" && renewable {
		a, err := v.call(ctx, "auth/token/renew-self", token, map[string]any{})
		if Away(err) {
			return err
		}
		// Near the end of its longest life a token is renewed for less.
		if err == nil && a.Auth != nil && time.Duration(a.Auth.LeaseDuration)*time.Second >= life {
			return nil
		}
	}
	_, err := v.login(ctx, token)
	return err
}
