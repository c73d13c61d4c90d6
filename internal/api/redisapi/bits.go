package redisapi

import (
	"math"
	"math/bits"
	"strings"
)

func bitOffset(arg []byte) (int64, error) {
	at, err := integer(arg)
	if err != nil || at < 0 || at > math.MaxUint32 {
		return 0, redisError("ERR bit offset is not an integer or out of range")
	}
	return at, nil
}

// bitAt returns a bit of a string. The first bit is the highest one of the first byte.
func bitAt(b []byte, at int64) int {
	return boolean(at/8 < int64(len(b)) && b[at/8]&(0x80>>(at%8)) != 0)
}

func getbit(t *txn, args [][]byte) (any, error) {
	at, err := bitOffset(args[1])
	if err != nil {
		return nil, err
	}
	b, err := t.str(args[0])
	return bitAt(b, at), err
}

func setbit(t *txn, args [][]byte) (any, error) {
	at, err := bitOffset(args[1])
	if err != nil {
		return nil, err
	}
	bit := string(args[2])
	if bit != "0" && bit != "1" {
		return nil, redisError("ERR bit is not an integer or out of range")
	}
	b, err := t.str(args[0])
	if err == nil {
		b, err = t.grown(b, at/8+1)
	}
	if err != nil {
		return nil, err
	}
	old := bitAt(b, at)
	if old != boolean(bit == "1") {
		b[at/8] ^= 0x80 >> (at % 8)
	}
	return old, t.put(args[0], b)
}

func bitcount(t *txn, args [][]byte) (any, error) {
	b, err := t.str(args[0])
	if err != nil || b == nil {
		return 0, err
	}
	from, to, unit := int64(0), int64(-1), int64(8)
	if len(args) == 2 || len(args) > 4 {
		return nil, errSyntax
	}
	if len(args) > 2 {
		var err2 error
		from, err = integer(args[1])
		if to, err2 = integer(args[2]); err != nil || err2 != nil {
			return nil, errNotInteger
		}
	}
	if len(args) == 4 {
		if unit = map[string]int64{"BYTE": 8, "BIT": 1}[strings.ToUpper(string(args[3]))]; unit == 0 {
			return nil, errSyntax
		}
	}
	first, last := within(from, to, int64(len(b))*8/unit)
	n := 0
	for at, end := first*unit, last*unit; at < end; {
		if at%8 == 0 && at+8 <= end {
			n, at = n+bits.OnesCount8(b[at/8]), at+8
		} else {
			n, at = n+bitAt(b, at), at+1
		}
	}
	return n, nil
}
