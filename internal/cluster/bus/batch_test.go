package bus

import (
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/testing/streamtest"
)

// sendBatch sends the first frames of a batch of three, and waits for the stream's answer to each.
func sendBatch(t *testing.T, b *Bus, text string, frames int) {
	t.Helper()
	data := []byte(text)
	for _, m := range trust.FrameMessages(opSubject, [][]byte{data, data, data}, "batch", 0)[:frames] {
		answer, err := b.Conn().RequestMsg(&nats.Msg{Subject: m.Subject, Header: m.Header, Data: m.Data}, APITimeout)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(answer.Data), "error") {
			t.Fatalf("the stream answers %s", answer.Data)
		}
	}
}

// openBatch starts a single node with a key, which has a batch on its disk that an edge has not ended.
func openBatch(t *testing.T, text string) (b *Bus, stop func() error) {
	t.Helper()
	cfg := testConfig(t.TempDir())
	cfg.Partitions, cfg.Keys = 1, ringOf(t, "a")
	b, stop = runBus(t, cfg)
	sendBatch(t, b, text, 2)
	await(t, "the key opens the batch", func() bool { return len(streamtest.Find(t, cfg.Dir, cfg.Keys, text)) > 0 })
	if found := streamtest.Find(t, cfg.Dir, nil, text); len(found) > 0 {
		t.Errorf("%v are plain", found)
	}
	return b, stop
}

func TestCompactionOutlastsAnOpenBatch(t *testing.T) {
	t.Parallel()
	b, _ := openBatch(t, "forget me")
	answer(t, b, func() Position { return Position{} })
	wantCompacted(t, b, "forget me")
}

func TestStartDeletesAnOpenBatch(t *testing.T) {
	t.Parallel()
	b, stop := openBatch(t, "forget me")
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	cfg := b.cfg
	if len(streamtest.Find(t, cfg.Dir, cfg.Keys, "forget me")) == 0 {
		t.Fatal("the stop has left no batch")
	}
	cfg.Keys = ringOf(t, "b", "a")
	b, _ = runBus(t, cfg)
	if found := streamtest.Find(t, cfg.Dir, cfg.Keys, "forget me"); len(found) > 0 {
		t.Errorf("the batch is still in %v", found)
	}
	if seq := put(t, b, "next"); seq != 1 {
		t.Errorf("the stream goes on at %d, want 1", seq)
	}
}

func TestCompactBatchInClusterOfThree(t *testing.T) {
	t.Parallel()
	_, buses, _ := clusterOfThree(t)
	text := strings.Repeat("forget me", 1000) // so long that the Raft log compresses it
	sendBatch(t, buses[0], text, 3)
	for _, b := range buses {
		await(t, "the text is in the stream and in its Raft log", func() bool {
			return len(streamtest.Find(t, b.cfg.Dir, nil, text)) == 2
		})
		answer(t, b, func() Position { return Position{Seq: 3} })
	}
	for _, b := range buses {
		wantCompacted(t, b, "forget me")
	}
}
