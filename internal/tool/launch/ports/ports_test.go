package ports

import (
	"net"
	"testing"

	"github.com/causeway-sync/causeway/internal/run/process"
)

// Two sets share no memory, so they stand for two processes.
func TestReservationOutlastsTheServer(t *testing.T) {
	t.Parallel()
	var mine, other Set
	base, err := mine.Base(Loopback, 7)
	if err != nil {
		t.Fatal(err)
	}
	for _, port := range []int{base, base + 7} {
		server, err := net.Listen("tcp", joinHostPort(Loopback, port))
		if err != nil {
			t.Fatal(err)
		}
		if process.CheckPortFree(t.Context(), server.Addr().String()) == nil {
			t.Errorf("port %d counts as free while a server listens", port)
		}
		if err := server.Close(); err != nil {
			t.Fatal(err)
		}
		if other.Reserve(Loopback, port, []int{0}) == nil {
			t.Errorf("port %d was reserved twice", port)
		}
	}
	if err := mine.Release(); err != nil {
		t.Error(err)
	}
}
