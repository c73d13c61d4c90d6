package luascript

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"
)

// host answers each command by calling onCall, and counts the bytes that were reserved.
type host struct {
	onCall   func()
	reserved int
}

func (h *host) Call([][]byte) (any, error) { h.onCall(); return nil, nil }
func (h *host) Reserve(n int) error        { h.reserved += n; return nil }
func (h *host) Log(string)                 {}

func runScript(ctx context.Context, t *testing.T, h *host, source string) (any, error) {
	t.Helper()
	s, err := Compile([]byte(source))
	if err != nil {
		t.Fatal(err)
	}
	return s.Run(ctx, h, nil, nil)
}

const mebibyte = "local s = ('x'):rep(2^20) "

func TestMemoryLimit(t *testing.T) {
	for name, source := range map[string]string{
		"rep":              "return ('xx'):rep(2^62)",
		"doubling":         "local s = 'x' while true do s = s .. s end",
		"array":            "local t = {} for i = 1, 1e9 do t[i] = i end",
		"holes":            "local all = {} for i = 1, 1e9 do all[i] = {[400000] = 1} end",
		"insert":           "local t = {} while true do table.insert(t, 1) end",
		"rawset":           "local t = {} for i = 1, 1e9 do rawset(t, -i, i) end",
		"chain of tables":  "local t while true do t = {t} end",
		"closures":         "local f while true do local g = f f = function() return g end end",
		"local functions":  "local f while true do local g = f local function h() return g end f = h end",
		"table.concat":     mebibyte + "local t = {} for i = 1, 1e4 do t[i] = '' end return table.concat(t, s)",
		"format":           mebibyte + "local t = {} for i = 1, 5000 do t[i] = s end return (('%s'):rep(5000)):format(unpack(t))",
		"gsub":             mebibyte + "return s:gsub('.', s)",
		"upper":            mebibyte + "while true do s:upper() end",
		"error messages":   mebibyte + "while true do pcall(function() return (nil)[s] end) end",
		"cjson.encode":     mebibyte + "local t = {s} for i = 1, 60 do t = {t, t} end return cjson.encode(t)",
		"cjson.decode":     "return cjson.decode('[' .. ('{},'):rep(1e6) .. '1]')",
		"reply":            "local t = {} for i = 1, 60 do t = {t, t} end return t",
		"arguments":        mebibyte + "while true do redis.call(s) end",
		"caught by pcall":  "pcall(string.rep, 'x', 1e9) return 1",
		"caught by xpcall": "xpcall(function() pcall(string.rep, 'x', 1e9) end, function() end) return 1",
	} {
		t.Run(name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			if _, err := runScript(t.Context(), t, &host{onCall: func() {}}, source); !errors.Is(err, ErrMemory) {
				t.Errorf("the script ends with %v", err)
			}
			if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > 8*MaxMemory { // garbage included
				t.Errorf("the script allocated %d bytes", after.TotalAlloc-before.TotalAlloc)
			}
		})
	}
}

// What a script keeps on the Go heap is no more than what was counted.
func TestMemoryEstimates(t *testing.T) {
	heap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	for _, step := range []string{
		"all[i] = i", "all[-i] = i", "all['k' .. i] = i", "all[i] = {}", "all[i] = {1, 2, 3}", "all[i] = {a = 1}", "all[i] = {[0.5] = 1, a = 1}",
		"all[i] = {[40] = 1}", "all[i] = function() return i end", "all[i] = tostring(i)", "all[i] = ('a'):gmatch('.')",
		"all[i] = ('abc'):sub(2)", "all[i] = cjson.decode('{\"a\": [\"b\"]}')", "all[i] = (function(...) return 1 end)(1, 2)",
		"for j = 1, 32 do all[i] = i + j / 3 end",
	} {
		var heaps, counted []int
		h := &host{}
		h.onCall = func() { heaps, counted = append(heaps, heap()), append(counted, h.reserved) }
		source := "local all = {} redis.call('') for i = 1, 10000 do " + step + " end redis.call('') return #all"
		if reply, err := runScript(t.Context(), t, h, source); err != nil || len(heaps) != 2 {
			t.Fatalf("%s: %v, %v", step, reply, err)
		}
		if kept, counted := heaps[1]-heaps[0], counted[1]-counted[0]; kept > counted {
			t.Errorf("%s keeps %d bytes, and %d were counted", step, kept, counted)
		}
	}
}

// Each script would run for hours. Its context ends shortly after it has called a command.
func TestTimeLimit(t *testing.T) {
	t.Parallel()
	const start = " redis.call('') "
	for name, source := range map[string]string{
		"loop":           start + "while true do end",
		"tail calls":     start + "local function f() return f() end f()",
		"pcall":          start + "while true do pcall(function() while true do end end) end",
		"last pcall":     start + "return pcall(function() while true do end end)",
		"xpcall":         start + "local function f() while true do end end return xpcall(f, f)",
		"backtracking":   start + "return ('a'):rep(100):find(('a*'):rep(30) .. 'b')",
		"lazy pattern":   start + "return ('a'):rep(100):gsub(('.-'):rep(30) .. 'b', '')",
		"gmatch":         start + "return ('a'):rep(100):gmatch(('a?'):rep(60) .. 'b')()",
		"balance":        "local s = ('('):rep(1e7)" + start + "return s:match('%b()')",
		"long set":       "local s, p = ('a'):rep(1e7), '[' .. ('b'):rep(1e6) .. 'a]*c'" + start + "return s:match(p)",
		"plain find":     "local s, p = ('a'):rep(1.6e7), ('a'):rep(6e6) .. 'b'" + start + "return s:find(p, 1, true)",
		"empty template": "local s, r = ('a'):rep(1e6), ('%1'):rep(1e6)" + start + "return s:gsub('(b?)', r)",
		"sort":           "local s, t = ('a'):rep(1e7), {} for i = 1, 5e4 do t[i] = s:sub(i * 7919 % 5e4) end" + start + "table.sort(t)",
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancelCause(t.Context())
			late := errors.New("too late")
			h := &host{onCall: func() { time.AfterFunc(10*time.Millisecond, func() { cancel(late) }) }}
			if reply, err := runScript(ctx, t, h, source); !errors.Is(err, late) {
				t.Errorf("the script ends with %v, %v", reply, err)
			}
		})
	}
}

func TestDepthLimits(t *testing.T) {
	t.Parallel()
	for _, source := range []string{
		"local function f() return 1 + f() end f()",
		"local function f() return assert(pcall(f)) end f()",
		"local function f() return (('a'):gsub('.', f)) end f()",
		"local function f(...) return f(1, ...) end f(unpack({}, 1, 7000))",
		"local t = setmetatable({}, {__index = function(t, k) return t[k] end}) return t.a",
		"local t = {} setmetatable(t, {__newindex = t}) t.a = 1",
		"return ('a'):rep(1e5):match(('a?'):rep(1e5))",
	} {
		if reply, err := runScript(t.Context(), t, &host{}, source); err != nil {
			t.Errorf("%s: %v", source, err)
		} else if _, failed := reply.(Failure); !failed {
			t.Errorf("%s gives %v", source, reply)
		}
	}
	if _, err := runScript(t.Context(), t, &host{}, "local t = {} t[1] = t return t"); !errors.Is(err, ErrDeepReply) {
		t.Errorf("a table that holds itself: %v", err)
	}
}

func TestCompileLimits(t *testing.T) {
	t.Parallel()
	for name, source := range map[string]string{
		"bytes":     strings.Repeat(" ", MaxSource+1),
		"tables":    "return " + strings.Repeat("{", 30000) + strings.Repeat("}", 30000),
		"blocks":    strings.Repeat("do ", 9000) + strings.Repeat("end ", 9000),
		"sum":       "return 1" + strings.Repeat("+1", 30000),
		"calls":     "f" + strings.Repeat("()", 30000),
		"functions": strings.Repeat("f(function()end)", MaxFunctions+1),
		"fields":    "return {" + strings.Repeat("1,", MaxFields+1) + "}",
	} {
		if _, err := Compile([]byte(source)); !errors.Is(err, ErrTooLarge) {
			t.Errorf("%s: %v", name, err)
		}
	}
	source := "return #{" + strings.Repeat("1,", MaxFields-1) + "unpack({1, 2})}"
	if reply, err := runScript(t.Context(), t, &host{}, source); reply != int64(MaxFields+1) {
		t.Errorf("the largest constructor gives %v, %v", reply, err)
	}
}

// The list is all that a script can reach, so a new global has to be judged here.
func TestGlobals(t *testing.T) {
	t.Parallel()
	const want = "ARGV KEYS _G _VERSION assert bit cjson error getmetatable ipairs math next pairs pcall rawequal rawget rawset " +
		"redis select setmetatable string table tonumber tostring type unpack xpcall"
	reply, err := runScript(t.Context(), t, &host{}, "local t = {} for k in pairs(_G) do t[#t + 1] = k end table.sort(t) return table.concat(t, ' ')")
	if got, _ := reply.([]byte); string(got) != want {
		t.Errorf("the globals are %s, %v", reply, err)
	}
}
