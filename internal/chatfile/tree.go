package chatfile

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// export is a conversation of a chat application: a tree of messages, of which the person sees one branch.
type export struct {
	id, title string
	owner     string // the id of the account
	created   any
	system    string   // the system prompt, if the format keeps it beside the messages
	entries   []*entry // in the order of the file
	current   string   // the id of the last message of the chosen branch; empty: the newest message
}

// node is a turn in the tree. The root has no draft.
type node struct {
	*draft
	id       string
	at       time.Time
	parent   *node
	children []*node
	chosen   *node // the child with which the conversation goes on; nil: it ends here
	shown    bool  // it is on the branch that the person chose
}

func (n *node) add(id string, at time.Time, d *draft) *node {
	if at.IsZero() {
		at = n.at
	}
	child := &node{draft: d, id: id, at: at, parent: n}
	n.children = append(n.children, child)
	return child
}

// take makes the turns of an export.
func (c *Conversation) take(x *export) error {
	c.ID, c.Turns = x.id, []Turn{}
	c.AddLabel("title", cut(x.title, 1000))
	c.AddLabel(session.UserLabel, strings.TrimSpace(x.owner))
	var err error
	if c.CreatedAt, err = dateOf(x.created); err != nil {
		c.gap("date of the conversation: %v", err)
	}
	root := &node{at: c.CreatedAt, shown: true}
	if first := slices.IndexFunc(x.entries, func(e *entry) bool { return !e.at.IsZero() }); root.at.IsZero() && first >= 0 {
		root.at = x.entries[first].at
	}
	top := root
	if e := c.systemEntry(x.system); len(e.drafts) > 0 {
		top = root.add(e.id, e.at, e.drafts[0])
	}
	ends, leaves, err := c.link(top, x.entries)
	if err != nil {
		return err
	}
	for _, e := range x.entries {
		if e.role == "" && len(e.drafts) > 0 {
			return fmt.Errorf("message %.60s has no role", e.id)
		}
	}
	last := choose(leaves)
	if end := ends[x.current]; end != nil && end != top && end.role != modelapi.System {
		last = end
	} else if end == nil && x.current != "" && len(leaves) > 1 {
		c.gap("the chosen message %.60s is not in the file, so the newest branch was taken", x.current)
	}
	if last == nil {
		last = top
	}
	last.chosen = nil
	for n := last; n != root; n = n.parent {
		n.shown, n.parent.chosen = true, n
	}
	c.write(root)
	return nil
}

// link puts the entries below top. It returns the last turn of each entry, and the turns without
// replies. An entry without drafts ends where its parent does.
func (c *Conversation) link(top *node, entries []*entry) (ends map[string]*node, leaves []*node, err error) {
	known, replies := map[string]bool{}, map[string][]*entry{}
	for _, e := range entries {
		if known[e.id] {
			return nil, nil, fmt.Errorf("two messages have the id %.140q", e.id)
		}
		known[e.id], replies[e.parent] = true, append(replies[e.parent], e)
	}
	ends = map[string]*node{}
	// grow adds an entry and all that follows from it, and reports whether that made any turn.
	grow := func(head *entry) bool {
		before := len(top.children)
		for todo := []*entry{head}; len(todo) > 0; todo = todo[1:] {
			e, at := todo[0], top
			if ends[e.id] != nil {
				continue
			}
			if e != head {
				at = ends[e.parent]
			}
			ends[e.id], todo = c.chain(at, e), append(todo, replies[e.id]...)
		}
		return len(top.children) > before
	}
	beginnings := map[string]*entry{} // by the parent that they name
	for _, e := range entries {
		if !known[e.parent] && grow(e) {
			if strings.HasPrefix(e.parent, "00000000-0000-") { // Claude's and LibreChat's name for no parent
				beginnings[""] = e
			} else {
				beginnings[e.parent] = e
			}
		}
	}
	for _, parent := range sorted(beginnings) {
		if parent != "" && len(beginnings) > 1 {
			c.gap("message %.60s replies to %.60s, which is not in the file", beginnings[parent].id, parent)
		}
	}
	for _, e := range entries {
		if ends[e.id] == nil && grow(e) {
			c.gap("the parents of message %.60s form a cycle", e.id)
		}
	}
	for _, e := range entries {
		if end := ends[e.id]; len(e.drafts) > 0 && len(end.children) == 0 {
			leaves = append(leaves, end)
		}
	}
	return ends, leaves, nil
}

// chain adds the drafts of an entry one behind the other, and returns the last.
func (c *Conversation) chain(at *node, e *entry) *node {
	turns := make([]Turn, len(e.drafts))
	for i, d := range e.drafts {
		id := messageID(e.id)
		if i > 0 {
			id += fmt.Sprintf("~%d", i+1)
		}
		at, turns[i] = at.add(id, e.at, d), d.turn(id)
	}
	c.checkMessage(e.id, e.source, turns)
	return at
}

// messageID returns the id of an export's message, or a hash of it if messages cannot have that id.
func messageID(id string) string {
	const longest = 100 // leaves room for what is appended
	if len(id) <= longest && usableID(id) != "" {
		return id
	}
	return fmt.Sprintf("m-%.16x", sha256.Sum256([]byte(id)))
}

// choose lets the conversation go on towards the newest leaf at each fork, and returns the newest of all.
func choose(leaves []*node) (newest *node) {
	slices.SortStableFunc(leaves, func(a, b *node) int { return a.at.Compare(b.at) })
	for _, leaf := range slices.Backward(leaves) {
		if newest == nil {
			newest = leaf
		}
		for n := leaf; n.parent != nil && n.parent.chosen == nil; n = n.parent {
			n.parent.chosen = n
		}
	}
	return newest
}

// write lists the tree depth first, and at each fork the chosen branch last.
func (c *Conversation) write(root *node) {
	for todo := []*node{root}; len(todo) > 0; {
		n := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if n != root {
			t := n.turn(n.id)
			t.Parent, t.At = &n.parent.id, n.at
			c.Turns = append(c.Turns, t)
			if !n.shown {
				c.Discarded = append(c.Discarded, n.id)
			}
		}
		n.settle()
		for _, child := range slices.Backward(n.children) {
			todo = append(todo, child)
		}
	}
}

// settle arranges the replies to a message so that a session shows a model only the chosen one, and
// appends new messages behind it. A session has no pointer to a branch. There a reply replaces the
// earlier replies of its role, user or assistant, unless they wait for a tool; and replies are ordered by date.
// So the chosen reply is written last, and no other may have a later date. A reply that would not
// be replaced gets an empty message before it that is.
func (n *node) settle() {
	others := slices.DeleteFunc(slices.Clone(n.children), func(child *node) bool { return child == n.chosen })
	if len(others) == 0 {
		return
	}
	chosen, role := n.chosen, modelapi.Assistant
	if chosen != nil && chosen.speaks() {
		role = chosen.role
	} else if others[0].speaks() {
		role = others[0].role
	}
	if chosen == nil {
		chosen = &node{draft: &draft{role: role}, id: messageID(n.id) + "~end", at: n.at, parent: n, shown: n.shown}
	} else if chosen.role != role {
		chosen = chosen.behindEmpty(role)
	}
	for i, other := range others {
		if other.role != role || other.waitsForTool() {
			other = other.behindEmpty(role)
		}
		if other.at.After(chosen.at) {
			if other.notes != nil {
				other.notes[noteDate] = other.at
			}
			other.at = chosen.at
		}
		others[i] = other
	}
	n.children = append(others, chosen)
}

func (n *node) speaks() bool { return n.role == modelapi.User || n.role == modelapi.Assistant }

// waitsForTool reports whether a branch begins with a call, and ends before the model has answered.
func (n *node) waitsForTool() bool {
	if len(n.calls) == 0 {
		return false
	}
	for len(n.children) == 1 {
		n = n.children[0]
	}
	return len(n.children) == 0 && (len(n.calls) > 0 || n.role == modelapi.Tool)
}

// behindEmpty puts an empty message before a turn, and returns that message.
func (n *node) behindEmpty(role string) *node {
	n.parent = &node{
		draft: &draft{role: role}, id: n.id + "~branch", at: n.at, parent: n.parent, children: []*node{n}, chosen: n, shown: n.shown,
	}
	return n.parent
}
