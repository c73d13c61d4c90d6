package porttest

import (
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// AsAccount runs open so that the sockets which it opens belong to the account with a user ID. That holds only for the
// calling goroutine. It needs root.
func AsAccount(t testing.TB, id int, open func()) {
	t.Helper()
	need.Root(t)
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := unix.Setfsuid(id); err != nil {
		t.Error(err)
	}
	defer func() {
		if err := unix.Setfsuid(0); err != nil {
			t.Error(err)
		}
	}()
	open()
}
