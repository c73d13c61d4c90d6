package core

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// founded is a core node of a cluster with identities, that runs.
type founded struct {
	*Core
	data string
	addr string
}

func startFounded(t *testing.T) *founded {
	t.Helper()
	data := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	f, _ := startCore(t, data, porttest.Address(t))
	return f
}

// startCore runs a core node of one on a data directory until stop is called.
func startCore(t *testing.T, data, addr string, change ...func(*Config)) (f *founded, stop func()) {
	t.Helper()
	cfg := DefaultConfig()
	cfg.Data, cfg.API, cfg.NATS, cfg.Reserve = data, "127.0.0.1:0", addr, 0
	for _, c := range change {
		c(&cfg)
	}
	c, err := Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node))
	if err != nil {
		t.Fatal(err)
	}
	stop = nodetest.Run(t, c.Run)
	await(t, "the core node is ready", func() bool { return c.admits("") })
	if credentials.Exist(data) {
		await(t, "it can be administered", func() bool { _, err := credentials.AddressOf(data); return err == nil })
	}
	return &founded{Core: c, data: data, addr: strings.TrimPrefix(c.NATS(), "nats://")}, stop
}

var await = nodetest.Await

// invite asks as an administrator.
func (f *founded) invite(t *testing.T, i trust.Invited) string {
	t.Helper()
	if i.Role == "" {
		i.Role, i.Uses = peers.Edge, max(i.Uses, 1)
	}
	if i.Until.IsZero() {
		i.Until = time.Now().Add(time.Hour)
	}
	told, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Invite: &i})
	if err != nil {
		t.Fatal(err)
	}
	return told.Invitations[0]
}

var tillSpaces = []trust.Grant{{Space: "customers-eu"}, {Space: "store-42", Write: true}}

func (f *founded) join(t *testing.T, name string) (data string, own *credentials.Set) {
	t.Helper()
	data = filepath.Join(t.TempDir(), name)
	own, err := link.Join(t.Context(), data, f.invite(t, trust.Invited{Node: name, Spaces: tillSpaces}), "")
	if err != nil {
		t.Fatal(err)
	}
	return data, own
}

func dial(addr string, secure *tls.Config, more ...nats.Option) (*nats.Conn, error) {
	opts := append([]nats.Option{nats.NoReconnect(), nats.Timeout(10 * time.Second)}, more...)
	if secure != nil {
		opts = append(opts, nats.Secure(secure), nats.TLSHandshakeFirst())
	}
	return nats.Connect("nats://"+addr, opts...)
}

func TestNobodyElseGetsIn(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	strange, err := credentials.Found(t.TempDir(), "acme", "core-1", credentials.Settings{})
	if err != nil {
		t.Fatal(err)
	}
	_, till := f.join(t, "till-7")
	anybody := &tls.Config{InsecureSkipVerify: true}
	old := till.ToCore()
	old.MaxVersion, old.MinVersion = tls.VersionTLS12, tls.VersionTLS12
	posing := strange.ToCore()
	posing.VerifyConnection = nil
	for name, c := range map[string]struct {
		secure *tls.Config
		more   []nats.Option
	}{
		"without TLS":                          {nil, []nats.Option{nats.Timeout(time.Second)}},
		"without a certificate":                {anybody, nil},
		"with a token that is no invitation's": {anybody, []nats.Option{nats.Token("0123")}},
		"of another root of the same name":     {posing, nil},
		"with TLS 1.2":                         {old, nil},
	} {
		if nc, err := dial(f.addr, c.secure, c.more...); err == nil {
			nc.Close()
			t.Errorf("who comes %s is let in", name)
		}
	}
	if nc, err := dial(f.addr, strange.ToCore()); !errors.Is(err, credentials.ErrImpostor) {
		nc.Close()
		t.Errorf("a node of another cluster speaks to this one: %v", err)
	}
	nc, err := dial(f.addr, till.ToCore())
	if err != nil {
		t.Fatalf("a node of the cluster is not let in: %v", err)
	}
	nc.Close()
}

// TestEdgeReachesItsOwn has an edge's connection try the subjects of others.
func TestEdgeReachesItsOwn(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	_, till := f.join(t, "till-7")
	refused := make(chan error, 16)
	nc, err := dial(f.addr, till.ToCore(), nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { refused <- err }))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	feed := protocol.OpSubject(protocol.Feed{Space: "store-42", Origin: "till-7~a"}, f.cfg.Partitions)
	for _, subject := range []string{feed, "$JS.API.STREAM.DELETE.CW_OPS_0", "$JS.API.STREAM.MSG.GET.CW_OPS_0", "cw.dlv.till-8", "cw.ask.core-1",
		"cw.time.till-7", "cw.trust.revoked.x", "cw.admin.core-1", trust.ViaSubject("core-1", "till-8", "cw.have"), "_INBOX.core-1.x"} {
		if err := nc.Publish(subject, nil); err != nil {
			t.Fatal(err)
		}
		if err := <-refused; !errors.Is(err, nats.ErrPermissionViolation) {
			t.Errorf("publish to %s: %v", subject, err)
		}
	}
	for _, subject := range []string{">", "cw.>", "cw.dlv.*", "cw.dlv.till-8", "_INBOX.>", "cw.sig.>", "cw.sig.*.store-43.*", "cw.op.>", "cw.trust.>"} {
		if _, err := nc.SubscribeSync(subject); err != nil {
			t.Fatal(err)
		}
		if err := <-refused; !errors.Is(err, nats.ErrPermissionViolation) {
			t.Errorf("subscribe to %s: %v", subject, err)
		}
	}
	// Through the core node too it does nothing in another's name, and has no answer sent elsewhere.
	dropped := func() uint64 {
		st, err := f.node.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return st.Dropped
	}
	before := dropped()
	m := nats.NewMsg(trust.ViaSubject("core-1", "till-7", feed))
	m.Reply = "cw.dlv.till-8"
	m.Header.Set(trust.HeaderID, "store-42/till-7~a/1")
	if err := nc.PublishMsg(m); err != nil {
		t.Fatal(err)
	}
	await(t, "the message is dropped and counted", func() bool { return dropped() == before+1 })
	if end, err := f.bus.End(t.Context(), protocol.Partition("store-42", f.cfg.Partitions)); err != nil || end != 0 {
		t.Errorf("the stream ends at %d, %v", end, err)
	}
}

func TestInvitation(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	line := f.invite(t, trust.Invited{Node: "till-7", Spaces: tillSpaces})
	late := f.invite(t, trust.Invited{Node: "till-8", Spaces: tillSpaces, Until: time.Now().Add(-time.Second)})
	many := f.invite(t, trust.Invited{Node: "desk-*", Spaces: tillSpaces, Uses: 2})
	other := startFounded(t)
	foreign, err := trust.DecodeInvitation(line)
	if err != nil {
		t.Fatal(err)
	}
	foreign.Cores = []string{other.addr}
	elsewhere, err := foreign.Encode()
	if err != nil {
		t.Fatal(err)
	}
	lost := t.TempDir() // of a node whose first answer is lost
	i, err := trust.DecodeInvitation(line)
	if err != nil {
		t.Fatal(err)
	}
	j, err := credentials.NewJoining(lost, i)
	if err != nil {
		t.Fatal(err)
	}
	ask, err := j.Ask("")
	if err != nil {
		t.Fatal(err)
	}
	first := f.askToJoin(t, i.IDText(), ask)
	typo := "x"
	if line[30] == 'x' {
		typo = "y"
	}
	for _, c := range []struct {
		name, data, line, node string
		want                   error
	}{
		{"at a core node of another root", t.TempDir(), elsewhere, "", credentials.ErrImpostor},
		{"mistyped", t.TempDir(), line[:30] + typo + line[31:], "", trust.ErrMistyped},
		{"something else", t.TempDir(), "hello", "", trust.ErrNoInvitation},
		{"by another key", t.TempDir(), line, "", trust.ErrUsed},
		{"again by the same key", lost, line, "", nil},
		{"by a node that is a member", lost, line, "", credentials.ErrHas},
		{"after its time", t.TempDir(), late, "", trust.ErrExpired},
		{"for several, without a name", t.TempDir(), many, "", trust.ErrName},
		{"for several, under the name of another node", t.TempDir(), many, "till-7", trust.ErrName},
		{"for several", t.TempDir(), many, "desk-1", nil},
		{"for several, the same name", t.TempDir(), many, "desk-1", trust.ErrName},
		{"for several, another one", t.TempDir(), many, "desk-2", nil},
		{"for several, one too many", t.TempDir(), many, "desk-3", trust.ErrUsed},
	} {
		own, err := link.Join(t.Context(), c.data, c.line, c.node)
		if !errors.Is(err, c.want) || c.want == nil && err != nil {
			t.Errorf("invitation %s: got %v, want %v", c.name, err, c.want)
		}
		if c.data == lost && c.want == nil && string(own.Chain[0].Raw) != string(first.Certificate) {
			t.Error("the second answer has another certificate than the first")
		}
	}
	// A node that was killed before it could say that it has joined is asked to join again.
	key := filepath.Join(lost, "joining.key")
	if err := os.WriteFile(key, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if own, err := link.Join(t.Context(), lost, line, ""); err != nil || own.Who.Name != "till-7" {
		t.Errorf("join again after a crash: %v", err)
	}
	if _, err := os.Stat(key); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the key for joining is left: %v", err)
	}
	st, err := f.node.Status(t.Context())
	if err != nil || len(st.Degraded) != 1 || st.Degraded[0].Name != "invitation_reused" {
		t.Errorf("the operator is told: %+v, %v", st.Degraded, err)
	}
}

// startEdge runs an edge on a data directory; without credentials there it has the address of
// a core node.
func startEdge(t *testing.T, data, name string, cores ...string) (e *edge.Edge, stop func()) {
	t.Helper()
	cfg := edge.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.Reserve = name, data, "127.0.0.1:0", 0
	if len(cores) > 0 {
		cfg.Core = cores
	}
	e, err := edge.Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node))
	if err != nil {
		t.Fatal(err)
	}
	return e, nodetest.Run(t, e.Run)
}

func TestRevoke(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	data, till := f.join(t, "till-7")
	_, other := f.join(t, "till-8")
	cut := make(chan struct{})
	nc, err := dial(f.addr, till.ToCore(), nats.ClosedHandler(func(*nats.Conn) { close(cut) }))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	stays, err := dial(f.addr, other.ToCore())
	if err != nil {
		t.Fatal(err)
	}
	defer stays.Close()
	began := time.Now()
	if _, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Revoke: "till-7"}); err != nil {
		t.Fatal(err)
	}
	select {
	case <-cut:
		t.Logf("cut after %v", time.Since(began))
	case <-time.After(time.Minute):
		t.Fatal("the node is still connected")
	}
	if nc, err := dial(f.addr, till.ToCore()); err == nil {
		nc.Close()
		t.Error("the node comes back")
	}
	if err := stays.Flush(); err != nil {
		t.Errorf("another node was cut: %v", err)
	}
	if _, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Revoke: "nobody"}); err == nil || !strings.Contains(err.Error(), "no such node") {
		t.Errorf("revoke nobody: %v", err)
	}
	// Invited again it comes back under a new key, and the old one stays out.
	if _, err := link.Join(t.Context(), data, f.invite(t, trust.Invited{Node: "till-9", Spaces: tillSpaces}), ""); !errors.Is(err, trust.ErrName) {
		t.Errorf("join again as another node: %v", err)
	}
	again, err := link.Join(t.Context(), data, f.invite(t, trust.Invited{Node: "till-7", Spaces: tillSpaces}), "")
	if err != nil {
		t.Fatal(err)
	}
	back, err := dial(f.addr, again.ToCore())
	if err != nil {
		t.Fatal(err)
	}
	back.Close()
	if nc, err := dial(f.addr, till.ToCore()); err == nil {
		nc.Close()
		t.Error("the old key comes back")
	}
}

// TestReplacedDeviceKeepsTrying: a device that is refused has no effect on the device that has its name now.
func TestReplacedDeviceKeepsTrying(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	_, lost := f.join(t, "till-7")
	if _, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Revoke: "till-7"}); err != nil {
		t.Fatal(err)
	}
	_, replacement := f.join(t, "till-7")
	nc, err := dial(f.addr, replacement.ToCore(), nats.CustomInboxPrefix(trust.Inbox("till-7")))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	if old, err := dial(f.addr, lost.ToCore()); err == nil {
		old.Close()
		t.Fatal("the lost device is let in")
	}
	if v, ok := f.gate.Node("till-7"); !ok || !v.Certificate.Equal(replacement.Certificate()) {
		t.Error("the messages of the replacement are not checked against its own certificate")
	}
	f.join(t, "till-8") // any new record has the gate check its connections
	f.gate.RecordsMoved()
	if _, err := nc.Request(trust.ViaSubject("core-1", "till-7", trust.NewsSubject), []byte("{}"), 20*time.Second); err != nil {
		t.Errorf("the replacement gets no answer: %v", err)
	}
}

// TestInvitationAtTheWrongEdge: the mistake neither locks the invited node out nor spends its invitation.
func TestInvitationAtTheWrongEdge(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	wrong, _ := f.join(t, "till-7")
	right, invited := f.join(t, "till-8")
	invitation := f.invite(t, trust.Invited{Node: "till-8", Spaces: tillSpaces})
	for _, name := range []string{"", "till-7", "till-8"} {
		if _, err := link.Join(t.Context(), wrong, invitation, name); !errors.Is(err, trust.ErrName) || !strings.Contains(err.Error(), "directory of till-7") {
			t.Errorf("join with the name %q: %v", name, err)
		}
	}
	nc, err := dial(f.addr, invited.ToCore())
	if err != nil {
		t.Fatalf("the invited node is locked out: %v", err)
	}
	nc.Close()
	if _, err := link.Join(t.Context(), right, invitation, ""); err != nil {
		t.Errorf("the invited node cannot join: %v", err)
	}
}

// askToJoin puts the question of a new node to the core node, as [link.Join] does, but does not keep the answer.
func (f *founded) askToJoin(t *testing.T, id string, ask trust.JoinAsk) (told trust.JoinTold) {
	t.Helper()
	question, err := json.Marshal(ask)
	if err != nil {
		t.Fatal(err)
	}
	answer, err := f.bus.Request(t.Context(), trust.JoinSubject(f.cfg.Node, id), question)
	if err == nil {
		err = json.Unmarshal(answer, &told)
	}
	if err != nil || told.Code != "" {
		t.Fatalf("join: %+v, %v", told, err)
	}
	return told
}

// TestJoinedEdgeSyncs has two edges and their core node bring a session to all of them.
func TestJoinedEdgeSyncs(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	var clients []*client.Client
	for _, name := range []string{"till-7", "till-8"} {
		data, _ := f.join(t, name)
		e, _ := startEdge(t, data, name)
		c, err := client.New("http://" + e.Addr())
		if err != nil {
			t.Fatal(err)
		}
		clients = append(clients, c)
	}
	ctx := t.Context()
	one, two := clients[0].Session("store-42", "s"), clients[1].Session("store-42", "s")
	if _, err := one.Open(ctx, client.Opening{}); err != nil {
		t.Fatal(err)
	}
	if _, err := one.Append(ctx, client.Draft{Role: "user", Text: "Is my parcel here?"}); err != nil {
		t.Fatal(err)
	}
	await(t, "the other edge has it", func() bool { m, err := two.Tail(ctx, 9); return err == nil && len(m) == 1 })
	atCore, err := client.New("http://" + f.Addr())
	if err != nil {
		t.Fatal(err)
	}
	for _, space := range []string{"customers-eu", "store-43"} {
		if _, err := atCore.Session(space, "s").Open(ctx, client.Opening{}); err != nil {
			t.Fatal(err)
		}
	}
	await(t, "what it only reads comes too", func() bool { _, err := clients[0].Session("customers-eu", "s").Document(ctx); return err == nil })
	for space, code := range map[string]string{"customers-eu": "space_not_allowed", "default": "space_not_allowed", "store-43": "space_not_allowed"} {
		s := clients[0].Session(space, "s")
		_, err := s.Open(ctx, client.Opening{})
		if p, ok := errors.AsType[*client.Problem](err); !ok || p.Code != code {
			t.Errorf("write into %s: %v", space, err)
		}
		if space == "customers-eu" {
			continue
		}
		_, err = s.Document(ctx) // a guest, which would have the space brought here
		if p, ok := errors.AsType[*client.Problem](err); !ok || p.Code != code {
			t.Errorf("read of %s: %v", space, err)
		}
	}
}

// TestMoveOver has a cluster with data take identities, while its edges go on.
func TestMoveOver(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	coreData := filepath.Join(t.TempDir(), "core")
	f, stop := startCore(t, coreData, porttest.Address(t)) // it starts again there
	at := f.NATS()
	data := map[string]string{"till-7": filepath.Join(t.TempDir(), "till-7"), "till-8": filepath.Join(t.TempDir(), "till-8")}
	stops, sessions := make(map[string]func()), make(map[string]*client.Session)
	start := func(name string) {
		e, stop := startEdge(t, data[name], name, at)
		c, err := client.New("http://" + e.Addr())
		if err != nil {
			t.Fatal(err)
		}
		stops[name], sessions[name] = stop, c.Session("default", "s")
	}
	said := 0
	say := func(from, to string) {
		t.Helper()
		if _, err := sessions[from].Append(ctx, client.Draft{Role: "user", Text: "hello"}); err != nil {
			t.Fatal(err)
		}
		said++
		await(t, to+" hears "+from, func() bool { m, err := sessions[to].Tail(ctx, 99); return err == nil && len(m) == said })
	}
	start("till-7")
	start("till-8")
	if _, err := sessions["till-7"].Open(ctx, client.Opening{}); err != nil {
		t.Fatal(err)
	}
	say("till-7", "till-8")

	stop()
	if _, err := credentials.Found(coreData, "acme", "core-1", credentials.Settings{Plain: true}); err != nil {
		t.Fatal(err)
	}
	f, _ = startCore(t, coreData, strings.TrimPrefix(at, "nats://"))
	say("till-7", "till-8") // both as they were
	file, err := sessions["till-7"].PutFile(ctx, strings.NewReader("a receipt"))
	if err != nil {
		t.Fatal(err)
	}
	await(t, "a file passes between edges without certificates", func() bool {
		content, err := sessions["till-8"].OpenFile(ctx, file.ID)
		return err == nil && content.Close() == nil
	})
	await(t, "an edge without a certificate can be examined", func() bool { _, err := f.examine(ctx, "till-7"); return err == nil })

	grants := []trust.Grant{{Space: "default", Write: true}}
	for _, name := range []string{"till-7", "till-8"} {
		if _, err := link.Join(ctx, data[name], f.invite(t, trust.Invited{Node: name, Spaces: grants}), ""); err != nil {
			t.Fatal(err)
		}
		stops[name]()
		start(name)
		say("till-7", "till-8") // one with a certificate, and then both
		say("till-8", "till-7")
	}
	refused := make(chan error, 16)
	before, err := dial(f.addr, nil, nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { refused <- err }))
	if err != nil {
		t.Fatalf("a node without a certificate: %v", err)
	}
	defer before.Close()
	hears, err := before.SubscribeSync("_INBOX.>")
	if err != nil {
		t.Fatal(err)
	}
	for _, subject := range []string{"cw.trust.revoked.x", "cw.admin.core-1", "cw.via.core-1.till-7.cw.have", "$JS.API.STREAM.DELETE.CW_TRUST", "$JS.API.STREAM.MSG.GET.CW_TRUST"} {
		if err := before.Publish(subject, nil); err != nil {
			t.Fatal(err)
		}
		if err := <-refused; !errors.Is(err, nats.ErrPermissionViolation) {
			t.Errorf("a node without a certificate publishes to %s: %v", subject, err)
		}
	}
	f.invite(t, trust.Invited{Node: "till-9", Spaces: grants})
	if err := before.Flush(); err != nil {
		t.Fatal(err)
	}
	for {
		m, err := hears.NextMsg(time.Millisecond)
		if err != nil {
			break
		}
		if strings.Contains(string(m.Data), "cwi_") {
			t.Errorf("a node without a certificate hears an invitation at %s", m.Subject)
		}
	}
	told, err := link.Administer(ctx, coreData, trust.AdminAsk{Secure: true})
	if err != nil || told.Known != (trust.Known{By: 1, Of: 1}) {
		t.Fatalf("secure: %+v, %v", told, err)
	}
	await(t, "it is cut", func() bool { return before.IsClosed() })
	if after, err := dial(f.addr, nil); err == nil {
		after.Close()
		t.Error("a node without a certificate is let in")
	}
	say("till-7", "till-8")
}

// TestNewsReachEdges: an edge knows who is out, and so refuses him as a neighbour, also while
// the core is away.
func TestNewsReachEdges(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	data, own := f.join(t, "till-7")
	_, other := f.join(t, "till-8")
	_, stop := startEdge(t, data, "till-7")
	if _, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Revoke: "till-8"}); err != nil {
		t.Fatal(err)
	}
	neighbour := &tls.ConnectionState{PeerCertificates: other.Chain}
	await(t, "the edge knows who is out", func() bool {
		if _, err := own.OpenRecords(data, func(err error) { t.Error(err) }); err != nil {
			t.Fatal(err)
		}
		_, err := own.Neighbour(neighbour)
		return errors.Is(err, trust.ErrRevoked)
	})
	stop()
	if issuers := own.Issuers(); len(issuers) != 1 || !issuers[0].Equal(f.own.Issuer.Certificate) {
		t.Errorf("the edge knows %d issuers", len(issuers))
	}
}

// TestLostRecords: the stream of records is made again from what the core node keeps, and what
// nobody of the cluster wrote there changes nothing.
func TestLostRecords(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	_, till := f.join(t, "till-7")
	if _, err := link.Administer(t.Context(), f.data, trust.AdminAsk{Revoke: "till-7"}); err != nil {
		t.Fatal(err)
	}
	js, err := jetstream.New(f.bus.Conn())
	if err != nil {
		t.Fatal(err)
	}
	messages := func() uint64 {
		s, err := js.Stream(t.Context(), bus.TrustStreamName)
		if err != nil {
			return 0
		}
		return s.CachedInfo().State.Msgs
	}
	records := 0
	f.ledger.Read(func(b *trust.Ledger) { records = len(b.Records()) })
	if err := js.DeleteStream(t.Context(), bus.TrustStreamName); err != nil {
		t.Fatal(err)
	}
	await(t, "the stream is there again", func() bool { return messages() == uint64(records) })
	if _, err := js.Publish(t.Context(), bus.TrustSubject+"revoked.x", []byte(`{"name": "revoked.x", "body": {}}`)); err != nil {
		t.Fatal(err)
	}
	f.join(t, "till-8")
	f.ledger.Read(func(b *trust.Ledger) {
		if b.Has("revoked.x") {
			t.Error("a record without a signature counts")
		}
		if err := b.InForce(till.Who, till.Chain[0]); !errors.Is(err, trust.ErrRevoked) {
			t.Errorf("who was revoked before: %v", err)
		}
	})
}

// freeAddresses finds loopback addresses for servers that must know each other's before they start.
func freeAddresses(t *testing.T, n int) []string {
	t.Helper()
	out := make([]string, n)
	for i := range out {
		out[i] = porttest.Address(t)
	}
	return out
}
