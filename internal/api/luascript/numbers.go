package luascript

import (
	"errors"
	"math"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

const spaces = " \t\n\v\f\r"

// parseNumber reads a number as Lua does: decimal or hexadecimal, with spaces around it.
func parseNumber(s string) (float64, bool) {
	s = strings.Trim(s, spaces)
	if strings.Contains(s, "_") {
		return 0, false
	}
	if strings.ContainsAny(s, "xX") && !strings.ContainsAny(s, "pP") {
		s += "p0" // Go wants an exponent in a hexadecimal number
	}
	n, err := strconv.ParseFloat(s, 64)
	return n, err == nil || errors.Is(err, strconv.ErrRange)
}

// formatNumber writes a number as Lua does, with 14 digits.
func formatNumber(n float64) string {
	switch {
	case math.IsNaN(n):
		return "nan"
	case math.IsInf(n, 1):
		return "inf"
	case math.IsInf(n, -1):
		return "-inf"
	}
	return strconv.FormatFloat(n, 'g', 14, 64)
}

// toInteger drops the fraction. A number out of range becomes the least integer, as in Redis on amd64.
func toInteger(n float64) int64 {
	if math.Abs(n) < 1<<63 {
		return int64(n)
	}
	return math.MinInt64
}

// toNumber converts a number, or a string that holds one.
func toNumber(v lua.LValue) (float64, bool) {
	if s, ok := v.(lua.LString); ok {
		return parseNumber(string(s))
	}
	n, ok := v.(lua.LNumber)
	return float64(n), ok
}

// toText converts a string or a number.
func toText(v lua.LValue) (string, bool) {
	if n, ok := v.(lua.LNumber); ok {
		return formatNumber(float64(n)), true
	}
	s, ok := v.(lua.LString)
	return string(s), ok
}

func numberArg(L *lua.LState, i int) float64 {
	n, ok := toNumber(L.Get(i))
	if !ok {
		L.TypeError(i, lua.LTNumber)
	}
	return n
}

// intArg returns an argument within ±2^30, so that sums of two cannot overflow on any platform.
func intArg(L *lua.LState, i int) int {
	const most = 1<<30 - 1
	n := numberArg(L, i)
	if math.IsNaN(n) {
		return 0
	}
	return int(max(min(n, most), -most))
}

func optionalInt(L *lua.LState, i, otherwise int) int {
	if L.Get(i) == lua.LNil {
		return otherwise
	}
	return intArg(L, i)
}

func textArg(L *lua.LState, i int) string {
	s, ok := toText(L.Get(i))
	if !ok {
		L.TypeError(i, lua.LTString)
	}
	return s
}
