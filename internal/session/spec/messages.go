package spec

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// Message is a message as a client reads it.
type Message struct {
	ID        string
	Parent    string // "" at the root
	Op        string // the put that is shown
	Role      string
	Content   string
	ToolCalls string
	Metadata  string
	Redacted  bool
	Overtaken bool // it is an answer, and its author did not know that the user had moved to another node
}

// message is a message with the ops that it comes from.
type message struct {
	Message
	puts   history // by stamp; a retry at another node, or another client, may have put the same id
	placed bool    // a compaction has given it its place
}

// shown returns the put that decides the content and the place of a message: the earliest one.
func (m *message) shown() *op { return m.puts[0] }

func (m *message) put() session.Put { return m.shown().Body.(session.Put) }

// messages is a list of messages.
type messages []*message

func (list messages) find(id string) *message {
	for _, m := range list {
		if m.ID == id {
			return m
		}
	}
	return nil
}

func (s *Session) setMessages(h history, order session.Order) {
	list := h.messages()
	for _, m := range list {
		s.setContent(h, m)
	}
	trunk := h.setParents(list, order)
	tree := list.depthFirst("")
	s.setOwner(h, tree, order)
	for _, m := range tree {
		s.Tree = append(s.Tree, m.Message)
	}
	var listed messages
	if order == session.Chat { // by stamps alone, after what a compaction has placed
		listed = append(trunk, slices.DeleteFunc(list, func(m *message) bool { return m.placed })...)
	} else {
		listed = h.listByCauses(tree)
	}
	for _, m := range listed.withResultsAtCalls() {
		s.Listing = append(s.Listing, m.ID)
	}
}

// messages returns the messages that have a put which no removal has taken, by stamp.
func (h history) messages() (list messages) {
	for _, o := range slices.SortedFunc(slices.Values(all[session.Put](h)), byStamp) {
		id := session.MessageID(&o.Op)
		if h.removalsOf(id).saw(h.tries(o)...) {
			continue
		}
		if m := list.find(id); m != nil {
			m.puts = append(m.puts, o)
		} else {
			list = append(list, &message{ID: id, Op: o.Dot.String(), puts: history{o}})
		}
	}
	return list
}

// setContent applies the edits and redactions of a message. Each belongs to the puts that its author had seen, and
// goes when those are removed. A redaction wins against all edits, also against later ones.
func (s *Session) setContent(h history, m *message) {
	put := m.put()
	m.Role = put.Role
	m.Redacted = h.isRedacted(m)
	if m.Redacted {
		return
	}
	m.Content, m.ToolCalls, m.Metadata = string(put.Content), string(put.ToolCalls), string(put.Metadata)
	for _, other := range each[session.Put](m.puts) {
		if !saysTheSame(put, other) {
			s.addConflict("message", m.ID, string(other.Content))
		}
	}

	edits := where(h, func(o *op, x session.Edit) bool { return x.Message == m.ID && o.saw(m.puts...) })
	var contents, metadata []string
	for _, x := range each[session.Edit](edits.latest()) {
		contents = append(contents, string(x.Content))
	}
	withMetadata := where(edits, func(_ *op, x session.Edit) bool { return len(x.Metadata) > 0 })
	for _, x := range each[session.Edit](withMetadata.latest()) {
		metadata = append(metadata, string(x.Metadata))
	}
	if len(contents) > 0 {
		m.Content = s.choose("message", m.ID, contents)
	}
	if len(metadata) > 0 {
		m.Metadata = s.choose("message", m.ID, metadata)
	}
}

func (h history) isRedacted(m *message) bool {
	return where(h, func(_ *op, x session.Redact) bool { return x.Message == m.ID }).saw(m.puts...)
}

// choose returns the first of some concurrent values, and lists those that differ from it as conflicts.
func (s *Session) choose(kind, path string, values []string) string {
	for _, v := range values {
		if v != values[0] {
			s.addConflict(kind, path, v)
		}
	}
	return values[0]
}

func saysTheSame(a, b session.Put) bool {
	return a.Role == b.Role && a.Name == b.Name && a.ToolCallID == b.ToolCallID &&
		slices.Equal(a.Content, b.Content) && slices.Equal(a.ToolCalls, b.ToolCalls) &&
		slices.Equal(a.Metadata, b.Metadata) && slices.Equal(a.More, b.More)
}

// setParents builds the tree, and returns its trunk.
//
// A compaction may give an order, such as a summary and then the last turn. The messages of that order are the trunk:
// each replies to the one before. Any other message keeps the parent that its author named. It follows the end of the
// trunk if that parent is gone, or if its author did not know the order and the order has decided what comes there.
func (h history) setParents(list messages, order session.Order) (trunk messages) {
	trunk, orders := h.trunk(list)
	end := ""
	decided := map[string]bool{} // by id, with "" for the root: the order has decided what follows
	for _, m := range trunk {
		decided[end] = end == "" || order == session.Chat || !list.hasParentOf(m) || m.put().Parent != end
		m.placed = true
		m.Parent = end
		end = m.ID
	}
	decided[end] = true
	for _, m := range list {
		if m.placed {
			continue
		}
		m.Parent = m.put().Parent
		missedAnOrder := slices.ContainsFunc(orders, func(o *op) bool { return !m.shown().saw(o) })
		if !list.hasParentOf(m) || missedAnOrder && decided[m.Parent] {
			m.Parent = end
		}
	}
	return trunk
}

// hasParentOf reports whether the parent that a message names counts: its author had seen an earlier put of it.
func (list messages) hasParentOf(m *message) bool {
	parent := list.find(m.put().Parent)
	if parent == nil {
		return m.put().Parent == ""
	}
	return slices.ContainsFunc(parent.puts, func(put *op) bool {
		return m.shown().saw(put) && byStamp(put, m.shown()) < 0
	})
}

// trunk merges the orders that no later order has replaced. It also returns those of them that still name a message.
// A message that only a later order has goes before the next message that both orders have, or else to the end.
func (h history) trunk(list messages) (trunk messages, inForce history) {
	orders := where(h, func(_ *op, x session.Remove) bool { return len(x.Order) > 0 })
	for o, x := range each[session.Remove](orders) {
		if orders.saw(o) {
			continue
		}
		earlier := slices.Clone(trunk)
		var added messages
		for _, id := range x.Order {
			m := list.find(id)
			if m == nil || !o.saw(m.puts...) {
				continue
			}
			inForce = append(inForce, o)
			if slices.Contains(earlier, m) {
				trunk = slices.Insert(trunk, slices.Index(trunk, m), added...)
				added = nil
			} else if !slices.Contains(trunk, m) && !slices.Contains(added, m) {
				added = append(added, m)
			}
		}
		trunk = append(trunk, added...)
	}
	return trunk, slices.Compact(inForce)
}

// depthFirst returns the replies to a message in the order of the list, each followed by all that is below it.
func (list messages) depthFirst(parent string) (tree messages) {
	for _, m := range list {
		if m.Parent == parent {
			tree = append(tree, m)
			tree = append(tree, list.depthFirst(m.ID)...)
		}
	}
	return tree
}
