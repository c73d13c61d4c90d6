package regionlink

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
)

// message is what core nodes say about regions. On the wire it is one line of JSON. If it has frames, they follow the line
// as an encoded [protocol.Deliver].
type message struct {
	Map    int       `json:"map"` // number of the sender's map
	Held   *held     `json:"held,omitempty"`
	Ops    *ops      `json:"ops,omitempty"`
	Report *Report   `json:"report,omitempty"`
	Ask    *question `json:"ask,omitempty"`
	Answer *answer   `json:"answer,omitempty"`
	Filled *bool     `json:"filled,omitempty"` // within a region; see [Node.checkFilled]

	frames []*protocol.Frame // of Ops
}

// place is where a message stands in its link.
type place struct {
	Link    uint64 `json:"link"`
	N       uint64 `json:"n"`       // counted from 1 in each direction; from a sender, 0 ends the link
	Through uint64 `json:"through"` // the last message of the other direction that is done
}

// held goes from the receiver to the sender.
type held struct {
	place
	Heads  []writes.Mark   `json:"heads,omitempty"`
	Listed bool            `json:"listed,omitempty"` // all heads have been told once
	Again  []protocol.Feed `json:"again,omitempty"`  // forked feeds, to be sent from their beginning
	Offers []offer         `json:"offers,omitempty"`
	// Rest has the spaces whose short list ends with this message: all other feeds are as in the chosen checkpoint.
	Rest []string `json:"rest,omitempty"`
}

// ops goes from the sender to the receiver.
type ops struct {
	place
	// Ends are the sender's heads of feeds of which the receiver has had more for a while. Only the receiver can compare them.
	Ends []writes.Mark `json:"ends,omitempty"`
	// Chosen answers [held.Offers], in the first message that confirms them.
	Chosen []choice `json:"chosen,omitempty"`
}

func (m *message) encode() ([]byte, error) {
	line, err := json.Marshal(m)
	if err != nil || len(m.frames) == 0 {
		return line, err
	}
	frames, err := protocol.AppendMessage(nil, protocol.DeliverOf(protocol.Delivery{Attachment: m.Ops.Link, N: m.Ops.N}, m.frames))
	return append(append(line, '\n'), frames...), err
}

func decode(data []byte) (m message, err error) {
	line, rest, more := bytes.Cut(data, []byte{'\n'})
	if err := json.Unmarshal(line, &m); err != nil || !more {
		return m, err
	}
	body, err := protocol.DecodeMessage(rest)
	if err != nil {
		return m, err
	}
	delivery, ok := body.(protocol.Deliver)
	if !ok {
		return m, fmt.Errorf("%T where frames belong: %w", body, protocol.ErrUnexpected)
	}
	for i := range delivery.Frames {
		m.frames = append(m.frames, &delivery.Frames[i])
	}
	return m, nil
}

// queue is a first-in, first-out set.
type queue[T comparable] struct {
	items []T
	has   map[T]bool
}

func (q *queue[T]) push(item T) {
	if q.has == nil {
		q.has = map[T]bool{}
	}
	if !q.has[item] {
		q.items, q.has[item] = append(q.items, item), true
	}
}

func (q *queue[T]) pop() T {
	item := q.items[0]
	q.items = q.items[1:]
	delete(q.has, item)
	return item
}
