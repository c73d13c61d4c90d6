package httpapi

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"html"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

const pageHead = `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>causeway API</title><style>
body{font:16px/1.5 system-ui,sans-serif;max-width:60rem;margin:auto;padding:1rem;color:#222;overflow-wrap:anywhere}
code,pre{font:14px/1.4 ui-monospace,monospace}pre{background:#f4f4f4;padding:.7rem;white-space:pre-wrap;margin:.5rem 0}
h2{font-size:1.2rem;margin-top:2rem}summary{padding:.4rem 0;cursor:pointer}details{border-top:1px solid #8884}
summary b{display:inline-block;min-width:4.2rem}summary span{display:block;color:#666}
td,th{text-align:left;vertical-align:top;padding:.1rem .8rem .1rem 0;overflow-wrap:break-word}td code{overflow-wrap:anywhere}
input{font:inherit;width:100%;box-sizing:border-box;padding:.5rem}
nav{columns:9rem;margin:1rem 0}nav a{display:block}.found nav,.found h2{display:none}
@media(prefers-color-scheme:dark){body{background:#181818;color:#ddd}pre{background:#252525}a{color:#8bf}summary span{color:#aaa}}
</style></head><body><main><h1>causeway API</h1>
<p>The same on every node. For programs: <a href="/openapi.json">/openapi.json</a>. In the examples N is the address of a node.</p>
<label>Search <input type="search" id="q" placeholder="messages, version, 409 …"></label>
`

// pageScript shows what the words of the search are in, and opens what a link leads to.
const pageScript = `const all=document.querySelectorAll("details,#codes tr"),q=document.getElementById("q")
q.oninput=()=>{const w=q.value.toLowerCase().split(/\s+/)
document.body.className=q.value&&"found"
for(const d of all){const t=d.textContent.toLowerCase();d.hidden=!w.every(x=>t.includes(x))}}
const open=()=>{const d=document.getElementById(location.hash.slice(1))
if(d&&d.tagName=="DETAILS"){d.hidden=false;d.open=true;d.scrollIntoView()}}
onhashchange=open;open()`

// hashOf is what a content security policy says of a script that may run.
func hashOf(script string) string {
	sum := sha256.Sum256([]byte(script))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// sections of the page, each with what the paths of its calls begin with; the last one that fits counts.
var sections = [...]struct{ title, prefix string }{
	{"Node", "/"}, {"Spaces", "/v1/space"}, {"Sessions", sessionPath}, {"Messages and context", sessionPath + "/messages"},
	{"Messages and context", sessionPath + "/context"}, {"Shared texts", sessionPath + "/texts"}, {"Tool calls", sessionPath + "/tools"},
	{"Files", sessionPath + "/files"}, {"Files", sessionPath + "/uploads"}, {"Live", sessionPath + "/events"}, {"Live", sessionPath + "/changes"},
	{"Live", sessionPath + "/signals"}, {"Live", spacePath + "/events"}, {"Live", spacePath + "/changes"}, {"Live", "/v1/stream"},
	{"Cluster", "/v1/cluster"}, {"Tokens", "/v1/tokens"}, {"Tokens", identityPath},
}

func sectionOf(rt *route) (title string) {
	for _, s := range sections {
		if strings.HasPrefix(rt.path, s.prefix) {
			title = s.title
		}
	}
	return title
}

// bySection gives the calls of each section, and the sections in the order of the page.
func bySection(routes []route) (titles []string, calls map[string][]*route) {
	calls = map[string][]*route{}
	for i := range routes {
		title := sectionOf(&routes[i])
		if calls[title] == nil {
			titles = append(titles, title)
		}
		calls[title] = append(calls[title], &routes[i])
	}
	return titles, calls
}

// paper is a page in the making.
type paper struct{ strings.Builder }

// put writes HTML, text what people wrote. Not inlined they cost the binary 10 KB less.
//
//go:noinline
func (p *paper) put(parts ...string) {
	for _, part := range parts {
		p.WriteString(part)
	}
}

//go:noinline
func (p *paper) text(s string) { p.put(html.EscapeString(s)) }

// heading begins a section, to which the contents lead.
func (p *paper) heading(title string) {
	p.put(`<h2 id="`, strings.ReplaceAll(title, " ", "-"), `">`, title, "</h2>\n")
}

// page shows the document as one page that loads nothing from elsewhere.
func page(doc *huma.OpenAPI, routes []route) []byte {
	var p paper
	p.put(pageHead, "<nav>")
	titles, calls := bySection(routes)
	for _, title := range append(slices.Clone(titles), "Problems", "Schemas") {
		p.put(`<a href="#`, strings.ReplaceAll(title, " ", "-"), `">`, title, "</a>")
	}
	p.put("</nav>\n")
	for _, title := range titles {
		p.heading(title)
		for _, rt := range calls[title] {
			item := doc.Paths[rt.path]
			p.operation(rt, map[string]*huma.Operation{
				http.MethodGet: item.Get, http.MethodPost: item.Post, http.MethodPut: item.Put,
				http.MethodPatch: item.Patch, http.MethodDelete: item.Delete, http.MethodHead: item.Head,
			}[rt.method])
		}
	}
	p.heading("Problems")
	p.put(`<table id="codes"><tr><th>status<th>code<th>meaning</tr>`, "\n")
	for _, k := range kinds {
		p.put("<tr><td>", strconv.Itoa(k.status), "<td><code>", k.code, "</code><td>")
		p.text(k.title)
		p.put("</tr>\n")
	}
	p.put("</table>")
	p.heading("Schemas")
	schemas := doc.Components.Schemas.Map()
	for _, name := range slices.Sorted(maps.Keys(schemas)) {
		text, err := json.MarshalIndent(schemas[name], "", "  ")
		if err != nil {
			panic("httpapi: want a schema that encodes, have " + err.Error())
		}
		p.put(`<details id="`, name, `"><summary>`, name, "</summary>\n<pre>")
		p.text(string(text))
		p.put("</pre></details>\n")
	}
	p.put("</main><script>", pageScript, "</script></body></html>\n")
	return []byte(p.String())
}

func (p *paper) operation(rt *route, op *huma.Operation) {
	p.put(`<details id="`, rt.name, `"><summary><b>`, rt.method, "</b><code>", rt.path, "</code><span>")
	p.text(rt.summary)
	p.put("</span></summary>\n<pre>")
	p.text(commandOf(rt))
	p.put("</pre>\n<table>")
	for _, param := range op.Parameters {
		p.put("<tr><td><code>", param.Name, "</code><td>", param.In, "<td>")
		p.text(param.Description)
		p.put("</tr>\n")
	}
	p.put("</table>\n")
	if op.RequestBody != nil {
		p.put("<p>Body: ")
		if m := op.RequestBody.Content["application/json"]; m != nil {
			p.refs(m.Schema)
		} else {
			p.put("bytes of a file")
		}
		p.put("</p>\n")
	}
	p.put("<p>Answer ", strconv.Itoa(rt.status), ": ")
	if m := op.Responses[strconv.Itoa(rt.status)].Content["application/json"]; m != nil {
		p.refs(m.Schema)
	}
	p.put("</p></details>\n")
}

// refs links the schemas that a schema names.
func (p *paper) refs(s *huma.Schema) {
	if name, ok := strings.CutPrefix(s.Ref, "#/components/schemas/"); ok {
		p.put(`<a href="#`, name, `">`, name, "</a> ")
		return
	}
	for _, one := range s.OneOf {
		p.refs(one)
	}
	if len(s.OneOf) == 0 {
		p.put("any JSON object")
	}
}
