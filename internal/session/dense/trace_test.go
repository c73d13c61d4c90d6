package dense

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/spec"
)

// describeOp returns an op as one line of a trace.
func describeOp(op *session.Op) string {
	return fmt.Sprintf("%v at %d saw %v key %q: %s %s",
		op.Dot, op.Stamp.Wall%100_000, session.DotsOf(op.Deps), op.Key,
		reflect.TypeOf(op.Body).Name(), describeValue(reflect.ValueOf(op.Body)))
}

// describeValue is like the verb %+v, but leaves out empty fields, and prints bytes as text.
func describeValue(v reflect.Value) string {
	var parts []string
	switch value := v.Interface().(type) {
	case []byte:
		return string(value)
	case fmt.Stringer:
		return value.String()
	}
	switch v.Kind() {
	case reflect.Struct:
		for f, member := range v.Fields() {
			if f.IsExported() && !member.IsZero() {
				parts = append(parts, f.Name+":"+describeValue(member))
			}
		}
		return "{" + strings.Join(parts, " ") + "}"
	case reflect.Slice:
		for _, element := range v.Seq2() {
			parts = append(parts, describeValue(element))
		}
		return "[" + strings.Join(parts, " ") + "]"
	}
	return fmt.Sprint(v)
}

// describeSession returns the contents of the listed messages, and the rest that most histories are about.
func describeSession(s spec.Session) string {
	if s.Status != spec.Visible {
		return string(s.Status)
	}
	var contents []string
	for _, m := range listedMessages(s) {
		contents = append(contents, m.Content)
	}
	return fmt.Sprint(contents, " ", s.Context, " ", s.Texts)
}

// longNames matches the parts of origins and of generated ids that tell a reader nothing.
var longNames = regexp.MustCompile(`~aaaaaaaa|(k~[a-z2-7]{3})[a-z2-7]{23}`)

func shortenNames(text string) string { return longNames.ReplaceAllString(text, "$1") }
