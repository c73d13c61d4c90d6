package luascript

import (
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// searchArgs reads the subject, the pattern and the offset of string.find or string.match.
func (m *machine) searchArgs(L *lua.LState) (x *matcher, pattern string, from int) {
	s := textArg(L, 1)
	return &matcher{m: m, L: L, subject: s}, textArg(L, 2), min(max(fromStart(s, optionalInt(L, 3, 1))-1, 0), len(s))
}

func (m *machine) find(L *lua.LState) int {
	x, pattern, from := m.searchArgs(L)
	if lua.LVAsBool(L.Get(4)) || !strings.ContainsAny(pattern, "^$*+?.([%-") {
		for i := from; i+len(pattern) <= len(x.subject); i++ { // strings.Index can take quadratic time too
			if x.spend(len(pattern)); strings.HasPrefix(x.subject[i:], pattern) {
				return push(L, lua.LNumber(i+1), lua.LNumber(i+len(pattern)))
			}
		}
		return push(L, lua.LNil)
	}
	pattern, anchored := strings.CutPrefix(pattern, "^")
	start, end := x.search(pattern, from, anchored)
	if end < 0 {
		return push(L, lua.LNil)
	}
	return push(L, lua.LNumber(start+1), lua.LNumber(end)) + push(L, x.results(start, end)[:len(x.captures)]...)
}

func (m *machine) match(L *lua.LState) int {
	x, pattern, from := m.searchArgs(L)
	pattern, anchored := strings.CutPrefix(pattern, "^")
	start, end := x.search(pattern, from, anchored)
	if end < 0 {
		return push(L, lua.LNil)
	}
	return push(L, x.results(start, end)...)
}

func (m *machine) gmatch(L *lua.LState) int {
	subject, pattern, from := textArg(L, 1), textArg(L, 2), 0
	m.charge(2 * functionBytes)
	return push(L, L.NewFunction(func(L *lua.LState) int {
		x := &matcher{m: m, L: L, subject: subject}
		start, end := x.search(pattern, from, false)
		if end < 0 {
			return 0
		}
		from = max(end, start+1)
		return push(L, x.results(start, end)...)
	}))
}

func (m *machine) gsub(L *lua.LState) int {
	x := &matcher{m: m, L: L, subject: textArg(L, 1)}
	pattern, anchored := strings.CutPrefix(textArg(L, 2), "^")
	L.CheckTypes(3, lua.LTString, lua.LTNumber, lua.LTTable, lua.LTFunction)
	most := optionalInt(L, 4, len(x.subject)+1)
	if anchored {
		most = min(most, 1)
	}
	out, count, copied := text{m: m}, 0, 0
	for from := 0; count < most; count++ {
		start, end := x.search(pattern, from, anchored)
		if end < 0 {
			break
		}
		out.add(x.subject[copied:start])
		x.replace(&out, L.Get(3), start, end)
		copied, from = end, max(end, start+1)
	}
	out.add(x.subject[copied:])
	return push(L, out.value(), lua.LNumber(count))
}

// replace adds what string.gsub puts in the place of a match.
func (x *matcher) replace(out *text, with lua.LValue, start, end int) {
	whole := x.subject[start:end]
	var v lua.LValue
	switch with.Type() {
	case lua.LTFunction:
		v = call1(x.L, with, x.results(start, end)...)
	case lua.LTTable:
		v = x.L.GetTable(with, x.results(start, end)[0])
	default:
		template, _ := toText(with)
		x.expand(out, template, whole)
		return
	}
	x.m.check()
	s, ok := toText(v)
	if lua.LVIsFalse(v) {
		s = whole
	} else if !ok {
		x.L.RaiseError("invalid replacement value (a %s)", v.Type())
	}
	out.add(s)
}

// expand adds a template in which %0 is the whole match, and %1 to %9 are its captures.
func (x *matcher) expand(out *text, template, whole string) {
	for {
		plain, rest, _ := strings.Cut(template, "%")
		x.spend(1 + len(plain))
		if out.add(plain); rest == "" {
			return
		}
		switch n := int(rest[0]) - '0'; {
		case n == 0, n == 1 && len(x.captures) == 0:
			out.add(whole)
		case n < 0 || n > 9:
			out.add(rest[:1])
		case n > len(x.captures):
			x.L.RaiseError("invalid capture index")
		default:
			s, _ := toText(x.capture(n - 1))
			out.add(s)
		}
		template = rest[1:]
	}
}
