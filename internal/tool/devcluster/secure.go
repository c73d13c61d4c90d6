package devcluster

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

// tokenLifetime is how long the token of a secure cluster is valid.
const tokenLifetime = 24 * time.Hour

// foundCluster founds the cluster at the first core node, and enrolls all other nodes. Existing credentials stay.
func (o Options) foundCluster() error {
	cores := o.allCores()
	first := cores[0]
	_, err := credentials.Found(o.dir(first.name), "dev", first.name, credentials.Settings{Begins: first.region})
	if err != nil && !errors.Is(err, credentials.ErrHas) {
		return err
	}
	if o.Regions > 1 {
		if err := o.placeSpacesInAllRegions(first); err != nil {
			return fmt.Errorf("place the spaces in both regions: %w", err)
		}
	}
	for _, c := range cores[1:] {
		if err := o.enroll(first, trust.Identity{Role: peers.Core, Name: c.name, Region: c.region}); err != nil {
			return err
		}
	}
	every := []trust.Grant{{Space: trust.Every, Write: true}}
	for i := range o.Edges {
		who := trust.Identity{Role: peers.Edge, Name: fmt.Sprintf("edge-%d", i+1), Spaces: every}
		if err := o.enroll(o.coresIn(o.regionOf(i))[0], who); err != nil {
			return err
		}
	}
	return nil
}

// issueToken returns a token that allows everything, and saves it in a file for other commands.
func (o Options) issueToken() (string, error) {
	own, err := credentials.Load(o.dir(o.allCores()[0].name))
	if err != nil {
		return "", err
	}
	now := time.Now().Truncate(time.Second)
	text, err := token.Sign(&token.Claims{ID: "dev-" + rand.Text(), Subject: "developer", Scope: token.Scope{Admin: true}, Actors: []string{"*"},
		Cluster: own.Who.Cluster, Issued: now, Expires: now.Add(tokenLifetime)}, own.Issuer.Key, rand.Reader)
	if err == nil {
		err = disk.WriteFile(o.tokenFile(), []byte(text+"\n"))
	}
	return text, err
}

func (o Options) tokenFile() string { return filepath.Join(o.Data, "token") }

func (o Options) enroll(issuer coreSpec, who trust.Identity) error {
	if err := credentials.Enroll(o.dir(issuer.name), o.dir(who.Name), who); err != nil {
		return fmt.Errorf("%s joins: %w", who.Name, err)
	}
	return nil
}

// tokenRequirement returns the setting that says which clients need a token.
func (o Options) tokenRequirement(standard string) string {
	if o.Secure {
		return "always"
	}
	return standard
}
