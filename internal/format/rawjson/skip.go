package rawjson

import (
	"bytes"
	"encoding/binary"
	"iter"
	"math/bits"
)

// skipPlain returns the index of the first quote, backslash or control character from b[i] on, or len(b).
// It tests eight bytes at a time: subtracting n from a byte below n sets its high bit. A borrow can only
// mark bytes behind a true match.
func skipPlain(b []byte, i int) int {
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	for ; i+8 <= len(b); i += 8 {
		w := binary.LittleEndian.Uint64(b[i:])
		quotes, slashes := w^(ones*'"'), w^(ones*'\\')
		if found := ((quotes - ones) | (slashes - ones) | (w - ones*' ')) &^ w & highs; found != 0 {
			return i + bits.TrailingZeros64(found)/8
		}
	}
	for i < len(b) && b[i] != '"' && b[i] != '\\' && b[i] >= ' ' {
		i++
	}
	return min(i, len(b))
}

// StringEnd returns the index behind the string that begins at b[i], or len(b) if it does not end.
func StringEnd(b []byte, i int) int {
	for i = skipPlain(b, i+1); i < len(b); i = skipPlain(b, i+1) {
		switch b[i] {
		case '"':
			return i + 1
		case '\\':
			i++
		}
	}
	return len(b)
}

// SkipSpace returns the index of the first byte from b[i] on that is not whitespace, or len(b).
func SkipSpace(b []byte, i int) int {
	for i < len(b) && (b[i] == ' ' || b[i] == '\n' || b[i] == '\t' || b[i] == '\r') {
		i++
	}
	return i
}

// Depth counts the deepest nesting of a value.
func Depth(b []byte) int {
	deepest, now := 0, 0
	for i := 0; i < len(b); i++ {
		switch b[i] {
		case '"':
			i = StringEnd(b, i) - 1
		case '{', '[':
			now++
			deepest = max(deepest, now)
		case '}', ']':
			now--
		}
	}
	return deepest
}

// Inner yields the elements of an array, or in turns the names and the values of an object. b must be valid JSON that
// begins with its bracket.
func Inner(b []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for i, from, depth := 1, 1, 1; depth > 0; i++ {
			switch b[i] {
			case '"':
				i = StringEnd(b, i) - 1
			case '{', '[':
				depth++
			case '}', ']':
				depth--
			}
			if depth == 0 || depth == 1 && (b[i] == ',' || b[i] == ':') {
				if value := bytes.TrimSpace(b[from:i]); len(value) > 0 && !yield(value) {
					return
				}
				from = i + 1
			}
		}
	}
}
