package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// devTokenLife is how long the token holds that causeway dev --secure prints.
const devTokenLife = 24 * time.Hour

// found founds the cluster at the first core node, and has all others join. What is there stays.
func (o devOptions) found() error {
	cores := o.allCores()
	first := cores[0]
	_, err := credentials.Found(o.dir(first.name), "dev", first.name, credentials.Settings{Begins: first.region})
	if err != nil && !errors.Is(err, credentials.ErrHas) {
		return err
	}
	if o.regions > 1 {
		if err := o.placeEverywhere(first); err != nil {
			return fmt.Errorf("place the spaces in both regions: %w", err)
		}
	}
	for _, c := range cores[1:] {
		if err := o.enroll(first, trust.Identity{Role: peers.Core, Name: c.name, Region: c.region}); err != nil {
			return err
		}
	}
	every := []trust.Grant{{Space: trust.Every, Write: true}}
	for i := range o.edges {
		who := trust.Identity{Role: peers.Edge, Name: fmt.Sprintf("edge-%d", i+1), Spaces: every}
		if err := o.enroll(o.coresIn(o.regionOf(i))[0], who); err != nil {
			return err
		}
	}
	return nil
}

// issueToken gives a token that allows everything, and keeps it in a file for other commands.
func (o devOptions) issueToken() (string, error) {
	own, err := credentials.Load(o.dir(o.allCores()[0].name))
	if err != nil {
		return "", err
	}
	now := time.Now().Truncate(time.Second)
	text, err := token.Sign(&token.Claims{ID: "dev-" + rand.Text(), Subject: "developer", Scope: token.Scope{Admin: true}, Actors: []string{"*"},
		Cluster: own.Who.Cluster, Issued: now, Expires: now.Add(devTokenLife)}, own.Issuer.Key, rand.Reader)
	if err == nil {
		err = disk.WriteFile(o.tokenFile(), []byte(text+"\n"))
	}
	return text, err
}

func (o devOptions) tokenFile() string { return filepath.Join(o.data, "token") }

func (o devOptions) enroll(at devCore, who trust.Identity) error {
	if err := credentials.Enroll(o.dir(at.name), o.dir(who.Name), who); err != nil {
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
