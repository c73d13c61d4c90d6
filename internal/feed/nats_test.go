package feed_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/feed"
	"github.com/causeway-sync/causeway/internal/feed/feedtest"
)

func textsAt(t *testing.T, n feedtest.NATS, subject string) (texts []string) {
	t.Helper()
	for _, m := range n.Messages(t) {
		if text := contentOf(t, m.Data); text != "" && m.Subject == subject {
			texts = append(texts, text)
		}
	}
	return texts
}

// renamed shows the space default under another name, so that two spaces have the very same ops.
type renamed struct{ feed.API }

func (r renamed) Do(ctx context.Context, call client.Call, answer any) error {
	call.Path = strings.Replace(call.Path, "/spaces/other", "/spaces/default", 1)
	return r.API.Do(ctx, call, answer)
}

// One stream takes equal ops of two spaces, and one space at two subjects. It drops only what really comes again.
func TestStreamDropsOnlyRepeats(t *testing.T) {
	t.Parallel()
	n := feedtest.StartNATS(t, &server.Options{}, jetstream.StreamConfig{})
	c, texts := conversation(t, 1, 1, 1)
	for _, f := range []struct{ space, name, subject string }{
		{"default", "first", "changes.a"}, {"default", "again", "changes.a"}, {"other", "second", "changes.a"}, {"default", "third", "changes.b"},
	} {
		sink := sinkAt(t, n.Server.ClientURL()+"/"+f.subject, feed.Options{})
		if _, err := finish(t, feed.Feed{API: renamed{c}, Space: f.space, Name: f.name, Sink: sink}); err != nil {
			t.Fatal(err)
		}
	}
	wantTexts(t, textsAt(t, n, "changes.a"), append(texts, texts...))
	wantTexts(t, textsAt(t, n, "changes.b"), texts)
}

func TestMessageTooLargeForNATS(t *testing.T) {
	t.Parallel()
	for limit, n := range map[string]feedtest.NATS{
		"max_payload":  feedtest.StartNATS(t, &server.Options{MaxPayload: 8000}, jetstream.StreamConfig{}),
		"max_msg_size": feedtest.StartNATS(t, &server.Options{}, jetstream.StreamConfig{MaxMsgSize: 8000}),
	} {
		c, texts := conversation(t, 5000, 5000, 9000, 1)
		givesUp(t, c, sinkAt(t, n.Server.ClientURL()+"/changes.a", feed.Options{}), limit)
		wantTexts(t, textsAt(t, n, "changes.a"), texts[:2])
		larger := feedtest.StartNATS(t, &server.Options{}, jetstream.StreamConfig{})
		delivers(t, c, sinkAt(t, larger.Server.ClientURL()+"/changes.a", feed.Options{}))
		wantTexts(t, textsAt(t, larger, "changes.a"), texts[2:])
	}
}

func TestNATSLoginAndRefusals(t *testing.T) {
	t.Parallel()
	certs := feedtest.NewCertificates(t)
	rights := &server.Permissions{Publish: &server.SubjectPermission{Deny: []string{"changes.forbidden"}}}
	n := feedtest.StartNATS(t, &server.Options{TLSConfig: certs.Server, TLSVerify: true, TLSTimeout: 60, AuthTimeout: 60,
		Users: []*server.User{{Username: "ann", Password: "topsecret", Permissions: rights}},
	}, jetstream.StreamConfig{}, nats.UserInfo("ann", "topsecret"))
	c, texts := conversation(t, 1)
	good := feed.Options{CA: certs.CA, Cert: certs.Cert, Key: certs.Key}
	at := func(subject, password string) string {
		return "nats://ann@" + n.Server.Addr().String() + "/" + subject + "?password=file:" + feedtest.File(t, password)
	}
	givesUp(t, c, sinkAt(t, at("changes.a", "topsecret"), feed.Options{}), "unknown authority")
	givesUp(t, c, sinkAt(t, at("changes.a", "topsecret"), feed.Options{CA: certs.CA}), "certificate required")
	givesUp(t, c, sinkAt(t, at("changes.a", "wrong"), good), "Authorization Violation")
	givesUp(t, c, sinkAt(t, at("changes.forbidden", "topsecret"), good), "Permissions Violation")
	givesUp(t, c, sinkAt(t, at("elsewhere", "topsecret"), good), "no JetStream stream")
	delivers(t, c, sinkAt(t, at("changes.a", "topsecret"), good))
	wantTexts(t, textsAt(t, n, "changes.a"), texts)
}

// afterFailures calls mend when a sink has failed more often than a lasting refusal may.
type afterFailures struct {
	feed.Sink
	failures int
	mend     func() error
}

func (a *afterFailures) Send(ctx context.Context, changes []feed.Change) error {
	err := a.Sink.Send(ctx, changes)
	if err != nil {
		if a.failures++; a.failures == 20 {
			return errors.Join(err, a.mend())
		}
	}
	return err
}

func TestFullStreamIsWaitedFor(t *testing.T) {
	t.Parallel()
	n := feedtest.StartNATS(t, &server.Options{}, jetstream.StreamConfig{MaxMsgs: 3, Discard: jetstream.DiscardNew})
	c, _ := conversation(t, 1, 1, 1)
	sink := sinkAt(t, n.Server.ClientURL()+"/changes.a", feed.Options{})
	log := delivers(t, c, &afterFailures{Sink: sink, mend: func() error { return n.Stream.Purge(t.Context()) }})
	info, err := n.Stream.Info(t.Context())
	if err != nil || info.State.LastSeq != 5 || !strings.Contains(log, "maximum messages exceeded") {
		t.Errorf("the stream is %+v, %v; want 5 changes, and the reason in the log: %s", info, err, log)
	}
}

// disconnecting has the server drop the feed's connection a number of times.
type disconnecting struct {
	feed.Sink
	server *server.Server
	left   int
}

func (d *disconnecting) Send(ctx context.Context, changes []feed.Change) error {
	if d.left > 0 {
		if err := d.Sink.Send(ctx, changes[:1]); err != nil {
			return err
		}
		d.left--
		all, err := d.server.Connz(nil)
		if err != nil {
			return err
		}
		for _, c := range all.Conns {
			if c.Name == "causeway feed" {
				err = errors.Join(err, d.server.DisconnectClientByID(c.Cid))
			}
		}
		return errors.Join(err, errors.New("disconnected"))
	}
	return d.Sink.Send(ctx, changes)
}

func TestNATSConnectsAgain(t *testing.T) {
	t.Parallel()
	n := feedtest.StartNATS(t, &server.Options{}, jetstream.StreamConfig{})
	c, texts := conversation(t, 1, 1, 1)
	delivers(t, c, &disconnecting{sinkAt(t, n.Server.ClientURL()+"/changes.a", feed.Options{}), n.Server, 8})
	wantTexts(t, textsAt(t, n, "changes.a"), texts)
}
