package sim

import (
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/internal/trace"
)

// publish puts a frame on the op stream, as node.Sync does, and tells the
// machine what became of it.
func (n *node) publish(p protocol.Publish) {
	fail := func(k protocol.FailureKind) {
		n.stepEdge(uplink.Failed(p.Feed, p.Attempt, k))
	}
	soon := func(k protocol.FailureKind) { n.later(0, func() { fail(k) }) }
	if !n.reachesStreams() {
		soon(protocol.Unknown)
		return
	}
	if most := n.w.plan.Budget; most > 0 {
		p.MaxOps = min(p.MaxOps, most)
	}
	frame, err := storeread.Value(n.view, func(r session.Reader) (*protocol.Frame, error) { return replica.PublishFrame(r, p) })
	if err != nil || frame == nil {
		in, _ := uplink.NotPublished(p, err)
		n.later(0, func() { n.stepEdge(in) })
		return
	}
	up := protocol.Upload{Frame: *frame}
	if n.compresses() {
		up.Compression = protocol.Zstd
	}
	data, err := protocol.AppendMessage(nil, up)
	if err != nil {
		n.w.problem("encoding", n.lane, "frame: %v", err)
		return
	}
	m := &stored{subject: protocol.OpSubject(p.Feed, partitions), data: data, id: protocol.MsgID(frame, p.Nonce)}
	n.checkNew(p, m.id)
	n.checkFormer(frame)
	n.w.notePublished(frame)
	n.w.correcting.published[frame.Feed] = max(n.w.correcting.published[frame.Feed], frame.To())
	n.w.measurePublished(p, frame)
	e := trace.Event{Kind: trace.EvPublish, Node: n.lane, What: "frame", Space: p.Space}
	if n.w.keep {
		e.Detail = trace.DescribeFrame(frame)
	}
	n.w.say(e)
	if p.Packer != "" {
		n.sendToPack(p.Packer, data, func(seq uint64, err error) {
			if err != nil {
				fail(failureOf(err))
				return
			}
			n.stepEdge(uplink.PublishedOf(p, frame, seq))
		})
		return
	}
	sent := trust.Message{Subject: m.subject, Header: map[string][]string{trust.HeaderID: {m.id}}, Data: data}
	n.atStream(p.Space, sent, fail, func(s *stream, leader *node, data []byte, reply func(func())) {
		m.data = data
		s.propose(leader, m, p.Expect, func(got published) {
			reply(func() {
				if !got.ok {
					fail(got.kind)
					return
				}
				n.stepEdge(uplink.PublishedOf(p, frame, got.seq))
			})
		})
	})
}

// compressFrom is the round trip above which an edge that ships compresses by default.
const compressFrom = 5 * time.Millisecond

// compresses reports whether the node compresses its frames. The product's default applies only where messages have
// words: padding would shrink to nothing.
func (n *node) compresses() bool {
	if n.plan.Compress || n.core != nil || !n.w.prose {
		return n.plan.Compress
	}
	net, server := &n.w.net, n.link.server
	return net.path(n, server).quality.Delay+net.path(server, n).quality.Delay > compressFrom
}

// reachesStreams reports whether a node can publish and ask. An edge that ships learns the number of streams from its
// first attach. A simulated one needs that only to know that frames are packed.
func (n *node) reachesStreams() bool {
	return n.link.up && (n.core != nil || n.half.granted || !n.w.plan.PackFrames)
}

// askSubject asks the stream for the last message on a feed's subject.
func (n *node) askSubject(a protocol.AskSubject) {
	fail := func(k protocol.FailureKind) { n.stepEdge(uplink.Failed(a.Feed, a.Attempt, k)) }
	if !n.reachesStreams() {
		n.later(0, func() { fail(protocol.Unknown) })
		return
	}
	question := trust.Message{Subject: trust.LastSubject, Data: []byte(protocol.OpSubject(a.Feed, partitions))}
	n.atStream(a.Space, question, fail, func(s *stream, leader *node, _ []byte, reply func(func())) {
		if s.leader != leader && !s.leads(leader) {
			reply(func() { fail(protocol.Unknown) })
			return
		}
		seq, m := s.shown(leader, protocol.OpSubject(a.Feed, partitions))
		reply(func() {
			var data []byte
			if m != nil {
				data = m.data
			}
			head, err := uplink.SubjectHead(a, seq, data)
			if err != nil {
				n.w.facts["subject_head_unreadable"]++
			}
			n.stepEdge(head)
		})
	})
}

// shown gives the last committed message under a subject as a server shows it.
func (s *stream) shown(c *node, subject string) (uint64, *stored) {
	for _, seq := range slices.Backward(s.subjects[subject]) {
		if m := s.at(c, seq); m != nil && m.subject == subject {
			return seq, m
		}
	}
	return 0, nil
}

// at gives the committed message of a number as a server shows it, or nil.
func (s *stream) at(c *node, seq uint64) *stored {
	if log := s.copies[c].log; seq <= min(s.committed, uint64(len(log))) {
		return log[seq-1]
	}
	return nil
}

// atStream carries a request to the leader of a space's stream, and the answer
// back. Whatever is lost on the way ends in fail, at the latest after
// uplink.SendTimeout. Without a leader nobody listens on the subjects of the
// stream: then a server answers a publication at once that there are no
// responders. The subject of questions is listened to by all, and they are silent.
func (n *node) atStream(space string, m trust.Message, fail func(protocol.FailureKind),
	then func(s *stream, leader *node, data []byte, reply func(func())),
) {
	b := n.w.bus
	s := n.area.streamOf(space)
	settle := n.link.call(func() { fail(protocol.Unknown) })
	n.later(uplink.SendTimeout, func() {
		if settle() {
			fail(protocol.Unknown)
		}
	})
	var data []byte // of a frame
	if m.Subject != trust.LastSubject {
		data = m.Data
	}
	m.Reply = n.inbox()
	b.toServer(n, data, "publish", func(server *node, data []byte, _ uint64) {
		if _, ok := b.pass(n, server, m, "publish"); !ok {
			return
		}
		leader := s.leaderFor(server)
		if leader == nil && data != nil {
			n.noResponders(server, func() {
				if settle() {
					fail(protocol.Unknown)
				}
			})
		}
		if leader == nil {
			return
		}
		b.route(server, leader, data, "publish", func(data []byte) {
			then(s, leader, data, func(answer func()) {
				finish := func([]byte) {
					n.run(func() {
						if settle() {
							answer()
						}
					})
				}
				b.route(leader, server, nil, "ack", func([]byte) {
					if server == n {
						finish(nil)
						return
					}
					b.toEdge(server, n, nil, "ack", finish)
				})
			})
		})
	})
}

// noResponders tells a node that its server knows of nobody who listens.
func (n *node) noResponders(server *node, fail func()) {
	n.w.facts["no_responders"]++
	if server == n {
		n.run(fail)
		return
	}
	n.w.bus.toEdge(server, n, nil, "no_responders", func([]byte) { n.run(fail) })
}
