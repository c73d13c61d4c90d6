package nodetest

import (
	"cmp"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// tailBytes is how much of each log a failed test prints.
const tailBytes = 3000

// logDirs maps each running test to a function that returns its directory of logs.
var logDirs sync.Map

var (
	unfitForNames = regexp.MustCompile(`[^\w-]+`)
	crashReport   = regexp.MustCompile(`DATA RACE|panic:|panic in a request|panic serving|fatal error:`)
)

// Level returns the level at which nodes log: that of CAUSEWAY_LOG, or "info".
func Level() string { return cmp.Or(os.Getenv("CAUSEWAY_LOG"), "info") }

// LogDir returns the directory for the logs of the test's nodes. It is below CAUSEWAY_LOGS, or else below the directory
// for temporary files. If the test fails, the directory stays, and the test prints the path and the end of each log.
// With CAUSEWAY_LOG it stays in any case.
func LogDir(t testing.TB) string {
	t.Helper()
	AwaitSlot(t)
	once, _ := logDirs.LoadOrStore(t, sync.OnceValues(func() (string, error) {
		parent := cmp.Or(os.Getenv("CAUSEWAY_LOGS"), os.TempDir())
		if err := os.MkdirAll(parent, 0o700); err != nil {
			return "", err
		}
		name := unfitForNames.ReplaceAllString(t.Name(), "_")
		dir, err := os.MkdirTemp(parent, "causeway-logs-"+name[:min(len(name), 100)]+"-")
		if err == nil {
			t.Cleanup(func() { closeLogs(t, dir) })
		}
		return dir, err
	}))
	dir, err := once.(func() (string, error))()
	if err != nil {
		t.Fatalf("directory for logs: %v", err)
	}
	return dir
}

// closeLogs fails the test if a log reports a crash or a data race. Then it shows the logs or removes them.
func closeLogs(t testing.TB, dir string) {
	logDirs.Delete(t)
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Error(err)
	}
	var tails strings.Builder
	for _, file := range files {
		text := LogFile(filepath.Join(dir, file.Name())).Text(t)
		if at := crashReport.FindStringIndex(text); at != nil {
			t.Errorf("%s has %q:\n%s", file.Name(), text[at[0]:at[1]], text[max(0, at[0]-200):min(len(text), at[0]+4000)])
		}
		text, _, _ = strings.Cut(text, "SIGQUIT: quit") // the stacks that follow are only for the file
		tails.WriteString("\n--- end of " + file.Name() + "\n" + launch.LastLines(text, tailBytes))
	}
	if t.Failed() || os.Getenv("CAUSEWAY_LOG") != "" {
		t.Logf("the nodes' logs are kept in %s%s", dir, &tails)
	} else if err := os.RemoveAll(dir); err != nil {
		t.Error(err)
	}
}

// LogFile is the path of a node's log.
type LogFile string

// File returns the log of the named node in [LogDir]. A node that restarts continues its log.
func File(t testing.TB, name string) LogFile {
	t.Helper()
	path := filepath.Join(LogDir(t), unfitForNames.ReplaceAllString(name, "_")+".log")
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err == nil {
		err = file.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	return LogFile(path)
}

// Write appends to the log. It opens the file each time, so that nobody has to close it.
func (f LogFile) Write(text []byte) (int, error) {
	file, err := os.OpenFile(string(f), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return 0, err
	}
	n, err := file.Write(text)
	return n, errors.Join(err, file.Close())
}

// Text returns the whole log.
func (f LogFile) Text(t testing.TB) string {
	t.Helper()
	text, err := os.ReadFile(string(f))
	if err != nil {
		t.Error(err)
	}
	return string(text)
}

// Log returns a logger that writes to [File], for a node that runs in the test's process.
func Log(t testing.TB, name string) *slog.Logger {
	t.Helper()
	var level slog.Level
	if err := level.UnmarshalText([]byte(Level())); err != nil {
		t.Fatalf("CAUSEWAY_LOG: %v", err)
	}
	return slog.New(slog.NewTextHandler(File(t, name), &slog.HandlerOptions{Level: level}))
}
