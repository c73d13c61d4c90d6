// Package value has the types of configuration values, and the error that reports a wrong one. It does no IO, so pure
// packages can declare configuration keys. Other packages use the same names in package config.
package value

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
)

// FieldError is one fault of a configuration. The operator acts on it.
type FieldError struct {
	At   string // "edge.yaml:12" or "--api"; empty when the value has no place
	Path string // "link.resend_after"
	Got  string
	Rule string // what would be right
}

func (e *FieldError) Error() string {
	s := fmt.Sprintf("%s: got %s, want %s", e.Path, e.Got, e.Rule)
	if e.At != "" {
		return e.At + ": " + s
	}
	return s
}

// Bytes is a size. People write 64MB, 512KiB, 4096.
type Bytes int64

// byteUnits are the units that String writes: powers of two and of ten.
var byteUnits = []struct {
	suffix string
	size   int64
}{
	{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40},
	{"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}, {"B", 1},
}

var errBytes = errors.New("not a size")

// UnmarshalText reads a whole number with an optional unit. A number above 2^53 may be rounded.
//
// It refuses what people mean in different ways: a comma or a point may separate thousands or a fraction, and "Mb" may be bits.
func (b *Bytes) UnmarshalText(text []byte) error {
	size := strings.TrimSpace(string(text))
	if strings.ContainsAny(size, ",.b") {
		return errBytes
	}
	n, err := humanize.ParseBytes(size)
	if err != nil || n > math.MaxInt64 {
		return errBytes
	}
	*b = Bytes(n)
	return nil
}

// MarshalText gives the text that String gives.
func (b Bytes) MarshalText() ([]byte, error) { return []byte(b.String()), nil }

// String gives the size in the largest unit that leaves a whole number.
func (b Bytes) String() string {
	best := byteUnits[len(byteUnits)-1]
	for _, u := range byteUnits {
		if b > 0 && int64(b)%u.size == 0 && u.size > best.size {
			best = u
		}
	}
	return strconv.FormatInt(int64(b)/best.size, 10) + best.suffix
}

// Duration is a length of time. People write 2s, 1m30s, 30d.
type Duration time.Duration

var errDuration = errors.New("not a duration")

// UnmarshalText reads what time.ParseDuration reads, and whole days like 30d.
func (d *Duration) UnmarshalText(text []byte) error {
	s := strings.TrimSpace(string(text))
	if days, ok := strings.CutSuffix(s, "d"); ok {
		n, err := strconv.ParseInt(days, 10, 64)
		if limit := int64(math.MaxInt64 / (24 * time.Hour)); err != nil || n > limit || n < -limit {
			return errDuration
		}
		*d = Duration(time.Duration(n) * 24 * time.Hour)
		return nil
	}
	v, err := time.ParseDuration(s)
	if err != nil {
		return errDuration
	}
	*d = Duration(v)
	return nil
}

// MarshalText gives the text that String gives.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// String writes 90s as 1m30s and whole days as 30d.
func (d Duration) String() string {
	v := time.Duration(d)
	if day := 24 * time.Hour; v != 0 && v%day == 0 {
		return strconv.FormatInt(int64(v/day), 10) + "d"
	}
	s := v.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

// CheckRange checks a duration.
func CheckRange(path string, got, low, high time.Duration) error {
	if low <= got && got <= high {
		return nil
	}
	return &FieldError{Path: path, Got: got.String(), Rule: fmt.Sprintf("%s to %s", low, high)}
}

// CheckSpan checks a time that may be 0, for never or for ever, or up to some hundred years.
func CheckSpan(path string, d time.Duration) error {
	if d == 0 {
		return nil
	}
	return CheckRange(path, d, time.Second, 100*366*24*time.Hour)
}
