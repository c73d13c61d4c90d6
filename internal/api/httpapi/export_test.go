package httpapi

import (
	"reflect"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Kind is a row of the table of codes.
type Kind struct {
	Status      int
	Code, Title string
}

// Kinds gives the table of codes.
func Kinds() []Kind {
	out := make([]Kind, len(kinds))
	for i, k := range kinds {
		out[i] = Kind{k.status, k.code, k.title}
	}
	return out
}

// Of the JSON walker, for the fuzz target that compares it with encoding/json.
var (
	CheckJSON  = checkJSON
	ReadAppend = readAppend
)

// ReadTextEdits reads the body of an edit.
func ReadTextEdits(b []byte) (session.EditText, error) {
	return readTextEdits(b, "notes", func(v session.Version) (vclock.Vector, error) { return v.Beyond, nil })
}

// ReadStreamMessage reads what a client sends over a WebSocket; it gives the
// type and the body.
func ReadStreamMessage(b []byte) (kind string, body []byte, err error) {
	m, err := readStreamMessage(b)
	return m.kind, m.body, err
}

// WriteProblem answers with an error.
var WriteProblem = writeProblem

// MeantParam gives the known parameter of which name is a misspelling.
var MeantParam = meantParam

// Call is what the documentation says of a call.
type Call struct {
	Method, Path, Summary string
	Query                 []string
	Status                int
	Members, Answer       string // of the body and of the answer; empty: none, or bytes
	Example, Body         string // an address and a body
}

// membersOf lists the members of a JSON object, those that may be absent with ?.
func membersOf(v any) string {
	t := reflect.TypeOf(v)
	switch {
	case v == nil:
		return ""
	case t.Kind() != reflect.Struct:
		return "any object"
	}
	var names []string
	for _, f := range reflect.VisibleFields(t) {
		tag, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if tag == "-" || f.Anonymous || !f.IsExported() {
			continue
		}
		if tag == "" {
			tag = f.Name
		}
		if options != "" || f.Type.Kind() == reflect.Pointer {
			tag += "?"
		}
		names = append(names, tag)
	}
	return strings.Join(names, ", ")
}

// Calls gives the calls in the order of the page for people.
func Calls() (list []Call) {
	routes := (&api{}).routes()
	titles, calls := bySection(routes)
	for _, title := range titles {
		for _, rt := range calls[title] {
			path, body := exampleOf(rt)
			list = append(list, Call{rt.method, rt.path, rt.summary, rt.query, rt.status, membersOf(rt.body), membersOf(rt.answer), path, body})
		}
	}
	return list
}
