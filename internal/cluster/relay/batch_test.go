package relay

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// TestAnEdgeHoldsOneOpenBatch: an edge begins more batches than a stream keeps open, and ends none. Another edge's batch,
// which began before them, and a later one are stored, and nothing else is.
func TestAnEdgeHoldsOneOpenBatch(t *testing.T) {
	t.Parallel()
	bus := startBus(t)
	js, err := jetstream.New(bus.nc)
	if err != nil {
		t.Fatal(err)
	}
	cfg := jetstream.StreamConfig{Name: "ops", Subjects: []string{"cw.op.>"}, Storage: jetstream.MemoryStorage, AllowAtomicPublish: true}
	if _, err := js.CreateStream(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	r := &Relay{Bus: bus, abandon: map[string]trust.Message{}}
	begin := func(edge, id string, expect uint64) (last trust.Message) {
		t.Helper()
		batch := trust.FrameMessages("cw.op.0.shop."+edge, make([][]byte, 2), id, expect)
		if err := r.forward(edge, batch[0]); err != nil {
			t.Fatal(err)
		}
		return batch[1]
	}
	end := func(last trust.Message, want uint64) {
		t.Helper()
		m, err := bus.nc.RequestMsg(&nats.Msg{Subject: last.Subject, Header: last.Header}, patience)
		if err != nil {
			t.Fatal(err)
		}
		var answer trust.StreamAnswer
		if err := json.Unmarshal(m.Data, &answer); err != nil || answer.Seq != want {
			t.Fatalf("the stream answers %s (%v), want number %d", m.Data, err, want)
		}
	}
	first := begin("till-1", "first", 0)
	for i := range 60 {
		begin("till-2", fmt.Sprint(i), 0)
	}
	later := begin("till-3", "later", 0)
	end(first, 2)
	end(later, 4)
	end(begin("till-1", "next", 2), 6)
}
