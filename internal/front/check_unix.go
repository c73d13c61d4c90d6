//go:build unix

package front

import "golang.org/x/sys/unix"

// mayWrite asks the system whether the user may create files in a directory.
func mayWrite(dir string) error { return unix.Access(dir, unix.W_OK|unix.X_OK) }
