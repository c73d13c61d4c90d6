// Package kafka passes changes on to a broker of Apache Kafka, as its own consumer sees them.
package kafka

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/feed"
	"github.com/causeway-sync/causeway/internal/feed/feedtest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

func TestMain(m *testing.M) { e2etest.Main(m) }

// broker is a Kafka server with storage of its own.
type broker struct {
	t       *testing.T
	dir     string
	address string
	guarded string // where clients must say who they are
	secure  string // where clients need TLS and a certificate
	certs   feedtest.Certificates
	process *exec.Cmd
}

func java(ctx context.Context, dir, class string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, "java", append([]string{"-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", "jars/*", class}, args...)...)
	c.Env = append(os.Environ(), "LOG_DIR="+dir)
	return c
}

func newBroker(t *testing.T) *broker {
	t.Helper()
	b := &broker{t: t, dir: t.TempDir(), address: porttest.Address(t), guarded: porttest.Address(t)}
	b.secure, b.certs = porttest.Address(t), feedtest.NewCertificates(t)
	controller := porttest.Address(t)
	settings := fmt.Sprintf(`process.roles=broker,controller
node.id=1
controller.quorum.voters=1@%[2]s
listeners=PLAINTEXT://%[1]s,CONTROLLER://%[2]s,GUARDED://%[4]s,SSL://%[5]s
advertised.listeners=PLAINTEXT://%[1]s,GUARDED://%[4]s,SSL://%[5]s
inter.broker.listener.name=PLAINTEXT
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,GUARDED:SASL_PLAINTEXT,SSL:SSL
ssl.client.auth=required
ssl.keystore.type=PEM
ssl.keystore.location=%[6]s
ssl.truststore.type=PEM
ssl.truststore.location=%[7]s
listener.name.guarded.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
listener.name.guarded.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="tr\u00f6t";
listener.name.guarded.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.name.guarded.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
controller.listener.names=CONTROLLER
log.dirs=%[3]s
num.partitions=3
offsets.topic.replication.factor=1
group.initial.rebalance.delay.ms=0
`, b.address, controller, filepath.Join(b.dir, "logs"), b.guarded, b.secure, b.certs.Both, b.certs.CA)
	if err := os.WriteFile(b.settings(), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := java(t.Context(), b.dir, "kafka.tools.StorageTool", "format", "-t", "causeway-test-cluster-", "-c", b.settings(),
		"--add-scram", "SCRAM-SHA-256=[name=ann,password=tröt]", "--add-scram", "SCRAM-SHA-512=[name=ann,password=tröt]").CombinedOutput(); err != nil {
		t.Fatalf("format the storage: %v\n%s", err, out)
	}
	b.start()
	t.Cleanup(b.kill)
	return b
}

func (b *broker) settings() string { return filepath.Join(b.dir, "server.properties") }

func (b *broker) start() {
	b.t.Helper()
	b.process = java(context.WithoutCancel(b.t.Context()), b.dir, "kafka.Kafka", b.settings())
	if err := b.process.Start(); err != nil {
		b.t.Fatal(err)
	}
	e2etest.Await(b.t, "the broker", func() bool {
		nc, err := net.Dial("tcp", b.address)
		if err != nil {
			return false
		}
		return nc.Close() == nil
	})
}

func (b *broker) kill() {
	_ = b.process.Process.Kill()
	_ = b.process.Wait() // says that it was killed
}

// record is a change as the consumer has it.
type record struct {
	key, op, text string
}

// tool runs one of Kafka's own programs.
func (b *broker) tool(class string, args ...string) []byte {
	b.t.Helper()
	var said bytes.Buffer
	cmd := java(b.t.Context(), b.dir, class, append([]string{"--bootstrap-server", b.address}, args...)...)
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		b.t.Fatalf("%s: %v\n%s%s", class, err, out, &said)
	}
	return out
}

// read prints a whole topic, with keys, by Kafka's own consumer. It counts the records first, so that it
// does not take a slow broker for the end of the topic.
func (b *broker) read(topic string, options ...string) []byte {
	b.t.Helper()
	total := 0
	for line := range strings.Lines(string(b.tool("org.apache.kafka.tools.GetOffsetShell", "--topic", topic))) {
		var partition, end int
		if _, err := fmt.Sscanf(line, topic+":%d:%d", &partition, &end); err != nil {
			b.t.Fatalf("offsets %q: %v", line, err)
		}
		total += end
	}
	return b.tool("org.apache.kafka.tools.consumer.ConsoleConsumer", append([]string{"--topic", topic, "--from-beginning",
		"--max-messages", fmt.Sprint(total), "--timeout-ms", "60000", "--formatter-property", "print.key=true"}, options...)...)
}

// records returns the messages of conversations in a topic.
func (b *broker) records(topic string) []record {
	b.t.Helper()
	out := b.read(topic)
	var list []record
	for line := range bytes.Lines(out) {
		key, value, _ := strings.Cut(string(line), "\t")
		var c struct {
			Op      string                    `json:"op"`
			Message *struct{ Content string } `json:"message"`
		}
		if err := json.Unmarshal([]byte(value), &c); err != nil {
			b.t.Fatalf("%s: %v", line, err)
		}
		if c.Message != nil {
			list = append(list, record{key, c.Op, c.Message.Content})
		}
	}
	return list
}

// TestLogin: a broker that asks who is there takes changes by each mechanism, and nothing with a wrong password.
func TestLogin(t *testing.T) {
	need.Integrations(t)
	b := newBroker(t)
	for _, mechanism := range []string{"plain", "scram-sha-256", "scram-sha-512"} {
		for _, password := range []string{"wrong", "tröt"} {
			t.Setenv("CAUSEWAY_KAFKA_PASSWORD", password)
			sink, err := feed.Open(t.Context(), "kafka://ann@"+b.guarded+"/login?sasl="+mechanism+"&password=env:CAUSEWAY_KAFKA_PASSWORD", feed.Options{})
			if err != nil {
				t.Fatal(err)
			}
			change := feed.Change{Session: mechanism, JSON: []byte(`{"op":"` + mechanism + `","message":{"content":"` + password + `"}}`)}
			if password == "wrong" {
				if err := sink.Send(t.Context(), []feed.Change{change}); err == nil {
					t.Errorf("%s: a wrong password is taken", mechanism)
				}
			} else {
				e2etest.Await(t, "the topic", func() bool { // which is made when it is first asked for
					err := sink.Send(t.Context(), []feed.Change{change})
					if err != nil {
						t.Logf("%s: %v", mechanism, err)
					}
					return err == nil
				})
			}
			sink.Close()
		}
	}
	var got []string
	for _, r := range b.records("login") {
		got = append(got, r.key+" "+r.text)
	}
	slices.Sort(got)
	if want := []string{"plain tröt", "scram-sha-256 tröt", "scram-sha-512 tröt"}; !slices.Equal(got, want) {
		t.Errorf("the topic has %q, want %q", got, want)
	}
}

// TestChanges kills the broker, and ends the feed, in the middle: everything arrives, in the order
// of each session.
func TestChanges(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	b := newBroker(t)
	site := e2etest.NewCluster(t, 1).Sites[0]
	api, err := client.New(site.URL)
	if err != nil {
		t.Fatal(err)
	}
	begin := func() (end func()) {
		sink, err := feed.Open(t.Context(), "kafka://"+b.address+"/turns", feed.Options{})
		if err != nil {
			t.Fatal(err)
		}
		f := feed.Feed{API: api, Space: "default", Name: "lake", Sink: sink, Log: slog.New(slog.NewTextHandler(t.Output(), nil))}
		r := e2etest.Start(f.Run)
		return func() { r.End(t) }
	}
	want := map[string][]string{}
	say := func(n int) {
		for range n {
			for _, session := range []string{"ann", "bob", "über uns"} {
				text := fmt.Sprintf("%s %d", session, len(want[session]))
				e2etest.Say(t, site.URL, session, "user", text)
				want[session] = append(want[session], text)
			}
		}
	}
	for _, session := range []string{"ann", "bob", "über uns"} {
		e2etest.Call(t, "POST", site.URL+"/v1/spaces/default/sessions", map[string]string{"id": session}, 201, nil)
	}
	end := begin()
	delivered := func() {
		s := scene{T: t, node: site.URL}
		e2etest.Await(t, "the feed", func() bool { return len(s.changes("default", s.position("default", "lake"))) == 0 })
	}
	say(20)
	delivered()
	say(5)
	b.kill()
	say(15)
	b.start()
	say(20)
	delivered() // by the feed that saw the broker die
	end()
	say(20)
	defer begin()()
	delivered()
	got, seen := map[string][]string{}, map[string]bool{}
	for _, r := range b.records("turns") {
		if !seen[r.op] {
			got[r.key] = append(got[r.key], r.text)
		}
		seen[r.op] = true
	}
	for session, texts := range want {
		if !slices.Equal(got[session], texts) {
			t.Errorf("session %s: the topic has %q, want %q", session, got[session], texts)
		}
	}
}
