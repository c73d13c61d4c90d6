//go:build unix && !aix && !solaris

package client

import (
	"errors"
	"os"
	"syscall"
)

// lockFile takes an exclusive lock. Without wait it returns errClaimed if the file is locked already.
func lockFile(f *os.File, wait bool) error {
	how := syscall.LOCK_EX
	if !wait {
		how |= syscall.LOCK_NB
	}
	for {
		err := syscall.Flock(int(f.Fd()), how)
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return errClaimed
		}
		if !errors.Is(err, syscall.EINTR) {
			return os.NewSyscallError("flock", err)
		}
	}
}
