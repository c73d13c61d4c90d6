// Package limitstest measures what a parser costs at its usual input, at ten times that, and
// past its limit. Run the tests with -v to see the figures.
package limitstest

import (
	"fmt"
	"runtime"
	"testing"
	"time"
)

// Parser is a parser with one shape of input.
type Parser struct {
	Name  string
	Input func(n int) []byte // makes an input of n items
	Parse func(input []byte) error
	Usual int // items of a usual input
	Past  int // items of an input that is refused; 0 if the shape has no limit of its own
}

// What [Check] allows.
const (
	mostGrowth  = 30      // of the allocations for ten times the input; a square would be 100
	mostPerByte = 1000    // allocated for each byte of a refused input
	slack       = 1 << 20 // for buffers that have a least size
)

// Check fails t if a parser allocates out of proportion to its input, or takes what is past its
// limit. It logs one line for each parser. Times are logged and never judged.
//
// HAZARD: allocations are those of the process, so t must not be parallel.
func Check(t *testing.T, parsers ...Parser) {
	t.Helper()
	for _, p := range parsers {
		usual, tenfold := measure(&p, p.Usual), measure(&p, 10*p.Usual)
		if usual.err != nil || tenfold.err != nil {
			t.Errorf("%s: the usual input gives %.300v, ten times that %.300v", p.Name, usual.err, tenfold.err)
		}
		if tenfold.allocated > mostGrowth*usual.allocated+slack {
			t.Errorf("%s: %v for the usual input, but %v for ten times that", p.Name, usual, tenfold)
		}
		refused := "–"
		if p.Past > 0 {
			past := measure(&p, p.Past)
			if refused = past.String(); past.err == nil || past.allocated > mostPerByte*past.input+slack {
				t.Errorf("%s: past the limit: %v, error %.300v", p.Name, past, past.err)
			}
		}
		t.Logf("%s: usual %v; tenfold %v; past the limit %s", p.Name, usual, tenfold, refused)
	}
}

type cost struct {
	input, allocated uint64 // bytes
	took             time.Duration
	err              error
}

// measure returns the least cost of three runs, or the cost of one run for a very large input.
func measure(p *Parser, n int) (least cost) {
	input := p.Input(n)
	for run := range 3 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		begun := spent()
		err := p.Parse(input)
		took := spent() - begun
		runtime.ReadMemStats(&after)
		c := cost{uint64(len(input)), after.TotalAlloc - before.TotalAlloc, took, err}
		if run > 0 {
			c.took, c.allocated = min(c.took, least.took), min(c.allocated, least.allocated)
		}
		if least = c; c.input > 16<<20 {
			break
		}
	}
	return least
}

func (c cost) String() string {
	took := fmt.Sprintf("%.2f ms", c.took.Seconds()*1e3)
	if c.took >= 10*time.Millisecond {
		took = fmt.Sprintf("%d ms", c.took.Milliseconds())
	}
	return fmt.Sprintf("%s: %s, %s", amount(c.input), took, amount(c.allocated))
}

func amount(n uint64) string {
	switch {
	case n < 1e3:
		return fmt.Sprintf("%d B", n)
	case n < 1e6:
		return fmt.Sprintf("%.0f KB", float64(n)/1e3)
	}
	return fmt.Sprintf("%.1f MB", float64(n)/1e6)
}
