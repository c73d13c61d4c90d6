package liveness

import (
	"slices"
	"time"
)

// A node that starts or fails is connected to only some of the others for a few seconds. So a missing connection
// counts only when several surveys in a row have found it.
const (
	SurveyEvery  = 5 * time.Second // between two surveys of a [Mesh]
	splitSurveys = 3
)

// Pair has the names of two core nodes, in order.
type Pair [2]string

// Mesh finds running core nodes that have no connection to each other. Such a core works until the node between
// them fails. The zero value is ready.
type Mesh struct {
	peers   map[string][]string // the answers to the current survey
	missing map[Pair]int        // how many surveys in a row have found no connection
}

// Answered notes a core node's answer to the current survey: the nodes to which it is connected.
func (m *Mesh) Answered(node string, peers []string) {
	if m.peers == nil {
		m.peers = make(map[string][]string)
	}
	m.peers[node] = peers
}

// EndSurvey returns the pairs that cannot reach each other, in order, and begins the next survey.
func (m *Mesh) EndSurvey() (split []Pair) {
	var running []string
	for _, peers := range m.peers {
		running = append(running, peers...)
	}
	missing := make(map[Pair]int)
	for node, peers := range m.peers {
		for _, other := range running {
			if other != node && !slices.Contains(peers, other) {
				pair := Pair{min(node, other), max(node, other)}
				missing[pair] = m.missing[pair] + 1
			}
		}
	}
	m.peers, m.missing = nil, missing
	for pair, surveys := range missing {
		if surveys >= splitSurveys {
			split = append(split, pair)
		}
	}
	slices.SortFunc(split, func(a, b Pair) int { return slices.Compare(a[:], b[:]) })
	return split
}
