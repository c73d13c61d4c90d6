package route

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
)

const pageStyle = `
body{font:16px/1.5 system-ui,sans-serif;max-width:60rem;margin:auto;padding:1rem;color:#222;overflow-wrap:anywhere}
code,pre{font:14px/1.4 ui-monospace,monospace}pre{background:#f4f4f4;padding:.7rem;white-space:pre-wrap;margin:.5rem 0}
h2{font-size:1.2rem;margin-top:2rem}summary{padding:.4rem 0;cursor:pointer}details{border-top:1px solid #8884}
summary b{display:inline-block;min-width:4.2rem}summary span{display:block;color:#666}
td,th{text-align:left;vertical-align:top;padding:.1rem .8rem .1rem 0;overflow-wrap:break-word}td code{overflow-wrap:anywhere}
input{font:inherit;width:100%;box-sizing:border-box;padding:.5rem}
nav{columns:9rem;margin:1rem 0}nav a{display:block}.found nav,.found h2{display:none}
@media(prefers-color-scheme:dark){body{background:#181818;color:#ddd}pre{background:#252525}a{color:#8bf}summary span{color:#aaa}}
`

// pageScript shows what the words of the search are in, and opens what a link leads to.
const pageScript = `const all=document.querySelectorAll("details,#codes tr"),q=document.getElementById("q")
q.oninput=()=>{const w=q.value.toLowerCase().split(/\s+/)
document.body.className=q.value&&"found"
for(const d of all){const t=d.textContent.toLowerCase();d.hidden=!w.every(x=>t.includes(x))}}
const open=()=>{const d=document.getElementById(location.hash.slice(1))
if(d&&d.tagName=="DETAILS"){d.hidden=false;d.open=true;d.scrollIntoView()}}
onhashchange=open;open()`

// PagePolicy returns the content security policy of the page, which lets only the page's own script run.
func PagePolicy() string {
	sum := sha256.Sum256([]byte(pageScript))
	return "default-src 'none'; base-uri 'none'; form-action 'none'; require-trusted-types-for 'script'; trusted-types 'none'; " +
		"style-src 'unsafe-inline'; script-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// sections of the page, each with what the paths of its calls begin with; the last one that fits counts.
var sections = [...]struct{ title, prefix string }{
	{"Node", "/"}, {"Spaces", "/v1/space"}, {"Sessions", SessionPath}, {"Messages and context", SessionPath + "/messages"},
	{"Messages and context", SessionPath + "/context"}, {"Shared texts", SessionPath + "/texts"}, {"Tool calls", SessionPath + "/tools"},
	{"Files", SessionPath + "/files"}, {"Files", SessionPath + "/uploads"}, {"Live", SessionPath + "/events"}, {"Live", SessionPath + "/changes"},
	{"Live", SessionPath + "/signals"}, {"Live", SpacePath + "/events"}, {"Live", SpacePath + "/changes"}, {"Live", "/v1/stream"},
	{"Cluster", "/v1/cluster"}, {"Tokens", "/v1/tokens"}, {"Tokens", IdentityPath}, {"OpenAI endpoint", OpenAIPrefix},
}

func sectionOf(rt *Route) (title string) {
	for _, s := range sections {
		if strings.HasPrefix(rt.Path, s.prefix) {
			title = s.title
		}
	}
	return title
}

// BySection returns the calls of each section, and the sections in the order of the page.
func BySection(routes []Route) (titles []string, calls map[string][]*Route) {
	calls = map[string][]*Route{}
	for i := range routes {
		title := sectionOf(&routes[i])
		if calls[title] == nil {
			titles = append(titles, title)
		}
		calls[title] = append(calls[title], &routes[i])
	}
	return titles, calls
}

// page shows the document as one page that loads nothing from elsewhere.
func page(doc *huma.OpenAPI, routes []Route) []byte {
	titles, calls := BySection(routes)
	schemas := doc.Components.Schemas.Map()
	content := h.Main(
		h.H1(g.Text("causeway API")),
		h.P(g.Text("The same on every node. For programs: "), h.A(h.Href("/openapi.json"), g.Text("/openapi.json")),
			g.Text(". In the examples N is the address of a node.")),
		h.Label(g.Text("Search "), h.Input(h.Type("search"), h.ID("q"), h.Placeholder("messages, version, 409 …"))),
		h.Nav(g.Map(slices.Concat(titles, []string{"Problems", "Schemas"}), pageLink)),
		g.Map(titles, func(title string) g.Node {
			return g.Group{pageHeading(title), g.Map(calls[title], func(rt *Route) g.Node { return pageCall(rt, doc.Paths[rt.Path]) })}
		}),
		pageHeading("Problems"), h.P(g.Text("docs/reference/errors.md in the manual says what to do about each code.")), pageProblems(),
		pageHeading("Schemas"),
		g.Map(slices.Sorted(maps.Keys(schemas)), func(name string) g.Node { return pageSchema(name, schemas[name]) }))
	var out bytes.Buffer
	err := h.Doctype(h.HTML(h.Lang("en"),
		h.Head(h.Meta(h.Charset("utf-8")), h.Meta(h.Name("viewport"), h.Content("width=device-width")),
			h.TitleEl(g.Text("causeway API")), h.StyleEl(g.Raw(pageStyle))),
		h.Body(content, h.Script(g.Raw(pageScript))))).Render(&out)
	if err != nil {
		panic("httpapi: want a page in memory, have " + err.Error())
	}
	return out.Bytes()
}

// anchorOf is the id of a section or a schema.
func anchorOf(title string) string { return strings.ReplaceAll(title, " ", "-") }

func pageLink(title string) g.Node { return h.A(h.Href("#"+anchorOf(title)), g.Text(title)) }

func pageHeading(title string) g.Node { return h.H2(h.ID(anchorOf(title)), g.Text(title)) }

func pageCall(rt *Route, item *huma.PathItem) g.Node {
	op := map[string]*huma.Operation{
		http.MethodGet: item.Get, http.MethodPost: item.Post, http.MethodPut: item.Put,
		http.MethodPatch: item.Patch, http.MethodDelete: item.Delete, http.MethodHead: item.Head,
	}[rt.Method]
	var body, answer g.Node
	if op.RequestBody != nil {
		body = h.P(g.Text("Body: bytes of a file"))
		if m := op.RequestBody.Content["application/json"]; m != nil {
			body = h.P(g.Text("Body: "), schemaLinks(m.Schema))
		}
	}
	if m := op.Responses[strconv.Itoa(rt.Status)].Content["application/json"]; m != nil {
		answer = schemaLinks(m.Schema)
	}
	return h.Details(h.ID(rt.Name),
		h.Summary(h.B(g.Text(rt.Method)), h.Code(g.Text(rt.Path)), h.Span(g.Text(rt.Summary))),
		h.Pre(g.Text(commandOf(rt))),
		h.Table(g.Map(op.Parameters, func(p *huma.Param) g.Node {
			return h.Tr(h.Td(h.Code(g.Text(p.Name))), h.Td(g.Text(p.In)), h.Td(g.Text(p.Description)))
		})),
		body, h.P(g.Textf("Answer %d: ", rt.Status), answer))
}

// schemaLinks links the schemas that a schema names.
func schemaLinks(s *huma.Schema) g.Node {
	if name, ok := strings.CutPrefix(s.Ref, "#/components/schemas/"); ok {
		return g.Group{pageLink(name), g.Text(" ")}
	}
	if len(s.OneOf) == 0 {
		return g.Text("any JSON object")
	}
	return g.Map(s.OneOf, schemaLinks)
}

func pageProblems() g.Node {
	rows := g.Group{h.Tr(h.Th(g.Text("status")), h.Th(g.Text("code")), h.Th(g.Text("meaning")))}
	for _, k := range problem.Kinds {
		rows = append(rows, h.Tr(h.Td(g.Textf("%d", k.Status)), h.Td(h.Code(g.Text(k.Code))), h.Td(g.Text(k.Title))))
	}
	return h.Table(h.ID("codes"), rows)
}

func pageSchema(name string, s *huma.Schema) g.Node {
	text, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		panic("httpapi: want a schema that encodes, have " + err.Error())
	}
	return h.Details(h.ID(anchorOf(name)), h.Summary(g.Text(name)), h.Pre(g.Text(string(text))))
}
