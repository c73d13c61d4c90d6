package store

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/session"
)

// Badger takes a large commit in several transactions. A store that ends between two of them has the whole commit when
// it is opened again.
func TestALargeCommitSurvivesAnEndBetweenItsTransactions(t *testing.T) {
	t.Parallel()
	o := DefaultOptions(t.TempDir())
	o.ReserveBytes = 0
	s, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	keys := 3 * s.limits.entries
	ctx, stop := context.WithCancel(t.Context())
	ran := make(chan error)
	go func() { ran <- s.Run(ctx) }()
	err = s.Update(ctx, Intake, func(tx session.Tx) (err error) {
		for i := 0; i < keys && err == nil; i++ {
			err = tx.Put(fmt.Appendf(nil, "k/%06d", i), []byte("v"))
		}
		return err
	})
	stop()
	if err := errors.Join(err, <-ran); err != nil {
		t.Fatal(err)
	}
	crash, transactions := errors.New("crash"), 0
	err = s.store(s.active, s.salt, func(bytes int) error {
		if transactions++; transactions == 3 {
			return crash
		}
		return s.db.MakeRoom(bytes)
	})
	if !errors.Is(s.fail(err), crash) { // a store that has failed writes nothing more when it is closed
		t.Fatalf("store = %v, want it to end before its third transaction", err)
	}
	for range 2 { // from the journal, then from Badger alone
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if s, err = Open(o); err != nil {
			t.Fatal(err)
		}
		found := 0
		err = s.View(func(r session.Reader) error {
			for _, err := range r.Scan([]byte("k/"), nil, false) {
				if err != nil {
					return err
				}
				found++
			}
			return nil
		})
		if err != nil || found != keys || s.Lost() != nil {
			t.Errorf("%d of %d keys, loss %v, error %v", found, keys, s.Lost(), err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}
