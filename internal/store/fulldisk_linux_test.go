package store_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// writes are numbered writes by many callers.
type writes struct {
	next  atomic.Uint64
	taken sync.Map // numbers of those that were acknowledged
}

// run writes until each caller has made most writes or met a refusal. Nothing else may happen.
func (w *writes) run(t *testing.T, r *running, most int) {
	var writers sync.WaitGroup
	for range 16 {
		writers.Go(func() {
			for range most {
				n := w.next.Add(1)
				err := r.Update(func(tx session.Tx) error { return tx.Put(crashKey(n), crashValue(n)) })
				if err != nil {
					if !disk.Passing(err) {
						t.Errorf("Update = %v", err)
					}
					return
				}
				w.taken.Store(n, true)
			}
		})
	}
	writers.Wait()
}

func (w *writes) check(t *testing.T, r *running) {
	t.Helper()
	if r.Lost() != nil {
		t.Errorf("Lost() = %v", r.Lost())
	}
	w.taken.Range(func(n, _ any) bool {
		if got := getOne(t, r, string(crashKey(n.(uint64)))); got != string(crashValue(n.(uint64))) {
			t.Errorf("acknowledged write %d of %d: %d bytes", n, w.next.Load(), len(got))
		}
		return !t.Failed()
	})
}

// takesAgain waits until the store takes a write.
func takesAgain(t *testing.T, r *running) {
	t.Helper()
	patience := time.After(time.Minute)
	for err := errors.New("not tried"); err != nil; err = r.Update(putOne("after", "it")) {
		select {
		case <-patience:
			t.Fatalf("there is room for a minute, and Update = %v", err)
		default:
		}
	}
}

// Somebody else fills the disk to the last byte, at any moment. The store refuses writes by
// name, reads go on, nothing acknowledged is lost, and writing resumes by itself.
//
//test:system needs a user namespace
func TestStoreOnFullDisk(t *testing.T) {
	t.Parallel()
	dir := storetest.OnSmallDisk(t, "150m")
	if dir == "" {
		return
	}
	o := options(t)
	o.Dir = filepath.Join(dir, "store")
	r := start(t, o)
	if err := r.Update(putOne("before", "it")); err != nil {
		t.Fatal(err)
	}
	var w writes
	for range rounds(t, 4) {
		var writing sync.WaitGroup
		writing.Go(func() { w.run(t, r, 1<<20) })
		stop := storetest.Fill(t, dir)
		writing.Wait() // all met the full disk
		if got := getOne(t, r, "before"); got != "it" {
			t.Errorf("a read on the full disk gives %q", got)
		}
		stop()
		takesAgain(t, r)
	}
	w.check(t, r)
	r.Reopen(t)
	w.check(t, r)
}

// A disk without inodes refuses new files, not bytes.
//
//test:system needs a user namespace
func TestNoInodes(t *testing.T) {
	t.Parallel()
	dir := storetest.OnSmallDisk(t, "300m,nr_inodes=60")
	if dir == "" {
		return
	}
	o := options(t)
	o.Dir = filepath.Join(dir, "store")
	r := start(t, o)
	if err := r.Update(putOne("before", "it")); err != nil {
		t.Fatal(err)
	}
	var others []string
	for {
		name := filepath.Join(dir, fmt.Sprint(len(others)))
		if os.WriteFile(name, nil, 0o600) != nil {
			break
		}
		others = append(others, name)
	}
	big := strings.Repeat("x", 300<<10)
	written := 0
	for ; ; written++ {
		err := r.Update(putOne(fmt.Sprint("big/", written), big))
		if disk.Passing(err) {
			break
		}
		if err != nil || written > 1000 {
			t.Fatalf("write %d without inodes = %v, want a refusal", written, err)
		}
	}
	if written == 0 {
		t.Error("a disk with room took no write")
	}
	for _, name := range others {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	takesAgain(t, r)
	r.Reopen(t)
	for i := range written {
		if got := getOne(t, r, fmt.Sprint("big/", i)); got != big {
			t.Fatalf("write %d of %d: %d bytes", i, written, len(got))
		}
	}
}

// Close returns in time on a full disk, and the store ends when there is room again. Opening a store on a full disk is
// refused with the reason, and does no harm.
//
//test:system needs a user namespace
func TestOpenOnFullDisk(t *testing.T) {
	t.Parallel()
	dir := storetest.OnSmallDisk(t, "100m")
	if dir == "" {
		return
	}
	o := options(t)
	o.Dir = filepath.Join(dir, "store")
	r := start(t, o)
	var w writes
	w.run(t, r, 200)
	stop := storetest.Fill(t, dir)
	began := time.Now()
	r.stop()
	r.stop = nil
	if err := errors.Join(<-r.ended, r.Close()); !errors.Is(err, store.ErrClosing) {
		t.Errorf("Close on a full disk = %v, want ErrClosing", err)
	}
	// A store that takes the full disk for a slow one waits a minute. TestHowLongCloseWaits checks both durations.
	if took := time.Since(began); took >= time.Minute {
		t.Errorf("closing on a full disk took %v", took)
	}
	// What Badger still does after that is part of this process only: another one opens the store.
	copied := o
	copied.Dir = filepath.Join(dir, "other-store")
	for range 3 {
		s, err := store.Open(copied)
		if refusal, ok := errors.AsType[*disk.RefusedError](err); !ok || !strings.Contains(refusal.Hint, "room") {
			t.Fatalf("Open on a full disk = %v, %v, want the advice to make room", s, err)
		}
	}
	stop()
	if err := r.Close(); err != nil {
		t.Fatalf("Close with room = %v", err)
	}
	w.check(t, start(t, o))
}

// Where the process gets few descriptors, a store opens or says so: it never counts as damaged,
// and holds what it held.
//
//test:system needs a user namespace
func TestFewDescriptors(t *testing.T) {
	t.Parallel()
	dir := storetest.Apart(t, 1000)
	if dir == "" {
		return
	}
	o := options(t)
	r := start(t, o)
	var w writes
	w.run(t, r, 250)
	r.end(t)
	var all syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &all); err != nil {
		t.Fatal(err)
	}
	opened := false
	for few := uint64(8); !opened; few++ {
		if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: few, Max: all.Max}); err != nil {
			t.Fatal(err)
		}
		s, err := store.Open(o)
		if errors.Is(err, store.ErrInUse) {
			t.Fatalf("with %d descriptors: %v", few, err)
		}
		refusal, ok := errors.AsType[*disk.RefusedError](err)
		if err != nil && (!ok || !strings.Contains(refusal.Hint, "LimitNOFILE")) {
			t.Errorf("with %d descriptors: Open = %v, want the advice to allow more", few, err)
		}
		if err == nil {
			opened = true
			if err := s.Close(); err != nil {
				t.Errorf("with %d descriptors: Close = %v", few, err)
			}
		}
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &all); err != nil {
		t.Fatal(err)
	}
	r = start(t, o)
	w.check(t, r)
}

// A file that may not be read is not damaged.
//
//test:system needs a user namespace
func TestForbiddenFiles(t *testing.T) {
	t.Parallel()
	if storetest.Apart(t, 1000) == "" {
		return
	}
	o := options(t)
	r := start(t, o)
	if err := r.Update(putOne("a", "1")); err != nil {
		t.Fatal(err)
	}
	r.end(t)
	err := filepath.WalkDir(o.Dir, func(path string, _ os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		if err := os.Chmod(path, 0); err != nil {
			return err
		}
		s, err := store.Open(o)
		if refusal, ok := errors.AsType[*disk.RefusedError](err); !ok || refusal.Hint == "" {
			t.Errorf("%s may not be read: Open = %v, %v", path, s, err)
		}
		return os.Chmod(path, info.Mode().Perm())
	})
	if err != nil {
		t.Fatal(err)
	}
	if r = start(t, o); getOne(t, r, "a") != "1" {
		t.Error("the store lost what it had")
	}
}
