package purity

import (
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

const modulePath = "github.com/causeway-sync/causeway"

// layers gives each family of packages its height. A package belongs to the
// longest entry that its path begins with. It may import its own family and
// what is strictly lower, so packages of one height do not know each other.
var layers = map[string]int{
	"vclock":                           0,
	"clocksync":                        0,
	"internal/format/rawjson":          0,
	"conflict":                         10,
	"internal/format/modelapi":         10, // how messages look in the requests of models
	"internal/format/large":            10, // values that lie in files
	"internal/format/wire":             10, // how messages are written as bytes
	"session":                          20,
	"client":                           30, // for programs outside: it brings nothing but the types of sessions
	"client/js":                        30, // text only
	"protocol":                         30,
	"protocol/live":                    35,
	"protocol/peers":                   35,
	"protocol/replica":                 40,
	"protocol/drive":                   45,
	"internal/store/kv":                25, // follows session
	"internal/sync/ahead":              47, // follows protocol/drive
	"internal/run/config":              50,
	"internal/api/console":             50, // text only
	"internal/run/inorder":             50,
	"internal/run/lifecycle":           50,
	"internal/sync/loop":               50,
	"internal/testing/purity":          50,
	"internal/service/refusal":         45, // follows protocol/live
	"internal/auth/token":              40,
	"internal/auth/audit":              46, // follows token
	"internal/auth/tokenwatch":         46,
	"internal/service/intake":          50,
	"internal/service/limits":          47, // follows refusal
	"internal/auth/credentials":        53, // follows trust
	"internal/auth/secret":             55, // follows credentials
	"internal/service":                 57, // follows loop and intake
	"internal/store/inventory":         58, // follows service
	"internal/run/telemetry":           50,
	"internal/format/redislist":        25, // follows session; the permission check reads it too
	"internal/rollout":                 30, // follows session
	"internal/rollout/fedavg":          10,
	"internal/auth/trust":              40, // follows protocol/peers
	"clocksync/source":                 60,
	"internal":                         60, // adapters: store, httpapi, gossip
	"internal/cluster/link":            65, // follows gossip
	"internal/store/backup":            65, // copies what store and files keep
	"internal/api/httpapi/httpapitest": 65, // a service over a store in memory
	"internal/api/mcpserver":           65, // calls httpapi as clients do
	"internal/tool/load":               65, // speaks through httpraw and wsraw
	"internal/node":                    70,
	"internal/front":                   75, // puts the ways in before a node
	"sim":                              80,
	"edge":                             80,
	"core":                             80,
	"sim/live":                         90,
	"examples/chat":                    95, // causeway dev serves it
	"cmd":                              100,
	"examples":                         100,
	"integrations":                     100,
	"internal/tool/bench":              100,
	"internal/testing/e2e":             100, // runs whole clusters
}

// pure names the packages that do no IO.
var pure = []string{
	"vclock", "clocksync", "conflict", "session", "protocol", "protocol/live", "protocol/peers", "protocol/replica", "protocol/drive", "sim/netem",
	"internal/sync/ahead", "internal/sync/loop", "internal/service/intake", "internal/service/refusal", "internal/rollout", "internal/rollout/fedavg", "internal/format/chatfile", "internal/format/modelapi",
	"internal/format/large", "internal/format/redislist", "internal/auth/token", "internal/auth/trust", "internal/format/wire", "internal/format/rawjson", "internal/store/kv", "internal/store/journal",
}

// homes says where a third-party package may be imported. The benchmark holds
// the product against the bare parts.
var homes = map[string][]string{
	"github.com/dgraph-io/badger":     {"internal/store", "internal/tool/bench"},
	"github.com/hashicorp/memberlist": {"internal/cluster/gossip"},
	"github.com/beevik/ntp":           {"clocksync/source"},
	"golang.org/x/net":                {"internal/front", "internal/cluster/link"},
	"golang.org/x/time":               {"internal/service/intake", "internal/cluster/link"},
	"github.com/nats-io":              {"internal/cluster/link", "core", "internal/tool/bench", "internal/tool/feed"},
	"github.com/lxzan/gws":            {"internal/api/httpapi", "internal/cluster/link"},
	"github.com/golang-jwt/jwt":       {"internal/auth/token"},
	"github.com/go-jose":              {"internal/auth/token"},
	"github.com/hashicorp/vault":      {"internal/auth/secret"},
	"github.com/modelcontextprotocol": {"internal/api/mcpserver"},
	"github.com/twmb":                 {"internal/tool/feed"},
	"github.com/standard-webhooks":    {"internal/tool/feed"},
}

// waysIn are the packages that speak to clients. Only they and what is above internal/node may import them, so the
// node does not depend on them, not even indirectly.
var waysIn = []string{"internal/api/httpapi", "internal/api/redisapi", "internal/api/mcpserver"}

// CheckDirection fails t for every import in the module that points up or
// sideways, for every third-party package outside its home, and for every
// impurity of a pure package, also one without a TestPure. Test files may
// import what they like.
func CheckDirection(t *testing.T) {
	t.Helper()
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	found, err := misdirected(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range found {
		t.Error(v)
	}
	for _, dir := range pure {
		impure, err := violations(filepath.Join(root, dir))
		if err != nil {
			t.Error(err)
		}
		for _, v := range impure {
			t.Error(v)
		}
	}
}

// moduleRoot returns the nearest directory above that has a go.mod.
func moduleRoot() (string, error) {
	dir, err := filepath.Abs(".")
	if err != nil {
		return "", fmt.Errorf("find the module: %w", err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		} else if !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("find the module: %w", err)
		}
		if dir == filepath.Dir(dir) {
			return "", errors.New("find the module: no go.mod above the current directory")
		}
		dir = filepath.Dir(dir)
	}
}

// misdirected returns the imports below root that should not be.
func misdirected(root string) ([]string, error) {
	var found []string
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		if entry.IsDir() {
			if path != root && (strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_") || name == "testdata") {
				return filepath.SkipDir
			}
			return nil
		}
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		dir, err := filepath.Rel(root, filepath.Dir(path))
		if err != nil {
			return err
		}
		paths, err := importsOf(path)
		if err != nil {
			return err
		}
		for _, to := range paths {
			if wrong := judge(filepath.ToSlash(dir), to); wrong != "" {
				found = append(found, filepath.Join(dir, name)+": "+wrong)
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("walk the module: %w", err)
	}
	return found, nil
}

func importsOf(file string) ([]string, error) {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ImportsOnly)
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, spec := range parsed.Imports {
		path, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			return nil, fmt.Errorf("%s: import %s: %w", file, spec.Path.Value, err)
		}
		paths = append(paths, path)
	}
	return paths, nil
}

// judge says what is wrong with an import of path in the package at dir, or
// nothing.
func judge(dir, path string) string {
	for third, allowed := range homes {
		if below(path, third) && !belowAny(dir, allowed) {
			return fmt.Sprintf("import of %s outside %s", path, strings.Join(allowed, ", "))
		}
	}
	to, ours := strings.CutPrefix(path, modulePath+"/")
	if !ours {
		return ""
	}
	home, known := family(dir)
	if !known {
		return fmt.Sprintf("package %s has no place in the layers of internal/testing/purity", dir)
	}
	target, known := family(to)
	switch {
	case !known:
		return fmt.Sprintf("package %s has no place in the layers of internal/testing/purity", to)
	case belowAny(to, waysIn) && !belowAny(dir, waysIn) && layers[home] <= layers["internal/node"]:
		return fmt.Sprintf("import of %s: the node and what is below it know only internal/service", to)
	case dir == to || (home == target && (home != "internal" || adapter(dir) == adapter(to))):
		return ""
	case layers[target] >= layers[home]:
		return fmt.Sprintf("import of %s points up or sideways: %s is not below %s", to, target, home)
	}
	return ""
}

// family returns the longest entry of layers that dir is or lies below.
func family(dir string) (string, bool) {
	for at := dir; ; at = at[:strings.LastIndexByte(at, '/')] {
		if _, ok := layers[at]; ok {
			return at, true
		}
		if !strings.Contains(at, "/") {
			return "", false
		}
	}
}

// adapter returns the first two elements of a path below internal.
func adapter(dir string) string {
	parts := strings.SplitN(dir, "/", 3)
	return strings.Join(parts[:min(2, len(parts))], "/")
}

func below(path, top string) bool {
	return path == top || strings.HasPrefix(path, top+"/")
}

func belowAny(path string, tops []string) bool {
	for _, top := range tops {
		if below(path, top) {
			return true
		}
	}
	return false
}
