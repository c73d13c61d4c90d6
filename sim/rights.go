package sim

import (
	"bytes"
	"errors"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
	"github.com/causeway-sync/causeway/sim/plan"
)

// identityOf is who a node is by its certificate: an edge may read and write the spaces that
// its plan gives it, and no others. An edge that takes guests may be asked for any space.
func identityOf(p *plan.NodePlan) trust.Identity {
	who := trust.Identity{Cluster: clusterName, Role: peers.Edge, Name: p.Name}
	if p.Core {
		who.Role = peers.Core
		return who
	}
	for _, space := range append([]string{"default"}, p.Spaces...) {
		who.Spaces = append(who.Spaces, trust.Grant{Space: space, Write: true})
	}
	if p.Guests > 0 {
		who.Spaces = append(who.Spaces, trust.Grant{Space: trust.Every, Write: true})
	}
	return who
}

// entitle lets edges write in spaces that they do not carry where a call of the plan does: some
// workloads name their nodes, whatever these carry.
func (w *world) entitle() {
	grant := func(name, space string) {
		if n := w.byLane[name]; n != nil && n.core == nil && !n.entitled(space) && !n.asked[space] {
			if n.asked == nil {
				n.asked = map[string]bool{}
			}
			n.asked[space] = true
			n.who.Spaces = append(n.who.Spaces, trust.Grant{Space: space, Write: true})
		}
	}
	for i := range w.calls {
		c := &w.calls[i]
		grant(c.Node, c.Space)
		for _, r := range c.Retries {
			grant(r.Node, c.Space)
		}
	}
}

// entitled reports whether a node may be given what is in a space. The oracles ask the plan,
// and not the code that they judge.
func (n *node) entitled(space string) bool { return n.configured(space) || n.plan.Guests > 0 }

// inbox is a subject at which the node hears an answer.
func (n *node) inbox() string { return trust.Inbox(n.name) + ".1" }

// pass judges a message of an edge at the core node that it is connected to, as package core
// does, and gives what is published in its place. A message that cannot be read is
// dropped where it arrives.
func (b *bus) pass(n, server *node, m trust.Message, what string) (trust.Message, bool) {
	if n.core != nil {
		return m, true
	}
	server.mustKnow(n)
	out, err := n.who.In(server.placed, server.area.name).Pass(m, partitions)
	switch {
	case err == nil:
		return out, true
	case !errors.Is(err, trust.ErrForbidden) && !errors.Is(err, trust.ErrSpace):
		return m, true
	}
	b.w.facts["message_forbidden"]++
	if what != trespassing && len(b.w.signed) <= 1 { // an oracle: the machines that ship stay within their rights, unless these have changed
		b.w.problem("what an honest edge says is passed on", n.lane, "%s: %v", what, err)
	}
	b.dropped(n, server, what, err.Error(), b.w.cause)
	answer, err := n.who.Refuse(m, err)
	if err != nil {
		b.w.problem("encoding", server.lane, "refusal: %v", err)
	}
	if answer.Subject == protocol.DeliverSubject(n.name) {
		b.toEdge(server, n, answer.Data, "refused", func(data []byte) {
			n.hear(server, protocol.ToNode, data, "refused", b.w.cause)
		})
	}
	return m, false
}

// mustBeEntitled is an oracle: nothing of a space outside its rights reaches an edge.
func (n *node) mustBeEntitled(m protocol.Message) {
	if d, ok := m.(protocol.Deliver); ok {
		for i := range d.Frames {
			n.w.judged["an edge gets nothing of other spaces"]++
			if space := d.Frames[i].Space; !n.entitled(space) {
				n.w.problem("an edge gets nothing of other spaces", n.lane, "%s is not among its own", space)
			}
		}
	}
}

// trespassing marks what an edge asks for on purpose.
const trespassing = "trespass"

// trespass has an edge ask for what it may not have: in the name of another node, and of
// spaces that are not its own. It is an oracle too: none of it is passed on.
func (w *world) trespass(n *node) {
	if n.core != nil || !n.link.up {
		return
	}
	for _, m := range n.excesses() {
		data := m.Data
		w.bus.toServer(n, data, trespassing, func(server *node, got []byte, _ uint64) {
			if !bytes.Equal(got, data) { // damaged on the way
				return
			}
			w.judged["an edge gets only what it may have"]++
			if _, ok := w.bus.pass(n, server, m, trespassing); ok {
				w.problem("an edge gets only what it may have", n.lane, "%s passes on its message on %s", server.lane, m.Subject)
			}
		})
	}
}

// excesses are messages that an edge may not send.
func (n *node) excesses() (list []trust.Message) {
	other, server := n.area.cores[0].name, n.link.server.name
	add := func(subject string, body protocol.Message) {
		data, err := protocol.AppendMessage(nil, body)
		if err != nil {
			n.w.problem("encoding", n.lane, "%T: %v", body, err)
		}
		list = append(list, trust.Message{Subject: subject, Reply: n.inbox(), Data: data})
	}
	ask := protocol.AskSubjectOf(server)
	add(ask, protocol.Attach{Request: noRequest, Node: other, Instance: "i", Cluster: clusterName, Part: protocol.Part{N: 1}})
	add(protocol.ClockSubject(other), protocol.ClockAsk{Node: other})
	add(protocol.ReportSubject(other), protocol.NodeReport{Node: other})
	add(protocol.CreditSubject(server, other), protocol.Credit{Attachment: 1, N: 1})
	add(protocol.ReceiptSubject(other), protocol.Heartbeat{Attachment: 1, N: 1})
	for _, space := range append(n.w.spaces(), "elsewhere") {
		if n.entitled(space) || n.asked[space] {
			continue
		}
		feed := protocol.Feed{Space: space, Origin: n.origin}
		add(ask, protocol.Attach{Request: noRequest, Node: n.name, Instance: "i", Cluster: clusterName, Part: protocol.Part{N: 1},
			Spaces: []protocol.SpaceHeads{{Space: space}}})
		add(ask, protocol.Attach{Request: noRequest, Node: n.name, Instance: "i", Cluster: clusterName, Part: protocol.Part{N: 1}, Everything: true})
		add(protocol.OpAskSubject, protocol.OpAsk{Feed: feed, Seq: 1})
		list = append(list,
			trust.Message{Subject: trust.LastSubject, Reply: n.inbox(),
				Data: []byte(protocol.OpSubject(feed, partitions))},
			trust.Message{Subject: protocol.OpSubject(feed, partitions), Reply: n.inbox(), Data: []byte("frame"),
				Header: map[string][]string{trust.HeaderID: {protocol.Token(space) + "/" + protocol.Token(string(n.origin)) + "/1"}}})
	}
	return list
}

// noRequest is a number that no attach of a node has.
const noRequest = 1 << 62
