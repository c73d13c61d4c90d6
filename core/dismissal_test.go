package core

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// TestRevokedEdgeTakesNoWrites: it refuses them also after a restart without the core, keeps what it has not sent, and
// sends that when it has joined again.
func TestRevokedEdgeTakesNoWrites(t *testing.T) {
	t.Parallel()
	ctx, f := t.Context(), startFounded(t)
	data, _ := f.join(t, "till-7")
	start := func(cores ...string) (*client.Session, func()) {
		e, stop := startEdge(t, data, "till-7", cores...)
		c, err := client.New("http://" + e.Addr())
		if err != nil {
			t.Fatal(err)
		}
		c.Tries = 1
		return c.Session("store-42", "s"), stop
	}
	nowhere := "nats://" + f.Addr() // the API, where no core node answers
	s, stop := start(nowhere)
	if _, err := s.Open(ctx, client.Opening{}); err != nil {
		t.Fatal(err)
	}
	stop()
	if _, err := link.Administer(ctx, f.data, trust.AdminAsk{Revoke: "till-7"}); err != nil {
		t.Fatal(err)
	}
	taken := 0
	refuses := func() bool {
		_, err := s.Append(ctx, client.Draft{Role: "user", Text: "hello"})
		if err == nil {
			taken++
			return false
		}
		if p, ok := errors.AsType[*client.Problem](err); !ok || p.Code != "node_revoked" || p.Status != 403 {
			t.Fatal(err)
		}
		return true
	}
	s, stop = start()
	await(t, "the edge refuses writes", refuses)
	stop()
	if s, stop = start(nowhere); !refuses() {
		t.Error("after a restart the edge takes writes")
	}
	if _, err := s.PutFile(ctx, strings.NewReader("photo")); !client.IsCode(err, "node_revoked") {
		t.Errorf("upload: %v", err)
	}
	if m, err := s.Tail(ctx, 1000); err != nil || len(m) != min(taken, 1000) {
		t.Errorf("the edge shows %d of %d messages, %v", len(m), taken, err)
	}
	stop()
	if _, err := link.Join(ctx, data, f.invite(t, trust.Invited{Node: "till-7", Spaces: tillSpaces}), ""); err != nil {
		t.Fatal(err)
	}
	if s, _ = start(); refuses() {
		t.Fatal("the edge has joined again, and refuses writes")
	}
	atCore, err := client.New("http://" + f.Addr())
	if err != nil {
		t.Fatal(err)
	}
	await(t, "the core has all messages", func() bool {
		m, err := atCore.Session("store-42", "s").Tail(ctx, 1000)
		return err == nil && len(m) == min(taken, 1000)
	})
}

// TestDismissalQuestion: a member is not dismissed, and the connection for the question is good for nothing else.
func TestDismissalQuestion(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	_, till := f.join(t, "till-7")
	id := trust.DismissalID(till.Certificate())
	answer, err := link.Ask(t.Context(), link.Question{Addr: f.addr, TLS: till.ToCore(), Token: trust.DismissalToken,
		Inbox: trust.DismissalInbox(id), Subject: func(core string) string { return trust.DismissalSubject(core, id) }})
	if err != nil || string(answer) != "{}" {
		t.Errorf("answer to a member: %s, %v", answer, err)
	}
	if _, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Revoke: "till-7"}); err != nil {
		t.Fatal(err)
	}
	nc, err := dial(f.addr, till.ToCore(), nats.Token(trust.DismissalToken), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	if _, err := nc.SubscribeSync(trust.NewsSubject); err != nil {
		t.Fatal(err)
	}
	await(t, "the subscription is refused", func() bool { return errors.Is(nc.LastError(), nats.ErrPermissionViolation) })
}

func TestCommandsAreAudited(t *testing.T) {
	t.Parallel()
	data, file := filepath.Join(t.TempDir(), "core"), filepath.Join(t.TempDir(), "audit")
	if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	f, _ := startCore(t, data, porttest.Address(t), func(c *Config) { c.Audit = file })
	f.join(t, "till-7")
	grant := &trust.Granting{Node: "till-7", Spaces: []trust.Grant{{Space: "store-43", Write: true}}}
	for _, ask := range []trust.AdminAsk{{Grant: grant}, {Retire: "till-7"}, {Revoke: "till-7"}, {Secure: true}, {Revoke: "nobody"}} {
		ask.By = "olga"
		if _, err := link.Administer(t.Context(), data, ask); (err != nil) != (ask.Revoke == "nobody") {
			t.Fatalf("%+v: %v", ask, err)
		}
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for one := range bytes.Lines(text) {
		l := audit.Line{Target: &audit.Target{}}
		if err := json.Unmarshal(one, &l); err != nil {
			t.Fatal(err)
		}
		got = append(got, strings.Join(strings.Fields(strings.Join([]string{l.By, l.Call, l.Target.Name, l.Target.Spaces, l.Answer}, " ")), " "))
	}
	want := []string{"invite-node till-7 customers-eu:read,store-42 ok", "till-7 join-node till-7 customers-eu:read,store-42 ok",
		"olga grant-node till-7 store-43 ok", "olga retire-node till-7 ok", "olga revoke-node till-7 ok", "olga secure-cluster ok",
		"olga revoke-node nobody node_not_found"}
	if !slices.Equal(got, want) {
		t.Errorf("the audit file has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
