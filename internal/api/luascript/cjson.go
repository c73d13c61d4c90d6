package luascript

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	lua "github.com/yuin/gopher-lua"
)

// jsonTable returns the library cjson. It does not use encoding/json, which replaces bytes that are not UTF-8 and
// allocates without being counted.
func (m *machine) jsonTable(L *lua.LState) lua.LValue {
	m.null = L.NewUserData()
	t := m.freeze(L, library{
		"encode": func(L *lua.LState) int {
			e := encoder{L: L, m: m}
			e.encode(L.CheckAny(1), 1)
			return push(L, e.value())
		},
		"decode": func(L *lua.LState) int {
			d := decoder{m: m, L: L, source: textArg(L, 1)}
			v := d.decode(1)
			if d.skipSpace(); d.at < len(d.source) {
				d.fail("the end")
			}
			return push(L, v)
		},
	})
	t.RawSetString("null", m.null)
	return t
}

var jsonEscapes = func() (escapes [256]string) {
	for c := range ' ' {
		escapes[c] = fmt.Sprintf(`\u%04x`, c)
	}
	escapes[0x7f] = `\u007f`
	for i := range len(escapedBytes) {
		escapes[escapedBytes[i]] = `\` + escapeLetters[i:i+1]
	}
	return escapes
}()

// The bytes that JSON writes as a backslash and a letter, and those letters.
const escapedBytes, escapeLetters = "\"\\/\b\f\n\r\t", `"\/bfnrt`

type encoder struct {
	text
	L *lua.LState
}

func (e *encoder) encode(v lua.LValue, depth int) {
	e.m.check()
	switch v := v.(type) {
	case lua.LString:
		e.quote(string(v))
	case lua.LNumber:
		if math.IsInf(float64(v), 0) || math.IsNaN(float64(v)) {
			e.L.RaiseError("Cannot serialise number: must not be NaN or Inf")
		}
		e.add(formatNumber(float64(v)))
	case lua.LBool:
		e.add(v.String())
	case *lua.LNilType, *lua.LUserData: // cjson.null is the only userdata
		e.add("null")
	case *lua.LTable:
		if depth > MaxNesting {
			e.L.RaiseError("Cannot serialise, excessive nesting (%d)", depth)
		}
		e.table(v, depth)
	default:
		e.L.RaiseError("Cannot serialise %s: type not supported", v.Type())
	}
}

func (e *encoder) quote(s string) {
	e.add(`"`)
	e.addEscaped(s, &jsonEscapes)
	e.add(`"`)
}

func (e *encoder) table(t *lua.LTable, depth int) {
	if n := e.arrayLength(t); n > 0 {
		for i, separator := 1, "["; i <= n; i, separator = i+1, "," {
			e.add(separator)
			e.encode(t.RawGet(lua.LNumber(i)), depth+1)
		}
		e.add("]")
		return
	}
	e.add("{")
	separator := ""
	for key, v := t.Next(lua.LNil); key != lua.LNil; key, v = t.Next(key) {
		name, ok := toText(key)
		if !ok {
			e.L.RaiseError("Cannot serialise %s: table key must be a number or string", key.Type())
		}
		e.add(separator)
		e.quote(name)
		e.add(":")
		e.encode(v, depth+1)
		separator = ","
	}
	e.add("}")
}

// arrayLength returns the highest key of a table whose keys are all whole numbers from 1 on, and 0 for other tables.
func (e *encoder) arrayLength(t *lua.LTable) int {
	var highest, count float64
	for key, _ := t.Next(lua.LNil); key != lua.LNil; key, _ = t.Next(key) {
		n, ok := key.(lua.LNumber)
		if !ok || n < 1 || float64(n) != math.Floor(float64(n)) {
			return 0
		}
		highest, count = max(highest, float64(n)), count+1
	}
	if highest > 10 && highest > 2*count {
		e.L.RaiseError("Cannot serialise table: excessively sparse array")
	}
	return int(highest)
}

type decoder struct {
	m      *machine
	L      *lua.LState
	source string
	at     int
}

func (d *decoder) fail(expected string) {
	d.L.RaiseError("Expected %s but found invalid token at character %d", expected, d.at+1)
}

func (d *decoder) skipSpace() {
	d.at = len(d.source) - len(strings.TrimLeft(d.source[d.at:], " \t\r\n"))
}

// take reports whether the token comes next, and moves past it if so.
func (d *decoder) take(token string) bool {
	d.skipSpace()
	found := strings.HasPrefix(d.source[d.at:], token)
	if found {
		d.at += len(token)
	}
	return found
}

func (d *decoder) decode(depth int) lua.LValue {
	d.m.check()
	switch {
	case d.take(`"`):
		return d.quoted()
	case d.take("{"):
		return d.table("}", depth)
	case d.take("["):
		return d.table("]", depth)
	case d.take("true"):
		return lua.LTrue
	case d.take("false"):
		return lua.LFalse
	case d.take("null"):
		return d.m.null
	}
	rest := d.source[d.at:]
	digits := rest[:len(rest)-len(strings.TrimLeft(rest, "+-.0123456789eE"))]
	n, err := strconv.ParseFloat(digits, 64)
	if err != nil && !errors.Is(err, strconv.ErrRange) {
		d.fail("value")
	}
	d.at += len(digits)
	return lua.LNumber(n)
}

// table reads the rest of an object or an array.
func (d *decoder) table(closing string, depth int) lua.LValue {
	if depth > MaxNesting {
		d.L.RaiseError("Found too many nested data structures (%d) at character %d", depth, d.at)
	}
	t := d.m.newTable(d.L)
	for i := 1; !d.take(closing); i++ {
		if i > 1 && !d.take(",") {
			d.fail("comma or " + closing)
		}
		var key lua.LValue = lua.LNumber(i)
		if closing == "}" {
			if !d.take(`"`) {
				d.fail("object key string")
			}
			if key = d.quoted(); !d.take(":") {
				d.fail("colon")
			}
		}
		d.m.put(d.L, t, key, d.decode(depth+1))
	}
	return t
}

// quoted reads the rest of a string.
func (d *decoder) quoted() lua.LValue {
	out := text{m: d.m}
	for {
		d.m.check()
		n := strings.IndexAny(d.source[d.at:], `"\`)
		if n < 0 {
			d.fail("the end of a string")
		}
		out.add(d.source[d.at : d.at+n])
		if d.at += n; d.take(`"`) {
			return out.value()
		}
		out.add(d.escape())
	}
}

// escape reads what begins with a backslash.
func (d *decoder) escape() string {
	if d.at+1 < len(d.source) {
		if i := strings.IndexByte(escapeLetters, d.source[d.at+1]); i >= 0 {
			d.at += 2
			return escapedBytes[i : i+1]
		}
	}
	r := d.codeUnit()
	if utf16.IsSurrogate(r) {
		if r = utf16.DecodeRune(r, d.codeUnit()); r == utf8.RuneError {
			d.fail("a surrogate pair")
		}
	}
	return string(r)
}

// codeUnit reads an escape such as \u00e9.
func (d *decoder) codeUnit() rune {
	digits, found := strings.CutPrefix(d.source[d.at:min(d.at+6, len(d.source))], `\u`)
	n, err := strconv.ParseUint(digits, 16, 16)
	if !found || len(digits) < 4 || err != nil {
		d.fail("an escape code")
	}
	d.at += 6
	return rune(n)
}
