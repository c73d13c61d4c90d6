package load

import (
	"fmt"
	"html"
	"io"
	"math"
	"strings"
)

const style = `body{font:16px/1.5 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem;color:#222;background:#fff}
svg{width:100%;height:auto}text{font:13px system-ui,sans-serif;fill:currentColor}.grid{stroke:currentColor;opacity:.15}
.p50{stroke:#11705a;fill:#11705a}.p99{stroke:#b4532a;fill:#b4532a}.curve{fill:none;stroke-width:2.5}.bend{stroke:currentColor;stroke-dasharray:5 4}
table{border-collapse:collapse;width:100%}th,td{text-align:right;padding:.25rem .6rem;border-bottom:1px solid #8884}
@media(prefers-color-scheme:dark){body{color:#eee;background:#1b1b1b}.p50{stroke:#4fc3a1;fill:#4fc3a1}.p99{stroke:#f0935f;fill:#f0935f}}`

// Size of the picture, and of its margins.
const (
	wide, high = 800, 380
	left, low  = 76, 40
	right      = 48
)

// Page writes the report as a web page with the curve of waiting over load.
func (r *Report) Page(w io.Writer) error {
	p := &printer{to: w}
	p.line("<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">")
	p.line("<title>causeway load</title><style>%s</style>", style)
	p.line("<h1>How long a turn takes</h1><p>%s at %s. A turn is %s.</p>", plural(r.Clients, "client"),
		html.EscapeString(strings.Join(r.Nodes, ", ")), r.turn())
	r.draw(p)
	if r.Bend > 0 {
		p.line("<p>Waiting grows above <b>%.0f turns a second</b>.</p>", r.Bend)
	}
	p.line("<table><tr><th>turns asked<th>done<th>p50<th>p90<th>p99<th>longest<th>refused<th>failed</tr>")
	for _, s := range r.Steps {
		p.line("<tr><td>%s<td>%.0f/s<td>%.1f ms<td>%.1f ms<td>%.1f ms<td>%.1f ms<td>%d<td>%d</tr>",
			asked(s.Asked), s.Done, s.Turn.P50, s.Turn.P90, s.Turn.P99, s.Turn.Max, s.Refused, s.Failed)
	}
	p.line("</table><p>%s</p></html>", r.verdict())
	return p.err
}

// draw makes the curve: turns a second to the right, milliseconds upwards, each line ten times the one below.
func (r *Report) draw(p *printer) {
	most, bottom, top := 1.0, math.Inf(1), 1.0
	for _, s := range r.Steps {
		most, bottom, top = max(most, s.Asked, s.Done), min(bottom, s.Turn.P50), max(top, s.Turn.P99)
	}
	from, to := math.Floor(math.Log10(max(bottom, 0.01))), math.Ceil(math.Log10(top))
	to = max(to, from+1)
	x := func(rate float64) float64 { return left + rate/most*(wide-left-right) }
	y := func(ms float64) float64 {
		return high - low - (math.Log10(max(ms, 0.01))-from)/(to-from)*(high-low-20)
	}
	p.line(`<svg viewBox="0 0 %d %d" role="img" aria-label="time of a turn over turns a second">`, wide, high)
	for e := from; e <= to; e++ {
		at := y(math.Pow(10, e))
		p.line(`<line class="grid" x1="%d" x2="%d" y1="%.1f" y2="%.1f"/><text x="%d" y="%.1f" text-anchor="end">%g ms</text>`,
			left, wide-right, at, at, left-8, at+4, math.Pow(10, e))
	}
	for i := range 5 {
		rate := most * float64(i) / 4
		p.line(`<text x="%.1f" y="%d" text-anchor="middle">%.0f/s</text>`, x(rate), high-low+20, rate)
	}
	if r.Bend > 0 {
		p.line(`<line class="bend" x1="%.1f" x2="%.1f" y1="20" y2="%d"/>`, x(r.Bend), x(r.Bend), high-low)
	}
	for _, c := range []struct {
		class string
		of    func(Times) float64
		shift float64 // of its label, which keeps the two apart
	}{{"p50", func(t Times) float64 { return t.P50 }, 12}, {"p99", func(t Times) float64 { return t.P99 }, -3}} {
		var points, dots strings.Builder
		last := 0.0
		for _, s := range r.Steps {
			if s.Asked == 0 && len(r.Steps) > 1 {
				continue
			}
			at := y(c.of(s.Turn))
			fmt.Fprintf(&points, "%.1f,%.1f ", x(max(s.Asked, s.Done)), at)
			fmt.Fprintf(&dots, `<circle cx="%.1f" cy="%.1f" r="4"/>`, x(max(s.Asked, s.Done)), at)
			last = at
		}
		p.line(`<g class="%s"><polyline class="curve" points="%s"/>%s<text x="%d" y="%.1f" stroke="none">%s</text></g>`,
			c.class, points.String(), dots.String(), wide-right+10, last+c.shift, c.class)
	}
	p.line("</svg>")
}
