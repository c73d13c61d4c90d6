package route

import (
	"encoding/json"
	"net/http"
	"reflect"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/run/process"
)

// Description is the OpenAPI document and the page made from it.
type Description struct{ JSON, HTML []byte }

// queryParams describes every query parameter there is.
var queryParams = map[string]struct{ kind, doc string }{
	"durability": {"string", "local: a core node is ready as soon as it takes writes at level local, also without a quorum"},
	"partial":    {"boolean", "also copy a core node that is incomplete"},
	"backup_at":  {"string", "the time in the summary of the backup, as in RFC 3339; required"},

	"unconfirmed": {"boolean", "do not record this backup as the last whole one; the caller confirms it once it is stored"},
	"streamed":    {"boolean", "the body may have any size, and is read as it comes; for a backup whose spaces do not fit into its head"},

	"compaction": {"string", "id of a compaction that is still running, to wait for it"},
	"dry_run":    {"boolean", "change nothing, and only report what is wrong or what the call would affect"},
	"state":      {"string", "initialized, active, paused or ended"},
	"label":      {"string", "key=value; a copy or an export then has only that person's turns of a shared session"},
	"label_hash": {"string", "in place of label: its hash, as GET /v1/erasures/labels gives it"},
	"permitted":  {"boolean", "if the token may not erase in all spaces, cover this node's spaces in which it may"},
	"sort":       {"string", "activity (default), the newest first, or name"},
	"base":       {"string", "version that was trained"},
	"examples":   {"integer", "how many examples the update rests on"},
	"limit":      {"integer", "items in the page: 100 if absent, at most 1000"},
	"after":      {"string", "next of the page before; for messages: a message id"},
	"before":     {"string", "message id: list what stands before it"},
	"tail":       {"boolean", "list the last messages instead of the first"},
	"view":       {"string", "linear, tree, or model: the last turns as a model is to be told them. An append takes only model"},
	"for":        {"string", "with view=model: openai, responses, anthropic, gemini or interactions: messages that this API takes as they are. For a file: openai or responses: its content part, as JSON"},
	"filename":   {"string", "with for: the name under which a model gets the file"},
	"files":      {"string", "with for: inline (default), or named: a file that a message names is not put into it"},
	"branch":     {"string", "with view=model: a message that is to be shown, whatever replaced it"},
	"repair":     {"boolean", "show one result of each call, made up where there is none; true with view=model"},
	"last":       {"integer", "with view=model: whole turns of at most so many messages, at least one turn. For the changes of a session, in place of since: begin so many changes before the end"},
	"tokens":     {"integer", "with view=model: likewise, of about so many tokens"},
	"step":       {"integer", "with tokens: the page may be so many tokens shorter, and keeps its beginning for many turns, as prompt caches need"},
	"system":     {"string", "with for=anthropic or interactions: top (default), or in_place: later system messages stay in the conversation"},
	"explain":    {"boolean", "say of each message why it stands behind the one before it"},
	"since":      {"string", "version token; absent: from the beginning"},
	"wait":       {"string", "wait so long for something to list, like 30s; at most 5m"},
	"missing":    {"string", "if the node lacks a large value: mark gives a placeholder and missing_files, fail gives 503 file_away"},
	"feed":       {"string", "name of the change feed that reads; it also gets the expired and replaced content that it has not delivered"},
	"all_spaces": {"boolean", "with feed: that feed covers all spaces, and has its positions in the space causeway~feeds"},
	"matching":   {"string", "with changed: only the spaces of this pattern, such as driver-*; it works at an edge too"},
	"version":    {"string", "at a core node: ask whether the sites have this version, such as that of a write; absent: all that the node has"},
	"site":       {"string", "at a core node: list, and wait for, only the edge of this name"},
	"user":       {"string", "the person's name, as in the label user; absent: the subject of a customer's token"},
	"changed":    {"string", "for a feed of all spaces: next of an earlier answer, to list the spaces that have changed since; any other text lists all"},
	"op":         {"string", "in place of since: the page begins with the change of this op, and may lack others"},
	"held":       {"boolean", "true: the page also gives the version of all that the node has"},
	"seen":       {"string", "the version that the client had read; the label of a waiting question is not removed if a user has written since"},
	"brief":      {"boolean", "true: a write is answered without a body, or with its view alone; in a page the version of each item is empty, in a run of digests that of the space, in the status that of each space"},
	"signals":    {"boolean", "false: changes only"},
	"at":         {"string", "core for any core node, or the name of one: its digest, asked for over the link"},
	"through":    {"string", "the last session of the run; absent: as many as fit"},
	"subject":    {"string", "whose tokens"},
	"session":    {"string", "the name of a session"},
	"device":     {"string", "the key of one device; without it, all devices of the name"},
	"unseen":     {"string", "only nodes that were not connected for so long, like 90d"},
	"past":       {"boolean", "at a core node: also how the edges were in the last hour"},
	"words":      {"string", "only sessions in which these words stand: all in one message, or in the name and the labels"},
	"from":       {"string", "only sessions that changed at this time or later, like 2030-01-31T12:00:00Z; in an export: only such messages"},
	"until":      {"string", "only sessions that did not change after this time; in an export: only messages up to this time"},
	"pending":    {"boolean", "only sessions of which something written here is not known to be at the core"},

	"condition":   {"string", "only edges in this condition: too_old, stalled, away, behind, lagging, degraded, unknown or well"},
	"release":     {"string", "only edges that run this version"},
	"model":       {"string", "only edges at which this model answers, as the counts name it"},
	"degraded":    {"string", "only edges in this degraded mode"},
	"attached_to": {"string", "only edges that are attached to this core node"},
	"region":      {"string", "only edges that are in this region, or were there last"},
	"search":      {"string", "only edges whose name or site contains this text, in any case"},
	"offset":      {"integer", "how many items come before the page"},

	"space":     {"string", "only this space; absent: all that the token may read"},
	"as":        {"string", "causeway (default): a conversation on each line; csv or rows: a row for each message, as CSV or JSON lines"},
	"origins":   {"boolean", "give each message its origin"},
	"away":      {"boolean", "add the nodes that do not sync at present, and may have more of the space"},
	"erased":    {"boolean", "with label: also the spaces in which an erasure of the label has taken sessions"},
	"conflicts": {"boolean", "only sessions that have conflicts"},
	"open":      {"boolean", "only the approvals without an outcome"},
	"preview":   {"boolean", "add the beginning of each session's last message of a user or an assistant; in the waiting list, of a user"},
	"readable":  {"boolean", "add what a view for people needs: said to a page of messages, closing_count to a session"},
	"each":      {"boolean", "name each session of the run with its digest"},
}

var writeHeaders = []struct{ name, doc string }{
	{parse.HeaderKey, "1 to 256 printable ASCII characters; the same request under the same key gives the first answer again"},
	{parse.HeaderAge, "milliseconds since the write was made and since its first attempt, and the session's version when it was made, " +
		"like 5000; tried=200; version=V, so that a late write does not undo a clearing or an erasure. Without this header the parameters age and tried of Content-Type count. " +
		"See docs/reference/http.md"},
	{parse.HeaderDurability, "local (default), core, or remote: also held by a second region"},
	{parse.HeaderActor, "who asks; at most 256 bytes"},
	{parse.HeaderAfter, "up to 256 versions that you saw at other nodes; new messages are listed after all that they cover"},
	{parse.HeaderIfMatch, "a version; 412 if the session moved on"},
}

const tokenScheme = "token"

// Describe builds the OpenAPI document. It panics on a schema that cannot be
// built, which is a bug in the table of routes.
//
// schemaNames overrides the names of Go types, and amend changes the finished schemas.
func Describe(routes []Route, schemaNames map[reflect.Type]string, amend func(huma.Registry)) Description {
	registry := huma.NewMapRegistry("#/components/schemas/", func(t reflect.Type, hint string) string {
		for t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if name, ok := schemaNames[t]; ok {
			return name
		}
		return huma.DefaultSchemaNamer(t, hint)
	})
	doc := &huma.OpenAPI{
		OpenAPI: "3.1.0",
		Info: &huma.Info{
			Title: "causeway", Version: process.Version(),
			Description: "Sessions of conversations, kept at the edge and synced with a core cluster. The same on every node.",
		},
		Components: &huma.Components{Schemas: registry, SecuritySchemes: map[string]*huma.SecurityScheme{
			tokenScheme: {Type: "http", Scheme: "bearer", BearerFormat: "JWT",
				Description: "needed where the cluster was founded, and the node listens beyond loopback or asks for it"},
		}},
	}
	failure := &huma.Response{
		Description: "a problem (RFC 9457); a node that is stopping answers 503 unavailable",
		Headers: map[string]*huma.Param{"Retry-After": {
			Description: "with 429 and 503: seconds after which this node may take the request; after 503 another node may be asked at once",
			Schema:      &huma.Schema{Type: "string"},
		}},
		Content: map[string]*huma.MediaType{
			"application/problem+json": {Schema: registry.Schema(reflect.TypeFor[problem.Problem](), true, "")},
		},
	}
	for _, rt := range routes {
		doc.AddOperation(operation(registry, &rt, failure))
	}
	for _, name := range []string{"Message", "MessageAnswer", "NewMessage"} { // see session.Draft.More
		if s := registry.Map()[name]; s != nil {
			s.AdditionalProperties = true
		}
	}
	amend(registry)
	text, err := json.Marshal(doc)
	if err != nil {
		panic("httpapi: want an OpenAPI document that encodes, have " + err.Error())
	}
	return Description{JSON: text, HTML: page(doc, routes)}
}

func operation(registry huma.Registry, rt *Route, failure *huma.Response) *huma.Operation {
	if strings.HasPrefix(rt.Path, OpenAIPrefix) {
		return openaiOperation(registry, rt)
	}
	op := &huma.Operation{
		OperationID: rt.Name, Method: rt.Method, Path: rt.Path, Summary: rt.Summary,
		Responses: map[string]*huma.Response{},
	}
	if rt.Scope != access.ToAll {
		op.Security = []map[string][]string{{tokenScheme: {rt.Scope.String()}}}
	}
	for part := range strings.SplitSeq(rt.Path, "/") {
		if name, ok := strings.CutPrefix(part, "{"); ok {
			name = strings.TrimSuffix(name, "}")
			schema := &huma.Schema{Type: "string"}
			if name != "session" && name != "call" && name != "erasure" {
				schema.Pattern = "^[A-Za-z0-9][A-Za-z0-9._~:-]{0,127}$"
			}
			op.Parameters = append(op.Parameters, &huma.Param{Name: name, In: "path", Required: true, Schema: schema})
		}
	}
	for _, name := range rt.Query {
		p, ok := queryParams[name]
		if !ok {
			panic("httpapi: want a described query parameter, have " + name)
		}
		op.Parameters = append(op.Parameters, &huma.Param{
			Name: name, In: "query", Description: p.doc, Schema: &huma.Schema{Type: p.kind},
		})
	}
	if rt.Write {
		for _, h := range writeHeaders {
			op.Parameters = append(op.Parameters, &huma.Param{
				Name: h.name, In: "header", Description: h.doc, Schema: &huma.Schema{Type: "string"},
			})
		}
	}
	if rt.File {
		op.RequestBody = &huma.RequestBody{Required: true, Content: map[string]*huma.MediaType{
			"application/octet-stream": {Schema: &huma.Schema{Type: "string", Format: "binary"}}}}
	}
	if rt.Body != nil {
		op.RequestBody = requestBody(registry, rt)
	}
	describeAnswers(registry, rt, op, failure)
	return op
}

func requestBody(registry huma.Registry, rt *Route) *huma.RequestBody {
	schema := registry.Schema(reflect.TypeOf(rt.Body), true, rt.Name)
	if rt.BatchBody != nil {
		schema = &huma.Schema{OneOf: []*huma.Schema{schema, registry.Schema(reflect.TypeOf(rt.BatchBody), true, "")}}
	}
	content := map[string]*huma.MediaType{"application/json": {Schema: schema}}
	if rt.Name == "patch-context" {
		content["application/merge-patch+json"] = &huma.MediaType{Schema: schema}
	}
	return &huma.RequestBody{Required: rt.Name != "open-session", Content: content}
}

func describeAnswers(registry huma.Registry, rt *Route, op *huma.Operation, failure *huma.Response) {
	good := &huma.Response{Description: http.StatusText(rt.Status)}
	if rt.Answer != nil {
		schema := registry.Schema(reflect.TypeOf(rt.Answer), true, rt.Name)
		if rt.BatchAnswer != nil {
			schema = &huma.Schema{OneOf: []*huma.Schema{schema, registry.Schema(reflect.TypeOf(rt.BatchAnswer), true, "")}}
		}
		good.Content = map[string]*huma.MediaType{"application/json": {Schema: schema}}
	}
	op.Responses[strconv.Itoa(rt.Status)] = good
	if rt.Write {
		text := &huma.Schema{Type: "string"}
		good.Headers = map[string]*huma.Param{
			parse.HeaderVersion:  {Description: "the session's version after the write", Schema: text},
			parse.HeaderAfter:    {Description: "to send with your writes at other nodes", Schema: text},
			parse.HeaderSeen:     {Description: "the core is away: when the copy of the space here was current last", Schema: text},
			parse.HeaderReplayed: {Description: "true: the first answer to this key again", Schema: text},
		}
		degraded := *good
		degraded.Description = "stored at this node; core was asked for and could not be had in time"
		op.Responses["202"] = &degraded
	}
	if rt.Name == "prefetch-session" {
		there := *good
		there.Description = "it is here already"
		op.Responses["200"] = &there
	}
	if !rt.Plain || rt.Name == "ready" {
		op.Responses["default"] = failure
	}
}
