package search

import (
	"bytes"
	"cmp"
	"slices"
	"unicode/utf8"
)

const (
	clusterRunes   = 120 // between the first and the last match of a cluster; less than trailRunes, so that words follow the last
	clusterMatches = 256 // of each term that are compared
)

// match is one occurrence of a term in a folded text.
type match struct {
	span
	term  int
	runes int // before it
}

// bestCluster finds the stretch of a folded text whose different terms weigh most, and returns its first match. Weights
// are positive. The result is false if the text has no term.
func bestCluster(folded []byte, terms [][]byte, weights []int) (first span, found bool) {
	matches, inside := matchesIn(folded, terms), make([]int, len(terms))
	left, weight, best := 0, 0, 0
	for _, m := range matches {
		if inside[m.term]++; inside[m.term] == 1 {
			weight += weights[m.term]
		}
		for ; m.runes-matches[left].runes > clusterRunes || inside[matches[left].term] > 1; left++ {
			term := matches[left].term
			if inside[term]--; inside[term] == 0 {
				weight -= weights[term]
			}
		}
		if weight > best {
			first, best = matches[left].span, weight
		}
	}
	return first, best > 0
}

// matchesIn returns the first matches of each term, in the order of the text.
func matchesIn(folded []byte, terms [][]byte) (matches []match) {
	for i, term := range terms {
		for n, end := 0, 0; n < clusterMatches; n++ {
			at := bytes.Index(folded[end:], term)
			if at < 0 {
				break
			}
			end += at + len(term)
			matches = append(matches, match{span: span{end - len(term), end}, term: i})
		}
	}
	slices.SortFunc(matches, func(a, b match) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(b.to, a.to)) })
	var before match
	for i := range matches {
		matches[i].runes = before.runes + utf8.RuneCount(folded[before.from:matches[i].from])
		before = matches[i]
	}
	return matches
}
