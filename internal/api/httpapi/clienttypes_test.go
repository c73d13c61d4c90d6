package httpapi_test

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// clientType is a type of a client library that describes one schema of the OpenAPI document.
type clientType struct {
	schema, name string
	except       []string // members that are not compared
}

// clientTypes lists the types of answers in each file of the Python and TypeScript clients.
var clientTypes = map[string][]clientType{
	"client/python/src/causeway_sync/_types.py": {
		{"Session", "Document", nil},
		{"Message", "Message", nil},
		{"Change", "Change", []string{"at"}}, // released as required, though a change of a space may lack it
		{"Text", "Text", []string{"name"}},   // the client adds it
		{"Tool", "Tool", []string{"again"}},  // the client adds it
		{"LabelErased", "LabelErased", nil},
		{"ErasedEverywhere", "ErasedEverywhere", nil},
		{"MessagesPage", "ModelPage", []string{"said", "version"}}, // of other views
	},
	"client/python/src/causeway_sync/_search.py": {
		{"SearchAnswer", "SearchPage", nil},
		{"Hit", "SearchHit", nil},
		{"Neighbour", "SearchNeighbour", nil},
	},
	"client/python/src/causeway_sync/_waiting.py": {
		{"WaitingPage", "WaitingPage", []string{"previews"}}, // the client does not ask for them
		{"Waiter", "WaitingSession", nil},
	},
	"client/js/causeway.d.ts": {
		{"Session", "SessionDocument", nil},
		{"Conflict", "Conflict", nil},
		{"Variant", "Variant", nil},
		{"Message", "Message", nil},
		{"Change", "Change", []string{"at"}}, // released as required, though a change of a space may lack it
		{"Text", "Text", []string{"name"}},   // the client adds it
		// Programs pass a Tool to the client, and a released Tool may have these members with any type.
		{"Tool", "Tool", []string{"message", "others"}},
		{"OpenToolCall", "OpenCall", nil},
		{"SearchAnswer", "SearchPage", nil},
		{"Hit", "SearchHit", nil},
		{"Neighbour", "SearchNeighbour", nil},
		{"Waiter", "WaitingSession", nil},
	},
}

// answerSchema is the part of an OpenAPI schema that is compared with a client's type.
type answerSchema struct {
	Required   []string
	Properties map[string]struct{ Type any }
}

// clientMember is a member as a client declares it.
type clientMember struct {
	typ      string
	optional bool
}

// The Python and TypeScript types have the members of the OpenAPI schemas, and no others.
func TestClientTypesMatchOpenAPI(t *testing.T) {
	t.Parallel()
	schemas := decode[struct {
		Components struct{ Schemas map[string]answerSchema }
	}](t, newFixture(t).must(t, "GET", "/openapi.json", "")).Components.Schemas
	for file, list := range clientTypes {
		source, err := os.ReadFile(filepath.Join(need.Repository(t), file))
		if err != nil {
			t.Fatal(err)
		}
		membersOf := typeScriptMembers
		if strings.HasSuffix(file, ".py") {
			membersOf = pythonMembers
		}
		for _, typ := range list {
			members := membersOf(string(source), typ.name)
			if len(members) == 0 {
				t.Errorf("%s has no type %s", file, typ.name)
				continue
			}
			for _, fault := range mismatches(schemas[typ.schema], members, typ.except) {
				t.Errorf("%s: %s %s (OpenAPI schema %s)", file, typ.name, fault, typ.schema)
			}
		}
	}
}

func TestMismatchesOfClientTypes(t *testing.T) {
	t.Parallel()
	schema := answerSchema{Required: []string{"id"}, Properties: map[string]struct{ Type any }{
		"id": {"string"}, "count": {"integer"}, "name": {"string"}, "new": {"boolean"}, "spared": {"string"},
	}}
	const python = "class A(TypedDict):\n    id: str\n    count: NotRequired[str]  # a note\n    name: str\n" +
		"    old: bool\n\n\nclass B(TypedDict):\n    new: NotRequired[bool]\n"
	const typeScript = "export interface Base { id: string; count?: string }\n" +
		"export interface A extends Base {\n  /** new: a note; */\n  name: string;\n  old: { new?: boolean };\n}\n"
	want := []string{
		"declares count as a string, want integer",
		"requires name, which a node may leave out",
		"lacks the member new",
		"has the member old, which no node sends",
	}
	for _, members := range []map[string]clientMember{pythonMembers(python, "A"), typeScriptMembers(typeScript, "A")} {
		if got := mismatches(schema, members, []string{"spared"}); !slices.Equal(got, want) {
			t.Errorf("mismatches of %v = %q, want %q", members, got, want)
		}
	}
}

// plainTypes has the JSON types that each plain type of Python or TypeScript stands for. Other types are not compared.
var plainTypes = map[string][]string{
	"str": {"string"}, "int": {"integer"}, "float": {"number"}, "bool": {"boolean"},
	"string": {"string"}, "number": {"number", "integer"}, "boolean": {"boolean"},
}

// mismatches describes each difference between a schema and the members of a client's type.
func mismatches(schema answerSchema, members map[string]clientMember, except []string) (faults []string) {
	names := slices.Concat(slices.Collect(maps.Keys(schema.Properties)), slices.Collect(maps.Keys(members)))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		property, described := schema.Properties[name]
		member, declared := members[name]
		want, isPlain := property.Type.(string)
		have := plainTypes[member.typ]
		switch {
		case slices.Contains(except, name):
		case !declared:
			faults = append(faults, "lacks the member "+name)
		case !described:
			faults = append(faults, "has the member "+name+", which no node sends")
		case !member.optional && !slices.Contains(schema.Required, name):
			faults = append(faults, "requires "+name+", which a node may leave out")
		case isPlain && have != nil && !slices.Contains(have, want):
			faults = append(faults, "declares "+name+" as a "+have[0]+", want "+want)
		}
	}
	return faults
}

var pythonMember = regexp.MustCompile(`(?m)^    (\w+): (NotRequired\[)?(\w+)`)

// pythonMembers returns the members of a TypedDict.
func pythonMembers(source, name string) map[string]clientMember {
	_, body, _ := strings.Cut(source, "class "+name+"(TypedDict):\n")
	body, _, _ = strings.Cut(body, "\n\n\n")
	members := map[string]clientMember{}
	for _, m := range pythonMember.FindAllStringSubmatch(body, -1) {
		members[m[1]] = clientMember{typ: m[3], optional: m[2] != ""}
	}
	return members
}

var (
	typeScriptComment = regexp.MustCompile(`(?s)/\*.*?\*/`)
	typeScriptObject  = regexp.MustCompile(`\{[^{}]*\}`)
	typeScriptMember  = regexp.MustCompile(`(?:^|;)\s*(\w+)(\??): ([^;]*[^;\s])`)
)

// typeScriptMembers returns the members of an interface, with those of the interface that it extends.
func typeScriptMembers(source, name string) map[string]clientMember {
	declaration := regexp.MustCompile(`(?m)^export interface ` + name +
		`(?:<.*>)?(?: extends (\w+))? \{( .*|\n(?s:.*?)\n)\}$`).FindStringSubmatch(source)
	members := map[string]clientMember{}
	if declaration == nil {
		return members
	}
	if base := declaration[1]; base != "" {
		members = typeScriptMembers(source, base)
	}
	body := typeScriptComment.ReplaceAllString(declaration[2], "")
	for typeScriptObject.MatchString(body) {
		body = typeScriptObject.ReplaceAllString(body, "object")
	}
	for _, m := range typeScriptMember.FindAllStringSubmatch(body, -1) {
		members[m[1]] = clientMember{typ: m[3], optional: m[2] != ""}
	}
	return members
}
