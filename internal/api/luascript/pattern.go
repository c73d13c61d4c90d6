package luascript

import (
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// Limits of a pattern.
const (
	maxCaptures     = 32
	maxPatternDepth = 200 // captures and repetitions
)

// Special ends of a capture.
const (
	stillOpen  = -1
	isPosition = -2
)

// matcher matches a Lua pattern by backtracking. The matcher of gopher-lua cannot be interrupted.
type matcher struct {
	m        *machine
	L        *lua.LState
	subject  string
	captures [][2]int // start and end
	depth    int
	work     int // since the last look at the context
}

// spend counts steps, and looks at the context from time to time.
func (x *matcher) spend(steps int) {
	if x.work += steps; x.work > 1<<12 {
		x.work = 0
		x.m.check()
	}
}

// search returns the start and end of the first match at or after from; end is -1 if there is none.
func (x *matcher) search(pattern string, from int, anchored bool) (start, end int) {
	for start = from; start <= len(x.subject); start++ {
		x.captures = x.captures[:0]
		if end = x.match(pattern, start); end >= 0 || anchored {
			return start, end
		}
	}
	return 0, -1
}

// match returns where a match of the pattern that starts at i ends, or -1.
func (x *matcher) match(pattern string, i int) int {
	if x.depth++; x.depth > maxPatternDepth {
		x.L.RaiseError("pattern too complex")
	}
	defer func() { x.depth-- }()
	for x.spend(1); pattern != "" && i >= 0; {
		switch {
		case pattern[0] == '(':
			return x.open(pattern[1:], i)
		case pattern[0] == ')':
			return x.close(pattern[1:], i)
		case pattern == "$":
			if i < len(x.subject) {
				return -1
			}
			return i
		case len(pattern) > 1 && pattern[0] == '%' && strings.IndexByte("bf0123456789", pattern[1]) >= 0:
			pattern, i = x.special(pattern[1], pattern[2:], i)
			continue
		}
		class, rest := x.cutClass(pattern)
		if rest != "" && strings.IndexByte("?*+-", rest[0]) >= 0 {
			return x.repeat(class, rest[0], rest[1:], i)
		}
		if !x.accepts(class, i) {
			return -1
		}
		pattern, i = rest, i+1
	}
	return i
}

func (x *matcher) open(rest string, i int) int {
	if len(x.captures) == maxCaptures {
		x.L.RaiseError("too many captures")
	}
	capture := [2]int{i, stillOpen}
	if after, empty := strings.CutPrefix(rest, ")"); empty {
		rest, capture[1] = after, isPosition
	}
	x.captures = append(x.captures, capture)
	end := x.match(rest, i)
	if end < 0 {
		x.captures = x.captures[:len(x.captures)-1]
	}
	return end
}

func (x *matcher) close(rest string, i int) int {
	n := len(x.captures) - 1
	for n >= 0 && x.captures[n][1] != stillOpen {
		n--
	}
	if n < 0 {
		x.L.RaiseError("invalid pattern capture")
	}
	x.captures[n][1] = i
	end := x.match(rest, i)
	if end < 0 {
		x.captures[n][1] = stillOpen
	}
	return end
}

// repeat matches a class with its quantifier, and then the rest of the pattern.
func (x *matcher) repeat(class string, quantifier byte, rest string, i int) int {
	if quantifier == '-' {
		for ; ; i++ {
			if end := x.match(rest, i); end >= 0 || !x.accepts(class, i) {
				return end
			}
		}
	}
	least, most := i, i
	if quantifier == '+' {
		least++
	}
	for (quantifier != '?' || most == i) && x.accepts(class, most) {
		most++
	}
	for ; most >= least; most-- {
		if end := x.match(rest, most); end >= 0 {
			return end
		}
	}
	return -1
}

// special matches %b, %f or a back reference. It returns the rest of the pattern and the next position, or -1.
func (x *matcher) special(kind byte, rest string, i int) (string, int) {
	switch kind {
	case 'b':
		if len(rest) < 2 {
			x.L.RaiseError("unbalanced pattern")
		}
		return rest[2:], x.balanced(rest[0], rest[1], i)
	case 'f':
		if !strings.HasPrefix(rest, "[") {
			x.L.RaiseError("missing '[' after '%sf' in pattern", "%")
		}
		set, rest := x.cutClass(rest)
		if inSet(set, x.byteAt(i-1)) || !inSet(set, x.byteAt(i)) {
			return rest, -1
		}
		return rest, i
	}
	n := int(kind) - '1'
	if n < 0 || n >= len(x.captures) || x.captures[n][1] == stillOpen {
		x.L.RaiseError("invalid capture index")
	}
	earlier, isText := x.capture(n).(lua.LString)
	if x.spend(1 + len(earlier)); !isText || !strings.HasPrefix(x.subject[i:], string(earlier)) {
		return rest, -1
	}
	return rest, i + len(earlier)
}

func (x *matcher) balanced(opening, closing byte, i int) int {
	if i == len(x.subject) || x.subject[i] != opening {
		return -1
	}
	for open := 1; i+1 < len(x.subject); {
		x.spend(1)
		switch i++; x.subject[i] {
		case closing:
			if open--; open == 0 {
				return i + 1
			}
		case opening:
			open++
		}
	}
	return -1
}

// byteAt returns 0 outside the subject.
func (x *matcher) byteAt(i int) byte {
	if i < 0 || i >= len(x.subject) {
		return 0
	}
	return x.subject[i]
}

// cutClass splits off the part of a pattern that matches one byte: "a", ".", "%d" or a set in brackets.
func (x *matcher) cutClass(pattern string) (class, rest string) {
	n := 1
	switch pattern[0] {
	case '%':
		if n = 2; len(pattern) < n {
			x.L.RaiseError("malformed pattern (ends with '%s')", "%")
		}
	case '[':
		if strings.HasPrefix(pattern, "[^") {
			n++
		}
		for first := n; n < len(pattern) && (n == first || pattern[n] != ']'); n++ {
			if pattern[n] == '%' {
				n++
			}
		}
		if n++; n > len(pattern) {
			x.L.RaiseError("malformed pattern (missing ']')")
		}
	}
	x.spend(n)
	return pattern[:n], pattern[n:]
}

// accepts reports whether the subject has a byte of the class at i.
func (x *matcher) accepts(class string, i int) bool {
	if x.spend(len(class)); i >= len(x.subject) {
		return false
	}
	switch c := x.subject[i]; class[0] {
	case '.':
		return true
	case '%':
		return inNamedClass(class[1], c)
	case '[':
		return inSet(class, c)
	default:
		return class[0] == c
	}
}

func inSet(set string, c byte) bool {
	items, negated := strings.CutPrefix(set[1:len(set)-1], "^")
	for found := false; items != ""; {
		switch {
		case items[0] == '%' && len(items) > 1:
			found, items = inNamedClass(items[1], c), items[2:]
		case len(items) > 2 && items[1] == '-':
			found, items = items[0] <= c && c <= items[2], items[3:]
		default:
			found, items = items[0] == c, items[1:]
		}
		if found {
			return !negated
		}
	}
	return negated
}

// inNamedClass reports whether c is in a class such as %d. A capital letter names the complement.
func inNamedClass(name, c byte) bool {
	const caseBit = 'a' - 'A'
	letter, digit := (c|caseBit)-'a' < 26, c-'0' < 10
	var in bool
	switch name | caseBit {
	case 'a':
		in = letter
	case 'c':
		in = c < ' ' || c == 0x7f
	case 'd':
		in = digit
	case 'l':
		in = c-'a' < 26
	case 'p':
		in = c > ' ' && c < 0x7f && !letter && !digit
	case 's':
		in = strings.IndexByte(spaces, c) >= 0
	case 'u':
		in = c-'A' < 26
	case 'w':
		in = letter || digit
	case 'x':
		in = digit || (c|caseBit)-'a' < 6
	case 'z':
		in = c == 0
	default:
		return name == c
	}
	return in == (name&caseBit != 0)
}

func (x *matcher) capture(n int) lua.LValue {
	start, end := x.captures[n][0], x.captures[n][1]
	switch end {
	case stillOpen:
		x.L.RaiseError("unfinished capture")
	case isPosition:
		return lua.LNumber(start + 1)
	}
	return lua.LString(x.subject[start:end])
}

// results returns the captures of a match, or the whole match if the pattern has none.
func (x *matcher) results(start, end int) []lua.LValue {
	if len(x.captures) == 0 {
		return []lua.LValue{lua.LString(x.subject[start:end])}
	}
	values := make([]lua.LValue, len(x.captures))
	for n := range values {
		values[n] = x.capture(n)
	}
	return values
}
