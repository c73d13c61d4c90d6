package openaiapi

import (
	"context"
	"strconv"
	"testing"
)

func TestRunsAreBounded(t *testing.T) {
	t.Parallel()
	s := newRuns(100)
	var all []*run
	enter := func(credential string) error {
		r := &run{key: runKey{space: strconv.Itoa(len(all))}, retry: retryKey{credential: credential}}
		r.life, r.drop = context.WithCancelCause(t.Context())
		all = append(all, r)
		_, err := s.enter(r)
		return err
	}
	for i := range MaxRuns + 1 {
		if err := enter("ann"); (err != nil) != (i == MaxRuns) {
			t.Fatalf("run %d: got %v", i, err)
		}
	}
	if err := enter("bob"); err != nil {
		t.Errorf("another token: %v", err)
	}
	all[0].readers.Add(1)
	for _, r := range all[:3] {
		s.keep(r, 50)
	}
	for i, want := range []bool{true, false, true} {
		if kept := s.find(all[i].key) != nil; kept != want || (all[i].life.Err() == nil) != want {
			t.Errorf("finished run %d is kept: %v, want %v", i, kept, want)
		}
	}
	if err := enter("ann"); err != nil {
		t.Errorf("after some runs have finished: %v", err)
	}
}
