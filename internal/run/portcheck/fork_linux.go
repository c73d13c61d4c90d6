package portcheck

import "syscall"

// holdForks keeps this process from starting children until release is called. See [AwaitForks] for the reason.
func holdForks() (release func()) {
	syscall.ForkLock.RLock()
	return syscall.ForkLock.RUnlock
}
