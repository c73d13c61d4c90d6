package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/sync/streams"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
)

// packHost implements [streams.PackHost] for a core node.
type packHost struct{ n *node }

// publishError is a publication that failed.
type publishError protocol.FailureKind

func (e publishError) Error() string { return "sim: publication: " + protocol.FailureKind(e).String() }

func (h packHost) After(d time.Duration, then func()) { h.n.later(d, then) }

func (h packHost) Store(subject string, data []byte, then func(seq uint64, err error)) {
	n := h.n
	n.w.packs++
	m := &stored{subject: subject, data: data, id: fmt.Sprint("pack-", n.w.packs)}
	frames := m.frames()
	if len(frames) > 1 {
		n.w.facts["frames_packed"]++
	}
	fail := func(k protocol.FailureKind) { then(0, publishError(k)) }
	request := []trust.Message{{Subject: subject, Data: data}}
	n.atStream(frames[0].Space, request, fail, func(s *stream, leader *node, got trust.Message, reply func(func())) {
		m.data = got.Data
		s.propose(leader, []*stored{m}, s.lastProposed(s.copies[leader], subject), func(got published) { // nothing is expected
			reply(func() {
				if got.ok {
					then(got.seq, nil)
				} else {
					fail(got.kind)
				}
			})
		})
	})
}

// frames gives what a message of a stream has; nothing if it is damaged.
func (m *stored) frames() []*protocol.Frame {
	frames, _ := streams.DecodeFrames(m.subject, m.data, partitions)
	return frames
}

// isPack reports whether a message has frames that a core node has packed.
func (s *stream) isPack(m *stored) bool { return m.subject == protocol.PackedSubject(s.partition) }

// noteFeeds notes of which feeds a pack has frames.
func (s *stream) noteFeeds(m *stored, seq uint64) {
	if s.isPack(m) {
		for _, f := range m.frames() {
			s.packed[f.Feed] = append(s.packed[f.Feed], seq)
		}
	}
}

// numbersOf gives the numbers under which the stream had frames of a feed, in the order of the stream.
func (s *stream) numbersOf(f protocol.Feed) []uint64 {
	own := s.subjects[protocol.OpSubject(f, partitions)]
	if len(s.packed[f]) == 0 {
		return own
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(own, s.packed[f]))))
}

// framesOf gives the frames of a feed in a message, which may be nil; damaged: it may have had some.
func (s *stream) framesOf(m *stored, f protocol.Feed) (frames []*protocol.Frame, damaged bool) {
	if m == nil || m.subject != protocol.OpSubject(f, partitions) && !s.isPack(m) {
		return nil, false
	}
	frames = m.frames()
	damaged = len(frames) == 0
	return slices.DeleteFunc(frames, func(frame *protocol.Frame) bool { return frame.Feed != f }), damaged
}

// sendToPack carries an encoded frame to the core node that is to pack it, and the answer back.
func (n *node) sendToPack(core string, data []byte, then func(seq uint64, err error)) {
	b, unknown := n.w.bus, publishError(protocol.Unknown)
	settle := n.link.call(func() { then(0, unknown) })
	finish := func(seq uint64, err error) {
		n.run(func() {
			if settle() {
				then(seq, err)
			}
		})
	}
	n.later(uplink.SendTimeout, func() { finish(0, unknown) })
	b.toServer(n, data, "publish", func(server *node, data []byte, _ uint64) {
		if _, ok := b.pass(n, server, trust.Message{Subject: protocol.PackSubject(core), Reply: n.inbox(), Data: data}, "publish"); !ok {
			return
		}
		for _, c := range n.w.byName[core] {
			b.route(server, c, data, "publish", func(data []byte) {
				c.pack(data, func(seq uint64, err error) { b.toEdge(c, n, nil, "ack", func([]byte) { finish(seq, err) }) })
			})
		}
	})
}

// pack has a core node take an encoded frame for a pack.
func (n *node) pack(data []byte, answer func(seq uint64, err error)) {
	frame, err := protocol.DecodeUpload(data)
	if err != nil {
		n.w.facts["message_dropped"]++
		answer(0, err)
		return
	}
	n.core.packers[protocol.Partition(frame.Space, partitions)].Add(*frame, answer)
}

func newPackers(n *node) (list [partitions]streams.Packer) {
	for p := range list {
		list[p] = streams.Packer{Host: packHost{n}, Partition: p}
	}
	return list
}

// failureOf tells the machine how a frame for a pack has failed.
func failureOf(err error) protocol.FailureKind {
	kind, _ := errors.AsType[publishError](err) // else Unknown
	return protocol.FailureKind(kind)
}
