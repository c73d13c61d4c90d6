package link

import (
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/cluster/replies"
)

// Ask sends a question and returns at once: questions arrive in the order of the calls. then is
// called once, with the first answer, or with an error after wait.
func (l *Link) Ask(subject string, data []byte, wait time.Duration, then func(answer []byte, err error)) {
	l.mu.Lock()
	nc, up := l.nc, l.usable()
	l.mu.Unlock()
	if !up {
		go then(nil, ErrDown)
		return
	}
	l.sending.RLock()
	defer l.sending.RUnlock()
	if err := l.mayLeave(subject, data); err != nil {
		go then(nil, err)
		return
	}
	var once sync.Once
	inbox := nc.NewInbox()
	timer := time.AfterFunc(wait, func() {
		once.Do(func() { then(nil, fmt.Errorf("ask %s: %w", subject, ErrUnknownOutcome)) })
	})
	sub, err := nc.Subscribe(inbox, func(m *nats.Msg) {
		timer.Stop()
		once.Do(func() {
			if len(m.Data) == 0 && m.Header.Get("Status") == noResponders {
				then(nil, fmt.Errorf("%w on %s", ErrNoResponder, subject))
				return
			}
			then(m.Data, replies.Failure(m))
		})
	})
	if err == nil {
		if err = sub.AutoUnsubscribe(1); err == nil {
			err = nc.PublishRequest(l.via(nc, subject), inbox, data)
		}
	}
	if err != nil {
		timer.Stop()
		go once.Do(func() { then(nil, fmt.Errorf("ask %s: %w: %w", subject, ErrDown, err)) })
	}
}

// noResponders is the status with which a server answers for nobody.
const noResponders = "503"
