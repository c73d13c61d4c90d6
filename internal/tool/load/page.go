package load

import (
	"fmt"
	"io"
	"math"
	"strings"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"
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
	columns := []string{"turns asked", "done", "p50", "p90", "p99", "longest", "refused", "failed"}
	return h.Doctype(h.HTML(h.Lang("en"),
		h.Head(
			h.Meta(h.Charset("utf-8")),
			h.Meta(h.Name("viewport"), h.Content("width=device-width")),
			h.TitleEl(g.Text("causeway load")),
			h.StyleEl(g.Raw(style))),
		h.Body(
			h.H1(g.Text("How long a turn takes")),
			h.P(g.Textf("%s at %s. A turn is %s.", plural(r.Clients, "client"), strings.Join(r.Nodes, ", "), r.turn())),
			r.chart(),
			g.If(r.Bend > 0, h.P(g.Text("Waiting grows above "), h.B(g.Textf("%.0f turns a second", r.Bend)), g.Text("."))),
			h.Table(
				h.Tr(g.Map(columns, func(name string) g.Node { return h.Th(g.Text(name)) })),
				g.Map(r.Steps, stepRow)),
			h.P(g.Text(r.verdict()))))).Render(w)
}

func stepRow(s Step) g.Node {
	return h.Tr(
		h.Td(g.Text(asked(s.Asked))), h.Td(g.Textf("%.0f/s", s.Done)),
		g.Map([]float64{s.Turn.P50, s.Turn.P90, s.Turn.P99, s.Turn.Max}, func(ms float64) g.Node { return h.Td(g.Textf("%.1f ms", ms)) }),
		h.Td(g.Textf("%d", s.Refused)), h.Td(g.Textf("%d", s.Failed)))
}

// chart draws the curves: turns a second to the right, milliseconds upwards, each line ten times the one below.
func (r *Report) chart() g.Node {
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
	var parts g.Group
	for e := from; e <= to; e++ {
		ms := math.Pow(10, e)
		parts = append(parts, svgLine("grid", left, y(ms), wide-right, y(ms)),
			svgText(left-8, y(ms)+4, g.Attr("text-anchor", "end"), g.Textf("%g ms", ms)))
	}
	for i := range 5 {
		rate := most * float64(i) / 4
		parts = append(parts, svgText(x(rate), high-low+20, g.Attr("text-anchor", "middle"), g.Textf("%.0f/s", rate)))
	}
	if r.Bend > 0 {
		parts = append(parts, svgLine("bend", x(r.Bend), 20, x(r.Bend), high-low))
	}
	for _, c := range []struct {
		class string
		of    func(Times) float64
		shift float64 // of its label, which keeps the two apart
	}{{"p50", func(t Times) float64 { return t.P50 }, 12}, {"p99", func(t Times) float64 { return t.P99 }, -3}} {
		var points []string
		var dots g.Group
		last := 0.0
		for _, s := range r.Steps {
			if s.Asked == 0 && len(r.Steps) > 1 {
				continue
			}
			cx, cy := x(max(s.Asked, s.Done)), y(c.of(s.Turn))
			points = append(points, fmt.Sprintf("%.1f,%.1f", cx, cy))
			dots = append(dots, g.El("circle", coordinate("cx", cx), coordinate("cy", cy), g.Attr("r", "4")))
			last = cy
		}
		parts = append(parts, g.El("g", h.Class(c.class),
			g.El("polyline", h.Class("curve"), g.Attr("points", strings.Join(points, " "))), dots,
			svgText(wide-right+10, last+c.shift, g.Attr("stroke", "none"), g.Text(c.class))))
	}
	return h.SVG(g.Attr("viewBox", fmt.Sprintf("0 0 %d %d", wide, high)), h.Role("img"),
		h.Aria("label", "time of a turn over turns a second"), parts)
}

func svgLine(class string, x1, y1, x2, y2 float64) g.Node {
	return g.El("line", h.Class(class), coordinate("x1", x1), coordinate("y1", y1), coordinate("x2", x2), coordinate("y2", y2))
}

func svgText(x, y float64, content ...g.Node) g.Node {
	return g.El("text", coordinate("x", x), coordinate("y", y), g.Group(content))
}

func coordinate(name string, at float64) g.Node { return g.Attr(name, fmt.Sprintf("%.1f", at)) }
