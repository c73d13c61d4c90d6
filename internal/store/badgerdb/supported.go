package badgerdb

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"strings"
)

// ErrUnsupported says that the program was built with a version of Badger, ristretto or x/sys under which a workaround
// would not protect the data. The store is not opened.
var ErrUnsupported = errors.New("this build cannot store data safely")

// module is a dependency, with the version that the workarounds are tested with.
type module struct{ path, version string }

var (
	badgerModule    = module{"github.com/dgraph-io/badger/v4", "v4.9.6"}
	ristrettoModule = module{"github.com/dgraph-io/ristretto/v2", "v2.2.0"}
	sysModule       = module{"golang.org/x/sys", "v0.50.0"}
)

// unsupported returns an [ErrUnsupported] that names the problem, and says how to go back to the tested versions of the modules.
func unsupported(problem string, modules ...module) error {
	var lines []string
	for _, m := range modules {
		lines = append(lines, fmt.Sprintf(`"replace %s => %[1]s %s"`, m.path, m.version))
	}
	return fmt.Errorf("%w: %s; upgrade causeway, or add %s to the program's go.mod", ErrUnsupported, problem, strings.Join(lines, " and "))
}

// checkBadgerVersion refuses every version of Badger but the tested one. The workarounds depend on Badger's log messages,
// file formats and private functions, and no check at the start could try all of those. info may be nil.
func checkBadgerVersion(info *debug.BuildInfo, log *slog.Logger) error {
	if info != nil {
		for _, dep := range info.Deps {
			if dep.Path != badgerModule.path {
				continue
			}
			if dep.Replace != nil {
				dep = dep.Replace
			}
			if (module{dep.Path, dep.Version}) == badgerModule {
				return nil
			}
			return unsupported(fmt.Sprintf("causeway was not tested with its Badger, %s %s", dep.Path, dep.Version), badgerModule)
		}
	}
	log.Warn("the program does not record its version of Badger; data is safe only with the tested version",
		slog.String("tested", badgerModule.version))
	return nil
}

// checkBuild is the part of the checks that needs no files.
func checkBuild(log *slog.Logger) error {
	info, _ := debug.ReadBuildInfo() // nil if the program was built without modules
	if err := checkBadgerVersion(info, log); err != nil {
		return err
	}
	if Narrow {
		return checkFirstBuffer()
	}
	return nil
}
