package process

import (
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// TimerSlack is how late the kernel may end a sleep after [RelaxTimers]. Linux's default is 50 µs.
const TimerSlack = time.Millisecond

// RelaxTimers sets the timer slack of all threads, for a process that runs one node. Go's monitor thread otherwise wakes
// every 70 µs for as long as a goroutine works or waits for the disk. Data on a socket and the end of a disk sync still
// wake a thread at once.
//
// Later threads and child processes inherit the slack; a node starts no programs. A build with cgo cannot reach all
// threads, and gets an error that is [errors.ErrUnsupported].
func RelaxTimers() error {
	if _, _, errno := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(TimerSlack), 0); errno != 0 {
		return os.NewSyscallError("prctl", errno)
	}
	return nil
}
