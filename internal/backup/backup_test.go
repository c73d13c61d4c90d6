package backup_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/protocol"
)

// content is what a target was given.
type content struct {
	backup.Head
	entries map[string]string
	files   map[protocol.File]string
}

func (c *content) Begin(h backup.Head) error {
	c.Head, c.entries, c.files = h, map[string]string{}, map[protocol.File]string{}
	return nil
}

func (c *content) Entry(key, value []byte) error { c.entries[string(key)] = string(value); return nil }

func (c *content) File(f protocol.File, from io.Reader) error {
	b, err := io.ReadAll(from)
	c.files[f] = string(b)
	return err
}

func openStore(t *testing.T, dir string) *store.Store {
	t.Helper()
	s, err := store.Open(store.DefaultOptions(dir))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

func write(t *testing.T, s *store.Store, disk *files.Store) []byte {
	t.Helper()
	var b bytes.Buffer
	err := s.View(func(r session.Reader) error {
		return backup.Write(t.Context(), &b, backup.Head{Node: "till-7", Role: "edge"}, nil, func(_ context.Context, to inventory.Backup) error {
			if err := to.Store(r); err != nil {
				return err
			}
			for f, err := range disk.All("") {
				var content *files.Content
				if err == nil {
					content, err = disk.Open(f.File())
				}
				if err == nil {
					err = errors.Join(to.File(f.File(), content), content.Close())
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestBackupIsOfOneCommit: each commit writes the same number at a hundred keys. Whenever a
// backup is made of the store that is being written to, all its numbers are equal; so they are in
// what is restored of it, with the file, and the store counts as moved.
func TestBackupIsOfOneCommit(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := openStore(t, filepath.Join(dir, "here"))
	disk := &files.Store{Dir: filepath.Join(dir, "here", "files"), Room: func(int64) error { return nil }}
	photo := strings.Repeat("photo", 200_000)
	f, _, err := disk.Put("default", "hello", strings.NewReader(photo), 1<<30, "")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ran, wrote := make(chan error, 1), make(chan error, 1)
	go func() { ran <- s.Run(ctx) }()
	first := make(chan struct{})
	go func() {
		for n := uint64(1); ; n++ {
			err := s.Update(ctx, store.Sync, func(tx session.Tx) error {
				for i := range 100 {
					if err := tx.Put(fmt.Appendf(nil, "x/%02d", i), binary.BigEndian.AppendUint64(nil, n)); err != nil {
						return err
					}
				}
				return nil
			})
			if n == 1 {
				close(first)
			}
			if err != nil {
				wrote <- err
				return
			}
		}
	}()
	<-first
	var last []byte
	for range 20 {
		last = write(t, s, disk)
		checkPairs(t, last, f, photo)
	}
	stop()
	if err := errors.Join(<-ran, ignore(<-wrote, context.Canceled, store.ErrClosed)); err != nil {
		t.Error(err)
	}
	there := filepath.Join(dir, "there")
	if _, _, err := backup.Restore(bytes.NewReader(last), there, false); err != nil {
		t.Fatal(err)
	}
	again := openStore(t, there)
	if id := again.Identity(); !id.Moved || again.Lost() != nil {
		t.Errorf("the restored store has identity %+v and lost %v, want it to count as moved and whole", id, again.Lost())
	}
	disk = &files.Store{Dir: filepath.Join(there, "files")}
	contentOf := func(b []byte) (c content) {
		if _, err := backup.Read(bytes.NewReader(b), &c); err != nil {
			t.Fatal(err)
		}
		c.ID, c.Position = "", nil // each backup has its own id and time
		return c
	}
	if !reflect.DeepEqual(contentOf(write(t, again, disk)), contentOf(last)) {
		t.Error("a backup of what was restored is another one")
	}
}

func ignore(err error, known ...error) error {
	for _, k := range known {
		if errors.Is(err, k) {
			return nil
		}
	}
	return err
}

func checkPairs(t *testing.T, b []byte, f protocol.File, photo string) {
	t.Helper()
	var c content
	if _, err := backup.Read(bytes.NewReader(b), &c); err != nil {
		t.Fatal(err)
	}
	if len(c.entries) != 100 || c.files[f] != photo {
		t.Fatalf("backup has %d entries and %d bytes of the file, want 100 and %d",
			len(c.entries), len(c.files[f]), len(photo))
	}
	for key, value := range c.entries {
		if value != c.entries["x/00"] {
			t.Fatalf("%s is %x, x/00 is %x: the backup is of more than one commit", key, value, c.entries["x/00"])
		}
	}
}

// TestDamageIsRefused: no byte of a backup can change, and none be missing at its end, without
// that the backup is refused and nothing is restored.
func TestDamageIsRefused(t *testing.T) {
	t.Parallel()
	s := openStore(t, t.TempDir())
	err := s.Prepare(func(tx session.Tx) error {
		return errors.Join(tx.Put([]byte("a"), []byte("1")), tx.Put([]byte("b"), nil))
	})
	if err != nil {
		t.Fatal(err)
	}
	whole := write(t, s, &files.Store{Dir: t.TempDir()})
	if _, err := backup.Read(bytes.NewReader(whole), &content{}); err != nil {
		t.Fatal(err)
	}
	for i := range whole {
		if _, err := backup.Read(bytes.NewReader(whole[:i]), &content{}); !errors.Is(err, backup.ErrDamaged) {
			t.Errorf("cut after %d bytes: %v", i, err)
		}
		bad := bytes.Clone(whole)
		bad[i] ^= 1
		if _, err := backup.Read(bytes.NewReader(bad), &content{}); !errors.Is(err, backup.ErrDamaged) {
			t.Errorf("byte %d changed: %v", i, err)
		}
	}
	dir := t.TempDir()
	if _, _, err := backup.Restore(bytes.NewReader(whole[:len(whole)-1]), dir, false); !errors.Is(err, backup.ErrDamaged) {
		t.Errorf("restored from a backup without its end: %v", err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("a refused backup left %v, %v", left, err)
	}
	for range 2 {
		_, _, err = backup.Restore(bytes.NewReader(whole), dir, false)
	}
	if !errors.Is(err, backup.ErrOccupied) {
		t.Errorf("restored over a store: %v", err)
	}
}
