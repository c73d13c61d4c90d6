package httpapi

import (
	"reflect"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
)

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
	routes := append((&api{}).routes(), openaiCalls()...)
	titles, calls := route.BySection(routes)
	for _, title := range titles {
		for _, rt := range calls[title] {
			path, body := route.ExampleOf(rt)
			list = append(list, Call{rt.Method, rt.Path, rt.Summary, rt.Query, rt.Status, membersOf(rt.Body), membersOf(rt.Answer), path, body})
		}
	}
	return list
}
