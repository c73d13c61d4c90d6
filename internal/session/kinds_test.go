package session_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/spec"
	"github.com/causeway-sync/causeway/vclock"
)

// kinds names the types that are a [session.Body], as the source has them.
func kinds(tb testing.TB) []string {
	tb.Helper()
	names, err := filepath.Glob("*.go")
	if err != nil {
		tb.Fatal(err)
	}
	var list []string
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			tb.Fatal(err)
		}
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv != nil && f.Name.Name == "renamed" {
				list = append(list, f.Recv.List[0].Type.(*ast.Ident).Name)
			}
		}
	}
	if len(list) == 0 {
		tb.Fatal("no type has the method renamed")
	}
	return list
}

// The tests of the bytes, of renaming and of what is stored go over the samples.
func TestEveryKindHasASample(t *testing.T) {
	t.Parallel()
	sampled := map[string]bool{}
	for _, op := range sampleOps() {
		sampled[bodyName(op.Body)] = true
	}
	for _, kind := range kinds(t) {
		if !sampled[kind] {
			t.Errorf("sampleOps has no op of kind %s", kind)
		}
	}
	next := sampleOps()[0]
	next.Body = session.Unknown{Kind: session.LastKind + 1}
	if op, err := session.DecodeOp(next.AppendUnchecked(nil)); err != nil || bodyName(op.Body) != "Unknown" {
		t.Errorf("number %d is that of %T, %v: fieldLast is too low", session.LastKind+1, op.Body, err)
	}
}

func TestSpecificationKnowsEveryKind(t *testing.T) {
	t.Parallel()
	for _, op := range sampleOps() {
		if _, err := spec.Of([]session.Op{op}); err != nil {
			t.Error(err)
		}
	}
}

// nameless are the fields of bodies that name neither a message nor an op elsewhere.
var nameless = strings.Fields(`Open.Labels Open.Context.Path Put.ID Put.Role Put.Name Put.ToolCallID Set.Leaves.Path
	Adjust.Changes.Path TextEdit.Name TextEdit.Edits.Ins Claim.By Claim.Call Claim.Tool Relabel.Set Relabel.Remove LabelErasure.Key
	LabelErasure.Departed Erase.Askers`)

// What can name a message or an op is renamed with it, or is noted as nameless.
func TestRenamingMeetsEveryField(t *testing.T) {
	t.Parallel()
	before, after := vclock.Dot{Origin: "a~a", Seq: 1}, vclock.Dot{Origin: "b~b", Seq: 2}
	names := session.Renaming{
		Message: func(string) string { return "new" },
		Op:      func(vclock.Dot) vclock.Dot { return after },
	}
	for _, op := range sampleOps() {
		body := reflect.New(reflect.TypeOf(op.Body)).Elem()
		old := map[string]string{}
		eachName(body, bodyName(op.Body), func(field string, v reflect.Value) {
			switch v.Kind() {
			case reflect.String:
				v.SetString("old:0") // a message, and the name of a call
			case reflect.Struct:
				v.Set(reflect.ValueOf(before))
			}
			old[field] = fmt.Sprint(v)
		})
		renamed := names.Body(body.Interface().(session.Body))
		eachName(reflect.ValueOf(renamed), bodyName(op.Body), func(field string, v reflect.Value) {
			if same := fmt.Sprint(v) == old[field]; same != slices.Contains(nameless, field) {
				t.Errorf("%s keeps its value: %v, nameless: %v", field, same, !same)
			}
		})
	}
}

// eachName visits the fields below v that can hold names: texts, dots and maps.
func eachName(v reflect.Value, field string, visit func(string, reflect.Value)) {
	switch {
	case v.Type() == reflect.TypeFor[vclock.Dot](), v.Kind() == reflect.String, v.Kind() == reflect.Map:
		visit(field, v)
	case v.Type() == reflect.TypeFor[vclock.Vector](): // of a checkpoint, which is named by it
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			eachName(v.Field(i), field+"."+v.Type().Field(i).Name, visit)
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		eachName(v.Index(0), field, visit)
	}
}
