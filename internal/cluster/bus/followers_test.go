package bus

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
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
	for i, lost := range [][]string{{"m1", "m4", "m5", "m7", "m9"}, {"m1", "m4", "m7"}, {"m5", "m7"}} {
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
	if err := r.loop.Quiet(); err != nil {
		t.Fatal(err)
	}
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
