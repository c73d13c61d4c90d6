package e2etest

import (
	"encoding/json"
	"errors"
	"io"
	"net"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/wsraw"
	"github.com/causeway-sync/causeway/vclock"
)

// Change is what followers read of a change.
type Change struct {
	Type, Session, Version string
	Op                     Dot
	Message                *Message
	Early                  bool
}

// Dot is a dot in JSON.
type Dot struct{ vclock.Dot }

func (d *Dot) UnmarshalText(text []byte) (err error) {
	d.Dot, err = vclock.ParseDot(string(text))
	return err
}

// ErrSilent says that nothing came in time.
var ErrSilent = errors.New("nothing came")

// StreamText is a message of a WebSocket.
type StreamText struct {
	Type, Ref, Session, Version string
	Status                      int
	Behind, Replayed            bool
	Change                      Change
	Body, Problem, Signal       json.RawMessage
}

// NextText reads a message within the time.
func NextText(c *wsraw.Client, patience time.Duration) (m StreamText, err error) {
	if err := c.Conn.SetReadDeadline(time.Now().Add(patience)); err != nil {
		return m, err
	}
	text, err := c.NextText()
	switch nerr := net.Error(nil); {
	case errors.As(err, &nerr) && nerr.Timeout():
		return m, ErrSilent
	case err != nil:
		return m, err
	}
	return m, json.Unmarshal(text, &m)
}

// Gone reports whether an error only says that the node is not there.
func Gone(err error) bool {
	var end *wsraw.CloseError
	op := (*net.OpError)(nil)
	return errors.Is(err, ErrSilent) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.As(err, &op) || errors.As(err, &end) && end.Code == 1001
}
