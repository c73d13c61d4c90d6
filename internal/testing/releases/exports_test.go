package releases

import (
	"go/types"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// growing lists the packages that may export new names without an entry in testdata/exports.txt.
var growing = []string{"client", "client/js", "edge", "core"}

// The other public packages export no name, field or method that the latest release lacks, unless it is listed with a
// reason. That includes the members of an internal type that has a public alias. A new member of an answer needs no reason.
func TestNoNewExports(t *testing.T) {
	t.Parallel()
	dependOn(t, "./...")
	added := namesIn(string(usesOf(t, need.Repository(t))))
	for name := range namesIn(All[len(All)-1].program(t)) {
		delete(added, name)
	}
	for name := range answerMembers(t) {
		delete(added, name)
	}
	for _, line := range entries(t, "testdata/exports.txt") {
		name, reason, _ := strings.Cut(line, ": ")
		if reason == "" || !added[name] {
			t.Errorf("testdata/exports.txt: %q is not a new name with a reason", line)
		}
		delete(added, name)
	}
	for _, name := range slices.Sorted(maps.Keys(added)) {
		if folder, _, _ := strings.Cut(name, "."); !slices.Contains(growing, folder) {
			t.Errorf("%s is a new export: make it internal, or give the reason in testdata/exports.txt", name)
		}
	}
}

// answerMembers returns the JSON fields of the types that the Go client returns, as "session.Document.State".
func answerMembers(t *testing.T) map[string]bool {
	t.Helper()
	members := map[string]bool{}
	for _, o := range exportedBy(t, need.Repository(t), modulePrefix+"client") {
		named, ok := o.Type().(*types.Named)
		if !ok || named.Obj() != o {
			continue
		}
		for method := range named.Methods() {
			if !method.Exported() {
				continue
			}
			for result := range method.Signature().Results().Variables() {
				addMembers(members, result.Type())
			}
		}
	}
	return members
}

// addMembers adds the JSON fields of a type, and those of the types inside it.
func addMembers(members map[string]bool, typ types.Type) {
	switch typ := types.Unalias(typ).(type) {
	case interface{ Elem() types.Type }:
		addMembers(members, typ.Elem())
	case *types.Named:
		for arg := range typ.TypeArgs().Types() { // as in iter.Seq2[session.Change, error]
			addMembers(members, arg)
		}
		fields, ok := typ.Underlying().(*types.Struct)
		if !ok || !strings.HasPrefix(typ.Obj().Pkg().Path(), modulePrefix) {
			return
		}
		folder := strings.TrimPrefix(typ.Obj().Pkg().Path(), modulePrefix)
		if isInternal(typ.Obj().Pkg().Path()) {
			folder = "session" // has the alias; see TestClientTypesDocumented
		}
		for i := range fields.NumFields() {
			field := fields.Field(i)
			if field.Embedded() {
				addMembers(members, field.Type())
			}
			name := folder + "." + typ.Obj().Name() + "." + field.Name()
			tag := reflect.StructTag(fields.Tag(i)).Get("json")
			if field.Exported() && tag != "" && tag != "-" && !members[name] {
				members[name] = true
				addMembers(members, field.Type())
			}
		}
	}
}

func TestOnlyMembersOfAnswersNeedNoReason(t *testing.T) {
	t.Parallel()
	dependOn(t, "./client")
	members := answerMembers(t)
	for name, want := range map[string]bool{
		"session.Document.ClosingCount": true,
		"session.Variant.Reason":        true, // inside a document
		"session.Message.Role":          true,
		"session.Change.Early":          true,
		"session.Tool.Status":           true,  // embedded in client.Tool
		"session.Document":              false, // a type
		"session.Message.FilesIn":       false, // a method
		"session.Message.Prompt":        false, // not in the JSON
		"session.Draft.Role":            false, // of a request
		"protocol.Attach.Part":          false, // of a message between nodes
	} {
		if members[name] != want {
			t.Errorf("answerMembers()[%q] = %t, want %t", name, members[name], want)
		}
	}
}

// Lines of a program of [usesOf].
var (
	nameLine   = regexp.MustCompile(`^(?:var|const) _ .*= (?:func\(v )?(\w+_\d+)\.(\w+)`)
	memberLine = regexp.MustCompile(`[:=] v\.(\w+)`)
)

// namesIn returns the names that a program of [usesOf] uses, as "session.Message" and "session.Message.Role".
func namesIn(program string) map[string]bool {
	names, folders, last := map[string]bool{}, foldersOf(program), ""
	for line := range strings.Lines(program) {
		if m := memberLine.FindStringSubmatch(line); m != nil {
			names[last+"."+m[1]] = true
		} else if m := nameLine.FindStringSubmatch(line); m != nil {
			last = folders[m[1]] + "." + m[2]
			names[last] = true
		}
	}
	return names
}

func TestNamesIn(t *testing.T) {
	t.Parallel()
	names := namesIn(All[len(All)-1].program(t))
	for _, name := range []string{
		"protocol/drive.SendTimeout", "session.ErrInvalid", "session.Apply", "session.MapMessages",
		"session.Message", "session.Message.Role", "session.Message.FilesIn", "session.Reader.Get",
	} {
		if !names[name] {
			t.Errorf("%s was not found", name)
		}
	}
}
