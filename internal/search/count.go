package search

import "bytes"

// longPhrase is the length in bytes from which a phrase is counted in the plain text. Counting it word by word could
// compare the whole phrase at each word of a text.
const longPhrase = 64

type termCount struct{ term, count int32 }

// countTerms returns how often each term occurs in a text, for those that do.
func countTerms(text []byte, terms [][]byte) (counts []termCount) {
	for i, term := range terms {
		if n := bytes.Count(text, term); n > 0 {
			counts = append(counts, termCount{int32(i), int32(n)})
		}
	}
	return counts
}

// count gives the entries of a record the counts that [countTerms] finds in their texts.
func (w *wordReader) count(p packedTexts, entries []entry, terms [][]byte) error {
	if err := w.readLetters(p); err != nil {
		return err
	}
	read := false
	var plain []byte
	for t, term := range terms {
		if !w.listsWordsOf(term) {
			continue
		}
		if !read {
			if err := w.readEntries(p, entries); err != nil {
				return err
			}
			read = true
		}
		first := wordLength(term)
		w.countMatchesByWord(term[:first], first == len(term))
		for i := range entries {
			var n int32
			switch {
			case first == len(term):
				n = w.countWithin(w.texts[i])
			case len(term) >= longPhrase:
				plain = w.appendText(plain[:0], w.texts[i])
				n = int32(bytes.Count(plain, term))
			default:
				n = w.countAcross(w.texts[i], first, term[first:])
			}
			if n > 0 {
				entries[i].counts = append(entries[i].counts, termCount{int32(t), n})
			}
		}
	}
	return nil
}

// listsWordsOf returns false only if no text has the term.
func (w *wordReader) listsWordsOf(term []byte) bool {
	for word := range wordsOf(term) {
		if !bytes.Contains(w.letters, word) {
			return false
		}
	}
	return true
}

// countMatchesByWord notes for each word how many matches of a term can begin in it. first is the term's first word. If
// the term has further words, first must end the word in which a match begins.
func (w *wordReader) countMatchesByWord(first []byte, only bool) {
	w.weights = append(w.weights[:0], make([]int32, len(w.starts)-1)...)
	for i := int32(0); ; i++ {
		at := bytes.Index(w.letters[w.starts[i]:], first)
		if at < 0 {
			return
		}
		for from := w.starts[i] + int32(at); w.starts[i+1] <= from; {
			i++
		}
		if only {
			w.weights[i] = int32(bytes.Count(w.word(i), first))
		} else if bytes.HasSuffix(w.word(i), first) {
			w.weights[i] = 1
		}
	}
}

// countWithin counts a term of one word in a text.
func (w *wordReader) countWithin(text []int32) (n int32) {
	for _, number := range text {
		n += w.weights[number]
	}
	return n
}

// countAcross counts a term of several words in a text. first is the length of its first word, and rest follows that.
// Matches do not overlap.
func (w *wordReader) countAcross(text []int32, first int, rest []byte) (n int32) {
	last, left := -1, 0 // the word in which the last match has ended, and its bytes behind that match
	for i, number := range text {
		if w.weights[number] == 0 || i < last || i == last && left < first {
			continue
		}
		for next, wanted := i+1, rest; next < len(text); next++ {
			word := w.word(text[next])
			if bytes.HasPrefix(word, wanted) {
				n, last, left = n+1, next, len(word)-len(wanted)
				break
			}
			var follows bool
			wanted, follows = bytes.CutPrefix(wanted, word)
			if !follows {
				break
			}
		}
	}
	return n
}
