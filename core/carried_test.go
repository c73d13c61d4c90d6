package core

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol"
)

// TestAuditNamesCarrier sends frames as till-7, to the stream and to be packed. Only frames of other nodes that the
// relay passes on get a line.
func TestAuditNamesCarrier(t *testing.T) {
	t.Parallel()
	data, log := filepath.Join(t.TempDir(), "core"), filepath.Join(t.TempDir(), "audit")
	if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	f, _ := startCore(t, data, porttest.Address(t), func(c *Config) { c.Audit = log })
	_, till := f.join(t, "till-7")
	nc, err := dial(f.addr, till.ToCore())
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	send := func(feed protocol.Feed, subject string) {
		frame := protocol.NewFrame(feed, protocol.Head{}, [][]byte{{1}, {2}})
		m := nats.NewMsg(trust.ViaSubject("core-1", "till-7", subject))
		m.Header.Set(trust.HeaderID, protocol.MsgID(&frame, 1))
		if m.Data, err = protocol.AppendMessage(nil, protocol.Upload{Frame: frame}); err != nil {
			t.Fatal(err)
		}
		if err := nc.PublishMsg(m); err != nil {
			t.Fatal(err)
		}
	}
	for _, feed := range []protocol.Feed{
		{Space: "store-42", Origin: "till-7~a"}, {Space: "customers-eu", Origin: "till-8~a"}, {Space: "store-42", Origin: "till-8~a"},
	} {
		send(feed, protocol.OpSubject(feed, f.cfg.Partitions))
		feed.Origin += "b"
		send(feed, protocol.PackSubject("core-1"))
	}
	var got []string
	await(t, "the audit log has two lines", func() bool { got = carriedLines(t, log); return len(got) >= 2 })
	if want := []string{"till-7 store-42 {till-8~a 1 2}", "till-7 store-42 {till-8~ab 1 2}"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func carriedLines(t *testing.T, log string) (lines []string) {
	t.Helper()
	text, err := os.ReadFile(log)
	if err != nil {
		t.Fatal(err)
	}
	for one := range bytes.Lines(text[:bytes.LastIndexByte(text, '\n')+1]) {
		var l audit.Line
		if err := json.Unmarshal(one, &l); err != nil {
			t.Fatal(err)
		}
		if l.Kind == audit.KindCarried {
			lines = append(lines, fmt.Sprintf("%s %s %v", l.From, l.Space, *l.Ops))
		}
	}
	return lines
}

// TestErasuresAreCountedByEdge erases by label, where each session counts and the request itself does not.
func TestErasuresAreCountedByEdge(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	data, _ := f.join(t, "till-7")
	e, _ := startEdge(t, data, "till-7")
	at, err := client.New("http://" + e.Addr())
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{"a", "b", "c"} {
		if _, err := at.Session("store-42", id).Open(t.Context(), client.Opening{Labels: map[string]string{"user": "ann"}}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := at.EraseLabel(t.Context(), "store-42", "user=ann"); err != nil {
		t.Fatal(err)
	}
	await(t, "the core has counted three sessions", func() bool { return f.erasers.counts()["till-7"] == 3 })
}

func TestErasersAreBounded(t *testing.T) {
	t.Parallel()
	var e erasers
	for i := range maxErasers + 10 {
		e.add(fmt.Sprint("till-", i), 1)
	}
	e.add("till-0", 1)
	if got := e.counts(); len(got) != maxErasers+1 || got[otherErasers] != 10 || got["till-0"] != 2 {
		t.Errorf("%d counts, %d for the others, %d for till-0", len(got), got[otherErasers], got["till-0"])
	}
}
