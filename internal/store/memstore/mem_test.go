package memstore_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

type driver struct{ *memstore.Mem }

func (driver) SingleThreaded() bool { return true }

func (d driver) Reopen(t testing.TB) { crash(t, d.Mem, rand.New(rand.NewPCG(1, 1))) }

func crash(t testing.TB, m *memstore.Mem, random *rand.Rand) {
	t.Helper()
	if err := m.Crash(random); err != nil {
		t.Fatalf("Crash: %v", err)
	}
}

func (d driver) Damage(_ testing.TB, key []byte) bool { return d.Rot(key, rand.New(rand.NewPCG(1, 1))) }

func TestConformance(t *testing.T) {
	t.Parallel()
	storetest.Run(t, func(testing.TB) storetest.Store { return driver{memstore.New()} })
}

func put(t testing.TB, m *memstore.Mem, key, value string) {
	t.Helper()
	if err := m.Update(func(tx session.Tx) error { return tx.Put([]byte(key), []byte(value)) }); err != nil {
		t.Fatalf("Update: %v", err)
	}
}

func get(t testing.TB, m *memstore.Mem, key string) string {
	t.Helper()
	var value []byte
	err := m.View(func(r session.Reader) (err error) {
		value, err = r.Get([]byte(key))
		return err
	})
	if err != nil {
		t.Fatalf("Get(%q): %v", key, err)
	}
	return string(value)
}

// A crash keeps every commit that was answered, small or large, and all or nothing of the one under way.
func TestCrash(t *testing.T) {
	t.Parallel()
	type outcome struct {
		keys int
		kept bool
	}
	seen := map[outcome]bool{}
	for seed := range uint64(40) {
		m, random := memstore.New(), rand.New(rand.NewPCG(seed, 0))
		want := map[string]string{}
		write := func(keys int) (string, error) {
			value := strings.Repeat(fmt.Sprint(random.Uint64()), 3)
			return value, m.Update(func(tx session.Tx) (err error) {
				for i := 0; i < keys && err == nil; i++ {
					err = tx.Put(fmt.Append(nil, i), []byte(value))
				}
				return err
			})
		}
		note := func(keys int, value string) {
			for i := range keys {
				want[fmt.Sprint(i)] = value
			}
		}
		for range 10 {
			for range random.IntN(30) {
				keys := 1 + random.IntN(40)
				value, err := write(keys)
				if err != nil {
					t.Fatal(err)
				}
				note(keys, value)
			}
			keys := [...]int{2, 60}[random.IntN(2)]
			m.FailSync(errors.New("the power is cut"))
			value, err := write(keys)
			if !errors.Is(err, memstore.ErrFailed) {
				t.Fatalf("seed %d: the write under way = %v", seed, err)
			}
			if random.IntN(4) == 0 {
				m.Stop()
			}
			crash(t, m, random)
			kept := get(t, m, "0") == value
			if seen[outcome{keys, kept}] = true; kept {
				note(keys, value)
			}
			for i := range 60 {
				if key := fmt.Sprint(i); get(t, m, key) != want[key] || m.Lost() != nil {
					t.Fatalf("seed %d: key %s is %q, want %q; loss %v", seed, key, get(t, m, key), want[key], m.Lost())
				}
			}
		}
	}
	if len(seen) != 4 {
		t.Errorf("the commits under way came to %v, want small and large ones both kept and dropped", seen)
	}
}

// What is committed while a node stops is there after the stop.
func TestStop(t *testing.T) {
	t.Parallel()
	m := memstore.New()
	put(t, m, "a", "1")
	m.Stop()
	put(t, m, "b", "2")
	crash(t, m, rand.New(rand.NewPCG(1, 1)))
	if got := get(t, m, "a") + get(t, m, "b"); got != "12" {
		t.Errorf("a and b are %q, want 12", got)
	}
}

func TestLosingSyncedCommitsIsReported(t *testing.T) {
	t.Parallel()
	m := memstore.New()
	put(t, m, "a", "1")
	old := m.Clone()
	put(t, m, "b", "2")
	m.LoseSynced(old)
	if got := m.Lost(); got == nil || *got != (memstore.Loss{Committed: 2, Found: 1}) {
		t.Errorf("Lost() = %v, want commits 2, found 1", got)
	}
	if got := get(t, m, "b"); got != "" {
		t.Errorf("b = %q, want it gone", got)
	}
	m.Forgive()
	if m.Lost() != nil {
		t.Errorf("Lost() = %v after Forgive", m.Lost())
	}
}

func TestFaults(t *testing.T) {
	t.Parallel()
	m := memstore.New()
	write := func() error {
		return m.Update(func(tx session.Tx) error { return tx.Put([]byte("k"), []byte("v")) })
	}
	m.SetFull(true)
	if err := write(); !errors.Is(err, memstore.ErrFull) || get(t, m, "k") != "" {
		t.Errorf("Update on a full disk = %v, k = %q", err, get(t, m, "k"))
	}
	m.SetFull(false)
	broken := errors.New("input/output error")
	m.FailSync(broken)
	if err := write(); !errors.Is(err, memstore.ErrFailed) || !errors.Is(err, broken) {
		t.Errorf("Update with a failing fsync = %v", err)
	}
	if err := write(); !errors.Is(err, memstore.ErrFailed) {
		t.Errorf("Update after a failed fsync = %v, want ErrFailed", err)
	}
	crash(t, m, rand.New(rand.NewPCG(1, 0)))
	if err := write(); err != nil {
		t.Errorf("Update after a restart = %v", err)
	}
}

func TestCloneSharesNothing(t *testing.T) {
	t.Parallel()
	m := memstore.New()
	put(t, m, "k", "old")
	c := m.Clone()
	put(t, m, "k", "new")
	c.Rot([]byte("k"), rand.New(rand.NewPCG(3, 0)))
	if got := get(t, m, "k"); got != "new" {
		t.Errorf("k = %q in the original, want new", got)
	}
	err := c.View(func(r session.Reader) error {
		_, err := r.Get([]byte("k"))
		return err
	})
	if !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("Get of a rotten record = %v, want ErrCorrupt", err)
	}
}

// What a transaction wrote before it panicked is gone, as after an error.
func TestPanicLeavesNothing(t *testing.T) {
	t.Parallel()
	m := memstore.New()
	put(t, m, "kept", "v")
	size := m.Bytes()
	func() {
		defer func() {
			if recover() == nil {
				t.Error("Update swallowed a panic")
			}
		}()
		_ = m.Update(func(tx session.Tx) error {
			err := errors.Join(tx.Put([]byte("kept"), []byte("one")), tx.Put([]byte("kept"), []byte("other")),
				tx.Delete([]byte("kept")), tx.Put([]byte("new"), []byte("v")))
			panic(err)
		})
	}()
	if got := get(t, m, "kept") + get(t, m, "new"); got != "v" || m.Bytes() != size || m.Commits() != 1 {
		t.Errorf("the store has %q in %d bytes after %d commits, want v in %d after 1", got, m.Bytes(), m.Commits(), size)
	}
}

// A scan tells of a write as that of a node that ships does, if an entry would follow.
func TestScanTellsOfWrites(t *testing.T) {
	t.Parallel()
	for _, entries := range []int{1, 3} {
		m := memstore.New()
		for i := range entries {
			put(t, m, fmt.Sprint(i), "v")
		}
		var last error
		seen := 0
		err := m.Update(func(tx session.Tx) error {
			for e, err := range tx.Scan(nil, nil, false) {
				if last = err; err == nil {
					seen++
					if err := tx.Delete(e.Key); err != nil {
						return err
					}
				}
			}
			return nil
		})
		if err != nil || seen != 1 || errors.Is(last, kv.ErrScanDisturbed) != (entries > 1) {
			t.Errorf("a scan of %d entries, each deleted, gives %d and ends with %v, %v", entries, seen, last, err)
		}
	}
}

// Damage counts against the size that a record has on a disk, and stays when more comes.
func TestRotTwice(t *testing.T) {
	t.Parallel()
	m := memstore.New()
	put(t, m, "k", "value")
	size, random := m.Bytes(), rand.New(rand.NewPCG(5, 0))
	for range 2 {
		m.Rot([]byte("k"), random)
		err := m.View(func(r session.Reader) error {
			_, err := r.Get([]byte("k"))
			return err
		})
		if !errors.Is(err, session.ErrCorrupt) || m.Bytes() != size {
			t.Errorf("Get = %v with %d bytes, want ErrCorrupt with %d", err, m.Bytes(), size)
		}
	}
	put(t, m, "k", "value")
	if got := get(t, m, "k"); got != "value" || m.Bytes() != size {
		t.Errorf("k = %q in %d bytes after a write, want value in %d", got, m.Bytes(), size)
	}
}

// Damage can be undone, and what was written since stays.
func TestMend(t *testing.T) {
	t.Parallel()
	m, random := memstore.New(), rand.New(rand.NewPCG(5, 0))
	put(t, m, "k", "value")
	m.Rot([]byte("k"), random)
	m.Rot([]byte("k"), random)
	m.Mend([]byte("k"))
	if got := get(t, m, "k"); got != "value" {
		t.Errorf("k = %q, want value", got)
	}
	m.Rot([]byte("k"), random)
	put(t, m, "k", "another")
	m.Mend([]byte("k"))
	m.Mend([]byte("none"))
	if got := get(t, m, "k"); got != "another" {
		t.Errorf("k = %q, want what was written since", got)
	}
}
