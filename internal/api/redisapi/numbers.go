package redisapi

import (
	"crypto/rand"
	"encoding/json"
	"maps"
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/vclock"
)

// A number to which sites add at the same time is a string, and beside it what each origin has added
// in all. It takes no more room with each addition. A string that is set says how much had been
// added before, so that only later additions count, and those that it had not seen.

// tally is what an origin has added. It may run over: only differences count.
type tally int64

// MarshalText implements [encoding.TextMarshaler]. Numbers of JSON are not exact beyond 53 bits.
func (t tally) MarshalText() ([]byte, error) { return strconv.AppendInt(nil, int64(t), 10), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (t *tally) UnmarshalText(b []byte) error {
	n, err := strconv.ParseInt(string(b), 10, 64)
	*t = tally(n)
	return err
}

// tallyName is the origin that adds to a tally, and a random suffix. An origin that begins again at zero draws a new
// suffix, so a note about its deleted tally does not apply to the new one. Releases before 0.6.0 write no suffix.
type tallyName string

func newTallyName(origin vclock.Origin) tallyName {
	return tallyName(string(origin) + "+" + rand.Text()[:8])
}

func (n tallyName) origin() vclock.Origin {
	origin, _, _ := strings.Cut(string(n), "+")
	return vclock.Origin(origin)
}

type tallies map[tallyName]tally

// since marks a string that was set when something had been added: ["since", VALUE, TALLIES].
const since = "since"

// setAfter is how a string stands in the context that is set after additions.
func setAfter(b []byte, added *counter) any {
	if added == nil {
		return compactValueOf(b)
	}
	return []any{since, compactValueOf(b), added.all()}
}

// sum is a string with what was added since it was set; nil if there is neither.
func sum(v json.RawMessage, added *counter) []byte {
	more := tally(0)
	if added = added.on(v); added != nil {
		v, more = added.plain, added.more
	} else {
		v, _ = cutSince(v)
	}
	n := int64(0)
	switch {
	case v == nil && added == nil:
		return nil
	case v != nil:
		text := bytesOf(v)
		var err error
		if n, err = integer(text); err != nil || more == 0 { // to what is no number nothing can be added
			return text
		}
	}
	return strconv.AppendInt(nil, n+int64(more), 10)
}

// total is a number after an addition.
func total(v json.RawMessage, added *counter, by int64) (int64, error) {
	now := sum(v, added)
	if now == nil {
		return by, nil
	}
	n, err := integer(now)
	if err != nil {
		return 0, err
	}
	if by > 0 && n > math.MaxInt64-by || by < 0 && n < math.MinInt64-by {
		return 0, errOverflow
	}
	return n + by, nil
}

// merged returns the tallies after some origins have added more.
func merged(old, more tallies) tallies {
	all := tallies{}
	maps.Copy(all, old)
	maps.Copy(all, more)
	return all
}

// Redis adds floats as the long double of x86.
const (
	floatBits     = 64 // of the mantissa
	floatExponent = 16384
	floatText     = 5 << 10 // bytes
)

func float(b []byte) (*big.Float, error) {
	text := strings.ToLower(string(b))
	base := 10
	if strings.HasPrefix(strings.TrimLeft(text, "+-"), "0x") {
		base = 0
	}
	if len(b) >= floatText || strings.Contains(text, "_") || base == 10 && strings.Contains(text, "p") {
		return nil, errNotFloat
	}
	f, _, err := big.ParseFloat(text, base, floatBits, big.ToNearestEven)
	if err != nil || f.MantExp(nil) > floatExponent || f.MantExp(nil) < -floatExponent-floatBits {
		return nil, errNotFloat
	}
	return f, nil
}

// addFloats returns the sum of a stored number, or of 0 if that is nil, and an increment.
func addFloats(stored, by []byte) ([]byte, error) {
	if stored == nil {
		stored = []byte("0")
	}
	a, err := float(stored)
	if err != nil {
		return nil, err
	}
	b, err := float(by)
	if err != nil {
		return nil, err
	}
	if a.IsInf() || b.IsInf() || a.Add(a, b).MantExp(nil) > floatExponent {
		return nil, redisError("ERR increment would produce NaN or Infinity")
	}
	text := strings.TrimSuffix(strings.TrimRight(a.Text('f', 17), "0"), ".")
	if text == "-0" {
		text = "0"
	}
	return []byte(text), nil
}
