package kafka

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/feed/feedtest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// TestCommand runs causeway feed as a process. Its parts share one broker, which is slow to start.
func TestCommand(t *testing.T) {
	need.Integrations(t)
	binary := nodetest.Binary(t)
	b, node := newBroker(t), e2etest.NewCluster(t, 1).Sites[0].URL
	for name, test := range map[string]func(scene){"kills": kills, "sizes": sizes, "refusals": refusals} {
		t.Run(name, func(t *testing.T) {
			own := *b
			own.t = t
			test(scene{t, &own, binary, node})
		})
	}
}

type scene struct {
	*testing.T
	kafka        *broker
	binary, node string
}

// change has the fields by which a receiver tells changes apart.
type change struct {
	ID, Space, Session, Op, Type string
}

func (s scene) parse(text []byte) (c change) {
	s.Helper()
	if err := json.Unmarshal(text, &c); err != nil {
		s.Fatalf("%.200s: %v", text, err)
	}
	return c
}

func (s scene) open(space, session string) {
	e2etest.Call(s.T, "POST", s.node+client.Path(space, "", "/sessions"), map[string]string{"id": session}, 201, nil)
}

func (s scene) say(space, session, text string) {
	e2etest.Call(s.T, "POST", s.node+client.Path(space, session, "/messages"), map[string]string{"role": "user", "content": text}, 201, nil)
}

// changes returns what the node has after a position, without the changes of the feeds' own sessions.
func (s scene) changes(space, since string) (list []change) {
	for {
		var page struct {
			Changes []change
			Next    string
		}
		e2etest.Call(s.T, "GET", s.node+client.Path(space, "", "/changes?since="+url.QueryEscape(since)), nil, 200, &page)
		if len(page.Changes) == 0 {
			return list
		}
		for _, c := range page.Changes {
			if c.Space = space; c.Session != "" && !strings.HasPrefix(c.Session, "feed ") {
				list = append(list, c)
			}
		}
		since = page.Next
	}
}

func (s scene) position(space, name string) string {
	var doc struct{ Context struct{ Since string } }
	e2etest.Do(s.T, "GET", s.node+client.Path(space, "feed "+name, ""), nil, &doc) // a feed that has not begun has no session
	return doc.Context.Since
}

func (s scene) command(ctx context.Context, space, name string, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, s.binary, append([]string{"feed", "--node", s.node, "--space", space, "--name", name}, args...)...)
}

// start starts a feed, and returns a function that sends it SIGKILL.
func (s scene) start(space, name string, args ...string) (kill func()) {
	s.Helper()
	cmd := s.command(s.Context(), space, name, args...)
	cmd.Stderr = s.Output()
	if err := cmd.Start(); err != nil {
		s.Fatal(err)
	}
	return func() {
		s.Helper()
		if err := errors.Join(cmd.Process.Kill(), cmd.Wait()); cmd.ProcessState.Exited() {
			s.Fatalf("feed %s of %s had ended by itself: %v", name, space, err)
		}
	}
}

// finish runs a feed until it has passed on everything.
func (s scene) finish(space, name string, args ...string) {
	s.Helper()
	defer s.start(space, name, args...)()
	e2etest.Await(s.T, "the end of the space", func() bool { return len(s.changes(space, s.position(space, name))) == 0 })
}

// fails runs a feed that must end with status 1, and give the reason.
func (s scene) fails(reason, space, name string, args ...string) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), 3*e2etest.Timeout)
	defer cancel()
	cmd := s.command(ctx, space, name, args...)
	out, err := cmd.CombinedOutput()
	_, last, _ := strings.Cut(string(out), "level=ERROR")
	if cmd.ProcessState.ExitCode() != 1 || !strings.Contains(last, reason) {
		s.Fatalf("the feed ended with %v, want status 1 and %q:\n%s", err, reason, out)
	}
	s.Logf("the feed says:%.400s", last)
}

// consume returns the changes in a topic.
func (s scene) consume(topic string) (list []change) {
	s.Helper()
	out := s.kafka.read(topic, "--formatter-property", "print.headers=true")
	for line := range strings.Lines(string(out)) {
		parts := strings.SplitN(line, "\t", 3)
		c := s.parse([]byte(parts[len(parts)-1]))
		if parts[0] != "Causeway-Id:"+c.ID || parts[1] != c.Session {
			s.Fatalf("header or key does not fit the change: %.300s", line)
		}
		list = append(list, c)
	}
	return list
}

// compare drops repeats by id as a receiver does, and then wants each session's changes in their order.
// It returns the number of repeats.
func (s scene) compare(where string, got, want []change) (repeats int) {
	s.Helper()
	have, wanted, seen := map[string][]string{}, map[string][]string{}, map[string]bool{}
	for _, c := range got {
		if seen[c.ID] {
			repeats++
		} else if c.Session != "" {
			have[c.Space+"/"+c.Session] = append(have[c.Space+"/"+c.Session], c.Op)
		}
		seen[c.ID] = true
	}
	for _, c := range want {
		wanted[c.Space+"/"+c.Session] = append(wanted[c.Space+"/"+c.Session], c.Op)
	}
	if len(want) == 0 || !maps.EqualFunc(have, wanted, slices.Equal) {
		s.Errorf("%s has %v, want %v", where, have, wanted)
	}
	s.Logf("%s: the node has %d changes; %d arrived, of which %d are repeats", where, len(want), len(got), repeats)
	return repeats
}

// kills sends two spaces, whose ops have the same names, to one topic and one stream. Each of the four feeds
// is killed again and again while it works through a backlog.
func kills(s scene) {
	const rounds, perRound = 10, 450 // a round has more than two pages
	bus := feedtest.StartNATS(s.T, &server.Options{}, jetstream.StreamConfig{Duplicates: time.Hour})
	spaces, sessions := []string{"north", "south"}, []string{"ann", "bob", "cem", "dora", "über uns"}
	sinks := map[string]string{"lake": "kafka://" + s.kafka.address + "/kills", "bus": bus.Server.ClientURL() + "/changes.all"}
	for _, space := range spaces {
		for _, session := range sessions {
			s.open(space, session)
		}
	}
	behind := 0
	for round := range rounds {
		for _, space := range spaces {
			for i := range perRound {
				s.say(space, sessions[i%len(sessions)], fmt.Sprint(round, " ", i))
			}
			for name, address := range sinks {
				before, kill := s.position(space, name), s.start(space, name, address)
				e2etest.Await(s.T, "the feed to move", func() bool { return s.position(space, name) != before })
				kill()
				if len(s.changes(space, s.position(space, name))) > 0 {
					behind++
				}
			}
		}
	}
	s.Logf("%d kills, %d of them with changes still to send", rounds*len(spaces)*len(sinks), behind)
	var want, inStream []change
	for _, space := range spaces {
		for name, address := range sinks {
			s.finish(space, name, address)
		}
		want = append(want, s.changes(space, "")...)
	}
	s.compare("the topic", s.consume("kills"), want)
	for _, m := range bus.Messages(s.T) {
		inStream = append(inStream, s.parse(m.Data))
	}
	if repeats := s.compare("the stream", inStream, want); repeats > 0 {
		s.Errorf("the stream did not recognize %d repeats", repeats)
	}
}

// sizes writes to a topic that takes less than a page, and less than one of the changes.
func sizes(s scene) {
	s.kafka.tool("org.apache.kafka.tools.TopicCommand", "--create", "--topic", "small", "--config", "max.message.bytes=20000")
	s.open("sizes", "ann")
	s.open("sizes", "bob")
	for i := range 60 {
		s.say("sizes", []string{"ann", "bob"}[i%2], strings.Repeat("x", 3000))
	}
	before := s.changes("sizes", "")
	s.say("sizes", "ann", strings.Repeat("x", 30000))
	s.say("sizes", "ann", "after the large one")
	address := "kafka://" + s.kafka.address + "/small"
	s.fails("MESSAGE_TOO_LARGE", "sizes", "lake", address)
	s.compare("the small topic", s.consume("small"), before)
	s.kafka.tool("org.apache.kafka.tools.ConfigCommand", "--alter", "--topic", "small", "--add-config", "max.message.bytes=100000")
	s.finish("sizes", "lake", address)
	s.compare("the topic with a higher limit", s.consume("small"), s.changes("sizes", ""))
}

// refusals ends feeds that the broker does not let in, and lets one in by its client certificate.
func refusals(s scene) {
	s.open("secure", "ann")
	s.say("secure", "ann", "hello")
	address, certs := "kafka://"+s.kafka.secure+"/secure", s.kafka.certs
	s.fails("unknown authority", "secure", "lake", address+"?tls=true")
	s.fails("remote error: tls", "secure", "lake", "--tls-ca", certs.CA, address)
	s.fails("SASL_AUTHENTICATION_FAILED", "secure", "lake", "kafka://ann@"+s.kafka.guarded+"/secure?password=file:"+feedtest.File(s.T, "wrong"))
	s.fails("INVALID_TOPIC_EXCEPTION", "secure", "lake", "kafka://"+s.kafka.address+"/no:name")
	s.finish("secure", "lake", "--tls-ca", certs.CA, "--tls-cert", certs.Cert, "--tls-key", "file:"+certs.Key, address)
	s.compare("the topic behind TLS", s.consume("secure"), s.changes("secure", ""))
}
