package redisapi

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"
)

// A HyperLogLog is a string in the format of Redis, so that it estimates the same numbers and can be copied between
// the two. After a header of 16 bytes come the registers: six bits each (dense), or runs of equal values (sparse).
const (
	hllIndexBits = 14
	hllRegisters = 1 << hllIndexBits
	hllRankBits  = 64 - hllIndexBits
	hllHeader    = 16
	hllDense     = hllRegisters * 6 / 8
	hllSparse    = 3000 // bytes, up to which the sparse form is written
)

const errNoHLL redisError = "WRONGTYPE Key is not a valid HyperLogLog string value."

type hyperLogLog [hllRegisters]byte

// merge raises the registers to those of a stored HyperLogLog.
func (h *hyperLogLog) merge(b []byte) error {
	if len(b) < hllHeader || !bytes.HasPrefix(b, []byte("HYLL")) || b[4] > 1 || b[4] == 0 && len(b) != hllHeader+hllDense {
		return errNoHLL
	}
	body := append(b[hllHeader:len(b):len(b)], 0)
	if b[4] == 0 {
		for i := range h {
			h[i] = max(h[i], byte(binary.LittleEndian.Uint16(body[i*6/8:])>>(i*6%8))&63)
		}
		return nil
	}
	at := 0
	for i := 0; i < len(body)-1 && at <= hllRegisters; i++ {
		switch c := body[i]; c >> 6 {
		case 0: // up to 64 zeros
			at += int(c) + 1
		case 1: // more zeros
			i++
			at += int(c&63)<<8 + int(body[i]) + 1
		default: // up to four registers of one value
			for end := at + int(c&3) + 1; at < end; at++ {
				h[at%hllRegisters] = max(h[at%hllRegisters], c>>2&31+1)
			}
		}
	}
	if at != hllRegisters {
		return redisError("INVALIDOBJ Corrupted HLL object detected")
	}
	return nil
}

// encode returns the string. Its header says that it has no cached count.
func (h *hyperLogLog) encode() []byte {
	b := []byte("HYLL\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x80")
	at := 0
	for at < hllRegisters && h[at] <= 32 && len(b) <= hllSparse {
		v, run := h[at], 1
		for at+run < hllRegisters && h[at+run] == v && (v == 0 || run < 4) {
			run++
		}
		switch at += run; {
		case v > 0:
			b = append(b, 0x80|(v-1)<<2|byte(run-1))
		case run <= 64:
			b = append(b, byte(run-1))
		default:
			b = binary.BigEndian.AppendUint16(b, 0x4000|uint16(run-1))
		}
	}
	if at == hllRegisters {
		return b
	}
	b[4] = 0
	body := make([]byte, hllDense+1)
	for i, v := range h {
		body[i*6/8] |= v << (i * 6 % 8)
		body[i*6/8+1] |= v >> (8 - i*6%8)
	}
	return append(b[:hllHeader], body[:hllDense]...)
}

// add reports whether the element changed a register.
func (h *hyperLogLog) add(element []byte) bool {
	sum := murmur64(element)
	at, rank := sum%hllRegisters, byte(bits.TrailingZeros64(sum>>hllIndexBits|1<<hllRankBits)+1)
	old := h[at]
	h[at] = max(old, rank)
	return rank > old
}

// murmur64 is MurmurHash64A with the seed that Redis uses.
func murmur64(b []byte) uint64 {
	const m, r = 0xc6a4a7935bd1e995, 47
	sum := 0xadc83b19 ^ uint64(len(b))*m
	for ; len(b) >= 8; b = b[8:] {
		k := binary.LittleEndian.Uint64(b) * m
		sum = (sum ^ (k^k>>r)*m) * m
	}
	if len(b) > 0 {
		var rest [8]byte
		copy(rest[:], b)
		sum = (sum ^ binary.LittleEndian.Uint64(rest[:])) * m
	}
	sum = (sum ^ sum>>r) * m
	return sum ^ sum>>r
}

// count is the improved estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog sketches".
func (h *hyperLogLog) count() int64 {
	const m = hllRegisters
	var ranks [64]float64
	for _, v := range h {
		ranks[v]++
	}
	if ranks[0] == m {
		return 0
	}
	x := 1 - ranks[hllRankBits+1]/m
	tau := 1 - x
	for y, last := 0.5, -1.0; x > 0 && tau != last; y /= 2 {
		x, last = math.Sqrt(x), tau
		tau -= (1 - x) * (1 - x) * y
	}
	z := m * tau / 3
	for rank := hllRankBits; rank >= 1; rank-- {
		z = (z + ranks[rank]) / 2
	}
	x = ranks[0] / m
	sigma := x
	for y, last := 1.0, -1.0; sigma != last; y *= 2 {
		x, last = x*x, sigma
		sigma += x * y
	}
	return int64(min(math.Round(m*m/(2*math.Ln2)/(z+m*sigma)), 1<<62))
}

// sketch returns the union of the HyperLogLogs at some keys, and whether any of the keys exists.
func (t *txn) sketch(keys [][]byte) (h *hyperLogLog, there bool, err error) {
	h = new(hyperLogLog)
	for _, key := range keys {
		b, err := t.str(key)
		if err == nil && b != nil {
			there, err = true, h.merge(b)
		}
		if err != nil {
			return nil, false, err
		}
	}
	return h, there, nil
}

func pfadd(t *txn, args [][]byte) (any, error) {
	h, there, err := t.sketch(args[:1])
	if err != nil {
		return nil, err
	}
	changed := !there
	for _, element := range args[1:] {
		changed = h.add(element) || changed
	}
	if !changed {
		return 0, nil
	}
	return 1, t.put(args[0], h.encode())
}

func pfcount(t *txn, args [][]byte) (any, error) {
	h, _, err := t.sketch(args)
	if err != nil {
		return nil, err
	}
	return h.count(), nil
}

func pfmerge(t *txn, args [][]byte) (any, error) {
	t.reveals = true
	h, _, err := t.sketch(args)
	if err != nil {
		return nil, err
	}
	return "OK", t.put(args[0], h.encode())
}
