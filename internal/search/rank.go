package search

import (
	"cmp"
	"math"
	"slices"
)

// candidate is a message with at least one term.
type candidate struct {
	session string
	slot    uint64
	at      int64
	length  int
	counts  []termCount
	score   float64
}

func newestFirst(a, b candidate) int {
	return cmp.Or(cmp.Compare(b.at, a.at), cmp.Compare(a.session, b.session), cmp.Compare(b.slot, a.slot))
}

// ranking scores by BM25 over the messages that it has seen.
type ranking struct {
	terms           [][]byte
	having          []int // messages, for each term
	messages, bytes int
}

// The usual parameters of BM25.
const saturation, lengthWeight = 1.2, 0.75

// note adds a message to those that were seen.
func (r *ranking) note(e *entry) {
	r.messages, r.bytes = r.messages+1, r.bytes+e.length
	for _, c := range e.counts {
		r.having[c.term]++
	}
}

func (r *ranking) score(c *candidate) (sum float64) {
	length := 1 - lengthWeight + lengthWeight*float64(c.length)*float64(r.messages)/float64(r.bytes)
	for _, t := range c.counts {
		count := float64(t.count)
		sum += r.rarity(int(t.term)) * count * (saturation + 1) / (count + saturation*length)
	}
	return sum
}

// rarity returns the inverse document frequency of a term.
func (r *ranking) rarity(term int) float64 {
	having := float64(r.having[term])
	return math.Log(1 + (float64(r.messages)-having+0.5)/(having+0.5))
}

// weights returns what each term is worth in a snippet. Length counts too, because among few messages "is" is as rare as "kettle".
func (r *ranking) weights() []int {
	weights := make([]int, len(r.terms))
	for i, term := range r.terms {
		weights[i] = (1 + int(1000*r.rarity(i))) * len(term)
	}
	return weights
}

// best returns the first n candidates in an order.
func (r *ranking) best(list []candidate, order string, n int) []candidate {
	for i := 0; i < len(list) && order == ByRelevance; i++ {
		list[i].score = r.score(&list[i])
	}
	slices.SortFunc(list, func(a, b candidate) int { return cmp.Or(cmp.Compare(b.score, a.score), newestFirst(a, b)) })
	return list[:min(len(list), n)]
}

// keptCandidates bounds the memory of a search. Scores move a little as more is scanned, so it is far more than a page.
const keptCandidates = 2048

// add appends candidates to a list, and drops the worst of a long list.
func (r *ranking) add(list []candidate, order string, more ...candidate) []candidate {
	list = append(list, more...)
	if len(list) > 2*keptCandidates {
		return r.best(list, order, keptCandidates)
	}
	return list
}
