package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// devTokenLife is how long the token holds that causeway dev --secure prints.
const devTokenLife = 24 * time.Hour

// secure founds the cluster at the first core node, and has all others join. It gives a token
// that allows everything, and keeps it in a file for other commands. What is there stays.
func (o devOptions) secure() (string, error) {
	first := filepath.Join(o.data, "core-1")
	if _, err := credentials.Found(first, "dev", "core-1", credentials.Settings{}); err != nil && !errors.Is(err, credentials.ErrHas) {
		return "", err
	}
	for i := 2; i <= o.cores; i++ {
		if err := o.enroll(first, trust.Identity{Role: peers.Core, Name: fmt.Sprintf("core-%d", i)}); err != nil {
			return "", err
		}
	}
	every := []trust.Grant{{Space: trust.Every, Write: true}}
	for i := 1; i <= o.edges; i++ {
		if err := o.enroll(first, trust.Identity{Role: peers.Edge, Name: fmt.Sprintf("edge-%d", i), Spaces: every}); err != nil {
			return "", err
		}
	}
	own, err := credentials.Load(first)
	if err != nil {
		return "", err
	}
	now := time.Now().Truncate(time.Second)
	text, err := token.Sign(&token.Claims{ID: "dev-" + rand.Text(), Subject: "developer", Scope: token.Scope{Admin: true}, Actors: []string{"*"},
		Cluster: own.Who.Cluster, Issued: now, Expires: now.Add(devTokenLife)}, own.Issuer.Key, rand.Reader)
	if err == nil {
		err = os.WriteFile(o.tokenFile(), []byte(text+"\n"), 0o600)
	}
	return text, err
}

func (o devOptions) tokenFile() string { return filepath.Join(o.data, "token") }

func (o devOptions) enroll(first string, who trust.Identity) error {
	if err := credentials.Enroll(first, filepath.Join(o.data, who.Name), who); err != nil {
		return fmt.Errorf("%s joins: %w", who.Name, err)
	}
	return nil
}

// require says which clients need a token.
func (o devOptions) require(usual string) string {
	if o.safe {
		return "always"
	}
	return usual
}
