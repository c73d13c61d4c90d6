package releases

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// git runs a git command that needs the release's commit, and returns its output.
func (r Release) git(t testing.TB, args ...string) []byte {
	t.Helper()
	git, root := need.Tool(t, "git"), need.Repository(t)
	if exec.Command(git, "-C", root, "cat-file", "-e", r.Commit+"^{commit}").Run() != nil {
		need.Missing(t, "commit "+r.Commit, "fetch the whole history with `git fetch --unshallow`")
	}
	return run(t, root, git, args...)
}

// source returns a temporary directory with the given paths of the release's source tree, or with the whole tree.
func (r Release) source(t testing.TB, paths ...string) string {
	t.Helper()
	return untar(t, bytes.NewReader(r.git(t, append([]string{"archive", r.Commit}, paths...)...)))
}

// Binary returns the path of the release's binary, and marks the test as slow. The binary is built from the history
// once, and kept in the user's cache directory.
func (r Release) Binary(t testing.TB) string {
	t.Helper()
	need.Full(t)
	r.skipUnlessWanted(t)
	return r.build(t)
}

// build is [Release.Binary] for a test that needs an older release in `make releases-test` too.
func (r Release) build(t testing.TB) string {
	t.Helper()
	need.Full(t)
	cache, err := os.UserCacheDir()
	must(t, err)
	binary := filepath.Join(cache, "causeway", r.Commit+"-"+runtime.GOARCH, "causeway")
	must(t, os.MkdirAll(filepath.Dir(binary), 0o700))
	if _, err := os.Stat(binary); err == nil {
		return binary
	}
	// One lock for all releases and test processes: simultaneous builds would each compile the same dependencies.
	lock, err := os.Open(filepath.Join(cache, "causeway"))
	must(t, err)
	defer lock.Close()
	must(t, syscall.Flock(int(lock.Fd()), syscall.LOCK_EX))
	if _, err := os.Stat(binary); err != nil {
		run(t, r.source(t), "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", binary+".new", "./cmd/causeway")
		must(t, os.Rename(binary+".new", binary))
	}
	return binary
}

// run runs a program in dir and returns its standard output. The program must succeed.
// It gets the build settings of the test, so that Go's build cache has the dependencies.
func run(t testing.TB, dir, program string, args ...string) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s%s", program, strings.Join(args, " "), err, out, &stderr)
	}
	return out
}

// untar writes the files and directories of an archive into a temporary directory, and returns that directory.
func untar(t testing.TB, archive io.Reader) string {
	t.Helper()
	dir := t.TempDir()
	for in := tar.NewReader(archive); ; {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			return dir
		}
		must(t, err)
		switch path := filepath.Join(dir, h.Name); h.Typeflag {
		case tar.TypeXGlobalHeader: // git names the commit in it
		case tar.TypeDir:
			must(t, os.MkdirAll(path, 0o700))
		case tar.TypeSymlink:
			must(t, os.Symlink(h.Linkname, path))
		case tar.TypeReg, tar.TypeGNUSparse:
			content := make([]byte, h.Size)
			_, err := io.ReadFull(in, content)
			must(t, err)
			writeFile(t, path, content)
		default:
			t.Fatalf("%s in the archive is no file, directory or link", h.Name)
		}
	}
}
