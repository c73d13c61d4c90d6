package search

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"iter"
	"slices"
)

// A record has its texts as a list of their different words, and a code for each word that was said. That takes less
// than half of the bytes. A search looks for a term in the list, and reads the codes only if the list has the term.

// wordByte reports whether a byte is an ASCII letter or digit, or part of a character of two bytes, or continues a longer one.
func wordByte(b byte) bool {
	return 'a' <= b && b <= 'z' || '0' <= b && b <= '9' || 0x80 <= b && b < 0xe0
}

// wordLength returns the length of the first word of a text. A word is a run of letters and digits, a run of punctuation, or
// one character of a script like Chinese, with the space before it.
//
// HAZARD: only the two bytes beside a cut may decide it, so that a term is cut as each text that has it. Records depend on the rule.
func wordLength(text []byte) int {
	for i := 1; i < len(text); i++ {
		a, b := text[i-1], text[i]
		continues := b&0xc0 == 0x80
		if !continues && (b == ' ' || a != ' ' && (b >= 0xe0 || wordByte(a) != wordByte(b))) {
			return i
		}
	}
	return len(text)
}

func wordsOf(text []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for rest := text; len(rest) > 0; {
			n := wordLength(rest)
			if !yield(rest[:n]) {
				return
			}
			rest = rest[n:]
		}
	}
}

// packedTexts is the texts of a record. All but places are blocks; see [appendBlock].
type packedTexts struct {
	numbered uint64 // how many words at the start of the list have a number
	letters  []byte // of the listed words
	lengths  []byte // of those words, as varints
	codes    []byte // one for each word that was said
	places   []byte // one for each code of a page
}

// The words that occur more than once are listed first, by their frequency, and have numbers. The other words follow in the
// order of the texts.
const (
	codeEnd    = 0   // ends a text
	codeNext   = 1   // the next word without a number
	codeNumber = 2   // and up: one of the most frequent words
	codePage   = 240 // and up: a page of further words, in which the word has a place

	frequentWords = codePage - codeNumber
	pageWords     = 256
	numberedWords = frequentWords + (256-codePage)*pageWords // further words are listed each time
)

// packTexts packs the texts of entries.
func packTexts(entries []entry) packedTexts {
	type word struct {
		text          []byte
		count, number int
	}
	var list, said []*word // nil ends a text
	known := map[string]*word{}
	for _, e := range entries {
		for text := range wordsOf(e.text) {
			w := known[string(text)]
			if w == nil {
				w = &word{text: text, number: -1}
				known[string(text)] = w
			}
			w.count++
			if w.count == 2 {
				list = append(list, w)
			}
			said = append(said, w)
		}
		said = append(said, nil)
	}
	slices.SortStableFunc(list, func(a, b *word) int { return cmp.Compare(b.count, a.count) })
	list = list[:min(len(list), numberedWords)]
	for i, w := range list {
		w.number = i
	}
	p := packedTexts{numbered: uint64(len(list))}
	var letters, lengths, codes []byte
	for _, w := range said {
		switch {
		case w == nil:
			codes = append(codes, codeEnd)
		case w.number < 0:
			codes, list = append(codes, codeNext), append(list, w)
		case w.number < frequentWords:
			codes = append(codes, byte(codeNumber+w.number))
		default:
			n := w.number - frequentWords
			codes, p.places = append(codes, byte(codePage+n/pageWords)), append(p.places, byte(n%pageWords))
		}
	}
	for _, w := range list {
		letters, lengths = append(letters, w.text...), binary.AppendUvarint(lengths, uint64(len(w.text)))
	}
	p.letters, p.lengths, p.codes = appendBlock(nil, letters), appendBlock(nil, lengths), appendBlock(nil, codes)
	return p
}

// wordReader reads packed texts. It keeps its memory from one record to the next.
type wordReader struct {
	blocks         blockReader
	letters, block []byte
	places         []byte
	starts         []int32   // of each listed word in letters, and then the end
	said           []int32   // the words of all texts, by their positions in the list
	texts          [][]int32 // the parts of said
	weights        []int32   // for each listed word; see [wordReader.countMatchesByWord]
}

func (w *wordReader) word(i int32) []byte { return w.letters[w.starts[i]:w.starts[i+1]] }

func (w *wordReader) readLetters(p packedTexts) (err error) {
	w.letters, err = w.blocks.read(w.letters, p.letters)
	return err
}

// readWords reads the rest of a record, after readLetters.
func (w *wordReader) readWords(p packedTexts) (err error) {
	if w.block, err = w.blocks.read(w.block, p.lengths); err != nil {
		return err
	}
	starts, left := append(w.starts[:0], 0), uint64(len(w.letters))
	for rest := w.block; len(rest) > 0; {
		length, size := binary.Uvarint(rest)
		if length == 0 || length > left {
			return errStaleRecords
		}
		rest, left = rest[size:], left-length
		starts = append(starts, int32(len(w.letters))-int32(left))
	}
	w.starts = starts
	if left > 0 || p.numbered >= uint64(len(starts)) {
		return errStaleRecords
	}
	if w.block, err = w.blocks.read(w.block, p.codes); err != nil {
		return err
	}
	return w.readCodes(p)
}

// readEntries is readWords for a record that must have a text for each entry.
func (w *wordReader) readEntries(p packedTexts, entries []entry) error {
	if w.readWords(p) != nil || len(w.texts) != len(entries) {
		return errStaleRecords
	}
	return nil
}

// codeMeanings tells for each code how to find its word: it is first, plus the place or the next word where those masks are -1. A
// branch on the code would be slower, because no processor can predict it.
var codeMeanings = func() (m [256]struct{ first, place, next int16 }) {
	m[codeNext].next = -1
	for n := range int16(frequentWords) {
		m[codeNumber+n].first = n
	}
	for page := range int16(256 - codePage) {
		m[codePage+page].first, m[codePage+page].place = frequentWords+page*pageWords, -1
	}
	return m
}()

func (w *wordReader) readCodes(p packedTexts) error {
	codes := w.block
	w.said, w.texts = slices.Grow(w.said[:0], len(codes))[:len(codes)], w.texts[:0]
	w.places = append(append(w.places[:0], p.places...), 0) // each code reads a place
	said, places, listed := w.said, w.places, int32(len(w.starts)-1)
	place, next := 0, int32(p.numbered)
	for i, code := range codes {
		m := &codeMeanings[code]
		if place >= len(places) {
			return errStaleRecords
		}
		said[i] = int32(m.first) + int32(places[place])&int32(m.place) + next&int32(m.next)
		if said[i] >= listed && code != codeEnd {
			return errStaleRecords
		}
		place, next = place-int(m.place), next-int32(m.next)
	}
	for len(codes) > 0 {
		end := bytes.IndexByte(codes, codeEnd)
		if end < 0 {
			return errStaleRecords
		}
		w.texts, said, codes = append(w.texts, said[:end]), said[end+1:], codes[end+1:]
	}
	return nil
}

// unpack gives the entries of a record their texts.
func (w *wordReader) unpack(p packedTexts, entries []entry) error {
	if err := w.readLetters(p); err != nil {
		return err
	}
	if err := w.readEntries(p, entries); err != nil {
		return err
	}
	for i := range entries {
		entries[i].text = w.appendText(make([]byte, 0, entries[i].length), w.texts[i])
	}
	return nil
}

func (w *wordReader) appendText(b []byte, text []int32) []byte {
	for _, i := range text {
		b = append(b, w.word(i)...)
	}
	return b
}
