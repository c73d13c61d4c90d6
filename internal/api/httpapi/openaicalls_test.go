package httpapi

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/openaiapi"
)

// TestOpenAIRoutesAreDescribed: the description has each route of the endpoint, with the parameters that the route takes.
func TestOpenAIRoutesAreDescribed(t *testing.T) {
	t.Parallel()
	details := openaiDetails()
	for _, rt := range (&openaiapi.Endpoint{}).Routes() {
		d, takes := details[rt.Name], fmt.Sprint(reflect.ValueOf(rt).FieldByName("query"))
		if d.Summary == "" || fmt.Sprint(d.Query) != takes {
			t.Errorf("%s has the summary %q and the parameters %v, want a summary and %s", rt.Name, d.Summary, d.Query, takes)
		}
		delete(details, rt.Name)
	}
	for name := range details {
		t.Errorf("%s is described, but not served", name)
	}
}

// TestBindingFieldsAreDescribed compares the described body of a response with the table by which the endpoint reads it.
func TestBindingFieldsAreDescribed(t *testing.T) {
	t.Parallel()
	want := capturedIn(t, "../openaiapi/request.go", `"(\w+)":\s+\{binding,`)
	got := strings.Split(strings.ReplaceAll(membersOf(openAIResponseRequest{}), "?", ""), ", ")
	slices.Sort(want)
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("described are %v, want %v", got, want)
	}
}
