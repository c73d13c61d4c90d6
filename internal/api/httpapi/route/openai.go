package route

import (
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
)

// OpenAIPrefix begins the paths of the OpenAI endpoint, whose parameters, answers and errors have OpenAI's form.
const OpenAIPrefix = SpacePath + "/openai/"

// The request headers that only the OpenAI endpoint reads.
const (
	HeaderSession = "Causeway-Session"
	HeaderUser    = "Causeway-User"
	HeaderHistory = "Causeway-History"
	HeaderTask    = "Causeway-Task"
	HeaderRetries = "X-Stainless-Retry-Count"
)

// openaiParams describes the query parameters and request headers of the OpenAI endpoint.
var openaiParams = map[string]struct{ in, kind, doc string }{
	"after":          {"query", "string", "last_id of the page before"},
	"limit":          {"query", "integer", "items in the page: 20 if absent, at most 100"},
	"order":          {"query", "string", "desc (default) or asc"},
	"include":        {"query", "string", "changes nothing: an item shows all that it has"},
	"stream":         {"query", "boolean", "answer with Server-Sent Events"},
	"starting_after": {"query", "integer", "with stream: the sequence_number of the last event that the client has"},

	parse.HeaderKey:   {"header", "string", "the same request under the same key is stored once"},
	parse.HeaderActor: {"header", "string", "who asks; at most 256 bytes"},
	HeaderSession:     {"header", "string", "store the turn in this session, which is opened if needed; a resent history adds only its new turn"},
	HeaderUser:        {"header", "string", "the person who asks, for erasures by the label user; escaped as in a URL path"},
	HeaderHistory:     {"header", "string", "stored: the model gets the stored conversation in place of the request's history"},
	HeaderTask:        {"header", "string", "any value marks a side request, such as one for a title, which is not stored"},
	HeaderRetries:     {"header", "integer", "OpenAI's SDKs send it. Above 0, a request that repeats the last turn of its conversation gets that turn"},
}

// The types below only describe the body of an error.
type (
	openAIFailure struct {
		Error openAIError `json:"error"`
	}
	openAIError struct {
		Type    string  `json:"type"`
		Code    string  `json:"code" doc:"of a problem, of the endpoint, or of the model server"`
		Param   *string `json:"param" doc:"the field that was refused"`
		Docs    string  `json:"docs,omitempty" doc:"the place in the manual that explains the code"`
		Message string  `json:"message"`
	}
)

// openaiOperation describes what the node adds to a call of OpenAI's API, and points to OpenAI's reference for the rest.
func openaiOperation(registry huma.Registry, rt *Route) *huma.Operation {
	text := &huma.Schema{Type: "string"}
	asJSON := func(s *huma.Schema) map[string]*huma.MediaType {
		return map[string]*huma.MediaType{"application/json": {Schema: s}}
	}
	good := &huma.Response{Description: "as in OpenAI's API", Content: asJSON(&huma.Schema{Type: "object"}),
		Headers: map[string]*huma.Param{parse.HeaderIgnored: {Description: "the hints of the request that were dropped", Schema: text}}}
	failure := &huma.Response{Description: "an error in OpenAI's form", Content: asJSON(registry.Schema(reflect.TypeFor[openAIFailure](), true, "")),
		Headers: map[string]*huma.Param{"Retry-After": {Description: "seconds after which this node may take the request", Schema: text}}}
	op := &huma.Operation{
		OperationID: rt.Name, Method: rt.Method, Path: rt.Path, Summary: rt.Summary,
		ExternalDocs: &huma.ExternalDocs{Description: "OpenAI's reference", URL: "https://platform.openai.com/docs/api-reference"},
		Security:     []map[string][]string{{tokenScheme: {rt.Scope.String()}}},
		Responses:    map[string]*huma.Response{"200": good, "default": failure},
	}
	for part := range strings.SplitSeq(rt.Path, "/") {
		if strings.HasPrefix(part, "{") {
			op.Parameters = append(op.Parameters, &huma.Param{Name: strings.Trim(part, "{}"), In: "path", Required: true, Schema: text})
		}
	}
	for _, name := range slices.Concat(rt.Query, rt.Headers) {
		p, ok := openaiParams[name]
		if !ok {
			panic("httpapi: want a described parameter, have " + name)
		}
		op.Parameters = append(op.Parameters, &huma.Param{Name: name, In: p.in, Description: p.doc, Schema: &huma.Schema{Type: p.kind}})
	}
	body := &huma.Schema{}
	if rt.Body != nil {
		ref := registry.Schema(reflect.TypeOf(rt.Body), true, "")
		body = registry.SchemaFromRef(ref.Ref)
		body.AdditionalProperties = true
		body.Description = "The binding fields, which are honoured or refused by name. OpenAI's reference has their forms, and the other fields."
		op.RequestBody = &huma.RequestBody{Required: len(body.Required) > 0, Content: asJSON(ref)}
	}
	if body.Properties["model"] != nil {
		op.Security[0][tokenScheme] = append(op.Security[0][tokenScheme], "ask")
	}
	if body.Properties["stream"] != nil || slices.Contains(rt.Query, "stream") {
		good.Content["text/event-stream"] = &huma.MediaType{Schema: text}
	}
	return op
}
