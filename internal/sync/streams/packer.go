package streams

import (
	"errors"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// PackHost does the work of a [Packer].
type PackHost interface {
	// Store puts a message on the stream behind subject, and calls then later, once, with its number there.
	Store(subject string, data []byte, then func(seq uint64, err error))
	// After calls then when so much time has passed.
	After(d time.Duration, then func())
}

// ErrPackerBusy says that too many frames wait for a stream. The edge sends its frame again.
var ErrPackerBusy = errors.New("loop: too many frames wait to be packed")

const (
	packBytes     = protocol.FrameBytesBudget // of the encoded frames in a pack, unless it has only one
	maxUnpacked   = 16 << 20                  // bytes that wait for one stream
	packsPatience = time.Second               // after which the next pack goes although the last one has no answer
)

// Packer puts the frames that edges send to a core node on one stream. Those that come while a message is on its
// way go together in the next one, see [protocol.Pack]. A frame that comes alone does not wait.
type Packer struct {
	Host      PackHost
	Partition int

	waiting []unpacked
	bytes   int    // of those
	sent    uint64 // counts the packs
	busy    bool   // the last one is waited for
}

// unpacked is a frame that waits.
type unpacked struct {
	frame  protocol.Frame
	bytes  int
	answer func(seq uint64, err error)
}

// Add takes a frame of the partition. It calls answer once, with the number of the pack in the stream.
func (p *Packer) Add(f protocol.Frame, answer func(seq uint64, err error)) {
	const overhead, perOp = 512, 48 // more than the encoding adds
	size := overhead
	for i := range f.Entries {
		size += len(f.Entries[i].Bytes) + perOp
	}
	if p.bytes+size > maxUnpacked {
		answer(0, ErrPackerBusy)
		return
	}
	p.waiting, p.bytes = append(p.waiting, unpacked{f, size, answer}), p.bytes+size
	p.send()
}

// next takes the frames of the next pack from those that wait.
func (p *Packer) next() []unpacked {
	n, size := 1, p.waiting[0].bytes
	for n < min(len(p.waiting), protocol.MaxPackFrames) && size+p.waiting[n].bytes <= packBytes {
		n, size = n+1, size+p.waiting[n].bytes
	}
	taken := p.waiting[:n]
	if p.waiting, p.bytes = p.waiting[n:], p.bytes-size; len(p.waiting) == 0 {
		p.waiting = nil // lets go of the frames
	}
	return taken
}

func (p *Packer) send() {
	if p.busy || len(p.waiting) == 0 {
		return
	}
	taken := p.next()
	pack := protocol.Pack{Frames: make([]protocol.Frame, len(taken))}
	for i := range taken {
		pack.Frames[i] = taken[i].frame
	}
	p.sent++
	this := p.sent
	release := func() {
		if p.sent == this {
			p.busy = false
			p.send()
		}
	}
	stored := func(seq uint64, err error) {
		release()
		for i := range taken {
			taken[i].answer(seq, err)
		}
	}
	data, err := protocol.AppendMessage(nil, pack)
	if err != nil {
		stored(0, err)
		return
	}
	p.busy = true
	p.Host.Store(protocol.PackedSubject(p.Partition), data, stored)
	p.Host.After(packsPatience, release)
}
