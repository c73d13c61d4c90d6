package storetest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// apartDir names the directory of a test that runs in a process of its own.
const apartDir = "CAUSEWAY_TEST_APART"

// exitMayNotMount is the exit status of a child that got a namespace, but may not mount a disk in it.
const exitMayNotMount = 77

// Apart runs the test again in a child with namespaces of its own, where it is the user uid,
// and gives a directory there. To the test's first process it gives nothing.
func Apart(t testing.TB, uid int) string {
	t.Helper()
	if dir := os.Getenv(apartDir); dir != "" {
		return dir
	}
	need.System(t, "user namespaces")
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
	child.Env = append(os.Environ(), apartDir+"="+t.TempDir())
	child.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: uid, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: uid, HostID: os.Getgid(), Size: 1}},
	}
	out, err := child.CombinedOutput()
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EACCES) || errors.Is(err, syscall.ENOSPC) ||
		child.ProcessState.ExitCode() == exitMayNotMount {
		need.Missing(t, "user namespaces", "allow them, or run the tests as root ("+err.Error()+")")
	}
	if err != nil {
		t.Errorf("%v\n%s", err, out[max(0, len(out)-8<<10):])
	}
	return ""
}

// OnSmallDisk is [Apart] on a disk of that size.
func OnSmallDisk(t testing.TB, size string) string {
	t.Helper()
	dir := Apart(t, 0)
	if dir != "" {
		if err := syscall.Mount("none", dir, "tmpfs", 0, "size="+size); errors.Is(err, os.ErrPermission) {
			os.Exit(exitMayNotMount)
		} else if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// Fill is somebody else who writes until nothing fits on the disk, and again whenever
// something does, until stop is called, which gives the room back.
func Fill(t testing.TB, dir string) (stop func()) {
	file, err := os.Create(filepath.Join(dir, "other"))
	if err != nil {
		t.Fatal(err)
	}
	var ended atomic.Bool
	var writing sync.WaitGroup
	full := make(chan struct{}) // closed when the disk was full for the first time
	writing.Go(func() {
		once := sync.OnceFunc(func() { close(full) })
		for block := make([]byte, 64<<10); !ended.Load(); {
			if _, err := file.Write(block); err == nil {
				continue
			}
			if _, err := file.Write(block[:1]); err != nil {
				once()
			}
		}
	})
	<-full
	return func() {
		ended.Store(true)
		writing.Wait()
		if err := errors.Join(file.Close(), os.Remove(file.Name())); err != nil {
			t.Error(err)
		}
	}
}
