package reports

import (
	"crypto/x509"
	"maps"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// The core node was restored from a backup that is ten days old.
func TestEdgesForRollouts(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	started := time.Unix(1e9, 0)
	backup := started.Add(-10 * day)
	r := &Reports{started: started, lastStored: backup, awaited: map[string]time.Time{"forgotten": started.Add(-100 * day)}}
	known := Known{Unheard: []string{"asleep"}, Edges: []service.EdgeStatus{
		{Node: "attached", Core: "core-1", Heard: started}, {Node: "asleep", Heard: backup}, {Node: "closed", Heard: backup.Add(-8 * day)},
		{Node: "retired", Heard: backup}, {Node: "revoked", Heard: backup}, {Node: "plain", Heard: backup}}}
	for _, name := range []string{"attached", "asleep", "closed", "retired", "revoked", "unreported", "forgotten", "stranger", "just-joined"} {
		m := trust.Node{Name: name, Role: peers.Edge, Spaces: []trust.Grant{{Space: "fleet"}},
			Certificate: &x509.Certificate{NotBefore: backup}, Retired: name == "retired", Revoked: name == "revoked"}
		switch name {
		case "stranger":
			m.Spaces = nil
		case "just-joined":
			m.Certificate.NotBefore = started.Add(time.Minute)
		}
		known.Members = append(known.Members, m)
	}
	for after, want := range map[time.Duration]map[string]string{
		time.Hour: {"attached": "here", "asleep": "presumed", "closed": "gone", "plain": "away", "unreported": "presumed", "forgotten": "gone", "stranger": "away"},
		7 * day:   {"attached": "here", "asleep": "gone", "closed": "gone", "plain": "gone", "unreported": "gone", "forgotten": "gone", "stranger": "gone"},
	} {
		got := map[string]string{}
		for _, e := range r.ForRollouts(known, started.Add(after)) {
			switch {
			case e.Here:
				got[e.Node] = "here"
			case e.Gone:
				got[e.Node] = "gone"
			case e.MayUse != nil && e.MayUse("fleet"):
				got[e.Node] = "presumed"
			default:
				got[e.Node] = "away"
			}
		}
		if !maps.Equal(got, want) {
			t.Errorf("%v after the start: %v, want %v", after, got, want)
		}
	}
}
