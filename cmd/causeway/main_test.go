package main

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// TestGiveUp: what holds a command up does not keep it ten seconds after the first signal.
func TestGiveUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		signalled, signal := context.WithCancel(t.Context())
		exited := make(chan int, 1)
		giveUp(signalled, func() bool { return false }, func(code int) { exited <- code })
		time.Sleep(time.Hour) // it has all its time until then
		began := time.Now()
		signal()
		if code := <-exited; code != exitFailed || time.Since(began) >= 10*time.Second {
			t.Errorf("exit %d after %v", code, time.Since(began))
		}
		began = time.Now()
		giveUp(signalled, func() bool { return true }, func(code int) { exited <- code })
		<-exited
		if took := time.Since(began); took < 30*time.Second || took >= 35*time.Second {
			t.Errorf("with running answers: exit after %v", took)
		}
	})
}
