package rawjson

import (
	"bytes"
	"strconv"
)

// DepthLimit is the deepest nesting that [Scan] can allow.
const DepthLimit = 128

// Shape is what [Scan] learns about a value.
type Shape struct {
	Depth  int    // deepest nesting; a scalar has 0
	Padded bool   // there is whitespace outside strings
	Huge   []byte // a number that no double holds: JavaScript reads infinity, and Go fails
	End    int    // where the scan stopped
}

// Scan reports whether b is one JSON value, nested at most maxDepth deep. For a deeper one Depth is maxDepth+1.
// It does not check that strings are UTF-8. It takes one pass and does not recurse.
func Scan(b []byte, maxDepth int) (Shape, bool) {
	s := scan{b: b}
	ok := s.run(min(maxDepth, DepthLimit))
	s.End = s.i
	return s.Shape, ok
}

// scan checks the syntax of JSON (RFC 8259). i is where it stands, and where
// it stopped if it finds a fault.
type scan struct {
	Shape
	b []byte
	i int
}

func (s *scan) run(maxDepth int) bool {
	var stack [DepthLimit]byte // the open brackets
	open := 0
	for {
		s.space()
		if s.i == len(s.b) {
			return false
		}
		switch c := s.b[s.i]; c {
		case '{', '[':
			if s.Depth = max(s.Depth, open+1); open == maxDepth {
				return false
			}
			stack[open] = c
			open++
			s.i++
			if s.space(); !s.take(c + 2) { // the closing bracket in ASCII
				if c == '{' && !s.name() {
					return false
				}
				continue
			}
			open--
		default:
			if !s.scalar(c) {
				return false
			}
		}
		for { // a value has ended
			s.space()
			if open == 0 {
				return s.i == len(s.b)
			}
			in := stack[open-1]
			if s.take(',') {
				if s.space(); in == '{' && !s.name() {
					return false
				}
				break
			}
			if !s.take(in + 2) {
				return false
			}
			open--
		}
	}
}

func (s *scan) space() {
	from := s.i
	s.i = SkipSpace(s.b, s.i)
	s.Padded = s.Padded || s.i > from
}

func (s *scan) take(c byte) bool {
	if s.i < len(s.b) && s.b[s.i] == c {
		s.i++
		return true
	}
	return false
}

// name reads a member's name and colon.
func (s *scan) name() bool {
	if s.i == len(s.b) || s.b[s.i] != '"' || !s.str() {
		return false
	}
	s.space()
	return s.take(':')
}

func (s *scan) scalar(c byte) bool {
	switch c {
	case '"':
		return s.str()
	case 't':
		return s.word("true")
	case 'f':
		return s.word("false")
	case 'n':
		return s.word("null")
	}
	return s.number()
}

func (s *scan) word(w string) bool {
	if !bytes.HasPrefix(s.b[s.i:], []byte(w)) {
		return false
	}
	s.i += len(w)
	return true
}

func (s *scan) number() bool {
	from := s.i
	s.take('-')
	if !s.take('0') && !s.digits() {
		return false
	}
	if s.take('.') && !s.digits() {
		return false
	}
	power := s.take('e') || s.take('E')
	if power {
		if !s.take('+') {
			s.take('-')
		}
		if !s.digits() {
			return false
		}
	}
	if text := s.b[from:s.i]; power || len(text) > maxDigits {
		if _, err := strconv.ParseFloat(string(text), 64); err != nil {
			s.Huge = text
		}
	}
	return true
}

// maxDigits is how many digits a number may have that a double certainly holds.
const maxDigits = 308

func (s *scan) digits() bool {
	from := s.i
	for s.i < len(s.b) && '0' <= s.b[s.i] && s.b[s.i] <= '9' {
		s.i++
	}
	return s.i > from
}

// str reads a string: no control characters, no unknown escapes.
func (s *scan) str() bool {
	for s.i = skipPlain(s.b, s.i+1); s.i < len(s.b); s.i = skipPlain(s.b, s.i+1) {
		switch c := s.b[s.i]; {
		case c == '"':
			s.i++
			return true
		case c < ' ':
			return false
		case c == '\\' && !s.escape():
			return false
		}
	}
	return false
}

// escape reads what follows a backslash and stops at its last character.
func (s *scan) escape() bool {
	s.i++
	if s.i == len(s.b) {
		return false
	}
	switch s.b[s.i] {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return true
	case 'u':
	default:
		return false
	}
	for range 4 {
		s.i++
		if s.i == len(s.b) || !isHex(s.b[s.i]) {
			return false
		}
	}
	return true
}

func isHex(c byte) bool {
	return '0' <= c && c <= '9' || 'a' <= c && c <= 'f' || 'A' <= c && c <= 'F'
}
