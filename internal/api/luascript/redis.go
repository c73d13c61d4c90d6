package luascript

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// maxMessage is the bytes of an error message or a log line that leave a script.
const maxMessage = 4 << 10

// redisTable returns the library redis.
func (m *machine) redisTable(L *lua.LState) lua.LValue {
	t := m.freeze(L, library{
		"call": func(L *lua.LState) int {
			reply := m.command(L)
			if _, failed := reply.(Failure); failed {
				L.Error(m.fromReply(L, reply), 0)
			}
			return push(L, m.fromReply(L, reply))
		},
		"pcall":        func(L *lua.LState) int { return push(L, m.fromReply(L, m.command(L))) },
		"error_reply":  m.replyMaker(errorReply),
		"status_reply": m.replyMaker(func(s string) any { return Status(s) }),
		"sha1hex": func(L *lua.LState) int {
			if L.GetTop() != 1 {
				m.refuse(L, "ERR wrong number of arguments")
			}
			s, _ := toText(L.Get(1)) // other values count as the empty string
			return push(L, m.fromReply(L, []byte(SHA([]byte(s)))))
		},
		"log":                m.log,
		"replicate_commands": func(L *lua.LState) int { return push(L, lua.LTrue) },
		"setresp": func(L *lua.LState) int {
			if intArg(L, 1) != 2 {
				m.refuse(L, "ERR scripts get the replies of commands in RESP2 only")
			}
			return 0
		},
	})
	for level, name := range []string{"LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING"} {
		t.RawSetString(name, lua.LNumber(level))
	}
	return t
}

// refuse raises an error reply.
func (m *machine) refuse(L *lua.LState, why Failure) { L.Error(m.fromReply(L, why), 0) }

// command has the host carry out the command that the arguments name.
func (m *machine) command(L *lua.LState) any {
	if L.GetTop() == 0 {
		return Failure("ERR Please specify at least one argument for this redis lib call")
	}
	args := make([][]byte, L.GetTop())
	for i := range args {
		var s string
		switch v := L.Get(i + 1).(type) {
		case lua.LString:
			s = string(v)
		case lua.LNumber:
			s = formatExactly(float64(v))
		default:
			return Failure("ERR Lua redis lib command arguments must be strings or integers")
		}
		m.charge(stringBytes + len(s))
		args[i] = []byte(s)
	}
	reply, err := m.host.Call(args)
	if err != nil {
		panic(halt{err})
	}
	return reply
}

// formatExactly writes a number for a command, with all its digits.
func formatExactly(n float64) string {
	switch size := math.Abs(n); {
	case math.IsInf(n, 0) || math.IsNaN(n):
		return formatNumber(n)
	case n == math.Trunc(n) && size <= 1<<62:
		return strconv.FormatInt(int64(n), 10)
	case size >= 1e-6 && size < 1<<62:
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	return strings.Replace(strconv.FormatFloat(n, 'e', -1, 64), "e-0", "e-", 1)
}

func (m *machine) replyMaker(reply func(string) any) lua.LGFunction {
	return func(L *lua.LState) int {
		s, ok := L.Get(1).(lua.LString)
		if !ok || L.GetTop() != 1 {
			return push(L, m.fromReply(L, Failure("ERR wrong number or type of arguments")))
		}
		return push(L, m.fromReply(L, reply(string(s))))
	}
}

// errorReply puts the code ERR before a message of one word.
func errorReply(message string) any {
	if message = strings.TrimPrefix(message, "-"); !strings.Contains(message, " ") {
		message = "ERR " + message
	}
	return Failure(strings.Trim(message, "\r\n"))
}

func (m *machine) log(L *lua.LState) int {
	if L.GetTop() < 2 {
		m.refuse(L, "ERR redis.log() requires two arguments or more.")
	}
	if level := intArg(L, 1); level < 0 || level > 3 {
		m.refuse(L, "ERR Invalid log level.")
	}
	var words []lua.LValue
	for _, v := range arguments(L, 2) {
		if lua.LVCanConvToString(v) {
			words = append(words, v)
		}
	}
	m.host.Log(substring(m.join(words, " ").String(), 1, maxMessage))
	return 0
}

// fromReply converts the reply of a command to a Lua value.
func (m *machine) fromReply(L *lua.LState, reply any) lua.LValue {
	wrap := func(name, s string) lua.LValue {
		m.charge(stringBytes + len(s))
		t := m.newTable(L)
		m.put(L, t, lua.LString(name), lua.LString(s))
		return t
	}
	switch v := reply.(type) {
	case nil:
		return lua.LFalse
	case int64:
		return lua.LNumber(v)
	case []byte:
		m.charge(stringBytes + len(v))
		return lua.LString(v)
	case Status:
		return wrap("ok", string(v))
	case Failure:
		return wrap("err", string(v))
	case []any:
		t := m.newTable(L)
		for i, part := range v {
			m.put(L, t, lua.LNumber(i+1), m.fromReply(L, part))
		}
		return t
	}
	panic(halt{fmt.Errorf("a script cannot take a reply of type %T", reply)})
}

// toReply converts what a script returned. A table may hold itself, or another table many times.
func (m *machine) toReply(v lua.LValue, depth int) any {
	m.charge(elementBytes)
	switch v := v.(type) {
	case lua.LString:
		m.charge(len(v))
		return []byte(v)
	case lua.LNumber:
		return toInteger(float64(v))
	case lua.LBool:
		if v {
			return int64(1)
		}
	case *lua.LTable:
		if depth == MaxNesting {
			panic(halt{ErrDeepReply})
		}
		return m.tableReply(v, depth+1)
	}
	return nil
}

func (m *machine) tableReply(t *lua.LTable, depth int) any {
	if s, ok := field(t, "err"); ok {
		m.charge(len(s))
		return Failure(s)
	}
	if s, ok := field(t, "ok"); ok {
		m.charge(len(s))
		return Status(s)
	}
	if n, ok := t.RawGetString("double").(lua.LNumber); ok {
		return []byte(formatExactly(float64(n)))
	}
	list := []any{}
	if entries, ok := t.RawGetString("map").(*lua.LTable); ok {
		for key, v := entries.Next(lua.LNil); key != lua.LNil; key, v = entries.Next(key) {
			list = append(list, m.toReply(key, depth), m.toReply(v, depth))
		}
		return Map(list)
	}
	if entries, ok := t.RawGetString("set").(*lua.LTable); ok {
		for key, _ := entries.Next(lua.LNil); key != lua.LNil; key, _ = entries.Next(key) {
			list = append(list, m.toReply(key, depth))
		}
		return Set(list)
	}
	for i := 1; t.RawGetInt(i) != lua.LNil; i++ {
		list = append(list, m.toReply(t.RawGetInt(i), depth))
	}
	return list
}

// failure returns the reply for an error that no pcall caught.
func (r *raised) failure(sha string) Failure {
	message, isReply := field(r.value, "err")
	if !isReply {
		s, ok := toText(r.value)
		if r.value.Type() == lua.LTTable {
			s = "unknown error"
		} else if !ok {
			s = r.value.String()
		}
		message = "ERR " + substring(s, 1, maxMessage)
	}
	return Failure(fmt.Sprintf("%s script: %s, on @%s.", substring(message, 1, maxMessage), sha, cmp.Or(r.where, chunkName)))
}
