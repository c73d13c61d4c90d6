package main

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// loadConfig reads a node's configuration file. A key or certificate with a relative path is looked for in the
// working directory, and then beside that file.
func loadConfig[T any](file string, cfg *T) error {
	if err := config.Load(file, cfg); err != nil {
		return err
	}
	for _, setting := range inputSettings(cfg) {
		path, isFile := secret.Ref{From: *setting}.File()
		if !isFile || filepath.IsAbs(path) {
			continue
		}
		if _, err := os.Lstat(path); err == nil {
			continue
		}
		// A path that leads nowhere stays as it is: it may be the secret itself, which no error must show.
		beside := filepath.Join(filepath.Dir(file), path)
		if _, err := os.Lstat(beside); err == nil {
			*setting = strings.TrimSuffix(*setting, path) + beside
		}
	}
	return nil
}

// inputSettings returns the settings that can name a file which the node reads.
func inputSettings(cfg any) []*string {
	switch c := cfg.(type) {
	case *edge.Config:
		return append(accessInputs(&c.TLS, c.Tokens, c.Models), &c.GossipKey, &c.Privacy.StoreKey)
	case *core.Config:
		return append(accessInputs(&c.TLS, c.Tokens, c.Models), &c.GossipKey, &c.Privacy.StoreKey,
			&c.RootKey, &c.Vault.SecretID, &c.Vault.CA)
	}
	return nil
}

func accessInputs(tls *front.TLSConfig, tokens authn.Config, models modelserver.Config) []*string {
	settings := []*string{&tls.Certificate, &tls.Key}
	for i := range tokens.Issuers {
		settings = append(settings, &tokens.Issuers[i].Keys)
	}
	for _, servers := range models {
		for i := range servers {
			settings = append(settings, &servers[i].Key)
		}
	}
	return settings
}
