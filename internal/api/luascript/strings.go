package luascript

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

func (m *machine) stringLibrary() library {
	return library{
		"byte": stringByte, "char": m.stringChar, "format": m.format, "rep": m.stringRep,
		"find": m.find, "match": m.match, "gmatch": m.gmatch, "gsub": m.gsub,
		"lower": m.mapBytes(shiftCase('A', 'a')), "upper": m.mapBytes(shiftCase('a', 'A')), "reverse": m.mapBytes(slices.Reverse),
		"len": func(L *lua.LState) int { return push(L, lua.LNumber(len(textArg(L, 1)))) },
		"sub": func(L *lua.LState) int {
			return push(L, lua.LString(substring(textArg(L, 1), intArg(L, 2), optionalInt(L, 3, -1))))
		},
	}
}

// fromStart turns a position that counts from the end of s into one that counts from its start, from 1.
func fromStart(s string, i int) int {
	if i < 0 {
		return len(s) + i + 1
	}
	return i
}

func substring(s string, first, last int) string {
	first, last = max(fromStart(s, first), 1), min(fromStart(s, last), len(s))
	if first > last {
		return ""
	}
	return s[first-1 : last]
}

func stringByte(L *lua.LState) int {
	first := optionalInt(L, 2, 1)
	s := substring(textArg(L, 1), first, optionalInt(L, 3, first))
	if len(s) > maxResults {
		L.RaiseError("string slice too long")
	}
	for i := range len(s) {
		L.Push(lua.LNumber(s[i]))
	}
	return len(s)
}

func (m *machine) stringChar(L *lua.LState) int {
	m.charge(stringBytes + L.GetTop())
	b := make([]byte, L.GetTop())
	for i := range b {
		c := intArg(L, i+1)
		if c < 0 || c > math.MaxUint8 {
			L.ArgError(i+1, "invalid value")
		}
		b[i] = byte(c)
	}
	return push(L, lua.LString(b))
}

func (m *machine) stringRep(L *lua.LState) int {
	s, n := textArg(L, 1), max(intArg(L, 2), 0)
	m.charge(stringBytes + int(min(int64(len(s))*int64(n), MaxMemory)))
	return push(L, lua.LString(strings.Repeat(s, n)))
}

// mapBytes returns a function that changes a copy of its argument.
func (m *machine) mapBytes(change func([]byte)) lua.LGFunction {
	return func(L *lua.LState) int {
		s := textArg(L, 1)
		m.charge(stringBytes + len(s))
		b := []byte(s)
		change(b)
		return push(L, lua.LString(b))
	}
}

// shiftCase changes the case of ASCII letters only.
func shiftCase(from, to byte) func([]byte) {
	return func(b []byte) {
		for i, c := range b {
			if c-from < 26 {
				b[i] = c - from + to
			}
		}
	}
}

// directive matches what follows a percent sign: flags, width, precision and verb. Lua allows two digits for each number.
var directive = regexp.MustCompile(`^([-+ #0]{0,5})(\d{0,2})(\.\d{0,2})?([cdiouxXeEfgGqs])`)

func (m *machine) format(L *lua.LState) int {
	rest, out := textArg(L, 1), text{m: m}
	for arg := 2; ; {
		m.check()
		plain, after, found := strings.Cut(rest, "%")
		if out.add(plain); !found {
			return push(L, out.value())
		}
		if rest, found = strings.CutPrefix(after, "%"); found {
			out.add("%")
			continue
		}
		d := directive.FindStringSubmatch(after[:min(len(after), 12)])
		if d == nil {
			L.RaiseError("invalid option '%%%.1s' to 'format'", after)
		}
		formatArgument(L, arg, &out, d[1], d[2], d[3], d[4])
		rest, arg = after[len(d[0]):], arg+1
	}
}

// formatArgument writes one argument as printf of C does.
func formatArgument(L *lua.LState, arg int, out *text, flags, width, precision, verb string) {
	padded := func(s string) {
		n, _ := strconv.Atoi(width) // no width is 0
		padding := strings.Repeat(" ", max(n-len(s), 0))
		if strings.Contains(flags, "-") {
			s, padding = padding, s
		}
		out.add(padding)
		out.add(s)
	}
	switch verb {
	case "s":
		s := textArg(L, arg)
		if precision != "" {
			n, _ := strconv.Atoi(precision[1:]) // a dot alone is 0
			s = s[:min(n, len(s))]
		}
		padded(s)
	case "q":
		out.add(`"`)
		out.addEscaped(textArg(L, arg), &luaEscapes)
		out.add(`"`)
	case "c":
		padded(string([]byte{byte(intArg(L, arg))}))
	case "d", "i":
		out.add(fmt.Sprintf("%"+flags+width+precision+"d", toInteger(numberArg(L, arg))))
	case "o", "u", "x", "X":
		out.add(fmt.Sprintf("%"+flags+width+precision+strings.Replace(verb, "u", "d", 1), uint64(toInteger(numberArg(L, arg)))))
	default:
		n := numberArg(L, arg)
		if math.IsInf(n, 0) || math.IsNaN(n) {
			padded(formatNumber(n))
			return
		}
		if precision == "" {
			precision = ".6"
		}
		out.add(fmt.Sprintf("%"+flags+width+precision+verb, n))
	}
}

var luaEscapes = [256]string{0: `\000`, '\n': "\\\n", '\r': `\r`, '"': `\"`, '\\': `\\`}

// addEscaped adds s, and replaces each byte that has an escape.
func (t *text) addEscaped(s string, escapes *[256]string) {
	from := 0
	for i := range len(s) {
		if escape := escapes[s[i]]; escape != "" {
			t.m.check()
			t.add(s[from:i])
			t.add(escape)
			from = i + 1
		}
	}
	t.add(s[from:])
}
