package process_test

import (
	"runtime"
	"testing"

	"github.com/causeway-sync/causeway/internal/run/process"
)

func TestRaiseMaxProcs(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	runtime.SetDefaultGOMAXPROCS()
	usual := runtime.GOMAXPROCS(0)
	t.Setenv("GOMAXPROCS", "1")
	if process.RaiseMaxProcs(); runtime.GOMAXPROCS(0) != usual {
		t.Errorf("%d with GOMAXPROCS set, want %d", runtime.GOMAXPROCS(0), usual)
	}
	t.Setenv("GOMAXPROCS", "")
	for range 2 {
		if process.RaiseMaxProcs(); runtime.GOMAXPROCS(0) != usual+1 {
			t.Errorf("%d, want %d", runtime.GOMAXPROCS(0), usual+1)
		}
	}
}
