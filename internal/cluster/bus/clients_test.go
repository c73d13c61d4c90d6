package bus

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
)

// nameGate lets in the client of one name, to the subject of that name.
type nameGate string

func (g nameGate) Admit(c Client) *Permissions {
	if c.Name != string(g) {
		return nil
	}
	return &Permissions{Publish: []string{c.Name}}
}

// A reload neither refuses nor admits a client that has not introduced itself yet, and leaves permissions as they are.
func TestReloadDoesNotJudgeClients(t *testing.T) {
	t.Parallel()
	own, err := credentials.Found(t.TempDir(), "test", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	cfg := testConfig(t.TempDir())
	cfg.Credentials = own
	b := newBus(cfg)
	if err := b.Start(t.Context(), nameGate("till-7")); err != nil {
		t.Fatal(err)
	}
	runStarted(t, b)
	waitReady(t, b)
	const connect = "CONNECT {\"name\":%q,\"verbose\":false}\r\nPING\r\n"
	type step struct{ send, want string }
	for _, steps := range [][]step{
		{{fmt.Sprintf(connect, "till-7"), "PONG"}, {"PUB other 0\r\n\r\n", "Permissions Violation"}},
		{{fmt.Sprintf(connect, "stranger"), "Authorization Violation"}},
		{{"PING\r\n", "Authorization Violation"}},
	} {
		conn, err := tls.Dial("tcp", b.Addr().String(), &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if err := conn.SetDeadline(time.Now().Add(patience)); err != nil {
			t.Fatal(err)
		}
		lines := bufio.NewScanner(conn)
		lines.Scan() // the server's greeting
		for _, s := range steps {
			if err := b.reload(nil); err != nil {
				t.Fatal(err)
			}
			if _, err := fmt.Fprint(conn, s.send); err != nil {
				t.Fatal(err)
			}
			for lines.Scan() && (lines.Text() == "PING" || strings.HasPrefix(lines.Text(), "INFO")) {
			}
			if !strings.Contains(lines.Text(), s.want) {
				t.Errorf("%q is answered with %q, %v; want %s", s.send, lines.Text(), lines.Err(), s.want)
			}
		}
	}
}

// A core node that starts connects to the system account while it loads the addresses that gossip finds.
func TestReloadKeepsSystemConnections(t *testing.T) {
	t.Parallel()
	b, _ := runBus(t, testConfig(t.TempDir()))
	waitReady(t, b)
	for range 200 {
		reloaded := make(chan error, 1)
		go func() { reloaded <- b.reload(nil) }()
		nc, err := b.ConnectSystem("tests", nats.NoReconnect())
		if err := errors.Join(err, <-reloaded, b.reload(nil)); err != nil {
			t.Fatal(err)
		}
		_, err = nc.Request(pingSubject, nil, patience)
		nc.Close()
		if err != nil {
			t.Fatalf("a request after a reload: %v", err)
		}
	}
}
