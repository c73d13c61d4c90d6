package store_test

import (
	"context"
	"errors"
	"runtime"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
)

// ride begins an Update that waits for the next commit, and returns when it waits.
func ride(ctx context.Context, r *running, until <-chan struct{}, do func(session.Tx) error) <-chan error {
	done := make(chan error, 1)
	before := r.Riding()
	go func() { done <- r.Store.Update(store.WithNextCommit(ctx, until), store.Bulk, do) }()
	for r.Riding() == before {
		runtime.Gosched()
	}
	return done
}

// Updates that wait cost no commit of their own. They run in their order, and before the Update that takes them along.
func TestUpdatesRideWithTheNextCommit(t *testing.T) {
	t.Parallel()
	r := start(t, options(t))
	if err := r.Update(putOne("message", "1")); err != nil {
		t.Fatal(err)
	}
	before := r.Stats().Commits
	first := ride(t.Context(), r, nil, putOne("cursor", "1"))
	second := ride(t.Context(), r, nil, putOne("cursor", "2"))
	if got := getOne(t, r, "cursor"); got != "" {
		t.Errorf("cursor = %q before any other Update, want none", got)
	}
	var seen []byte
	err := r.Update(func(tx session.Tx) (err error) {
		seen, err = tx.Get([]byte("cursor"))
		return errors.Join(err, putOne("message", "2")(tx))
	})
	if err := errors.Join(err, <-first, <-second); err != nil {
		t.Fatal(err)
	}
	if commits := r.Stats().Commits - before; commits != 1 || string(seen) != "2" {
		t.Errorf("%d commits, and the next Update saw cursor %q; want 1 and 2", commits, seen)
	}
}

// An Update that waits commits by itself when its time is up, and never runs if its context ends first.
func TestRiderWithoutAnotherCommit(t *testing.T) {
	t.Parallel()
	r := start(t, options(t))
	ctx, cancel := context.WithCancel(t.Context())
	givenUp := ride(ctx, r, nil, putOne("given up", "1"))
	cancel()
	if err := <-givenUp; !errors.Is(err, context.Canceled) {
		t.Errorf("Update = %v after its context ended, want context.Canceled", err)
	}
	if err := r.Update(putOne("message", "1")); err != nil {
		t.Fatal(err)
	}
	until := make(chan struct{})
	kept := ride(t.Context(), r, until, putOne("cursor", "1"))
	close(until)
	if err := <-kept; err != nil || getOne(t, r, "cursor") != "1" || getOne(t, r, "given up") != "" {
		t.Errorf("Update = %v, cursor = %q, given up = %q; want only the cursor", err, getOne(t, r, "cursor"), getOne(t, r, "given up"))
	}
}
