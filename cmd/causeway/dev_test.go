package main

import (
	"fmt"
	"net"
	"strings"
	"testing"
)

// devHost is the address on which causeway dev listens.
const devHost = "127.0.0.1"

// The error names the port that is taken, and nothing of the nodes that had to stop for it.
func TestDevWithPortInUse(t *testing.T) {
	t.Parallel()
	base := freeBase(t)
	address := fmt.Sprintf("%s:%d", devHost, base+102)
	taken, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	code, _, errs := cli(t, "", "dev", "--data", t.TempDir(), "--base-port", fmt.Sprint(base), "--log", "error")
	if code == 0 || strings.Count(errs, "\n") != 1 || !strings.Contains(errs, address+" is in use") {
		t.Errorf("exit %d, want one line that %s is in use:\n%s", code, address, errs)
	}
}
