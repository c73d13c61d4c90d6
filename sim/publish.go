package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/trace"
)

// publish puts frames on the op stream, as node.Sync does, and tells the
// machine what became of them.
func (n *node) publish(p protocol.Publish) {
	fail := func(k protocol.FailureKind) {
		n.stepEdge(uplink.Failed(p.Feed, p.Attempt, k))
	}
	if !n.reachesStreams() {
		n.later(0, func() { fail(protocol.Unknown) })
		return
	}
	if most := n.w.plan.FrameOps; most > 0 {
		p.MaxOps = min(p.MaxOps, most)
	}
	if most := n.w.plan.Budget; most > 0 {
		p.MaxOps, p.MaxFrames = min(p.MaxOps, most), 1
	}
	pub, err := storeread.Value(n.view, func(r session.Reader) (*uplink.Publication, error) { return n.readPublication(r, p) })
	if err != nil || pub == nil {
		in, _ := uplink.NotPublished(p, err)
		n.later(0, func() { n.stepEdge(in) })
		return
	}
	id := fmt.Sprint(n.lane, "/", n.boots, "/", p.Attempt)
	if len(pub.Frames) == 1 {
		id = protocol.MsgID(pub.Last(), p.Nonce)
		n.checkNew(p, id)
	} else {
		n.checkAnnounced()
		n.half.batch = p
	}
	for _, frame := range pub.Frames {
		n.observePublished(p, frame)
	}
	answer := func(got published) {
		if n.half.batch.Attempt == p.Attempt {
			n.half.batch = protocol.Publish{}
		}
		if !got.ok {
			fail(got.kind)
			return
		}
		n.stepEdge(uplink.PublishedOf(p, pub.Last(), got.seq))
	}
	if p.Packer != "" {
		n.sendToPack(p.Packer, pub.Data[0], func(seq uint64, err error) {
			answer(published{seq: seq, kind: failureOf(err), ok: err == nil})
		})
		return
	}
	messages := trust.FrameMessages(protocol.OpSubject(p.Feed, partitions), pub.Data, id, p.Expect)
	n.atStream(p.Space, messages, func(k protocol.FailureKind) { answer(published{kind: k}) },
		func(s *stream, leader *node, m trust.Message, reply func(func())) {
			s.receive(leader, m, func(got published) {
				reply(func() { answer(got) })
			})
		})
}

// readPublication reads what goes up for p. It is an oracle too: a frame that can be read can be encoded.
func (n *node) readPublication(r session.Reader, p protocol.Publish) (*uplink.Publication, error) {
	var compression protocol.Compression
	if n.compresses() {
		compression = protocol.Zstd
	}
	var unread error
	pub, err := uplink.ReadPublication(r, p, compression, func(r session.Reader, p protocol.Publish) (*protocol.Frame, error) {
		frame, err := replica.PublishFrame(r, p)
		unread = err
		return frame, err
	})
	if err != nil && unread == nil {
		n.problem("encoding", "frame: %v", err)
	}
	return pub, err
}

// observePublished shows the oracles and the trace a frame that goes up.
func (n *node) observePublished(p protocol.Publish, frame *protocol.Frame) {
	n.checkFormer(frame)
	n.w.notePublished(frame)
	n.w.correcting.published[frame.Feed] = max(n.w.correcting.published[frame.Feed], frame.To())
	n.w.measurePublished(p, frame)
	e := trace.Event{Kind: trace.EvPublish, Node: n.lane, What: "frame", Space: p.Space}
	if n.w.keep {
		e.Detail = trace.DescribeFrame(frame)
	}
	n.w.say(e)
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
	n.atStream(a.Space, []trust.Message{question}, fail, func(s *stream, leader *node, _ trust.Message, reply func(func())) {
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

// atStream carries the messages of a request to the leader of a space's stream, and the answer to the last one
// back. Whatever is lost on the way ends in fail, at the latest after
// uplink.SendTimeout. Without a leader nobody listens on the subjects of the
// stream: then a server answers a publication at once that there are no
// responders. The subject of questions is listened to by all, and they are silent.
func (n *node) atStream(space string, request []trust.Message, fail func(protocol.FailureKind),
	then func(s *stream, leader *node, m trust.Message, reply func(func())),
) {
	b := n.w.bus
	s := n.area.streamOf(space)
	settle := n.link.call(func() { fail(protocol.Unknown) })
	giveUp := func() {
		if settle() {
			fail(protocol.Unknown)
		}
	}
	n.later(uplink.SendTimeout, giveUp)
	request[len(request)-1].Reply = n.inbox()
	for _, m := range request {
		var data []byte // of a frame
		if m.Subject != trust.LastSubject {
			data = m.Data
		}
		b.toServer(n, data, "publish", func(server *node, data []byte, _ uint64) {
			passed, ok := b.pass(n, server, m, "publish")
			if !ok {
				return
			}
			server.abandonLastBatch(n, s, passed)
			leader := s.leaderFor(server)
			if leader == nil && data != nil && m.Reply != "" {
				n.noResponders(server, giveUp)
			}
			if leader == nil {
				return
			}
			b.route(server, leader, data, "publish", func(data []byte) {
				passed.Data = data
				then(s, leader, passed, func(answer func()) {
					n.acknowledge(leader, server, func() {
						if settle() {
							answer()
						}
					})
				})
			})
		})
	}
}

// acknowledge carries a leader's answer to the node, by way of the server that had passed the request on.
func (n *node) acknowledge(leader, server *node, arrive func()) {
	b := n.w.bus
	b.route(leader, server, nil, "ack", func([]byte) {
		if server == n {
			n.run(arrive)
			return
		}
		b.toEdge(server, n, nil, "ack", func([]byte) { n.run(arrive) })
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
