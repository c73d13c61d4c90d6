package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

const (
	natsStream  = "MESSAGES"
	natsTimeout = time.Minute
)

// natsPair is a leaf node and its hub. Each has a stream for its own messages, which also sources those of the other.
type natsPair struct {
	leaf, hub natsServer
	dir       string
}

// natsServer is one end of a [natsPair]. Its name is also its JetStream domain and the first token of its subjects.
type natsServer struct {
	*process
	name string
	api  jetstream.JetStream
}

// startNATS starts a server that syncs each message to disk before it answers.
func (s *stage) startNATS(ctx context.Context, name, leafnodes string) (*process, error) {
	addr, err := s.ports.Address(ports.Loopback)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(s.dir, name)
	config := fmt.Appendf(nil, "listen: %s\nserver_name: %s\njetstream {store_dir: %q, domain: %[2]s, sync_interval: always}\nleafnodes {%[4]s}\n",
		addr, name, dir, leafnodes)
	if err := os.WriteFile(dir+".conf", config, 0o600); err != nil {
		return nil, err
	}
	p, err := s.serve(ctx, exec.Command(s.nats, "-c", dir+".conf"), nil, func() error {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	if err != nil {
		return nil, err
	}
	p.nats = "nats://" + addr
	return p, nil
}

func (s *stage) startNATSPair(ctx context.Context) (*pair, error) {
	addr, err := s.ports.Address(ports.Loopback)
	if err != nil {
		return nil, err
	}
	hub, err := s.startStream(ctx, "hub", "no_advertise: true, listen: "+addr) // or the leaf node would find a way around the link
	if err != nil {
		return nil, err
	}
	link, err := s.linkTo(ctx, addr)
	if err != nil {
		return nil, err
	}
	leaf, err := s.startStream(ctx, "leaf", fmt.Sprintf("remotes: [{url: %q}]", link.url()))
	n := natsPair{leaf, hub, s.dir}
	return &pair{server: leaf.process, core: hub.process, dial: n.dial, replication: n, link: link}, err
}

// startStream starts a server with an empty stream.
func (s *stage) startStream(ctx context.Context, name, leafnodes string) (natsServer, error) {
	p, err := s.startNATS(ctx, name, leafnodes)
	if err != nil {
		return natsServer{}, err
	}
	conn, err := nats.Connect(p.nats, nats.Timeout(natsTimeout))
	if err != nil {
		return natsServer{}, err
	}
	s.stops = append(s.stops, conn.Close)
	api, err := jetstream.New(conn, jetstream.WithDefaultTimeout(natsTimeout))
	if err != nil {
		return natsServer{}, err
	}
	server := natsServer{p, name, api}
	_, err = api.CreateStream(ctx, server.stream())
	return server, err
}

func (n natsServer) stream() jetstream.StreamConfig {
	return jetstream.StreamConfig{Name: natsStream, Subjects: []string{n.name + ".>"}, AllowDirect: true}
}

// source makes the stream take the messages of the other server, as soon as that server can be reached.
func (n natsServer) source(ctx context.Context, other natsServer) error {
	remote := "$JS." + other.name + ".API"
	err := until(ctx, natsTimeout, func() (bool, error) {
		_, err := n.api.Conn().Request(remote+".INFO", nil, natsTimeout)
		if errors.Is(err, nats.ErrNoResponders) {
			return false, nil
		}
		return true, err
	})
	if err != nil {
		return err
	}
	config := n.stream()
	config.Sources = []*jetstream.StreamSource{{Name: natsStream, FilterSubject: other.name + ".>", External: &jetstream.ExternalStream{APIPrefix: remote}}}
	_, err = n.api.UpdateStream(ctx, config)
	return err
}

func (n natsPair) replicate(ctx context.Context) error {
	return together(func() error { return n.hub.source(ctx, n.leaf) }, func() error { return n.leaf.source(ctx, n.hub) })
}

func (n natsPair) count(ctx context.Context, at *process) (uint64, error) {
	server := n.hub
	if at == n.leaf.process {
		server = n.leaf
	}
	stream, err := server.api.Stream(ctx, natsStream)
	if err != nil {
		return 0, err
	}
	return stream.CachedInfo().State.Msgs, nil
}

func (n natsPair) fill(ctx context.Context, talks []talk, each int) error {
	return writeInTurns(ctx, n.dial, talks, each)
}

func (n natsPair) diskBytes(context.Context) (edge, core int64, err error) {
	isBlock := func(name string) bool { return strings.HasSuffix(name, ".blk") }
	edge, err1 := allocatedBelow(filepath.Join(n.dir, n.leaf.name), isBlock)
	core, err2 := allocatedBelow(filepath.Join(n.dir, n.hub.name), isBlock)
	return edge, core, errors.Join(err1, err2)
}

func (n natsPair) dial(ctx context.Context) (talker, error) {
	conn, err := nats.Connect(n.leaf.nats, nats.Timeout(natsTimeout))
	if err != nil {
		return nil, err
	}
	pages, err := conn.SubscribeSync(conn.NewInbox())
	if err := errors.Join(err, ctx.Err()); err != nil {
		conn.Close()
		return nil, err
	}
	return natsTalker{conn, pages, n.leaf.name + "."}, nil
}

// natsTalker keeps each session under a subject. A stream cannot be read backwards, so the client remembers the
// sequence numbers of its messages.
type natsTalker struct {
	conn   *nats.Conn
	pages  *nats.Subscription
	prefix string // of subjects
}

func (c natsTalker) Close() error {
	c.conn.Close()
	return nil
}

func (c natsTalker) begin(t *talk) error { return c.write(t, t.history()) }

// write takes a round trip for each message.
func (c natsTalker) write(t *talk, n int) error {
	for range n {
		answer, err := c.conn.Request(c.prefix+t.name, t.next(), natsTimeout)
		if err != nil {
			return err
		}
		var ack jetstream.PubAck
		if err := json.Unmarshal(answer.Data, &ack); err != nil || ack.Sequence == 0 {
			return errors.Join(err, fmt.Errorf("NATS refused a message: %s", answer.Data))
		}
		t.sequences = append(t.sequences, ack.Sequence)
	}
	return nil
}

func (c natsTalker) read(t *talk) error {
	first := t.sequences[len(t.sequences)-pageMessages]
	request := fmt.Appendf(nil, `{"seq":%d,"batch":%d,"next_by_subj":%q}`, first, pageMessages, c.prefix+t.name)
	if err := c.conn.PublishRequest("$JS.API.DIRECT.GET."+natsStream, c.pages.Subject, request); err != nil {
		return err
	}
	var latest []byte
	for messages := 0; ; messages++ {
		m, err := c.pages.NextMsg(natsTimeout)
		if err != nil {
			return fmt.Errorf("read a batch, which needs nats-server 2.11: %w", err)
		}
		if len(m.Data) == 0 { // the end of the batch
			return t.check(messages, latest)
		}
		latest = m.Data
	}
}

func (c natsTalker) ask(*talk) error {
	return errors.New("NATS cannot write and read in one round trip")
}
