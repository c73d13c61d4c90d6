package process_test

import (
	"errors"
	"net"
	"os/exec"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

func TestChildProcessesDoNotKeepThePort(t *testing.T) {
	t.Parallel()
	addr, started := porttest.Address(t), make(chan error, 1)
	go func() {
		var err error
		for i := 0; i < 100 && err == nil; i++ {
			err = exec.Command("true").Run()
		}
		started <- err
	}()
	for len(started) == 0 {
		if err := process.CheckPortFree(t.Context(), addr); err != nil {
			t.Fatal(err)
		}
	}
	if err := <-started; err != nil {
		t.Fatal(err)
	}
}

func TestPortInUseIsReported(t *testing.T) {
	t.Parallel()
	var lc net.ListenConfig
	l, err := lc.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := process.CheckPortFree(t.Context(), l.Addr().String()); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("Free of a port in use = %v, want EADDRINUSE", err)
	}
}
