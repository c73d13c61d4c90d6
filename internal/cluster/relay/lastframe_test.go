package relay

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/gate"
	"github.com/causeway-sync/causeway/internal/cluster/ledger"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// TestLastFrameComesWithoutItsOps: the answer stays small however large the frame is, and still tells the head.
func TestLastFrameComesWithoutItsOps(t *testing.T) {
	t.Parallel()
	bus := startBus(t)
	js, err := jetstream.New(bus.nc)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: protocol.StreamName(0), Subjects: []string{"cw.op.>"}}); err != nil {
		t.Fatal(err)
	}
	till := trust.Identity{Name: "till", Role: peers.Edge, Spaces: []trust.Grant{{Space: "shop", Write: true}}}
	r := &Relay{Own: &credentials.Set{Who: trust.Identity{Name: "core-1"}}, Bus: bus, Ledger: &ledger.Ledger{}, Quotas: NewQuotas(0, 0),
		Edge: func(string) (gate.Visitor, bool) { return gate.Visitor{Who: till}, true }, Log: slog.New(slog.DiscardHandler),
		Dropped: func() { t.Error("the question is refused") }}
	ended, end := context.WithCancel(t.Context())
	end()
	if err := r.Run(ended); !errors.Is(err, context.Canceled) { // the subscriptions last as long as the connection
		t.Fatal(err)
	}
	feed := protocol.Feed{Space: "shop", Origin: "till~abcdefgh"}
	subject := protocol.OpSubject(feed, 1)
	inbox, err := bus.nc.SubscribeSync(trust.Inbox(till.Name) + ".answer")
	if err != nil {
		t.Fatal(err)
	}
	storeAndAsk := func(data []byte) (answer *nats.Msg, got lastFrameAnswer) {
		t.Helper()
		if data != nil {
			if _, err := js.Publish(t.Context(), subject, data); err != nil {
				t.Fatal(err)
			}
		}
		if err := bus.nc.PublishRequest(trust.ViaSubject("core-1", till.Name, trust.LastSubject), inbox.Subject, []byte(subject)); err != nil {
			t.Fatal(err)
		}
		answer, err := inbox.NextMsg(patience)
		if err == nil {
			err = json.Unmarshal(answer.Data, &got)
		}
		if err != nil {
			t.Fatal(err)
		}
		return answer, got
	}

	if answer, _ := storeAndAsk(nil); !strings.Contains(string(answer.Data), "no message found") {
		t.Errorf("for an empty subject the answer is %s", answer.Data)
	}
	var head protocol.Head
	for i, count := range []int{1, protocol.MaxFrameOps} {
		ops := make([][]byte, count)
		for k := range ops {
			ops[k] = []byte(strings.Repeat(rand.Text(), 20))
		}
		frame := protocol.NewFrame(feed, head, ops)
		head = frame.Head()
		data, err := protocol.AppendMessage(nil, protocol.Upload{Frame: frame})
		if err != nil {
			t.Fatal(err)
		}
		answer, got := storeAndAsk(data)
		told, err := protocol.DecodeUpload(got.Message.Data)
		if err != nil {
			t.Fatal(err)
		}
		if told.Feed != feed || told.Head() != head || got.Message.Subject != subject || got.Message.Seq != uint64(i+1) || len(answer.Data) > 300 {
			t.Errorf("for a frame of %d ops the answer has %d bytes, and tells %v as message %d; want at most 300, %v and %d",
				count, len(answer.Data), told.Head(), got.Message.Seq, head, i+1)
		}
	}
	if _, got := storeAndAsk([]byte("damaged")); string(got.Message.Data) != "damaged" || got.Message.Seq != 3 {
		t.Errorf("a damaged message is told as %q, number %d", got.Message.Data, got.Message.Seq)
	}
}
