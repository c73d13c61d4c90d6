package link

import (
	"context"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/cluster/replies"
)

// Ask sends a question and returns at once: questions arrive in the order of the calls. then is
// called once, with the first answer, or with an error after wait or when the link is lost.
func (l *Link) Ask(subject string, data []byte, wait time.Duration, then func(answer []byte, err error)) {
	ctx, nc, end, err := l.beginCall(context.Background())
	if err != nil {
		go then(nil, err)
		return
	}
	answers := make(chan *nats.Msg, 1) // closed by nobody
	sub, err := l.sendQuestion(nc, subject, data, answers)
	if err != nil {
		end()
		go then(nil, err)
		return
	}
	go func() {
		answer, err := awaitAnswer(ctx, subject, answers, wait)
		dropInbox(sub)
		end()
		then(answer, err)
	}()
}

// sendQuestion publishes a question, and returns the subscription that puts the first answer into answers.
func (l *Link) sendQuestion(nc *nats.Conn, subject string, data []byte, answers chan *nats.Msg) (*nats.Subscription, error) {
	l.sending.RLock()
	defer l.sending.RUnlock()
	if err := l.mayLeave(subject, data); err != nil {
		return nil, err
	}
	sub, err := nc.Subscribe(nc.NewInbox(), func(m *nats.Msg) {
		select {
		case answers <- m:
		default: // an earlier answer is there
		}
	})
	if err != nil {
		return nil, fmt.Errorf("ask %s: %w: %w", subject, ErrDown, err)
	}
	err = sub.AutoUnsubscribe(1) // so that further answers do not cross the link
	if err == nil {
		err = nc.PublishRequest(l.via(nc, subject), sub.Subject, data)
	}
	if err != nil {
		dropInbox(sub)
		return nil, fmt.Errorf("ask %s: %w: %w", subject, ErrDown, err)
	}
	return sub, nil
}

func awaitAnswer(ctx context.Context, subject string, answers <-chan *nats.Msg, wait time.Duration) ([]byte, error) {
	select {
	case m := <-answers:
		if len(m.Data) == 0 && m.Header.Get("Status") == noResponders {
			return nil, fmt.Errorf("%w on %s", ErrNoResponder, subject)
		}
		return m.Data, replies.Failure(m)
	case <-time.After(wait):
		return nil, fmt.Errorf("ask %s: %w", subject, ErrUnknownOutcome)
	case <-ctx.Done():
		return nil, fmt.Errorf("ask %s: %w: %w", subject, ErrUnknownOutcome, context.Cause(ctx))
	}
}

// dropInbox ends the subscription of a question. Without an answer, the NATS client would renew it at every reconnect.
func dropInbox(sub *nats.Subscription) {
	_ = sub.Unsubscribe() // it fails only if the answer or the connection's end has ended the subscription
}

// noResponders is the status with which a server answers for nobody.
const noResponders = "503"
