package store_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/session"
)

// cachedBytes counts the bytes of the files that are in the page cache. With drop it drops them from there first.
// Unlike the counters of the process, this does not include what other tests read.
func cachedBytes(t *testing.T, paths []string, drop bool) (cached int) {
	t.Helper()
	for _, path := range paths {
		file, err := os.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		info, err := file.Stat()
		if err == nil && drop {
			err = errors.Join(file.Sync(), unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED))
		}
		if err != nil {
			t.Fatal(err)
		}
		content, err := unix.Mmap(int(file.Fd()), 0, int(info.Size()), unix.PROT_READ, unix.MAP_SHARED)
		if err != nil {
			t.Fatal(err)
		}
		pages := make([]byte, (len(content)+os.Getpagesize()-1)/os.Getpagesize())
		_, _, errno := unix.Syscall(unix.SYS_MINCORE, uintptr(unsafe.Pointer(&content[0])), uintptr(len(content)), uintptr(unsafe.Pointer(&pages[0])))
		if err := errors.Join(unix.Munmap(content), file.Close()); errno != 0 || err != nil {
			t.Fatal(errno, err)
		}
		for _, page := range pages {
			cached += int(page&1) * os.Getpagesize()
		}
	}
	return cached
}

// A start reads a small part of the tables and of the value log, and after a stop nothing of the journal.
//
//test:norace fills a large store
func TestStartReadsLittle(t *testing.T) {
	t.Parallel()
	const largeRecords, largeBytes = 1400, 20_000 // 28 MB, in one file of the value log
	large := start(t, options(t))
	putRecords(t, large, 0, largeRecords, largeBytes)
	large.AwaitFlush()
	killed := readImage(t, large.opt.Dir)
	large.end(t)
	stopped := readImage(t, large.opt.Dir)

	for _, c := range []struct {
		name, files         string
		image               image
		records, size, most int
	}{
		{"tables", "db/*.sst", largeTables(t), tableRecords, tableValueBytes, tableRecords * tableValueBytes / 6},
		{"value log after a stop", "db/*.vlog", stopped, largeRecords, largeBytes, 1 << 20},
		{"journal after a stop", "journal-*", stopped, largeRecords, largeBytes, 1 << 18},
		// The end of the file is found through a map, around which the kernel reads as far as the disk is set to.
		{"value log after a kill", "db/*.vlog", killed, largeRecords, largeBytes, largeRecords * largeBytes / 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := options(t).WithCheckPause(time.Hour)
			c.image.write(t, o.Dir)
			paths, err := filepath.Glob(filepath.Join(o.Dir, c.files))
			if err != nil || len(paths) == 0 {
				t.Fatal(paths, err)
			}
			before := cachedBytes(t, paths, true)
			r := start(t, o)
			read := cachedBytes(t, paths, false) - before
			if t.Logf("%d bytes read", read); read > c.most {
				t.Errorf("the start has read %d bytes of %s, want %d at most", read, c.files, c.most)
			}
			for range 2 {
				err := r.View(func(v session.Reader) error {
					for i := range c.records {
						if got, err := v.Get(recordKey(i)); err != nil || !bytes.Equal(got, recordValue(i, c.size)) {
							t.Fatalf("record %d has %d bytes: %v", i, len(got), err)
						}
					}
					return nil
				})
				if err != nil || r.Lost() != nil {
					t.Fatal(err, r.Lost())
				}
				r.Reopen(t)
			}
		})
	}
}
