package bus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// F17: a consumer and the leader both leave messages out. Some are at one follower only, and one is nowhere.
func TestHolesOfTheLeaderAreReadFromFollowers(t *testing.T) {
	t.Parallel()
	configs, buses, stops := clusterOfThree(t)
	keep(t, buses[0], 1, 9)
	for i := range configs {
		awaitInBlock(t, configs[i].Dir, "m9")
	}
	for _, stop := range stops {
		if err := stop(); err != nil {
			t.Fatal(err)
		}
	}
	for i, lost := range [][]string{{"m1", "m4", "m5", "m7", "m9"}, {"m1", "m4", "m7"}, {"m5", "m7", "m9"}} {
		name, data := awaitInBlock(t, configs[i].Dir, "m9")
		for _, text := range lost {
			data = bytes.Replace(data, []byte("\r\n"+text), []byte("\r\nxx"), 1)
		}
		if err := os.WriteFile(name, data, 0o600); err != nil {
			t.Fatal(err)
		}
		b, err := startBus(t.Context(), configs[i])
		if err != nil {
			t.Fatal(err)
		}
		buses[i] = b
		runStarted(t, b)
	}
	for _, b := range buses {
		waitReady(t, b)
	}
	b := buses[0]
	r := b.newReader(t.Context(), 0, Position{})
	stream := ledBy(t, r, "core-1")
	if _, err := stream.GetMsg(t.Context(), 4); !errors.Is(err, jetstream.ErrMsgNotFound) {
		t.Fatalf("the leader answers %v for a damaged message, want that it has none", err)
	}
	if err := r.loop.Quiet(); err == nil {
		t.Fatal("the first consumer was silent before the end: no error, want one")
	}
	await(t, "the reader is at the end", func() bool { // on a busy machine a follower can be silent for a whole search
		err := r.loop.Quiet()
		if err != nil {
			t.Log(err)
		}
		return r.loop.Pos.Seq == 9
	})
	batch, _ := r.queue.take(t.Context())
	var got []string
	for _, m := range batch.Msgs {
		got = append(got, fmt.Sprintf("%d:%s-%d", m.Seq, m.Data, m.Missing))
	}
	if want := "1:m1-0 2:m2-0 3:m3-0 4:m4-0 5:m5-0 6:m6-0 8:m8-1 9:m9-0"; strings.Join(got, " ") != want {
		t.Errorf("number:data-missing: %s, want %s", got, want)
	}
	if _, err := r.loop.Check(); err != nil {
		t.Errorf("the position after a follower's message: %v", err)
	}
}

// A follower that keeps up with the leader may have the only copy of a message, so its silence does not mean "no more".
func TestSilentFollowerIsAwaitedIfItIsCurrent(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		consumer *jetstream.ConsumerInfo // nil: no consumer can be made
		current  bool
		want     error
	}{
		"no consumer":           {nil, true, errFollowerSilent},
		"no consumer, lagging":  {nil, false, nil},
		"request lost":          {&jetstream.ConsumerInfo{NumPending: 1}, true, errFollowerSilent},
		"request lost, lagging": {&jetstream.ConsumerInfo{NumPending: 1}, false, nil},
		"message lost":          {&jetstream.ConsumerInfo{Delivered: jetstream.SequenceInfo{Consumer: 1}}, true, errFollowerSilent},
		"at its end":            {&jetstream.ConsumerInfo{}, true, nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := (&Bus{log: slog.New(slog.DiscardHandler)}).newReader(t.Context(), 0, Position{})
				r.stream = silentStream{follower: &jetstream.PeerInfo{Name: "core-2", Current: c.current}, consumer: c.consumer}
				cursors, _, err := r.Followers(1)
				if c.consumer != nil {
					_, err = cursors[0]()
				}
				if !errors.Is(err, c.want) {
					t.Errorf("got %v, want %v", err, c.want)
				}
			})
		})
	}
}

// silentStream has one follower, whose consumer brings no message.
type silentStream struct {
	jetstream.Stream
	follower *jetstream.PeerInfo
	consumer *jetstream.ConsumerInfo
}

func (s silentStream) CachedInfo() *jetstream.StreamInfo {
	return &jetstream.StreamInfo{Cluster: &jetstream.ClusterInfo{Replicas: []*jetstream.PeerInfo{s.follower}}}
}

func (s silentStream) CreateConsumer(ctx context.Context, _ jetstream.ConsumerConfig) (jetstream.Consumer, error) {
	if s.consumer == nil {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	s.consumer.Cluster = &jetstream.ClusterInfo{Leader: s.follower.Name}
	return silentConsumer{info: s.consumer}, nil
}

type silentConsumer struct {
	jetstream.Consumer
	info *jetstream.ConsumerInfo
}

func (c silentConsumer) CachedInfo() *jetstream.ConsumerInfo { return c.info }

func (c silentConsumer) Info(context.Context) (*jetstream.ConsumerInfo, error) { return c.info, nil }

func (silentConsumer) FetchNoWait(int) (jetstream.MessageBatch, error) { return emptyBatch{}, nil }

type emptyBatch struct{}

func (emptyBatch) Error() error { return nil }

func (emptyBatch) Messages() <-chan jetstream.Msg {
	none := make(chan jetstream.Msg)
	close(none)
	return none
}

// ledBy has a server lead a reader's stream, and waits until all followers are current.
func ledBy(t *testing.T, r *reader, leader string) jetstream.Stream {
	t.Helper()
	var err error
	for deadline := time.Now().Add(2 * patience); time.Now().Before(deadline); time.Sleep(300 * time.Millisecond) {
		if _, err = r.loop.Check(); err != nil {
			continue
		}
		c := r.stream.CachedInfo().Cluster
		if len(c.Replicas) != 2 || slices.ContainsFunc(c.Replicas, func(p *jetstream.PeerInfo) bool { return !p.Current || p.Offline }) {
			continue
		}
		if c.Leader == leader {
			return r.stream
		}
		_, err = r.bus.nc.Request("$JS.API.STREAM.LEADER.STEPDOWN."+r.name, fmt.Appendf(nil, `{"placement":{"preferred":%q}}`, leader), APITimeout)
	}
	t.Fatalf("%s does not lead: %v", leader, err)
	return nil
}

// awaitInBlock gives the first block of stream 0, once it has a text.
func awaitInBlock(t *testing.T, dir, text string) (name string, data []byte) {
	t.Helper()
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		names, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", StreamName(0), "msgs", "1.blk"))
		if err != nil || len(names) != 1 {
			t.Fatalf("blocks in %s: %v, %v", dir, names, err)
		}
		if data, err = os.ReadFile(names[0]); err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(data, []byte("\r\n"+text)) {
			return names[0], data
		}
	}
	t.Fatalf("%s does not get %s", dir, text)
	return "", nil
}
