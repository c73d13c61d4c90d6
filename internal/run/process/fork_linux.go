package process

import (
	"os"
	"sync"
	"syscall"
)

// awaitTrialFork waits until package os has made its trial fork. Before a program's first child, package os tries out
// pidfds with a fork that takes no lock. Looking up a process starts that trial, or waits for its end.
var awaitTrialFork = sync.OnceFunc(func() {
	if self, err := os.FindProcess(os.Getpid()); err == nil { // it never fails on Unix
		_ = self.Release() // it only closes a descriptor
	}
})

// holdForks keeps this process from starting children until release is called. See [AwaitForks] for the reason.
func holdForks() (release func()) {
	awaitTrialFork()
	syscall.ForkLock.RLock()
	return syscall.ForkLock.RUnlock
}
