package report

import (
	"fmt"
	"strconv"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"github.com/causeway-sync/causeway/sim/outage"
)

// page is what the report shows.
type page struct {
	Style      string
	Script     string
	Data       string // JSON in which <, > and & are escaped
	StyleHash  string
	ScriptHash string

	Head     head
	Impact   *outage.Impact // may be nil
	Problems []problem
	Left     int // problems that are not listed
	Promises []promise
	Faults   faults
	Rates    []rate
	Facts    []count
	Bounds   []bound
	Calls    []tally
	Drawn    string // what the diagram shows of the trace
	Trace    bool   // there is a trace
}

func (p *page) html() g.Node {
	policy := "default-src 'none'; base-uri 'none'; form-action 'none'; " +
		"require-trusted-types-for 'script'; trusted-types 'none'; " +
		"style-src " + p.StyleHash + "; script-src " + p.ScriptHash
	return h.Doctype(h.HTML(h.Lang("en"),
		h.Head(
			h.Meta(h.Charset("utf-8")),
			h.Meta(g.Attr("http-equiv", "Content-Security-Policy"), h.Content(policy)),
			meta("viewport", "width=device-width, initial-scale=1"),
			meta("color-scheme", "light dark"),
			meta("generator", "causeway sim"),
			h.TitleEl(g.Text(sign(p.Head.State)+" "+p.Head.Name+" – causeway simulation")),
			h.StyleEl(g.Raw(p.Style))),
		h.Body(
			p.Head.html(),
			h.Main(
				h.P(h.ID("error"), h.Role("alert"), g.Attr("hidden")),
				p.violations(), p.sites(), p.Faults.html(), p.promises(), p.diagram(),
				section("session", "One session", h.Div(h.ID("stories"), g.Attr("hidden"))),
				section("numbers", "Numbers", h.Div(h.Class("columns"), p.calls(), p.rates(), p.facts(), p.bounds()))),
			h.Footer(h.P(g.Text("Made by "), h.Code(g.Text("causeway sim")),
				g.Text(". One file, nothing is loaded from elsewhere."))),
			h.Script(h.Type("application/json"), h.ID("data"), g.Raw(p.Data)),
			h.Script(g.Raw(p.Script)))))
}

func (x *head) html() g.Node {
	return h.Header(
		h.Nav(h.Aria("label", "Sections"),
			h.Span(h.Class("brand"), g.Text("causeway "), h.Span(g.Text("simulation report"))),
			link("#sites", "Sites"), link("#faults", "Faults"), link("#promises", "Promises"),
			link("#diagram", "Diagram"), link("#session", "Sessions"), link("#numbers", "Numbers")),
		h.H1(bdi(x.Name)),
		g.If(x.Shows != "", h.P(h.Class("shows"), bdi(x.Shows))),
		h.Div(h.Class("verdict "+x.State),
			h.P(h.Class("line"), h.Span(h.Class("sign"), h.Aria("hidden", "true"), g.Text(sign(x.State))),
				g.Text(" "), bdi(x.Verdict)),
			g.If(x.More != "", h.P(h.Class("more"), bdi(x.More)))),
		h.Dl(h.Class("figures"), g.Map(x.Numbers, func(f fact) g.Node {
			return h.Div(h.Dt(g.Text(f.Name)), h.Dd(h.B(g.Text(f.Value)), g.If(f.Note != "", h.Span(g.Text(f.Note)))))
		})),
		h.Dl(h.Class("origin"),
			h.Div(h.Dt(g.Text("repeat with")), h.Dd(h.Code(h.ID("command"), g.Text(x.Command)),
				h.Button(h.Type("button"), h.ID("copy"), g.Attr("hidden"), g.Text("copy")))),
			h.Div(h.Dt(g.Text("seed")), h.Dd(h.Code(g.Text(x.Seed)))),
			h.Div(h.Dt(g.Text("trace hash")), h.Dd(h.Code(h.Class("hash"), g.Text(x.Hash))))))
}

func (p *page) violations() g.Node {
	if len(p.Problems) == 0 {
		return nil
	}
	return h.Section(h.ID("violations"), h.Aria("labelledby", "violations-title"),
		h.H2(h.ID("violations-title"), g.Text("What was broken")),
		h.Ol(h.Class("problems"), g.Map(p.Problems, func(x problem) g.Node {
			return h.Li(h.B(bdi(x.Check)), g.Text(": "), x.html())
		})),
		note(p.Left > 0, fmt.Sprintf("And %d more.", p.Left)))
}

// maxSites bounds the rows in the table of sites.
const maxSites = 1000

func (p *page) sites() g.Node {
	if p.Impact == nil {
		return section("sites", "Sites", note(true, "This run did not measure its sites."))
	}
	head, rows := p.Impact.Table()
	return section("sites", "Sites",
		note(true, "The backlog counts changes that waited for the core. Traffic is that of the whole run. "+
			"The catch-up is the longest time from the end of a fault until the site and the core had each other's changes."),
		note(p.Impact.Stretched != "", "In this run, "+p.Impact.Summary()+"."),
		h.Div(h.Class("scroll"), h.Table(
			h.THead(h.Tr(col(head[0]), g.Map(head[1:], amount))),
			h.TBody(g.Map(rows[:min(len(rows), maxSites)], func(row []string) g.Node {
				return h.Tr(rowHead(bdi(row[0])), g.Map(row[1:], numeric))
			})))),
		note(len(rows) > maxSites, fmt.Sprintf("And %d more sites.", len(rows)-maxSites)))
}

func (p *page) promises() g.Node {
	if len(p.Promises) == 0 {
		return section("promises", "Promises", note(true, "No checker ran."))
	}
	return section("promises", "Promises", h.Ul(h.Class("promises"), g.Map(p.Promises, promise.html)))
}

func (x promise) html() g.Node {
	examined := g.Node(g.Text("nothing examined"))
	if x.State != "empty" {
		examined = g.Group{h.B(g.Text(x.Examined)), g.Text(" examined")}
	}
	return h.Li(h.Class(x.State),
		h.Span(h.Class("sign"), h.Role("img"), h.Aria("label", x.State), g.Text(sign(x.State))),
		h.Div(
			h.H3(bdi(x.Check), g.If(x.Codes != "", g.Group{g.Text(" "), h.Small(g.Text(x.Codes))})),
			g.Map(x.Words, func(w string) g.Node { return h.P(bdi(w)) }),
			g.Map(x.Problems, func(p problem) g.Node { return h.P(h.Class("found"), p.html()) }),
			g.If(x.Left > 0, h.P(h.Class("found"), g.Textf("And %d more.", x.Left)))),
		h.Span(h.Class("examined"), examined))
}

// html tells of a violation, with links to where it is seen.
func (x *problem) html() g.Node {
	var where g.Group
	if x.When+x.Node+x.Session != "" {
		where = g.Group{g.Text(" "), h.Span(h.Class("where"), g.Text(x.When),
			g.If(x.Node != "", g.Group{g.Text(" "), bdi(x.Node)}),
			g.If(x.Session != "", g.Group{g.Text(" "), bdi(x.Session)}))}
	}
	return g.Group{
		bdi(x.Text), where, g.Text(" "),
		h.A(h.Class("jump"), h.Href("#diagram"), h.Data("at", strconv.FormatInt(x.At, 10)), h.Data("node", x.Node),
			h.Data("session", x.Session), h.Data("problem", "yes"), g.Text("show in the diagram")),
		g.If(x.Session != "", g.Group{g.Text(" "),
			h.A(h.Class("jump"), h.Href("#session"), h.Data("story", x.Session), g.Text("history of the session"))}),
	}
}

func (p *page) diagram() g.Node {
	return section("diagram", "Space and time",
		h.NoScript(note(true, "The diagram and the sessions need JavaScript. The faults are listed above.")),
		note(!p.Trace, "This run kept no trace of events; only faults are drawn."),
		h.Div(h.ID("board"), g.Attr("hidden"), g.Raw(boardHTML),
			h.P(h.Class("note"), g.Text(p.Drawn+" "), h.Span(h.ID("summed")))))
}

func (f *faults) html() g.Node {
	if len(f.Rows) == 0 {
		return section("faults", "Faults", note(true, "Nothing went wrong in this run."))
	}
	last := "in the run"
	if f.Healed >= 0 {
		last += ", all over by " + f.Heal
	}
	return section("faults", "Faults",
		h.Div(h.Class("scroll"), h.Table(h.Class("faults"),
			h.THead(h.Tr(col("from"), col("to"), col("lasts"), col("what"), col("catch-up"), col(last, h.Class("bar")))),
			h.TBody(g.Map(f.Rows, func(x faultRow) g.Node { return x.html(f.Healed) })))),
		note(f.Left > 0, fmt.Sprintf("And %d more faults.", f.Left)))
}

func (x *faultRow) html(healed int64) g.Node {
	return h.Tr(
		h.Td(h.Class("n"), h.A(h.Href("#diagram"), h.Data("at", strconv.FormatInt(x.At, 10)), g.Text(x.From))),
		numeric(x.To), numeric(x.Lasts),
		h.Td(h.B(g.Text(x.What)), g.Text(" "), bdi(x.Words),
			g.If(x.Line > 0, g.Group{g.Text(" "), h.Small(g.Textf("line %d", x.Line))})),
		numeric(x.CatchUp),
		h.Td(h.Class("bar"), bar(bit("run", 0, 1000), bit(x.Kind, x.Left, x.Width),
			g.If(healed >= 0, bit("healed", healed, 2)))))
}

func (p *page) calls() g.Node {
	if len(p.Calls) == 0 {
		return nil
	}
	head := g.Group{
		col("call"), amount("calls"), amount("ok"), amount("of these by the core"), amount("no answer"), col("refused"),
	}
	return table("What clients asked for", nil, head, g.Map(p.Calls, func(x tally) g.Node {
		return h.Tr(rowHead(g.Text(x.Do)), numeric(x.Calls), numeric(x.OK), numeric(x.Core),
			numeric(x.NoAnswer), h.Td(bdi(x.Refused)))
	}))
}

func (p *page) rates() g.Node {
	if len(p.Rates) == 0 {
		return nil
	}
	about := h.P(g.Text("A correlated chance in the kernel's formula does not come out at its nominal rate. "),
		h.I(g.Text("Expected")),
		g.Text(" is what the formula gives in the long run."))
	head := g.Group{col("what"), amount("nominal"), amount("expected"), amount("measured"), amount("draws")}
	return table("What chances came to", about, head, g.Map(p.Rates, func(x rate) g.Node {
		return h.Tr(g.If(x.Off, h.Class("off")), rowHead(bdi(x.What)), numeric(x.Nominal),
			h.Td(h.Class("n"), g.Text(x.Theory),
				g.If(x.Off, g.Group{g.Text(" "), h.Span(h.Title("far from nominal"), g.Text("!"))})),
			numeric(x.Measured), numeric(x.Drawn))
	}))
}

func (p *page) facts() g.Node {
	if len(p.Facts) == 0 {
		return nil
	}
	head := g.Group{col("fact"), amount("times")}
	return table("What the machines noticed", nil, head, g.Map(p.Facts, func(x count) g.Node {
		return h.Tr(rowHead(g.Text(x.Name)), numeric(x.Times))
	}))
}

func (p *page) bounds() g.Node {
	if len(p.Bounds) == 0 {
		return nil
	}
	head := g.Group{col("size of"), amount("largest"), amount("bound"), col("", h.Class("bar")), col("where and when")}
	return table("What stayed bounded", nil, head, g.Map(p.Bounds, func(x bound) g.Node {
		largest := x.Largest
		if x.Over {
			largest += " !"
		}
		return h.Tr(g.If(x.Over, h.Class("off")), rowHead(bdi(x.What)), numeric(largest), numeric(x.Max),
			h.Td(h.Class("bar"), bar(bit("run", 0, 1000), bit("fill", 0, int64(x.Share)))),
			h.Td(h.Class("at"), bdi(x.Node), g.Text(" "+x.When)))
	}))
}

// sign is how a verdict is drawn.
func sign(state string) string {
	switch state {
	case "broken":
		return "✗"
	case "kept":
		return "✓"
	}
	return "–"
}

func section(id, title string, content ...g.Node) g.Node {
	return h.Section(h.ID(id), h.Aria("labelledby", id+"-title"), h.H2(h.ID(id+"-title"), g.Text(title)), g.Group(content))
}

func table(title string, about, head g.Node, rows g.Node) g.Node {
	return h.Div(h.H3(g.Text(title)), about, h.Div(h.Class("scroll"), h.Table(h.THead(h.Tr(head)), h.TBody(rows))))
}

// bdi keeps text that runs from right to left to itself.
func bdi(text string) g.Node { return g.El("bdi", g.Text(text)) }

func meta(name, content string) g.Node { return h.Meta(h.Name(name), h.Content(content)) }

func link(to, text string) g.Node { return g.Group{h.A(h.Href(to), g.Text(text)), g.Text(" ")} }

// note is a remark, if it applies.
func note(applies bool, text string) g.Node { return g.If(applies, h.P(h.Class("note"), g.Text(text))) }

func col(name string, more ...g.Node) g.Node {
	return h.Th(h.Scope("col"), g.Group(more), g.Text(name))
}

func amount(name string) g.Node { return col(name, h.Class("n")) }

func rowHead(name g.Node) g.Node { return h.Th(h.Scope("row"), name) }

func numeric(text string) g.Node { return h.Td(h.Class("n"), g.Text(text)) }

// bar draws stretches of a thousand.
func bar(bits ...g.Node) g.Node {
	return h.SVG(g.Attr("viewBox", "0 0 1000 10"), g.Attr("preserveAspectRatio", "none"), h.Aria("hidden", "true"),
		g.Group(bits))
}

func bit(kind string, from, width int64) g.Node {
	return g.El("rect", h.Class(kind), g.Attr("x", strconv.FormatInt(from, 10)),
		g.Attr("width", strconv.FormatInt(width, 10)), g.Attr("height", "10"))
}
