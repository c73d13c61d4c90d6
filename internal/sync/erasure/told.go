package erasure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/protocol"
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
	Old       bool   `json:"old,omitempty"`
	Revoked   bool   `json:"revoked,omitempty"`
	Connected bool   `json:"connected,omitempty"`
	Heard     int64  `json:"heard,omitempty"`

	// Of an edge: which report Finished, NoCopy and Old rest on, and when it came.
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
	n.Revoked, n.Connected, n.Heard = n.Revoked || o.Revoked, n.Connected || o.Connected, max(n.Heard, o.Heard)
	return n
}

// Merge returns one entry for each node, by name.
func Merge(nodes []Node) (merged []Node) {
	slices.SortStableFunc(nodes, func(a, b Node) int { return cmp.Compare(a.Name, b.Name) })
	for _, n := range nodes {
		if last := len(merged) - 1; last >= 0 && merged[last].Name == n.Name {
			merged[last] = merged[last].merge(n)
		} else {
			merged = append(merged, n)
		}
	}
	return merged
}

// pageNodes is how many nodes one answer lists.
const pageNodes = 1024

// Told answers an [Ask].
type Told struct {
	Nodes []Node `json:"nodes"` // by name
	More  bool   `json:"more,omitempty"`
	// Partial says that the region has nodes whose names are not known.
	Partial bool `json:"partial,omitempty"`
}

// Page returns the part of an answer that follows a node.
func (t Told) Page(after string) Told {
	for len(t.Nodes) > 0 && t.Nodes[0].Name <= after {
		t.Nodes = t.Nodes[1:]
	}
	if t.More = len(t.Nodes) > pageNodes; t.More {
		t.Nodes = t.Nodes[:pageNodes]
	}
	return t
}

// Pages asks for all pages of an answer.
func Pages(ask Ask, page func(Ask) (Told, error)) (all Told, _ error) {
	for ask.After = ""; ; {
		told, err := page(ask)
		if err != nil {
			return Told{}, err
		}
		all.Nodes, all.Partial = append(all.Nodes, told.Nodes...), all.Partial || told.Partial
		if !told.More {
			return all, nil
		}
		if len(told.Nodes) == 0 || told.Nodes[len(told.Nodes)-1].Name <= ask.After {
			return Told{}, fmt.Errorf("the list of nodes does not go on after %q: %w", ask.After, protocol.ErrUnexpected)
		}
		ask.After = told.Nodes[len(told.Nodes)-1].Name
	}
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
