package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/cluster/replies"
)

// maxWaitingStates is how many answers may wait while [StateWait.Until] runs.
const maxWaitingStates = 512

// StateWait says how long [AskStates] collects answers.
type StateWait struct {
	Until   func([]CoreState) bool // reports whether the answers so far are enough
	Timeout time.Duration          // a node that is down never answers
	Repeat  time.Duration          // the question is sent again at this interval; zero: never
}

// WaitForAll waits for the answers of a number of nodes.
func WaitForAll(nodes int, timeout time.Duration) StateWait {
	return StateWait{Until: func(states []CoreState) bool { return len(states) >= nodes }, Timeout: timeout}
}

// AskStates sends a question to all core nodes, and returns the latest answer of each node. The timeout is not an error: the caller
// decides whether the answers are enough.
func AskStates(ctx context.Context, nc *nats.Conn, q StateQuestion, wait StateWait) (states []CoreState, err error) {
	inbox, answers := nc.NewInbox(), make(chan *nats.Msg, maxWaitingStates) // closed by nobody
	sub, err := nc.ChanSubscribe(inbox+".*", answers)
	if err != nil {
		return nil, fmt.Errorf("ask the core nodes: %w", err)
	}
	defer func() { err = errors.Join(err, sub.Unsubscribe()) }()
	var parts replies.Joiner
	timeout, repeat := time.After(wait.Timeout), time.Tick(wait.Repeat)
	for err = q.send(nc, inbox); err == nil && !wait.Until(states); {
		select {
		case <-ctx.Done():
			return states, context.Cause(ctx)
		case <-timeout:
			return states, nil
		case <-repeat:
			err = q.send(nc, inbox)
		case m := <-answers:
			states, err = q.collect(states, &parts, m)
		}
		for err == nil && len(answers) > 0 { // Until may be slow, so it gets all that has arrived
			states, err = q.collect(states, &parts, <-answers)
		}
	}
	return states, err
}

func (q StateQuestion) send(nc *nats.Conn, inbox string) error {
	data, err := json.Marshal(q)
	if err == nil {
		err = nc.PublishRequest(q.Section.subject(), inbox+replies.Suffix, data)
	}
	if err != nil {
		return fmt.Errorf("ask the core nodes: %w", err)
	}
	return nil
}

// collect adds a message to the parts of an answer. If the answer is then whole, the answer replaces any earlier one of
// the same node in states.
func (q StateQuestion) collect(states []CoreState, parts *replies.Joiner, m *nats.Msg) ([]CoreState, error) {
	var s CoreState
	data, whole, err := parts.Add(m)
	switch {
	case err != nil:
	case !whole, len(data) == 0: // an empty message is the server's, and says that nobody listens
		return states, nil
	default:
		err = json.Unmarshal(data, &s)
	}
	if err != nil {
		return states, fmt.Errorf("answer of a core node: %w", err)
	}
	return append(slices.DeleteFunc(states, func(old CoreState) bool { return old.Node == s.Node }), s), nil
}
