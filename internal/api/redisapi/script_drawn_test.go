package redisapi

import (
	"cmp"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// luaFrame runs a drawn program, which replaces PROGRAM, and returns what the program logged. Every function and
// open-ended loop asks spent(), so every program ends. A variable's name has the same type in all scopes.
const luaFrame = `local lines, fuel, depth, kept = {}, 60, 0, {}
local function spent() fuel = fuel - 1 return fuel < 0 end
local function show(v)
	if type(v) == 'table' then return '{' .. type(rawget(v, 1)) .. ' ' .. type(rawget(v, 'x')) .. '}' end
	return type(v) == 'function' and 'function' or tostring(v):sub(-24)
end
local function log(...)
	local line = ''
	for i = 1, select('#', ...) do line = line .. show((select(i, ...))) .. ',' end
	lines[#lines + 1] = line
	return ...
end
local function leave(ok, ...) depth = depth - 1 if ok then return ... end return 'failed' end
local function try(f, ...) if depth < 8 then depth = depth + 1 return leave(pcall(f, ...)) end end
local function keep(f) kept[#kept + 1] = f end
local function upto(limit, i) i = (i or 0) + 1 if i <= limit then return i, -i end end
local meta = {__index = {m = log}, __call = log, __add = log, __mod = log, __concat = log, __lt = log, __le = log, __eq = log}
function meta.__newindex(t, k, v) log(k, v) rawset(t, k, v) end
local function object(t) return setmetatable(t, meta) end
local function program(...)
	local a, b, c, n, m, s, u, t, o, f, g = nil, false, 'c', 1, 2, 's', '', {x = 1}, object({}), log, function() end
	PROGRAM
	log(a, b, c, n, m, s, u, t.x, t.y, t[1], t[2], o.x, o[1])
end
log(try(program, 1, nil, 'v'))
for i = 1, math.min(#kept, 20) do log(try(kept[i])) end
return lines`

// luaGrammar has the alternatives of each symbol, with ";" between them. Those before "|" are the only ones at the
// greatest depth. The grammar leaves out what Lua leaves open: the length of a table with holes, the order of pairs
// and the words of an error. It has no fourth expression after "in", which Redis's own Lua compiles wrongly. It makes no
// negative zero, which gopher-lua's arithmetic turns into 0. No value can double in a loop.
var luaGrammar = map[string]string{
	"A": "a;b;c", "N": "n;m", "S": "s;u", "T": "t;o", "F": "f;g",
	"DIGIT":   "1;2;3;7",
	"COMPARE": "<;<=;>;>=;==;~=",
	"PARAMS":  ";a;b;a, b;c, a;a, b, c",
	"NUM": `$N;$N;$DIGIT;0;(-$N + 0)|$NUM + $DIGIT;($NUM - $NUM % 7);($NUM * $DIGIT % 5);($NUM % -3);#($STR);($ANY and $NUM or $NUM);
		select('#', $LIST);($NUM / 2);($DIGIT ^ 2);('1' + $NUM);math.max($NUM, $NUM);#{$NUM, $NUM};(function(n) n = math.abs(n) return n end)($NUM)`,
	"STR": `$S;$S;'x';'';"10"|'p' .. $STR;$STR .. show($ANY);$STR .. ($NUM) .. '.';show($ANY);type($ANY);($STR):upper();$S:sub($DIGIT);
		($ANY and $STR or $STR);string.format('%s:%s', $STR, $NUM);(function(a, s) s = show(a) .. s return s end)($ANY, $STR)`,
	"TABLE": `$T;$T;{}|{$LIST};{x = $ANY, $LIST};{$ANY, y = $ANY, [$DIGIT] = $ANY};{[($NUM) + 0] = $ANY};object({$LIST});
		($ANY and $TABLE or $TABLE)`,
	"FIELD": "$T.x;$T.y;$T[1];$T[$N];$T[$S]|$T[$NUM];$T[$STR];($TABLE).x;($TABLE)[$DIGIT]",
	"FUNC": `$F;log;function() return $A, $N end;function() n = n + 1 return n end|function($PARAMS) $FUNCTION end;
		function($PARAMS) $FUNCTION end;function(...) $VARIADIC end;function(a, ...) $VARIADIC end`,
	"CALL": `log($A);$F();$F($A)|log($LIST);$F($LIST);$F($LIST);try($FUNC, $LIST);try($FUNC);object({}):m($LIST);object({})($LIST);
		select($DIGIT, 0, 0, 0, 0, 0, 0, $LIST);unpack({$LIST}, 1, $DIGIT);redis.call('echo', $STR)`,
	"ANY": `$A;$A;$A;$A;nil;false;true;$N;$S;$DIGIT;$DOTS|$ANY and $ANY;$ANY or $ANY;$ANY and $ANY;$ANY or $ANY;($ANY and $ANY);($ANY or $ANY);
		$ANY and $ANY or $ANY;$ANY and $ANY and $ANY;($ANY or $ANY) and $ANY;not $A;not ($ANY);($ANY) == ($ANY);$A ~= ($ANY);$NUM $COMPARE $NUM;
		$STR $COMPARE $STR;$NUM;$STR;$TABLE;$FIELD;$FIELD;$CALL;$CALL;($CALL);($DOTS);$FUNC;($FUNC)($LIST);$META`,
	"LOGIC": "$TERM and $TERM;$TERM or $TERM;$TERM and $TERM or $TERM;$TERM and $TERM and $TERM|($LOGIC) and $TERM;$TERM or ($LOGIC)",
	"TERM":  "$A;$A;$FIELD;log($A);not $A;$ANY",
	"META":  "object({}) + $N;$N % object({});$S .. object({}) .. $S;object({}) $COMPARE object({})",
	"LIST":  "$ANY;$ANY, $ANY;$ANY, $DOTS|$ANY, $ANY, $ANY;$ANY, $CALL;$CALL",
	"PLACE": "$A;$A;$FIELD",
	"STATEMENT": `$A = $ANY;$A = $ANY log(a, b, c);$A = $LOGIC log(a, b, c);$A = $LOGIC log(a, b, c);local $A = $LOGIC log(a, b, c);
		$N = $NUM;$S = $STR;$T = $TABLE;$F = $FUNC;$FIELD = $ANY;log($A, $A, $N, $S);log($LIST);$CALL;
		$PLACE, $PLACE = $LIST;$PLACE, $PLACE, $PLACE = $LIST;$A = $LIST;$N, $T[$N], $S = $NUM, $ANY, $STR;$T[$N], $N, $T = $ANY, $NUM, $TABLE;
		local $A;local $A = $ANY;local a, b = $LIST;local c, b, a = $LIST;local $N, $S = $NUM, $STR;local $T = $TABLE;local $F = $FUNC;
		keep(function() return a, b, c, n, s end);keep(function() $A = $A and $S return a, b, c end);if $ANY then $EXIT end|
		do $BLOCK end;if $ANY then $BLOCK end;if $ANY then $BLOCK else $BLOCK end;if $ANY then $BLOCK elseif $ANY then $BLOCK else $BLOCK end;
		if $ANY then local $A = $ANY keep(function() return a, b, c end) $BLOCK end;
		for $N = 1, $DIGIT % 4 do $LOOP end;for $N = $NUM % 3, 0, -1 do $LOOP end;for $N, $A in ipairs({$LIST}) do $LOOP end;
		for $S, $A in pairs({x = $ANY}) do $LOOP end;for $S, $A in next, {y = $ANY} do $LOOP end;for $N in upto, 2 do $LOOP end;
		for n, m, a, b in upto, log(2, 0) do $LOOP end;for $N in log(upto), log(3), 1 do $LOOP end;
		while $ANY do do $LOOP end if spent() then break end end;while not spent() and ($ANY) do $LOOP end;
		repeat do $LOOP end local $A = $ANY until spent() or $ANY;repeat local $A = $ANY keep(function() return a, b end) until $ANY or spent();
		local function $F($PARAMS) $FUNCTION end;function $F(a, ...) $VARIADIC end;$F($LIST);try(function() $FUNCTION end);
		function $T.y($PARAMS) $FUNCTION end;do local t = {} function t:m($PARAMS) log(self) $FUNCTION end log(t:m($LIST)) end`,
	"EXIT":   "$BREAK;$BREAK;$BREAK;$BREAK;$BREAK;log($A);$RETURN",
	"BLOCK":  "$STATEMENT;$STATEMENT $STATEMENT;$STATEMENT $STATEMENT $STATEMENT;$STATEMENT $BREAK;$STATEMENT $STATEMENT $EXIT;$BREAK;",
	"RETURN": "return;return $LIST;return a, b, c;return $CALL;return $ANY;return ($CALL);return $A;return $A;error($ANY)",
}

// luaPlace is where in a program a symbol stands.
type luaPlace struct {
	depth        int  // levels that may still follow
	loop, varied bool // "break" and "..." are allowed
}

var luaSymbol = regexp.MustCompile(`\$[A-Z]+`)

// drawLua replaces each symbol in a text by one of its alternatives.
func drawLua(rng *rand.Rand, text string, at luaPlace) string {
	return luaSymbol.ReplaceAllStringFunc(text, func(symbol string) string {
		at := at
		switch symbol {
		case "$BREAK":
			return map[bool]string{true: "break"}[at.loop]
		case "$DOTS":
			return map[bool]string{true: "...", false: "nil"}[at.varied]
		case "$LOOP":
			at.loop = true
			return drawLua(rng, "$BLOCK", at)
		case "$FUNCTION", "$VARIADIC":
			at.loop, at.varied = false, symbol == "$VARIADIC"
			return drawLua(rng, "if spent() then return end $STATEMENT $STATEMENT $RETURN", at)
		}
		choices, deeper, nests := strings.Cut(luaGrammar[symbol[1:]], "|")
		if nests {
			if at.depth > 0 {
				choices += ";" + deeper
			}
			at.depth -= 1 + rng.IntN(2)
		}
		list := strings.Split(choices, ";")
		drawn := drawLua(rng, strings.TrimSpace(list[rng.IntN(len(list))]), at)
		if symbol == "$STATEMENT" {
			drawn += ";\n"
		}
		return drawn
	})
}

// TestDrawnScriptsLikeRedis compares random programs with redis-server. Each program has its own seed.
// CAUSEWAY_LUA_PROGRAMS sets the number of programs, and RAPID_SEED the first seed.
//
//test:system runs redis-server
func TestDrawnScriptsLikeRedis(t *testing.T) {
	t.Parallel()
	count, err := strconv.ParseUint(cmp.Or(os.Getenv("CAUSEWAY_LUA_PROGRAMS"), "500"), 10, 64)
	if err != nil {
		t.Fatalf("CAUSEWAY_LUA_PROGRAMS: %v", err)
	}
	first := need.Seed(t)
	ours, theirs := scriptPeers(t)
	var differences []string
	for i := range count {
		rng := rand.New(rand.NewPCG(first+i, 0))
		program := drawLua(rng, strings.Repeat("$STATEMENT", 1+rng.IntN(12)), luaPlace{depth: 2 + rng.IntN(4), varied: true})
		script := strings.Replace(luaFrame, "PROGRAM", program, 1)
		got, want := ours.do("EVAL", script, "0"), theirs.do("EVAL", script, "0")
		if got != want || !strings.HasPrefix(want, "[") { // the frame catches every error of a well-formed program
			differences = append(differences, "RAPID_SEED="+strconv.FormatUint(first+i, 10)+"\n"+program+" gives "+got+"\n Redis "+want)
		}
	}
	if len(differences) > 0 {
		slices.SortFunc(differences, func(a, b string) int { return len(a) - len(b) })
		t.Errorf("%d of %d programs differ. The shortest:\n%s", len(differences), count, strings.Join(differences[:min(5, len(differences))], "\n"))
	}
}
