package replies

import (
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go"
)

// Suffix ends the reply subject of an asker that takes parts.
const Suffix = ".parts"

// MaxBytes bounds an answer. It is half of what a NATS server holds for one connection before it closes that.
const MaxBytes = 32 << 20

const (
	// partHeader has a name for the answer, where the part begins in it, and the size of the whole answer.
	partHeader = "Causeway-Part"
	partFormat = "%s %d %d"
	// failureHeader says why there is no answer.
	failureHeader = "Causeway-Failure"
)

// ErrTooLarge says that an answer is larger than its asker takes.
var ErrTooLarge = errors.New("the answer is too large")

func takesParts(reply string) bool { return strings.HasSuffix(reply, Suffix) }

// Check returns [ErrTooLarge] if an answer of so many bytes cannot be sent to a reply subject.
func Check(nc *nats.Conn, reply string, size int) error {
	switch {
	case size > MaxBytes:
		return fmt.Errorf("%w: it has %d bytes, and the limit is %d", ErrTooLarge, size, MaxBytes)
	case int64(size) > nc.MaxPayload() && !takesParts(reply):
		return fmt.Errorf("%w: it has %d bytes, and the asker takes %d", ErrTooLarge, size, nc.MaxPayload())
	}
	return nil
}

// Send sends an answer. After [ErrTooLarge] the asker has been told so.
func Send(nc *nats.Conn, reply string, data []byte) error {
	if int64(len(data)) <= nc.MaxPayload() {
		return nc.Publish(reply, data)
	}
	if err := Check(nc, reply, len(data)); err != nil {
		return errors.Join(err, fail(nc, reply, err.Error()))
	}
	name := rand.Text()
	size := int(nc.MaxPayload() / 2) // the header counts too
	for at := 0; at < len(data); at += size {
		part := nats.NewMsg(reply)
		part.Header.Set(partHeader, fmt.Sprintf(partFormat, name, at, len(data)))
		part.Data = data[at:min(at+size, len(data))]
		if err := nc.PublishMsg(part); err != nil {
			return err
		}
	}
	return nil
}

// Fail tells an asker that takes parts why it gets no answer. Other askers expect silence, and are told nothing.
func Fail(nc *nats.Conn, reply, why string) error {
	if !takesParts(reply) {
		return nil
	}
	return fail(nc, reply, why)
}

func fail(nc *nats.Conn, reply, why string) error {
	m := nats.NewMsg(reply)
	m.Header.Set(failureHeader, why)
	return nc.PublishMsg(m)
}
