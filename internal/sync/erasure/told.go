package erasure

import (
	"cmp"
	"slices"
	"strings"
)

// The states of a node or a region in a report.
const (
	Finished = "finished"
	NoCopy   = "no_copy"
	Pending  = "pending"
	NotHeard = "not_heard"
	TooOld   = "too_old"
	Revoked  = "revoked"
)

// Open reports whether an erasure has to wait for a node in a state.
func Open(state string) bool { return state != Finished && state != NoCopy && state != Revoked }

// CompareStates orders states by how much is left to do, the most first.
func CompareStates(a, b string) int {
	order := []string{TooOld, NotHeard, Pending, Revoked, Finished, NoCopy}
	return cmp.Compare(slices.Index(order, a), slices.Index(order, b))
}

// Replaced returns the entry of an earlier device of an edge. It reports no more, so its disk may have anything.
func Replaced(name, key, region string) Node {
	return Node{Name: name + " " + key, Region: region, Revoked: true}
}

// Device returns the name of the node, and the key if the entry is one of [Replaced].
func (n *Node) Device() (name, key string) {
	name, key, _ = strings.Cut(n.Name, " ")
	return name, key
}

// Node is what is known about one node. Times are milliseconds since 1970, by the clock of a core node.
type Node struct {
	Name      string `json:"name"`
	Core      bool   `json:"core,omitempty"`
	Region    string `json:"region,omitempty"`
	Finished  uint64 `json:"finished,omitempty"` // a bit for each erasure of the [Ask]
	NoCopy    bool   `json:"no_copy,omitempty"`
	Old       bool   `json:"old,omitempty"` // the core refuses the node because of its release
	Revoked   bool   `json:"revoked,omitempty"`
	Connected bool   `json:"connected,omitempty"`
	Heard     int64  `json:"heard,omitempty"`

	// Of an edge: which report Finished and NoCopy rest on, and when it came.
	Run    string `json:"run,omitempty"`
	Number uint64 `json:"number,omitempty"`
	Stated int64  `json:"stated,omitempty"`
}

// State is the node's state for the i-th erasure of the [Ask].
func (n *Node) State(i int) string {
	switch {
	case n.Finished>>i&1 == 1:
		return Finished
	case n.NoCopy:
		return NoCopy
	case n.Revoked:
		return Revoked
	case n.Old:
		return TooOld
	case n.Connected:
		return Pending
	}
	return NotHeard
}

// merge joins what two core nodes know about one edge. Its later report counts.
func (n Node) merge(o Node) Node {
	order := cmp.Compare(n.Stated, o.Stated)
	if n.Run == o.Run && n.Run != "" {
		order = cmp.Compare(n.Number, o.Number)
	}
	if order < 0 {
		n, o = o, n
	} else if order == 0 { // only one of them may have all pieces, or know of a later attach
		n.Finished, n.NoCopy = n.Finished|o.Finished, n.NoCopy && o.NoCopy
	}
	n.Revoked = n.Revoked || o.Revoked
	n.Connected = n.Connected || o.Connected
	n.Old = (n.Old || o.Old) && !n.Connected
	n.Heard = max(n.Heard, o.Heard)
	return n
}

// least joins what is known about one node in two spaces. The node has finished what it has finished in both.
func (n Node) least(o Node) Node {
	switch {
	case n.NoCopy && o.NoCopy:
		n.Finished |= o.Finished
	case n.NoCopy:
		n.Finished, n.NoCopy = o.Finished, false
	case !o.NoCopy:
		n.Finished &= o.Finished
	}
	return n
}

// Merge returns one entry for each node, by name, from what several core nodes know about the same spaces.
func Merge(nodes []Node) []Node { return joined(nodes, Node.merge) }

func joined(nodes []Node, join func(Node, Node) Node) (all []Node) {
	slices.SortStableFunc(nodes, func(a, b Node) int { return cmp.Compare(a.Name, b.Name) })
	for _, n := range nodes {
		if last := len(all) - 1; last >= 0 && all[last].Name == n.Name {
			all[last] = join(all[last], n)
		} else {
			all = append(all, n)
		}
	}
	return all
}

// pageNodes is how many nodes one answer lists.
const pageNodes = 1024

// Told answers an [Ask].
type Told struct {
	Nodes []Node `json:"nodes"` // by name
	More  bool   `json:"more,omitempty"`
	// Partial says that the region has nodes whose names are not known.
	Partial bool `json:"partial,omitempty"`
	// Also is how many spaces of [Ask.Also] the answer covers. The asker refuses an answer that leaves any out.
	Also int `json:"also,omitempty"`
}

// Page returns the part of an answer that follows a node.
func (t Told) Page(after string) Told {
	for len(t.Nodes) > 0 && t.Nodes[0].Name <= after {
		t.Nodes = t.Nodes[1:]
	}
	t.More = len(t.Nodes) > pageNodes
	if t.More {
		t.Nodes = t.Nodes[:pageNodes]
	}
	return t
}

// Region is the answer of a region that has or had a space.
type Region struct {
	Told
	Name   string
	Silent bool  // it has not answered
	Heard  int64 // in milliseconds since 1970; zero: not known
}

// State is the region's state for the i-th erasure of the [Ask], given the merged nodes of all regions.
func (r *Region) State(i int, nodes []Node) string {
	switch {
	case r.Silent:
		return NotHeard
	case r.Partial || slices.ContainsFunc(nodes, func(n Node) bool { return n.Region == r.Name && Open(n.State(i)) }):
		return Pending
	}
	return Finished
}
