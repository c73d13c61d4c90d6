//go:build (!unix && !windows) || aix || solaris

package client

import (
	"errors"
	"os"
)

// lockFile fails, because these systems lack flock. An outbox works only in memory there.
func lockFile(*os.File, bool) error { return os.NewSyscallError("flock", errors.ErrUnsupported) }
