package store_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// drawn gives n records in the order of their keys, of a byte to 100 KB.
func drawn(n int) (list []session.Entry) {
	rng := rand.New(rand.NewPCG(1, 1))
	noise := storetest.Noise(100_000)
	for i := range n {
		size := 1 << rng.IntN(11)
		if i%100 == 0 {
			size = 100_000
		}
		list = append(list, session.Entry{Key: fmt.Appendf(nil, "k/%08d", i), Value: []byte(noise[:size] + fmt.Sprint(i))})
	}
	return list
}

// fill makes a store of records and closes it.
func fill(o store.Options, list []session.Entry) (err error) {
	s, err := store.Open(o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	f, err := s.Fill()
	for i := 0; i < len(list) && err == nil; i++ {
		err = f.Put(list[i])
	}
	if err != nil {
		return err
	}
	return f.End()
}

// A store that was filled has all records, and takes writes over them.
func TestFill(t *testing.T) {
	t.Parallel()
	o, want := options(t), drawn(20_000)
	if err := fill(o, want); err != nil {
		t.Fatal(err)
	}
	r := start(t, o)
	if r.Lost() != nil || r.Foreign() {
		t.Errorf("the store says lost %v, foreign %v", r.Lost(), r.Foreign())
	}
	for range 2 {
		if err := r.Update(putOne(string(want[7].Key), "new")); err != nil {
			t.Fatal(err)
		}
		want[7].Value = []byte("new")
		i := 0
		err := r.View(func(v session.Reader) error {
			for e, err := range v.Scan(nil, nil, false) {
				if err != nil || store.Own(e.Key) {
					if err != nil {
						return err
					}
					continue
				}
				if i == len(want) || string(e.Key) != string(want[i].Key) || string(e.Value) != string(want[i].Value) {
					return fmt.Errorf("record %d is %q with %d bytes", i, e.Key, len(e.Value))
				}
				i++
			}
			return nil
		})
		if err != nil || i != len(want) {
			t.Fatalf("%d of %d records, %v", i, len(want), err)
		}
		r.Reopen(t)
	}
}

// Records in disorder are refused, and a store that was not filled to its end can be closed.
func TestFillInDisorder(t *testing.T) {
	t.Parallel()
	list := drawn(5000)
	list[4000], list[4001] = list[4001], list[4000]
	if err := fill(options(t), list); err == nil || !strings.Contains(err.Error(), "order") {
		t.Errorf("fill = %v, want that the order is wrong", err)
	}
}

// On a disk that is too small the store says so.
//
//test:system needs a user namespace
func TestFillOnFullDisk(t *testing.T) {
	t.Parallel()
	dir := storetest.OnSmallDisk(t, "100m")
	if dir == "" {
		return
	}
	o := options(t)
	o.Dir = filepath.Join(dir, "store")
	if err := fill(o, drawn(200_000)); !disk.Passing(err) {
		t.Errorf("fill = %v, want that there is no room", err)
	}
}

// The same when it is a table that has no room, and not the value log.
//
//test:system needs a user namespace
func TestFillWithoutRoomForTables(t *testing.T) {
	t.Parallel()
	dir := storetest.OnSmallDisk(t, "35m")
	if dir == "" {
		return
	}
	o := options(t)
	o.Dir, o.ReserveBytes = filepath.Join(dir, "store"), 0
	var list []session.Entry
	for i := range 130_000 {
		list = append(list, session.Entry{Key: fmt.Appendf(nil, "k/%08d", i), Value: []byte(strings.Repeat("v", 150) + fmt.Sprint(i))})
	}
	if err := fill(o, list); !disk.Passing(err) {
		t.Errorf("fill = %v, want that there is no room", err)
	}
}
