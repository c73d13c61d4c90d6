package link

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// TestJoinOutlastsAnElection: a core node that cannot decide yet is asked again, and its decision counts.
func TestJoinOutlastsAnElection(t *testing.T) {
	t.Parallel()
	core := startSecureNATS(t)
	nc, err := nats.Connect(core.addr, nats.Secure(core.client), nats.TLSHandshakeFirst(), nats.Timeout(linkPatience))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	code := "unavailable"
	_, err = nc.Subscribe(trust.JoinSubject("core-1", "*"), func(m *nats.Msg) {
		answer, err := json.Marshal(trust.JoinTold{Code: code})
		if err = errors.Join(err, m.Respond(answer)); err != nil {
			t.Error(err)
		}
		code = trust.JoinCode(trust.ErrExpired)
	})
	if err = errors.Join(err, nc.Flush()); err != nil {
		t.Fatal(err)
	}
	i := trust.Invitation{Cores: []string{core.addr}}
	i.Of(trust.Fingerprint(core.root))
	line, err := i.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Join(t.Context(), t.TempDir(), line, ""); !errors.Is(err, trust.ErrExpired) {
		t.Errorf("Join = %v, want the second answer", err)
	}
}
