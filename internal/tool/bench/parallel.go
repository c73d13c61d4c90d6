package main

import (
	"cmp"
	"errors"
	"sync"
)

// runAll calls do for each number below n at the same time, and returns the result of each call.
func runAll(n int, do func(i int) error) []error {
	var all sync.WaitGroup
	errs := make([]error, n)
	for i := range n {
		all.Go(func() { errs[i] = do(i) })
	}
	all.Wait()
	return errs
}

// inParallel is [runAll] with the errors joined.
func inParallel(n int, do func(i int) error) error { return errors.Join(runAll(n, do)...) }

// atOnce is [runAll] with only the first error, for calls that all fail alike.
func atOnce(n int, do func(i int) error) error { return cmp.Or(runAll(n, do)...) }

// together runs all parts at the same time, each to its end.
func together(parts ...func() error) error {
	return inParallel(len(parts), func(i int) error { return parts[i]() })
}
