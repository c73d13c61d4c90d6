package luascript

import (
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// library is the functions of a table such as "string".
type library map[string]lua.LGFunction

// borrowed are the functions of gopher-lua that scripts get as they are. None allocates, loops for long or reaches
// outside the interpreter.
var borrowed = func() map[string]library {
	L := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer L.Close()
	lua.OpenBase(L)
	lua.OpenMath(L)
	all := map[string]library{}
	for table, names := range map[string]string{
		"_G":   "getmetatable next rawequal rawget type",
		"math": "abs acos asin atan atan2 ceil cos cosh deg exp floor fmod frexp ldexp log log10 max min modf pow rad sin sinh sqrt tan tanh",
	} {
		all[table] = library{}
		for name := range strings.FieldsSeq(names) {
			all[table][name] = L.GetField(L.GetGlobal(table), name).(*lua.LFunction).GFunction
		}
	}
	return all
}()

// freeze returns a table of functions that scripts cannot change.
func (m *machine) freeze(L *lua.LState, libraries ...library) *lua.LTable {
	t := L.CreateTable(0, 1)
	for _, functions := range libraries {
		for name, fn := range functions {
			t.RawSetString(name, L.NewFunction(fn))
		}
	}
	m.frozen[t] = true
	return t
}

// openLibraries sets up all that a script can see.
func (m *machine) openLibraries(L *lua.LState, keys, args [][]byte) {
	globals, stringTable := m.freeze(L, borrowed["_G"], m.baseLibrary(L)), m.freeze(L, m.stringLibrary())
	for name, v := range map[string]lua.LValue{
		"_G": globals, "_VERSION": lua.LString("Lua 5.1"), "KEYS": m.stringList(L, keys), "ARGV": m.stringList(L, args),
		"string": stringTable, "table": m.freeze(L, m.tableLibrary()), "math": m.mathTable(L),
		"bit": m.freeze(L, bitLibrary), "cjson": m.jsonTable(L), "redis": m.redisTable(L),
	} {
		globals.RawSetString(name, v)
	}
	globals.Metatable = m.freeze(L, library{"__index": func(L *lua.LState) int {
		L.RaiseError("Script attempted to access nonexistent global variable '%.200s'", textArg(L, 2))
		return 0
	}})

	// The environment stays empty, so that each assignment to a global variable meets __newindex.
	guard := m.freeze(L, library{"__newindex": func(L *lua.LState) int {
		L.RaiseError(readOnlyTable)
		return 0
	}})
	guard.RawSetString("__index", globals)
	L.Env.Metatable = guard

	operators := library{}
	for event := range stringArithmetic {
		operators[event] = arithmetic(event)
	}
	ofStrings := m.freeze(L, operators)
	ofStrings.RawSetString("__index", stringTable)
	L.SetMetatable(lua.LString(""), ofStrings)
}

func (m *machine) stringList(L *lua.LState, list [][]byte) lua.LValue {
	t := m.newTable(L)
	for i, b := range list {
		m.put(L, t, lua.LNumber(i+1), m.fromReply(L, b))
	}
	return t
}

func (m *machine) baseLibrary(L *lua.LState) library {
	next, nextIndex := L.NewFunction(borrowed["_G"]["next"]), L.NewFunction(func(L *lua.LState) int {
		i := lua.LNumber(intArg(L, 2) + 1)
		if v := L.CheckTable(1).RawGet(i); v != lua.LNil {
			return push(L, i, v)
		}
		return 0
	})
	return library{
		"assert": assert, "error": m.raise, "pcall": m.pcall, "xpcall": m.xpcall, "select": selectArguments,
		"setmetatable": m.setMetatable, "tonumber": tonumber, "tostring": m.tostring, "unpack": unpack,
		"pairs":  func(L *lua.LState) int { return push(L, next, L.CheckTable(1), lua.LNil) },
		"ipairs": func(L *lua.LState) int { return push(L, nextIndex, L.CheckTable(1), lua.LNumber(0)) },
		"rawset": func(L *lua.LState) int {
			m.put(L, L.CheckTable(1), L.CheckAny(2), L.CheckAny(3))
			return push(L, L.Get(1))
		},
	}
}

func assert(L *lua.LState) int {
	if lua.LVIsFalse(L.CheckAny(1)) {
		L.RaiseError("%s", L.OptString(2, "assertion failed!"))
	}
	return L.GetTop()
}

// raise is the function "error".
func (m *machine) raise(L *lua.LState) int {
	value := L.Get(1)
	if message, ok := toText(value); ok {
		if level := optionalInt(L, 2, 1); level > 0 {
			if where := L.Where(level); strings.HasPrefix(where, chunkName) {
				message = where + " " + message
			}
			value = lua.LString(message)
		}
	}
	L.Error(value, 0)
	return 0
}

func (m *machine) pcall(L *lua.LState) int {
	results, failed := m.protect(L, L.CheckAny(1), arguments(L, 2)...)
	if failed == nil {
		return push(L, lua.LTrue) + push(L, results...)
	}
	if message, ok := field(failed.value, "err"); ok { // Redis gives pcall the text of an error reply
		return push(L, lua.LFalse, lua.LString(message))
	}
	return push(L, lua.LFalse, failed.value)
}

func (m *machine) xpcall(L *lua.LState) int {
	handler := L.CheckAny(2)
	results, failed := m.protect(L, L.Get(1))
	if failed == nil {
		return push(L, lua.LTrue) + push(L, results...)
	}
	if results, failed = m.protect(L, handler, failed.value); failed != nil {
		return push(L, lua.LFalse, lua.LString("error in error handling"))
	}
	return push(L, lua.LFalse, append(results, lua.LNil)[0])
}

func selectArguments(L *lua.LState) int {
	count := L.GetTop() - 1
	if L.Get(1) == lua.LString("#") {
		return push(L, lua.LNumber(count))
	}
	i := intArg(L, 1)
	if i < 0 {
		i += count + 1
	}
	if i < 1 {
		L.ArgError(1, "index out of range")
	}
	return max(count-i+1, 0)
}

func (m *machine) setMetatable(L *lua.LState) int {
	t := L.CheckTable(1)
	L.CheckTypes(2, lua.LTNil, lua.LTTable)
	m.checkWritable(L, t)
	if L.GetMetaField(t, "__metatable") != lua.LNil {
		L.RaiseError("cannot change a protected metatable")
	}
	t.Metatable = L.Get(2)
	return push(L, t)
}

func tonumber(L *lua.LState) int {
	base := optionalInt(L, 2, 10)
	if base == 10 {
		if n, ok := toNumber(L.CheckAny(1)); ok {
			return push(L, lua.LNumber(n))
		}
		return push(L, lua.LNil)
	}
	if base < 2 || base > 36 {
		L.ArgError(2, "base out of range")
	}
	digits := strings.ToLower(strings.Trim(textArg(L, 1), spaces))
	if base == 16 {
		digits = strings.TrimPrefix(digits, "0x")
	}
	n, err := strconv.ParseUint(digits, base, 64)
	if err != nil {
		return push(L, lua.LNil)
	}
	return push(L, lua.LNumber(n))
}

func (m *machine) tostring(L *lua.LState) int {
	v := L.CheckAny(1)
	if fn := L.GetMetaField(v, "__tostring"); fn != lua.LNil {
		return push(L, call1(L, fn, v))
	}
	m.charge(stringBytes)
	if s, ok := toText(v); ok {
		return push(L, lua.LString(s))
	}
	return push(L, lua.LString(v.String()))
}

// maxResults is the most values that a library function returns, as in Lua.
const maxResults = 8000

func unpack(L *lua.LState) int {
	t := L.CheckTable(1)
	first, last := optionalInt(L, 2, 1), optionalInt(L, 3, t.Len())
	if last-first >= maxResults {
		L.RaiseError("too many results to unpack")
	}
	for i := first; i <= last; i++ {
		L.Push(t.RawGet(lua.LNumber(i)))
	}
	return max(last-first+1, 0)
}

// field returns a field of a table if the field is a string.
func field(v lua.LValue, name string) (string, bool) {
	t, ok := v.(*lua.LTable)
	if !ok {
		return "", false
	}
	s, ok := t.RawGetString(name).(lua.LString)
	return string(s), ok
}
