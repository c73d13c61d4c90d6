package uplink

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// Publication is what goes up for a [protocol.Publish]: one or more frames that follow each other in a feed.
type Publication struct {
	Frames []*protocol.Frame
	Data   [][]byte // each frame as an encoded [protocol.Upload]
}

// Last returns the frame with which the publication ends.
func (p *Publication) Last() *protocol.Frame { return p.Frames[len(p.Frames)-1] }

// ReadPublication reads and encodes the frames that p asks for. read is [replica.PublishFrame], or adds to it. Without a
// first frame the result is nil, with the error of read. A later frame that cannot be read only ends the publication: it
// is the first frame of the next one, which reports the error.
func ReadPublication(r session.Reader, p protocol.Publish, c protocol.Compression,
	read func(session.Reader, protocol.Publish) (*protocol.Frame, error),
) (*Publication, error) {
	pub := &Publication{}
	for encoded, raw := 0, 0; encoded < protocol.MaxBatchBytes && raw < protocol.MaxBatchRawBytes; {
		frame, data, err := readUpload(r, p, c, read)
		if frame == nil && len(pub.Frames) == 0 {
			return nil, err
		}
		if frame == nil {
			break
		}
		pub.Frames, pub.Data = append(pub.Frames, frame), append(pub.Data, data)
		// A core node judges and answers each frame with a voucher by itself.
		if len(pub.Frames) >= p.MaxFrames || frame.To() >= p.Through || frame.Voucher != nil {
			break
		}
		encoded += len(data)
		for _, entry := range frame.Entries {
			raw += len(entry.Bytes)
		}
		p.From, p.MaxOps = frame.To()+1, min(p.MaxOps, int(p.Through-frame.To()))
	}
	return pub, nil
}

// readUpload reads and encodes the first frame of p. The frame is nil if there is none, and with an error.
func readUpload(r session.Reader, p protocol.Publish, c protocol.Compression,
	read func(session.Reader, protocol.Publish) (*protocol.Frame, error),
) (*protocol.Frame, []byte, error) {
	frame, err := read(r, p)
	if frame == nil || err != nil {
		return nil, nil, err
	}
	data, err := protocol.AppendMessage(nil, protocol.Upload{Frame: *frame, Compression: c})
	if err != nil {
		return nil, nil, fmt.Errorf("encode the frame: %w", err)
	}
	return frame, data, nil
}
