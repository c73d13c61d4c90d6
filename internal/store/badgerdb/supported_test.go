package badgerdb

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
)

func TestOtherVersionsOfBadgerAreRefused(t *testing.T) {
	t.Parallel()
	path, tested := badgerModule.path, badgerModule.version
	with := func(m debug.Module) *debug.BuildInfo { return &debug.BuildInfo{Deps: []*debug.Module{&m}} }
	for name, c := range map[string]struct {
		info            *debug.BuildInfo
		refused, warned bool
	}{
		"tested":         {info: with(debug.Module{Path: path, Version: tested})},
		"newer":          {info: with(debug.Module{Path: path, Version: "v4.99.0"}), refused: true},
		"pinned":         {info: with(debug.Module{Path: path, Version: "v4.99.0", Replace: &debug.Module{Path: path, Version: tested}})},
		"fork":           {info: with(debug.Module{Path: path, Version: tested, Replace: &debug.Module{Path: "../fork"}}), refused: true},
		"not listed":     {info: &debug.BuildInfo{}, warned: true},
		"no information": {warned: true},
	} {
		var logged bytes.Buffer
		err := checkBadgerVersion(c.info, slog.New(slog.NewTextHandler(&logged, nil)))
		if errors.Is(err, ErrUnsupported) != c.refused || (logged.Len() > 0) != c.warned {
			t.Errorf("%s: error %v, log %q", name, err, &logged)
		}
		if err != nil && !strings.Contains(err.Error(), "replace "+path+" => "+path+" "+tested) {
			t.Errorf("%s: the error does not say what to do: %v", name, err)
		}
	}
}

// listModule returns a field of a module that this one requires.
func listModule(t *testing.T, m module, field string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{."+field+"}}", m.path).Output()
	if err != nil {
		t.Fatalf("go list %s: %v", m.path, err)
	}
	return strings.TrimSpace(string(out))
}

// An upgrade of Badger fails here until somebody has gone through the list in the package comment. The errors name the
// versions of the other two modules, so these must be those of go.mod too.
func TestVersionsAreThoseOfGoMod(t *testing.T) {
	t.Parallel()
	for _, m := range []module{badgerModule, ristrettoModule, sysModule} {
		if got := listModule(t, m, "Version"); got != m.version {
			t.Errorf("go.mod has %s %s, supported.go has %s: check the workarounds in the package comment, then change supported.go",
				m.path, got, m.version)
		}
	}
}

// Most of these messages appear only when a disk fails, and the compiler does not check the signature of a go:linkname.
// So the test looks for them in Badger's source.
func TestBadgerSourceHasWhatWeRelyOn(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(filepath.Join(listModule(t, badgerModule, "Dir"), "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	var source []byte
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(file, "_test.go") {
			source = append(source, content...)
		}
	}
	for _, text := range append([]string{
		`Errorf("` + syncMessage, `Errorf("` + flushMessage, compactMessage, tableMessage, `Infof("` + rewriteMessage + `"`,
		"func (s *levelsController) runCompactor(id int, lc *z.Closer) {",
	}, harmless...) {
		if !bytes.Contains(source, []byte(text)) {
			t.Errorf("Badger's source does not contain %q", text)
		}
	}
}

func TestFirstBufferIsLargeEnough(t *testing.T) {
	t.Parallel()
	if err := checkFirstBuffer(); err != nil {
		t.Error(err)
	}
}
