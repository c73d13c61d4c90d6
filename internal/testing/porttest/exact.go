package porttest

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

// Exact is [Address] for a port that the test cannot choose, because stored data names it. It waits while another test
// has the port, and fails at once if another program has it.
func Exact(t testing.TB, port int) string {
	t.Helper()
	set := Set(t)
	for deadline := time.Now().Add(10 * time.Minute); ; <-time.After(100 * time.Millisecond) {
		err := set.Reserve(ports.Loopback, port, []int{0})
		if err == nil {
			return fmt.Sprintf("%s:%d", ports.Loopback, port)
		}
		if !errors.Is(err, ports.ErrReserved) {
			t.Fatalf("this test needs port %d, so stop the program that uses it: %v", port, err)
		}
		if time.Now().After(deadline) {
			t.Fatalf("reserve port %d: %v", port, err)
		}
	}
}
