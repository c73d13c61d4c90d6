package e2etest

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/oldclear"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Clear clears the named session of the space default at an edge.
type Clear func(site *Site, name string)

// InBothWays runs a test in virtual time with clearings in place, and with clearings that an edge wrote before its upgrade.
func InBothWays(t *testing.T, edges int, test func(t *testing.T, c *Cluster, clearAt Clear)) {
	RunVirtual(t, "in place", func(t *testing.T) {
		test(t, NewCluster(t, edges), func(site *Site, name string) {
			Call(t, "POST", site.URL+Sessions+"/"+name+"/clear", nil, 200, nil)
		})
	})
	RunVirtual(t, "next session", func(t *testing.T) {
		c := NewCluster(t, edges)
		test(t, c, c.clearTheOldWay)
	})
}

// clearTheOldWay stops an edge, writes a clearing of [oldclear] into its store, and starts the edge again.
func (c *Cluster) clearTheOldWay(site *Site, name string) {
	c.t.Helper()
	site.Run.End(c.t)
	s, err := store.Open(store.DefaultOptions(site.Dir))
	if err != nil {
		c.t.Fatal(err)
	}
	err = s.Prepare(func(tx session.Tx) error {
		origin, err := tx.Get(replica.OriginKey)
		if err != nil {
			return err
		}
		rep, err := replica.Open(tx, vclock.Origin(origin))
		if err != nil {
			return err
		}
		cmd := session.Command{Space: "default", Session: name, ByName: true, Do: session.ClearSession{}}
		_, err = rep.WriteWith(oldclear.Run, tx, replica.Now{Wall: uint64(time.Now().UnixMilli())}, cmd)
		return err
	})
	if err := errors.Join(err, s.Close()); err != nil {
		c.t.Fatalf("clear %s at %s: %v", name, site.Name, err)
	}
	c.StartSite(site)
}
