package relay

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/protocol"
)

// An edge asks for the last frame of a feed before it goes on with an upload, and needs only the head behind that frame.
// JetStream answers with the whole frame. If the line has become thin since the frame went up, that answer takes longer than
// the edge waits, and the upload would never go on. So the answer comes back through the relay, which leaves out the ops.

// lastFramePrefix stands before the edge's own subject in the subject to which JetStream answers.
func (r *Relay) lastFramePrefix() string {
	return "_INBOX.last." + protocol.Token(r.Own.Who.Name) + "."
}

// listenForLastFrames passes JetStream's answers on to the edges that have asked.
func (r *Relay) listenForLastFrames() error {
	prefix := r.lastFramePrefix()
	sub, err := r.Bus.Conn().Subscribe(prefix+">", func(m *nats.Msg) {
		answer := &nats.Msg{Subject: strings.TrimPrefix(m.Subject, prefix), Header: m.Header, Data: m.Data}
		// An answer without a readable frame stays as it is. The edge learns from it that there is none, or reports the damage.
		if short, err := withoutOps(m.Data); err == nil {
			answer.Data = short
		}
		if err := r.Bus.Conn().PublishMsg(answer); err != nil { // the edge asks again
			r.Log.Debug("last frame not passed on", slog.Any("error", err))
		}
	})
	if err == nil {
		err = sub.SetPendingLimits(-1, viaBytes)
	}
	if err != nil {
		return fmt.Errorf("listen for last frames: %w", err)
	}
	return nil
}

// lastFrameAnswer is the answer of JetStream that has the last message of a subject.
type lastFrameAnswer struct {
	Message struct {
		Subject string `json:"subject"`
		Seq     uint64 `json:"seq"`
		Header  []byte `json:"hdrs,omitempty"`
		Data    []byte `json:"data"`
	} `json:"message"`
}

// withoutOps replaces the frame in an answer of JetStream by a fold that ends at the same head. It returns an error for an
// answer without a readable frame.
func withoutOps(answer []byte) ([]byte, error) {
	var got lastFrameAnswer
	if err := json.Unmarshal(answer, &got); err != nil {
		return nil, err
	}
	frame, err := protocol.DecodeUpload(got.Message.Data)
	if err != nil {
		return nil, err
	}
	fold := protocol.Frame{Feed: frame.Feed, From: frame.To(), Folded: 1, Last: frame.Last}
	got.Message.Data, err = protocol.AppendMessage(nil, protocol.Upload{Frame: fold})
	if err != nil {
		return nil, err
	}
	return json.Marshal(got)
}
