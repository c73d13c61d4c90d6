//go:build unix

package limitstest

import (
	"syscall"
	"time"
)

// spent returns the processor time of the process, which other work on the machine changes little.
func spent() time.Duration {
	var use syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &use); err != nil {
		panic("limitstest: want the processor time, have " + err.Error())
	}
	return time.Duration(use.Utime.Nano() + use.Stime.Nano())
}
