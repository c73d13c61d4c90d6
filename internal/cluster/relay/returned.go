package relay

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
)

// Store is what the relay asks of the core node's store about spaces that an edge may only read.
type Store interface {
	// Holds reports whether the store has a feed up to a number.
	Holds(protocol.FeedSeq) (bool, error)
	// Vouchers signs what the store has of the range that begins at an op.
	Vouchers(first protocol.FeedSeq) ([]*protocol.Voucher, error)
	// TakesBack reports whether the store has a file, or an op that names the file.
	TakesBack(protocol.File) (bool, error)
}

// passReturned judges what an edge sends to a space that it may not write. An edge can return ops that a core node has
// vouched for, and the files that the core's ops name. If the relay has answered by itself, the message has no subject.
func (r *Relay) passReturned(who trust.Identity, m trust.Message, refused error) (trust.Message, error) {
	if trust.IsFrame(m.Subject) {
		return r.passReturnedFrame(who, m)
	}
	out, part, ok := who.PassReturnedFile(m)
	if !ok {
		return trust.Message{}, refused
	}
	taken, err := r.Store.TakesBack(part.File)
	if !taken && err == nil {
		return trust.Message{}, refused
	}
	return out, err
}

func (r *Relay) passReturnedFrame(who trust.Identity, m trust.Message) (out trust.Message, err error) {
	var frame *protocol.Frame
	r.Ledger.Read(func(b *trust.Ledger) { out, frame, err = b.PassReturned(who, m, r.Bus.Partitions()) })
	if err != nil {
		return out, err
	}
	held, err := r.Store.Holds(protocol.FeedSeq{Feed: frame.Feed, Seq: frame.To()})
	if !held || err != nil {
		return out, err
	}
	// The frame is acknowledged as a duplicate. On the stream, replays of old frames would compete with the feed's author.
	expected, _ := strconv.ParseUint(nats.Header(out.Header).Get(trust.HeaderExpected), 10, 64) // any number will do
	stream := protocol.StreamName(protocol.Partition(frame.Space, r.Bus.Partitions()))
	return trust.Message{}, r.answer(m.Reply, trust.StreamAnswer{Stream: stream, Seq: max(expected, 1)})
}

// answerVouchAsk answers a [trust.VouchAsk].
func (r *Relay) answerVouchAsk(who trust.Identity, m trust.Message) error {
	var ask trust.VouchAsk
	if err := json.Unmarshal(m.Data, &ask); err != nil {
		return fmt.Errorf("question for vouchers: %w", err)
	}
	first, err := who.PassVouchAsk(ask)
	if err != nil {
		return errors.Join(err, r.refuse(who, m, err))
	}
	var told trust.VouchTold
	vouchers, err := r.Store.Vouchers(first)
	if err != nil {
		told.Error = &trust.Refusal{Code: http.StatusServiceUnavailable, Description: err.Error()}
	}
	for _, v := range vouchers {
		told.Vouchers = append(told.Vouchers, v.Encode())
	}
	return errors.Join(err, r.answer(m.Reply, told))
}

// answer sends a body as JSON, if the edge wants an answer.
func (r *Relay) answer(reply string, body any) error {
	data, err := json.Marshal(body)
	if err != nil || reply == "" {
		return err
	}
	return r.Bus.Publish(reply, data)
}
