package replies

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go"
)

var (
	// ErrFailed says that the other side has got the question, and cannot answer it.
	ErrFailed = errors.New("the node cannot answer")
	// ErrBroken says that the parts of an answer do not fit together, for example because one was lost.
	ErrBroken = errors.New("the answer has not arrived whole")
)

// maxBegun bounds the answers of which a [Joiner] holds a beginning. A core has far fewer nodes.
const maxBegun = 64

// Failure returns [ErrFailed] with the reason if a message stands in the place of an answer, and else nil.
func Failure(m *nats.Msg) error {
	if why := m.Header.Get(failureHeader); why != "" {
		return fmt.Errorf("%w: %.300s", ErrFailed, why)
	}
	return nil
}

// Joiner puts together the answers to one question. The parts of several answers may be interleaved. The zero value is ready.
type Joiner struct {
	begun map[string][]byte // by the name of the answer
}

// Add takes a message from the reply subject, and returns a whole answer if the message ends one.
// Errors are [ErrFailed] and [ErrBroken].
func (j *Joiner) Add(m *nats.Msg) (answer []byte, whole bool, err error) {
	if err := Failure(m); err != nil {
		return nil, false, err
	}
	header := m.Header.Get(partHeader)
	if header == "" {
		return m.Data, true, nil
	}
	var name string
	var at, size int
	if _, err := fmt.Sscanf(header, partFormat, &name, &at, &size); err != nil {
		return nil, false, fmt.Errorf("%w: part %.80q: %w", ErrBroken, header, err)
	}
	answer = j.begun[name]
	delete(j.begun, name)
	if at != len(answer) || at+len(m.Data) > size || size > MaxBytes || len(j.begun) >= maxBegun {
		return nil, false, fmt.Errorf("%w: part %.80q has %d bytes, and follows %d", ErrBroken, header, len(m.Data), len(answer))
	}
	answer = append(answer, m.Data...)
	if len(answer) == size {
		return answer, true, nil
	}
	if j.begun == nil {
		j.begun = make(map[string][]byte)
	}
	j.begun[name] = answer
	return nil, false, nil
}

// Request is [nats.Conn.RequestMsgWithContext] for an answer of any size up to [MaxBytes]. It has the errors of that
// function, and those of [Joiner.Add].
func Request(ctx context.Context, nc *nats.Conn, question *nats.Msg) (*nats.Msg, error) {
	inbox := nc.NewInbox() + Suffix
	sub, err := nc.SubscribeSync(inbox)
	if err != nil {
		return nil, err
	}
	defer func() { _ = sub.Unsubscribe() }() // it fails only if the connection has ended, and the subscription with it
	err = nc.PublishMsg(&nats.Msg{Subject: question.Subject, Reply: inbox, Header: question.Header, Data: question.Data})
	if err != nil {
		return nil, err
	}
	var parts Joiner
	for {
		m, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return nil, err
		}
		answer, whole, err := parts.Add(m)
		if err != nil {
			return nil, err
		}
		if whole {
			return &nats.Msg{Subject: inbox, Data: answer}, nil
		}
	}
}
