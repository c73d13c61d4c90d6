package wiremsg

import (
	"fmt"

	"github.com/causeway-sync/causeway/protocol"
)

// DeliverOf makes the message of a delivery. It shares the frames' entries.
func DeliverOf(to protocol.Delivery, frames []*protocol.Frame) protocol.Deliver {
	msg := protocol.Deliver{Attachment: to.Attachment, N: to.N, Frames: make([]protocol.Frame, len(frames))}
	for i, f := range frames {
		msg.Frames[i] = *f
	}
	if OpBytes(frames) > CompressAbove {
		msg.Compression = protocol.Zstd
	}
	return msg
}

// OpBytes returns the size of the encoded ops in frames.
func OpBytes(frames []*protocol.Frame) (bytes int) {
	for _, f := range frames {
		for i := range f.Entries {
			bytes += len(f.Entries[i].Bytes)
		}
	}
	return bytes
}

// DecodeUpload reads an encoded Upload.
func DecodeUpload(data []byte) (*protocol.Frame, error) {
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		return nil, err
	}
	up, ok := m.(protocol.Upload)
	if !ok {
		return nil, fmt.Errorf("%T where a frame belongs: %w", m, protocol.ErrUnexpected)
	}
	return &up.Frame, nil
}

// ForeignFrameError returns the error for a frame that was stored under the subject of another feed.
func ForeignFrameError(f *protocol.Frame) error {
	return fmt.Errorf("frame of %s of %s under a foreign subject: %w", f.Origin, f.Space, protocol.ErrUnexpected)
}
