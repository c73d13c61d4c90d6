package copies

import "slices"

// likeness is how well a piece of hearsay fits a message that its node lacked. The numbers are weights.
type likeness int32

const (
	unlike   likeness = 0
	textless likeness = 2 // the text of one of them was removed
	similar  likeness = 3
	equal    likeness = 4
	named    likeness = 1 << 8  // the program has sent the hearsay with the id of the message
	paired   likeness = 1 << 10 // by an earlier step
)

// alignment pairs a row of hearsay with the messages that its node lacked, in the order of both.
type alignment struct {
	row, missed []*message
	at          []int // for each message of the row, the index of its original in missed, or -1
	like        []likeness
}

// align returns the alignment with the greatest sum of likenesses, and of several such the one with the earliest pairs.
// It is the usual search for a longest common subsequence.
func align(row, missed []*message, compare func(i, j int) likeness) *alignment {
	const (
		pair = iota
		skipMissed
		skipRow
	)
	steps := make([]byte, len(row)*len(missed))
	best, below := make([]likeness, len(missed)+1), make([]likeness, len(missed)+1)
	for i := range slices.Backward(row) {
		best, below = below, best
		for j := len(missed) - 1; j >= 0; j-- {
			like, step := compare(i, j), &steps[i*len(missed)+j]
			best[j] = max(below[j+1]+like, best[j+1], below[j])
			switch {
			case like != unlike && best[j] == below[j+1]+like:
				*step = pair
			case best[j] == best[j+1]:
				*step = skipMissed
			default:
				*step = skipRow
			}
		}
	}
	a := &alignment{row: row, missed: missed, at: make([]int, len(row)), like: make([]likeness, len(row))}
	j := 0
	for i := range row {
		for j < len(missed) && steps[i*len(missed)+j] == skipMissed {
			j++
		}
		a.at[i] = -1
		if j < len(missed) && steps[i*len(missed)+j] == pair {
			a.at[i], a.like[i] = j, compare(i, j)
			j++
		}
	}
	return a
}

// has reports whether the row has a message at an index, and that message has an original.
func (a *alignment) has(i int) bool { return i >= 0 && i < len(a.row) && a.at[i] >= 0 }

func (a *alignment) unpair(i int) { a.at[i], a.like[i] = -1, unlike }

// follows reports whether the messages at i and before it have originals that follow each other too.
func (a *alignment) follows(i int) bool { return a.has(i) && a.has(i-1) && a.at[i] == a.at[i-1]+1 }
