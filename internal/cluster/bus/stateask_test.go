package bus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	natsserver "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/cluster/replies"
)

const statePatience = 30 * time.Second

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// testBus is a connection to a NATS server without a listener. All nodes of a test share it.
type testBus struct {
	*nats.Conn
	t *testing.T
}

func newStateBus(t *testing.T) testBus {
	srv, err := natsserver.NewServer(&natsserver.Options{DontListen: true, NoSigs: true})
	must(t, err)
	srv.Start()
	t.Cleanup(srv.Shutdown)
	nc, err := nats.Connect("", nats.InProcessServer(srv), nats.Timeout(statePatience))
	must(t, err)
	t.Cleanup(nc.Close)
	return testBus{nc, t}
}

func (b testBus) Subscribe(subject string, handle func(subject, reply string, data []byte)) (func(), error) {
	sub, err := b.Conn.Subscribe(subject, func(m *nats.Msg) { handle(m.Subject, m.Reply, m.Data) })
	return func() { must(b.t, sub.Unsubscribe()) }, err
}

func (b testBus) Publish(subject string, data []byte) error {
	return replies.Send(b.Conn, subject, data)
}

func (b testBus) serve(section StateSection, source StateSource) {
	cancel, err := ServeState(b, slog.New(slog.DiscardHandler), section, source)
	must(b.t, err)
	b.t.Cleanup(cancel)
}

// serveBytes answers one exact question with fixed bytes.
func (b testBus) serveBytes(subject, question, answer string) (cancel func()) {
	cancel, err := b.Subscribe(subject, func(_, reply string, data []byte) {
		if err := b.Publish(reply, []byte(answer)); err != nil || string(data) != question {
			b.t.Errorf("%s got %q, want %q; answering: %v", subject, data, question, err)
		}
	})
	must(b.t, err)
	return cancel
}

// The answers of two nodes come in parts at the same time.
func TestListsLargerThanAMessage(t *testing.T) {
	t.Parallel()
	b := newStateBus(t)
	var want []CoreState
	for _, core := range []string{"core-1", "core-2"} {
		state := CoreState{Node: core, Connected: map[string]bool{}}
		for i := range 20000 {
			state.Connected[fmt.Sprintf("%s-%060d", core, i)] = true
		}
		want = append(want, state)
		b.serve(MembersSection, func(StateQuestion) (CoreState, error) { return state, nil })
	}
	got, err := AskStates(t.Context(), b.Conn, StateQuestion{Section: MembersSection}, WaitForAll(2, statePatience))
	slices.SortFunc(got, func(a, b CoreState) int { return strings.Compare(a.Node, b.Node) })
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("Ask = %d answers, %v; want both, with all their nodes", len(got), err)
	}
}

func TestRepeatKeepsTheLatestAnswer(t *testing.T) {
	t.Parallel()
	b := newStateBus(t)
	var asked atomic.Int32
	b.serve(ProgressSection, func(StateQuestion) (CoreState, error) { return CoreState{Node: "a", Complete: asked.Add(1) >= 3}, nil })
	complete := func(states []CoreState) bool { return len(states) == 1 && states[0].Complete }
	got, err := AskStates(t.Context(), b.Conn, StateQuestion{Section: ProgressSection}, StateWait{Until: complete, Timeout: statePatience, Repeat: time.Millisecond})
	if err != nil || !complete(got) {
		t.Errorf("Ask = %+v, %v; want one complete state", got, err)
	}
}

func TestAskStatesEnds(t *testing.T) {
	t.Parallel()
	b, q := newStateBus(t), StateQuestion{Section: SizeSection}
	if got, err := AskStates(t.Context(), b.Conn, q, WaitForAll(1, 10*time.Millisecond)); err != nil || len(got) > 0 {
		t.Errorf("without a node: %+v, %v; want no answer and no error", got, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := AskStates(ctx, b.Conn, q, WaitForAll(1, statePatience)); !errors.Is(err, context.Canceled) {
		t.Errorf("with a context that has ended: %v", err)
	}
	b.serveBytes("cw.cores.state.size", "{}", "no JSON")
	if _, err := AskStates(t.Context(), b.Conn, q, WaitForAll(1, statePatience)); err == nil {
		t.Error("a malformed answer is no error")
	}
}
