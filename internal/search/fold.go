package search

import (
	"bytes"
	"iter"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// folding names the rules by which a message becomes folded text. Change its number with [Fold], and when
// modelapi.SearchText finds other text in a message. Records of another folding are made again.
const folding = "2/" + norm.Version

// foldingWithApostrophes is that of release 0.4.0. Its records stay in use, since [straightened] makes up the difference.
const foldingWithApostrophes = "1/" + norm.Version

// apostrophes are what keyboards and word processors write for '.
const apostrophes = "’‘ʼ"

// straightened returns a text with ' for each apostrophe. It does not change the bytes of its argument.
func straightened(text []byte) []byte {
	for _, r := range apostrophes {
		if bytes.ContainsRune(text, r) {
			text = bytes.ReplaceAll(text, []byte(string(r)), []byte("'"))
		}
	}
	return text
}

// Fold returns a text as a search compares it: in NFKC, without case, without the accents of Latin and Greek letters, with one
// kind of apostrophe, and with one space for each run of white space. Marks in other scripts change the word, so they stay.
func Fold(text string) []byte {
	out := make([]byte, 0, len(text))
	for _, piece := range foldedPieces(text) {
		out = append(out, piece...)
	}
	return out
}

// span is a range of bytes.
type span struct{ from, to int }

// foldedPieces yields each character of a text with its marks, and what that is folded to.
func foldedPieces(text string) iter.Seq2[span, string] {
	return func(yield func(span, string) bool) {
		var known map[string]string
		for at, spaced := 0, false; at < len(text); {
			size, piece := 1, ""
			if text[at] < utf8.RuneSelf && (at+1 == len(text) || text[at+1] < utf8.RuneSelf) {
				piece = foldASCII(text[at : at+1])
			} else {
				size = max(norm.NFKC.NextBoundaryInString(text[at:], true), 1)
				piece = foldSegment(text[at:at+size], &known)
			}
			if (piece != " " || !spaced) && !yield(span{at, at + size}, piece) {
				return
			}
			at, spaced = at+size, piece == " "
		}
	}
}

func foldASCII(one string) string {
	const lower = "abcdefghijklmnopqrstuvwxyz"
	switch c := one[0]; {
	case 'A' <= c && c <= 'Z':
		return lower[c-'A' : c-'A'+1]
	case '\t' <= c && c <= '\r':
		return " "
	}
	return one
}

// foldSegment folds a character with its marks. known remembers the costly ones.
func foldSegment(segment string, known *map[string]string) string {
	if r, size := utf8.DecodeRuneInString(segment); size == len(segment) {
		switch {
		case r < utf8.RuneSelf:
			return foldASCII(segment)
		case unicode.IsSpace(r):
			return " "
		case strings.ContainsRune(apostrophes, r):
			return "'"
		case unicode.SimpleFold(r) == r && norm.NFKD.PropertiesString(segment).Decomposition() == nil:
			return segment
		}
	}
	if folded, ok := (*known)[segment]; ok {
		return folded
	}
	var kept []rune
	bare := false // the last letter loses its accents
	for _, r := range norm.NFKD.String(cases.Fold().String(norm.NFKC.String(segment))) {
		if !unicode.Is(unicode.Mn, r) {
			bare = unicode.In(r, unicode.Latin, unicode.Greek)
		} else if bare {
			continue
		}
		kept = append(kept, unstroked(r))
	}
	if *known == nil {
		*known = map[string]string{}
	}
	(*known)[segment] = string(straightened(norm.NFC.Bytes([]byte(string(kept)))))
	return (*known)[segment]
}

// unstroked folds the common letters that Unicode does not split into a letter and a mark.
func unstroked(r rune) rune {
	if at := slices.Index([]rune("łøđ"), r); at >= 0 {
		return rune("lod"[at])
	}
	return r
}
