package trust

import (
	"crypto/sha256"
	"fmt"
	"strconv"

	"github.com/causeway-sync/causeway/protocol"
)

// Names of the headers that make frames one atomic batch of JetStream.
const (
	HeaderBatch      = "Nats-Batch-Id"
	HeaderBatchPlace = "Nats-Batch-Sequence" // from 1
	HeaderBatchEnd   = "Nats-Batch-Commit"
)

// FrameMessages returns the messages that put encoded frames on a subject whose last message has the number expect. The
// stream answers the last message. id is the message id of a single frame, or empty for a frame that is to be packed.
//
// For several frames, id names the batch, and no other attempt may use it. Those frames have no message id. So a core node
// that does not know batches refuses each of them, and cannot pass one on without the guard of the first.
func FrameMessages(subject string, frames [][]byte, id string, expect uint64) []Message {
	messages := make([]Message, len(frames))
	for i, data := range frames {
		messages[i] = Message{Subject: subject, Data: data}
		switch {
		case len(frames) > 1:
			messages[i].Header = batchHeader(id, i+1, i == len(frames)-1)
		case id == "":
			return messages
		default:
			messages[i].Header = map[string][]string{HeaderID: {id}}
		}
	}
	messages[0].Header[HeaderExpected] = []string{strconv.FormatUint(expect, 10)}
	return messages
}

func batchHeader(id string, place int, last bool) map[string][]string {
	header := map[string][]string{HeaderBatch: {id}, HeaderBatchPlace: {strconv.Itoa(place)}}
	if last {
		header[HeaderBatchEnd] = []string{"1"}
	}
	return header
}

// passBatched keeps the headers that a frame of a batch needs. The stream knows the batch by a name that depends on the
// edge and the feed, so no edge can add to the batch of another, or end it.
func (i Identity) passBatched(m Message) (Message, error) {
	id, places := m.Header[HeaderBatch], m.Header[HeaderBatchPlace]
	if len(id) != 1 || len(places) != 1 {
		return Message{}, fmt.Errorf("batch of a frame on %.80q: %w", m.Subject, ErrForbidden)
	}
	place, err := strconv.Atoi(places[0])
	if err != nil || place < 1 || place > protocol.MaxBatchFrames {
		return Message{}, fmt.Errorf("place %.20q of a frame on %.80q: %w", places[0], m.Subject, ErrForbidden)
	}
	name := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", i.Name, m.Subject, id[0]))
	header := batchHeader(fmt.Sprintf("%x", name[:16]), place, m.Header[HeaderBatchEnd] != nil)
	if expected := m.Header[HeaderExpected]; len(expected) == 1 {
		header[HeaderExpected] = expected
	}
	return Message{Subject: m.Subject, Reply: m.Reply, Header: header, Data: m.Data}, nil
}

// AbandonBatch returns, for a passed message that opens a batch, the message that makes the stream drop that batch. The
// stream stores nothing of the returned message, also if the batch has ended.
func AbandonBatch(m Message) (abandon Message, opens bool) {
	if place := m.Header[HeaderBatchPlace]; len(place) == 0 || place[0] != "1" {
		return Message{}, false
	}
	const afterGap = protocol.MaxBatchFrames + 2
	return Message{Subject: m.Subject, Header: batchHeader(m.Header[HeaderBatch][0], afterGap, false)}, true
}
