package compaction

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// Config has the keys about what stays readable on a node's disk. Edges and core nodes share them.
type Config struct {
	// EraseWithin is the deadline for removing the bytes of an erased session. Zero stands for the default.
	EraseWithin config.Duration `yaml:"erase_within" help:"time within which erased data is removed from this node's disk"`
	// StoreKey refers to the secret with which the node encrypts its data. Empty: no encryption.
	StoreKey string `yaml:"store_key" arg:"SECRET" help:"key that encrypts stored data; no encryption if not set"`
}

// DefaultConfig returns the defaults.
func DefaultConfig() Config { return Config{EraseWithin: config.Duration(time.Hour)} }

// Within returns the deadline.
func (c Config) Within() time.Duration {
	return time.Duration(cmp.Or(c.EraseWithin, DefaultConfig().EraseWithin))
}

// KeyRef is the reference to the keys.
func (c Config) KeyRef() secret.Ref { return secret.Ref{Key: "store_key", From: c.StoreKey} }

// Validate reports everything that is wrong. vault says whether the node has a Vault.
func (c Config) Validate(vault bool) error {
	return errors.Join(config.CheckRange("erase_within", c.Within(), 10*time.Second, 30*24*time.Hour), secret.Check(vault, c.KeyRef()))
}

// Keys reads the keys, and checks that they open the store in dir. It returns nil for a node without encryption.
func (c Config) Keys(ctx context.Context, secrets *secret.Reader, dir string) (keys *keyring.Ring, err error) {
	if c.StoreKey != "" {
		text, err := secrets.Read(ctx, c.KeyRef())
		if err != nil {
			return nil, err
		}
		if keys, err = keyring.Parse(text); err != nil {
			return nil, fmt.Errorf("%w: %w", store.ErrKey, err)
		}
	}
	if err := store.CheckKeys(dir, keys); errors.Is(err, store.ErrKey) || errors.Is(err, store.ErrFormat) { // opening the store explains other errors better
		return nil, err
	}
	return keys, nil
}
