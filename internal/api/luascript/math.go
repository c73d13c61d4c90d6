package luascript

import (
	"fmt"
	"math"
	"math/bits"
	"math/rand/v2"

	lua "github.com/yuin/gopher-lua"
)

func (m *machine) mathTable(L *lua.LState) lua.LValue {
	source := rand.NewPCG(rand.Uint64(), rand.Uint64())
	t := m.freeze(L, borrowed["math"], library{
		"mod": borrowed["math"]["fmod"],
		"randomseed": func(L *lua.LState) int {
			source.Seed(uint64(toInteger(numberArg(L, 1))), 0)
			return 0
		},
		"random": func(L *lua.LState) int {
			fraction := rand.New(source).Float64()
			if L.GetTop() == 0 {
				return push(L, lua.LNumber(fraction))
			}
			low, high := 1.0, math.Trunc(numberArg(L, L.GetTop()))
			if L.GetTop() > 1 {
				low = math.Trunc(numberArg(L, 1))
			}
			if low > high {
				L.ArgError(L.GetTop(), "interval is empty")
			}
			return push(L, lua.LNumber(low+math.Floor(fraction*(high-low+1))))
		},
	})
	t.RawSetString("pi", lua.LNumber(math.Pi))
	t.RawSetString("huge", lua.LNumber(math.Inf(1)))
	return t
}

// bitLibrary is LuaBitOp: operations on 32 bits, with signed results.
var bitLibrary = library{
	"tobit":   unaryBits(func(a uint32) uint32 { return a }),
	"bnot":    unaryBits(func(a uint32) uint32 { return ^a }),
	"bswap":   unaryBits(bits.ReverseBytes32),
	"band":    foldBits(func(a, b uint32) uint32 { return a & b }),
	"bor":     foldBits(func(a, b uint32) uint32 { return a | b }),
	"bxor":    foldBits(func(a, b uint32) uint32 { return a ^ b }),
	"lshift":  shiftBits(func(a uint32, n int) uint32 { return a << n }),
	"rshift":  shiftBits(func(a uint32, n int) uint32 { return a >> n }),
	"arshift": shiftBits(func(a uint32, n int) uint32 { return uint32(int32(a) >> n) }),
	"rol":     shiftBits(bits.RotateLeft32),
	"ror":     shiftBits(func(a uint32, n int) uint32 { return bits.RotateLeft32(a, -n) }),
	"tohex": func(L *lua.LState) int {
		digits, format := optionalInt(L, 2, 8), "%08x"
		if digits < 0 {
			digits, format = -digits, "%08X"
		}
		return push(L, lua.LString(fmt.Sprintf(format, bitsArg(L, 1))[8-min(digits, 8):]))
	},
}

func bitsArg(L *lua.LState, i int) uint32 {
	return uint32(toInteger(math.RoundToEven(numberArg(L, i))))
}

func pushBits(L *lua.LState, v uint32) int { return push(L, lua.LNumber(int32(v))) }

func unaryBits(f func(uint32) uint32) lua.LGFunction {
	return func(L *lua.LState) int { return pushBits(L, f(bitsArg(L, 1))) }
}

func shiftBits(f func(uint32, int) uint32) lua.LGFunction {
	return func(L *lua.LState) int { return pushBits(L, f(bitsArg(L, 1), int(bitsArg(L, 2)&31))) }
}

func foldBits(f func(a, b uint32) uint32) lua.LGFunction {
	return func(L *lua.LState) int {
		v := bitsArg(L, 1)
		for i := 2; i <= L.GetTop(); i++ {
			v = f(v, bitsArg(L, i))
		}
		return pushBits(L, v)
	}
}
