package portcheck_test

import (
	"os/exec"
	"testing"

	"github.com/causeway-sync/causeway/internal/run/portcheck"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

func TestChildProcessesDoNotKeepThePort(t *testing.T) {
	t.Parallel()
	// Before its first child, Go tries out pidfds with a fork that takes no lock.
	if err := exec.Command("true").Run(); err != nil {
		t.Fatal(err)
	}
	addr, started := porttest.Address(t), make(chan error, 1)
	go func() {
		var err error
		for i := 0; i < 100 && err == nil; i++ {
			err = exec.Command("true").Run()
		}
		started <- err
	}()
	for len(started) == 0 {
		if err := portcheck.Free(t.Context(), addr); err != nil {
			t.Fatal(err)
		}
	}
	if err := <-started; err != nil {
		t.Fatal(err)
	}
}
