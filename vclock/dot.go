package vclock

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Origin is a writer incarnation: a node name and an epoch, as "node~epoch".
// The zero value names nobody.
type Origin string

// Seq counts the ops of one origin: 1, 2, 3 … without a gap. Zero means none.
type Seq uint64

// Dot names one op of one origin. The zero Dot names nothing.
type Dot struct {
	Origin Origin
	Seq    Seq
}

// Errors of this package.
var (
	// ErrMalformed is returned by decoders for bytes or text that no encoder made.
	ErrMalformed = errors.New("vclock: malformed")
	// ErrTooWide is returned when a vector would name more than MaxWidth origins.
	ErrTooWide = errors.New("vclock: vector too wide")
)

// MaxOriginBytes bounds the length of an origin's text.
const MaxOriginBytes = 96

// Node gives the node's name: what stands before the last '~', or all of it without
// one.
func (o Origin) Node() string {
	if i := strings.LastIndexByte(string(o), '~'); i >= 0 {
		return string(o[:i])
	}
	return string(o)
}

// IsZero reports whether d names nothing.
func (d Dot) IsZero() bool { return d.Origin == "" && d.Seq == 0 }

// namesNothing reports whether d lacks an origin or a counter.
func (d Dot) namesNothing() bool { return d.Origin == "" || d.Seq == 0 }

// Compare orders dots by origin, then counter. It is a total order that has
// nothing to do with causality; use it to make output deterministic.
func (d Dot) Compare(e Dot) int {
	if c := cmp.Compare(d.Origin, e.Origin); c != 0 {
		return c
	}
	return cmp.Compare(d.Seq, e.Seq)
}

// String gives "origin.seq", which [ParseDot] reads back.
func (d Dot) String() string {
	return string(d.Origin) + "." + strconv.FormatUint(uint64(d.Seq), 10)
}

// ParseDot reads what [Dot.String] wrote. It returns ErrMalformed for anything else.
func ParseDot(s string) (Dot, error) {
	i := strings.LastIndexByte(s, '.')
	if i <= 0 || i > MaxOriginBytes {
		return Dot{}, noDot(s)
	}
	digits := s[i+1:]
	if strings.ContainsFunc(digits, func(r rune) bool { return r < '0' || r > '9' }) {
		return Dot{}, noDot(s) // most message ids end here, and an error of strconv allocates
	}
	n, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || n == 0 || digits[0] == '0' {
		return Dot{}, noDot(s)
	}
	return Dot{Origin: Origin(s[:i]), Seq: Seq(n)}, nil
}

// noDot is the error for a text that is no dot. Its text is made when it is asked for:
// most callers only want to know whether an id is a dot.
type noDot string

func (s noDot) Error() string { return fmt.Sprintf("dot %.40q: %v", string(s), ErrMalformed) }

// Unwrap gives ErrMalformed.
func (noDot) Unwrap() error { return ErrMalformed }
