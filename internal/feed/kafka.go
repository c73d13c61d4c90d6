package feed

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// topic writes each change to a Kafka topic. The session is the record's key, so that the changes of one
// session are in one partition.
type topic struct {
	name    string
	options []kgo.Opt

	client *kgo.Client // nil before the first Send, and after a failure
	dials  *dials      // of that client
}

// partitioner hashes keys as Kafka's own producer does, with MurmurHash2. It must never change: a session
// that moves to another partition loses its order.
var partitioner = kgo.StickyKeyPartitioner(nil)

// openTopic reads kafka://USER@HOST:PORT,HOST:PORT/TOPIC?tls=true&sasl=MECHANISM&password=REFERENCE.
func openTopic(ctx context.Context, u *url.URL, secure *tls.Config, secrets secrets) (Sink, error) {
	t := &topic{name: strings.Trim(u.Path, "/")}
	if t.name == "" || strings.Contains(t.name, "/") || u.Host == "" {
		return nil, fmt.Errorf("address %.200q: want kafka://HOST:PORT/TOPIC", shown(u))
	}
	query, secure, err := brokerOptions(u, secure, "sasl", "password")
	if err != nil {
		return nil, err
	}
	t.options = []kgo.Opt{
		kgo.SeedBrokers(strings.Split(u.Host, ",")...), kgo.ClientID("causeway feed"), kgo.DisableClientMetrics(),
		kgo.DefaultProduceTopic(t.name), kgo.AllowAutoTopicCreation(), kgo.RecordPartitioner(partitioner),
		kgo.RequiredAcks(kgo.AllISRAcks()), kgo.ProduceRequestTimeout(sendTimeout),
		// One request at a time keeps the order. Idempotent writes would need a further permission before Kafka 3.0,
		// and would not prevent duplicates after a restart of the feed.
		kgo.DisableIdempotentWrite(), kgo.MaxProduceRequestsInflightPerBroker(1), kgo.ManualFlushing(),
		// Only the broker judges sizes. If the client refused one record, it would still send the records after it.
		kgo.ProducerBatchMaxBytes(64 << 20), kgo.ProducerBatchCompression(kgo.NoCompression()),
		// The client soon hands a failure to the feed, which logs it and tries again.
		kgo.RecordRetries(3), kgo.RequestRetries(1), kgo.MetadataMinAge(500 * time.Millisecond),
	}
	if secure != nil {
		t.options = append(t.options, kgo.DialTLSConfig(secure))
	}
	if u.User != nil || query.Get("sasl") != "" || query.Get("password") != "" {
		mechanism, err := login(ctx, u.User, query, secrets)
		if err != nil {
			return nil, fmt.Errorf("address: %w", err)
		}
		t.options = append(t.options, kgo.SASL(mechanism))
	}
	if err := kgo.ValidateOpts(t.options...); err != nil {
		return nil, fmt.Errorf("address: %w", err)
	}
	return t, nil
}

// login returns the SASL mechanism that an address asks for.
func login(ctx context.Context, user *url.Userinfo, query url.Values, secrets secrets) (sasl.Mechanism, error) {
	if _, inAddress := user.Password(); inAddress || user.Username() == "" || query.Get("password") == "" {
		return nil, errors.New("want USER@ and password=REFERENCE, such as password=file:kafka.password")
	}
	password, err := secrets.read(ctx, "password", query.Get("password"))
	if err != nil {
		return nil, err
	}
	switch query.Get("sasl") {
	case "", "plain":
		return plain.Auth{User: user.Username(), Pass: password}.AsMechanism(), nil
	case "scram-sha-256":
		return scram.Auth{User: user.Username(), Pass: password}.AsSha256Mechanism(), nil
	case "scram-sha-512":
		return scram.Auth{User: user.Username(), Pass: password}.AsSha512Mechanism(), nil
	}
	return nil, fmt.Errorf("sasl is %.40q, want plain, scram-sha-256 or scram-sha-512", query.Get("sasl"))
}

// dials remembers why the latest connection to a broker failed. Without it, a record may only say that it ran out of time.
type dials struct{ failed atomic.Pointer[error] }

// OnBrokerConnect implements [kgo.HookBrokerConnect].
func (d *dials) OnBrokerConnect(broker kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err == nil {
		d.failed.Store(nil)
		return
	}
	d.failed.Store(new(fmt.Errorf("connect to %s:%d: %w", broker.Host, broker.Port, err)))
}

func (t *topic) Send(ctx context.Context, changes []Change) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	if t.client == nil {
		t.dials = &dials{}
		client, err := kgo.NewClient(append(t.options, kgo.WithHooks(t.dials))...)
		if err != nil {
			return failure{error: err, lasting: true}
		}
		t.client = client
		// Until a client knows the partitions it cannot hold a whole batch back, and the end of a batch could be written
		// although its beginning was refused. So the first change goes alone.
		if err := t.produce(ctx, changes[:1]); err != nil {
			return t.fail(err)
		}
		changes = changes[1:]
	}
	if err := t.produce(ctx, changes); err != nil {
		return t.fail(err)
	}
	return nil
}

// produce buffers all changes before it sends any. When a record fails, the client also fails the records that are
// buffered behind it in its partition, so none overtakes another.
func (t *topic) produce(ctx context.Context, changes []Change) error {
	results := make(chan error, len(changes))
	for _, c := range changes {
		t.client.Produce(ctx, record(c), func(_ *kgo.Record, err error) { results <- err })
	}
	if err := t.client.Flush(ctx); err != nil {
		return err
	}
	var first error
	for range changes {
		if err := <-results; first == nil {
			first = err
		}
	}
	return first
}

// record returns the record of a change. A change without a session has an empty key, which is hashed like any other.
func record(c Change) *kgo.Record {
	return &kgo.Record{Key: []byte(c.Session), Value: c.JSON, Headers: []kgo.RecordHeader{{Key: "Causeway-Id", Value: []byte(c.ID)}}}
}

// fail classifies an error. Unless the batch was only too large, it closes the client, so that nothing of the batch stays buffered.
func (t *topic) fail(err error) failure {
	if isAny(err, kerr.MessageTooLarge, kerr.RecordListTooLarge) {
		return tooLarge(fmt.Errorf("write to topic %s: %w; the limit is the topic's max.message.bytes", t.name, err))
	}
	f := failure{smaller: mayHelp}
	_, answered := errors.AsType[*kerr.Error](err)
	if dial := t.dials.failed.Load(); dial != nil && !answered {
		err, f.smaller = *dial, noHelp
	}
	t.Close()
	f.error, f.lasting = fmt.Errorf("write to topic %s: %w", t.name, err), refusedTLS(err)
	if code, ok := errors.AsType[*kerr.Error](err); ok {
		// The client has waited for a missing topic to be created.
		f.lasting = !code.Retriable && code != kerr.UnknownServerError || code == kerr.UnknownTopicOrPartition
		if code != kerr.InvalidRecord && code != kerr.RequestTimedOut {
			f.smaller = noHelp
		}
	}
	return f
}

func (t *topic) Close() {
	if t.client != nil {
		t.client.Close()
		t.client = nil
	}
}
