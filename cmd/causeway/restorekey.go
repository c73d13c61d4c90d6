package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// storeKeyFlags say where a restore finds the node's store_key.
type storeKeyFlags struct{ ref, config string }

func (f *storeKeyFlags) bind(fs *flag.FlagSet) {
	fs.StringVar(&f.ref, "store-key", "",
		"`SECRET` the node's store_key, such as file:PATH; it decrypts the backup and encrypts the new store")
	fs.StringVar(&f.config, "config", "", "`FILE` configuration file of a core node, needed if --store-key refers to Vault")
}

// read returns nil if no key is named.
func (f *storeKeyFlags) read(ctx context.Context, fs *flag.FlagSet, std streams) (*keyring.Ring, error) {
	if !given(fs, "store-key") && f.config == "" {
		return nil, nil
	}
	if f.ref == "" {
		return nil, usagef("restore: --store-key must name the key")
	}
	cfg := core.DefaultConfig()
	if f.config != "" {
		if err := loadConfig(f.config, &cfg); err != nil {
			return nil, usageError{err}
		}
	}
	ref := secret.Ref{Key: "--store-key", From: f.ref}
	if err := errors.Join(cfg.Vault.Validate(), secret.Check(cfg.Vault.Address != "", ref)); err != nil {
		return nil, usageError{err}
	}
	secrets, err := secret.Open(cfg.Vault, cfg.Data, slog.New(slog.NewTextHandler(std.err, nil)))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, administerTimeout)
	defer cancel()
	text, err := secrets.Read(ctx, ref)
	if err != nil {
		return nil, err
	}
	ring, err := keyring.Parse(text)
	if err != nil {
		return nil, usageError{fmt.Errorf("%s: %w", ref.Key, err)}
	}
	return ring, nil
}
