package gossip

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/memberlist"

	"github.com/causeway-sync/causeway/internal/auth/secret"
)

// keyring holds the keys of a file or another place, which may change.
type keyring struct {
	from    string
	secrets *secret.Reader
	ring    *memberlist.Keyring // nil: nothing is encrypted
}

func openKeys(ctx context.Context, from string, secrets *secret.Reader) (*keyring, error) {
	k := &keyring{from: from, secrets: secrets}
	if from == "" {
		return k, nil
	}
	keys, err := ReadKeys(ctx, from, secrets)
	if err != nil {
		return nil, err
	}
	k.ring, err = memberlist.NewKeyring(keys, keys[0])
	return k, err
}

// reload takes what the file says now.
func (k *keyring) reload(ctx context.Context) error {
	if k.ring == nil {
		return nil
	}
	keys, err := ReadKeys(ctx, k.from, k.secrets)
	if err != nil {
		return err
	}
	for _, key := range keys {
		if err := k.ring.AddKey(key); err != nil {
			return err
		}
	}
	if err := k.ring.UseKey(keys[0]); err != nil {
		return err
	}
	for _, old := range slices.Clone(k.ring.GetKeys()) { // RemoveKey shifts the slice that GetKeys returns
		if !slices.ContainsFunc(keys, func(key []byte) bool { return bytes.Equal(key, old) }) {
			err = errors.Join(err, k.ring.RemoveKey(old))
		}
	}
	return err
}

// KeyRef is the reference to the keys in a configuration.
func KeyRef(from string) secret.Ref { return secret.Ref{Key: "gossip_key", From: from, Open: true} }

// ReadKeys reads keys, one a line, each of 16, 24 or 32 bytes in base64, from a file or
// another place that secrets knows. The first one is used to send, all of them to read. Empty lines and
// those that begin with # are passed over. Errors never show a key.
func ReadKeys(ctx context.Context, from string, secrets *secret.Reader) ([][]byte, error) {
	text, err := secrets.Read(ctx, KeyRef(from))
	if err != nil {
		return nil, fmt.Errorf("gossip keys: %w", err)
	}
	var keys [][]byte
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		key, err := base64.StdEncoding.DecodeString(line)
		if err != nil || memberlist.ValidateKey(key) != nil {
			return nil, fmt.Errorf("gossip keys: %s:%d: want 16, 24 or 32 bytes in base64", from, i+1)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("gossip keys: %s: no key", from)
	}
	return keys, nil
}

// Check gives the errors that [Start] would give, without using the network. It reads only keys that are [secret.Ref.Checkable].
func Check(ctx context.Context, cfg Config) error {
	if !cfg.Enabled() {
		return nil
	}
	if KeyRef(cfg.KeyFile).Checkable() {
		if _, err := openKeys(ctx, cfg.KeyFile, cfg.Secrets); err != nil {
			return err
		}
	}
	return cfg.Told().Check()
}
