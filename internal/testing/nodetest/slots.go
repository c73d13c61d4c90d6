package nodetest

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/panicfile"
)

const (
	// clustersPerCore is above one because a cluster spends most of its time waiting for timers.
	clustersPerCore = 3
	// maxClusters applies on machines with many cores, whose clusters still share one disk.
	maxClusters = 12
	// slotLease is how long a test counts as a running cluster at most. Without it, tests that wait for their parallel
	// subtests could have all slots, while tests that wait for a slot use up `go test -parallel`.
	slotLease = 3 * time.Minute
)

var machineSlots = slots{
	dir:   filepath.Join(os.TempDir(), fmt.Sprint("causeway-clusters-", os.Getuid())),
	count: min(clustersPerCore*runtime.GOMAXPROCS(0), maxClusters), // GOMAXPROCS follows a container's quota
}

// AwaitSlot waits until the machine has room for the test's cluster, and keeps that room until the test ends. The limit
// holds across all test processes of a user. Subtests share the slot of their parent.
//
// [LogDir] calls it, so only a test whose nodes have no log there must call it.
func AwaitSlot(t testing.TB) {
	t.Helper()
	machineSlots.await(t)
}

// WaiveSlot lets a test start clusters without a slot. It is for a test in virtual time, which no load can disturb.
func WaiveSlot(t testing.TB) {
	machineSlots.holders.Store(t.Name(), true)
	t.Cleanup(func() { machineSlots.holders.Delete(t.Name()) })
}

// Main runs the tests of a package whose tests start nodes, and exits. The package calls it from TestMain.
//
// Such tests mostly wait for elections and timers. With Go's default of one test for each core, a package would take
// several times as long. So Main runs as many tests at once as there are slots, unless `go test -parallel` is given.
//
// The package fails if a node has survived a panic, also one whose log no test has kept.
func Main(m *testing.M) {
	status := 0
	err := panicfile.Watch(func(path string) error {
		err := errors.Join(flag.Set("test.parallel", fmt.Sprint(machineSlots.count)), os.Setenv(panicfile.Variable, path))
		if err == nil {
			status = m.Run() // it parses the command line, whose flags win
		}
		return err
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		status = 1
	}
	os.Exit(status)
}

// slots are lock files. The system frees the slots of a process that is killed.
type slots struct {
	dir     string
	count   int
	holders sync.Map // has the names of this process's tests that have asked for a slot
}

func (s *slots) await(t testing.TB) {
	t.Helper()
	for name := t.Name(); name != "."; name = path.Dir(name) {
		if _, holds := s.holders.Load(name); holds {
			return
		}
	}
	s.holders.Store(t.Name(), true)
	lock, err := s.takeInTurn()
	if err != nil {
		t.Fatalf("slot for a cluster: %v", err)
	}
	release := sync.OnceValue(lock.Close)
	lease := time.AfterFunc(slotLease, func() { _ = release() }) // the cleanup gets the same error
	t.Cleanup(func() {
		lease.Stop()
		s.holders.Delete(t.Name())
		if err := release(); err != nil {
			t.Error(err)
		}
	})
}

// takeInTurn waits for a free slot. Tests queue at the lock of the directory, so that a new test overtakes none that waits.
func (s *slots) takeInTurn() (*os.File, error) {
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return nil, err
	}
	queue, err := os.Open(s.dir)
	if err != nil {
		return nil, err
	}
	defer queue.Close()
	if err := syscall.Flock(int(queue.Fd()), syscall.LOCK_EX); err != nil {
		return nil, err
	}
	for ; ; <-time.After(50 * time.Millisecond) {
		if lock, err := s.take(); lock != nil || err != nil {
			return lock, err
		}
	}
}

// take returns the locked file of a free slot, or nil if all slots are taken.
func (s *slots) take() (*os.File, error) {
	for i := range s.count {
		file, err := os.OpenFile(filepath.Join(s.dir, fmt.Sprint(i)), os.O_CREATE|os.O_RDWR, 0o600)
		if err != nil {
			return nil, err
		}
		if err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err == nil {
			return file, nil
		}
		if closed := file.Close(); closed != nil || !errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, errors.Join(err, closed)
		}
	}
	return nil, nil
}
