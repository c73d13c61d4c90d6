package protocol

import "fmt"

// This file builds and unpacks the protocol messages that several sync packages handle.

// DeliverOf makes the message of a delivery. It shares the frames' entries.
func DeliverOf(to Delivery, frames []*Frame) Deliver {
	msg := Deliver{Attachment: to.Attachment, N: to.N, Frames: make([]Frame, len(frames))}
	for i, f := range frames {
		msg.Frames[i] = *f
	}
	if OpBytes(frames) > CompressAbove {
		msg.Compression = Zstd
	}
	return msg
}

// OpBytes returns the size of the encoded ops in frames.
func OpBytes(frames []*Frame) (bytes int) {
	for _, f := range frames {
		for i := range f.Entries {
			bytes += len(f.Entries[i].Bytes)
		}
	}
	return bytes
}

// DecodeUpload reads an encoded Upload.
func DecodeUpload(data []byte) (*Frame, error) {
	m, err := DecodeMessage(data)
	if err != nil {
		return nil, err
	}
	up, ok := m.(Upload)
	if !ok {
		return nil, fmt.Errorf("%T where a frame belongs: %w", m, ErrUnexpected)
	}
	return &up.Frame, nil
}

// ForeignFrameError returns the error for a frame that was stored under the subject of another feed.
func ForeignFrameError(f *Frame) error {
	return fmt.Errorf("frame of %s of %s under a foreign subject: %w", f.Origin, f.Space, ErrUnexpected)
}
