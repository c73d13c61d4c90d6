package search

import (
	"bytes"
	"iter"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"
)

// Fold returns a text as a search compares it: in NFKC, without case, without the accents of Latin and Greek letters, with one
// kind of apostrophe and of dash, without invisible characters, and with one space for each run of white space. Marks in other
// scripts change the word, so they stay.
func Fold(text string) []byte {
	out := make([]byte, 0, len(text))
	for _, piece := range foldedPieces(text) {
		out = append(out, piece...)
	}
	return out
}

// span is a range of bytes.
type span struct{ from, to int }

// foldedPieces yields each character of a text with its marks, and what that is folded to. It leaves out what is folded to nothing.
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
			at += size
			if piece == "" || piece == " " && spaced {
				continue
			}
			if !yield(span{at - size, at}, piece) {
				return
			}
			spaced = piece == " "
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
		case unicode.SimpleFold(r) == r && plainRune(r) == r && norm.NFKD.PropertiesString(segment).Decomposition() == nil:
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
		kept = append(kept, r)
	}
	if *known == nil {
		*known = map[string]string{}
	}
	(*known)[segment] = string(bytes.Map(plainRune, norm.NFC.Bytes([]byte(string(kept)))))
	return (*known)[segment]
}

// plainRune folds the characters that Unicode's normal forms and case folding leave apart. It returns -1 for an invisible one.
func plainRune(r rune) rune {
	if r < utf8.RuneSelf {
		return r
	}
	switch r {
	case '’', '‘', 'ʼ':
		return '\''
	case 'ı': // its capital is I
		return 'i'
	case 'ł':
		return 'l'
	case 'ø':
		return 'o'
	case 'đ':
		return 'd'
	}
	switch {
	case !unicode.Is(dashesAndInvisibles, r) || unicode.Is(unicode.Prepended_Concatenation_Mark, r):
		return r
	case unicode.Is(unicode.Dash, r):
		return '-'
	}
	return -1
}

// dashesAndInvisibles has Unicode's dashes, and the sets from which Unicode derives its default ignorable characters. Of
// those, the prepended concatenation marks are visible.
var dashesAndInvisibles = rangetable.Merge(unicode.Dash, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
