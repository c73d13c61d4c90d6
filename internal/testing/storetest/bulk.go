package storetest

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

func bulk(t *testing.T, s Store) {
	const valueBytes = 8 << 10
	const count = kv.MaxCommitBytes/valueBytes + 1
	key := func(i int) []byte { return fmt.Appendf(nil, "b/%06d", i) }
	value := func(i int) []byte { return bytes.Repeat(key(i), valueBytes/len(key(i))) }
	write := func(tx session.Tx) error {
		err := tx.Delete([]byte("b/old"))
		for i := 0; i < count && err == nil; i++ {
			err = tx.Put(key(i), value(i))
		}
		return err
	}
	put(t, s, "b/old", "v")
	if err := s.Update(write); err == nil {
		t.Fatal("an ordinary transaction over the limit was committed")
	}
	failure := errors.New("failure")
	if err := s.Bulk(func(tx session.Tx) error { return errors.Join(write(tx), failure) }); !errors.Is(err, failure) {
		t.Fatalf("Bulk = %v, want the error of its function", err)
	}
	view(t, s, func(r session.Reader) {
		if got := keysOf(t, r.Scan([]byte("b/"), nil, false)); len(got) != 1 {
			t.Fatalf("%d keys after transactions that failed, want the old one", len(got))
		}
	})
	if err := s.Bulk(write); err != nil {
		t.Fatalf("Bulk: %v", err)
	}
	put(t, s, "later", "v")
	whole := func(r session.Reader) {
		i := 0
		for e, err := range r.Scan([]byte("b/"), nil, false) {
			if err != nil || !bytes.Equal(e.Key, key(i)) || !bytes.Equal(e.Value, value(i)) {
				t.Fatalf("entry %d is %q with %d bytes, %v", i, e.Key, len(e.Value), err)
			}
			i++
		}
		if i != count {
			t.Fatalf("%d keys, want %d", i, count)
		}
		wantIn(t, r, "later", "v")
	}
	view(t, s, whole)
	s.Reopen(t)
	view(t, s, whole)
}
