package releases

import (
	"fmt"
	"go/constant"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// A program that uses every exported Go name of a release, with its type, still compiles. The constants of
// testdata/pinned.txt also have their released values.
func TestGoNames(t *testing.T) {
	t.Parallel()
	Each(t, All, func(t *testing.T, r Release) {
		program := filepath.Join(t.TempDir(), "uses.go")
		writeFile(t, program, []byte(r.program(t)))
		dependOn(t, program)
		run(t, need.Repository(t), "go", "build", program)
	})
}

// The program of TestGoNames does not compile if today's code lacks a member of an answer, or has changed its type.
func TestGoNamesSeeAMissingOrChangedMember(t *testing.T) {
	t.Parallel()
	dependOn(t, "./session")
	released := All[len(All)-1].program(t)
	use := regexp.MustCompile(`(?m)^var _ int = (\w+\.Document)\{MessageCount: .*$`)
	for changed, want := range map[string]string{
		"var _ int = $1{Colour: v.Colour}.Colour":                      "v.Colour undefined",
		"var _ string = $1{MessageCount: v.MessageCount}.MessageCount": "as string value",
	} {
		program := filepath.Join(t.TempDir(), "uses.go")
		writeFile(t, program, []byte(use.ReplaceAllString(released, changed)))
		build := exec.CommandContext(t.Context(), "go", "build", program)
		build.Dir = need.Repository(t)
		out, err := build.CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("go build with %q gives %q (error: %v), want a failure with %q", changed, out, err, want)
		}
	}
}

// useProperties adds declarations that compile only while a constant keeps its value, a comparable type stays comparable, and an
// interface gains no methods. apidiff does not check these for a type that has become an alias.
func (p *usesProgram) useProperties(o types.Object) {
	varies := o.Name() == "LastKind" || o.Name() == "TableFile" // these differ between the releases themselves
	if c, ok := o.(*types.Const); ok && !varies && c.Val().Kind() != constant.Float {
		p.line("var _ = map[bool]int{false: 0, %s.%s == %s: 1}", p.qualifier(o.Pkg()), o.Name(), c.Val().ExactString()) // another value repeats a key
	}
	named, ok := types.Unalias(o.Type()).(*types.Named)
	if _, isType := o.(*types.TypeName); !ok || !isType || named.TypeParams().Len() > 0 {
		return
	}
	if types.Comparable(named) {
		p.line("var _ map[%s]bool", p.typeName(o.Type()))
	}
	private := func(m *types.Func) bool { return !m.Exported() }
	if i, ok := named.Underlying().(*types.Interface); ok && !slices.ContainsFunc(slices.Collect(i.Methods()), private) {
		if methods := p.typeName(i); methods != "" {
			p.line("var _ %s = (%s)(nil)", p.typeName(o.Type()), methods)
		}
	}
}

// recordGoNames generates the program of TestGoNames from the source of a release.
func recordGoNames(t *testing.T, r Release) []byte { return usesOf(t, r.source(t)) }

// publicPackages returns the import paths of the packages that other modules can import from the module in dir.
func publicPackages(t *testing.T, dir string) []string {
	t.Helper()
	listed := run(t, dir, "go", "list", "-f", `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "./...")
	return slices.DeleteFunc(strings.Fields(string(listed)), isInternal)
}

// exportedBy compiles packages of the module in dir, and returns their exported names.
func exportedBy(t *testing.T, dir string, paths ...string) (exported []types.Object) {
	t.Helper()
	compiled := map[string]string{}
	listed := run(t, dir, "go", append([]string{"list", "-export", "-f", "{{.ImportPath}} {{.Export}}"}, paths...)...)
	for line := range strings.Lines(string(listed)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		compiled[path] = file
	}
	lookup := func(path string) (io.ReadCloser, error) { return os.Open(compiled[path]) }
	loader := importer.ForCompiler(token.NewFileSet(), "gc", lookup)
	for _, path := range paths {
		pkg, err := loader.Import(path)
		must(t, err)
		for _, name := range pkg.Scope().Names() {
			if o := pkg.Scope().Lookup(name); o.Exported() {
				exported = append(exported, o)
			}
		}
	}
	return exported
}

// usesOf generates a program that uses every exported name of the module in dir.
func usesOf(t *testing.T, dir string) []byte {
	t.Helper()
	p := usesProgram{imports: map[string]string{}, aliases: map[string]types.Object{}}
	exported := exportedBy(t, dir, publicPackages(t, dir)...)
	for _, o := range exported {
		if alias, ok := o.Type().(*types.Alias); ok && alias.Obj() == o {
			p.aliases[types.TypeString(alias.Rhs(), markPackage)] = o
		}
	}
	for _, o := range exported {
		p.use(o)
		p.useProperties(o)
	}
	text := []byte("package uses\n")
	for _, path := range slices.Sorted(maps.Keys(p.imports)) {
		text = fmt.Appendf(text, "import %s %q\n", p.imports[path], path)
	}
	return append(text, p.body...)
}

func isInternal(path string) bool { return strings.Contains(path+"/", "/internal/") }

// usesProgram collects the imports and declarations of the generated program.
type usesProgram struct {
	imports map[string]string       // local names by import path
	aliases map[string]types.Object // public aliases by the marked name of their type
	body    []byte
}

func (p *usesProgram) line(format string, args ...any) {
	p.body = fmt.Appendf(p.body, format+"\n", args...)
}

// qualifier imports a package and returns its local name.
func (p *usesProgram) qualifier(pkg *types.Package) string {
	if p.imports[pkg.Path()] == "" {
		p.imports[pkg.Path()] = fmt.Sprint(pkg.Name(), "_", len(p.imports))
	}
	return p.imports[pkg.Path()]
}

// markPackage qualifies a name so that markedName finds its import path and the name.
func markPackage(pkg *types.Package) string { return "@" + pkg.Path() + "@" }

var markedName = regexp.MustCompile(`@([^@]+)@\.(\w+)`)

// madeUpName matches the names that the compiler gives to some unnamed results.
var madeUpName = regexp.MustCompile(`#rv\d+`)

// typeName returns a type as source text, or "" if it is untyped or involves a private or internal name without a
// public alias.
func (p *usesProgram) typeName(typ types.Type) string {
	packages := map[string]*types.Package{}
	mark := func(pkg *types.Package) string {
		packages[pkg.Path()] = pkg
		return markPackage(pkg)
	}
	writable := true
	text := markedName.ReplaceAllStringFunc(types.TypeString(typ, mark), func(name string) string {
		if m := markedName.FindStringSubmatch(name); !isInternal(m[1]) && token.IsExported(m[2]) {
			return name
		}
		if alias := p.aliases[name]; alias != nil {
			return mark(alias.Pkg()) + "." + alias.Name()
		}
		writable = false
		return name
	})
	if !writable || strings.HasPrefix(text, "untyped ") {
		return ""
	}
	return markedName.ReplaceAllStringFunc(madeUpName.ReplaceAllString(text, "_"), func(name string) string {
		m := markedName.FindStringSubmatch(name)
		return p.qualifier(packages[m[1]]) + "." + m[2]
	})
}

// use adds the declarations that use one exported name.
func (p *usesProgram) use(o types.Object) {
	name, typ := p.qualifier(o.Pkg())+"."+o.Name(), o.Type()
	if generic, ok := typ.(interface{ TypeParams() *types.TypeParamList }); ok && generic.TypeParams().Len() > 0 {
		// The use goes into a function with the same type parameters.
		var declared, passed []string
		for param := range generic.TypeParams().TypeParams() {
			passed = append(passed, param.Obj().Name())
			declared = append(declared, param.Obj().Name()+" "+p.typeName(param.Constraint()))
		}
		name += "[" + strings.Join(passed, ", ") + "]"
		if f, ok := typ.(*types.Signature); ok {
			typ = types.NewSignatureType(nil, nil, nil, f.Params(), f.Results(), f.Variadic())
		}
		p.line("func _[%s]() {", strings.Join(declared, ", "))
		defer p.line("}")
	}
	switch o.(type) {
	case *types.Const:
		p.line("const _ %s = %s", p.typeName(typ), name)
	case *types.TypeName:
		p.useMembers(name, typ)
	default:
		p.line("var _ %s = %s", p.typeName(typ), name)
	}
}

// useMembers uses the exported fields and methods of a type. A field must also work as the key of a literal.
func (p *usesProgram) useMembers(name string, typ types.Type) {
	p.line("var _ = func(v %s) {", name)
	if s, ok := typ.Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			if f.Exported() {
				p.line("var _ %s = %s{%s: v.%[3]s}.%[3]s", p.typeName(f.Type()), name, f.Name())
			}
		}
	}
	if !types.IsInterface(typ) {
		typ = types.NewPointer(typ)
	}
	for m := range types.NewMethodSet(typ).Methods() {
		if m.Obj().Exported() {
			p.line("var _ %s = v.%s", p.typeName(m.Type()), m.Obj().Name())
		}
	}
	p.line("}")
}
