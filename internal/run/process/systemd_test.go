package process

import (
	"log/slog"
	"net"
	"strings"
	"testing"
)

func TestSystemdMessages(t *testing.T) {
	t.Chdir(t.TempDir()) // the path of a socket must be short
	t.Setenv("NOTIFY_SOCKET", "notify")
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: "notify"})
	if err != nil {
		t.Fatal(err)
	}
	defer manager.Close()
	expect := func(want string) {
		t.Helper()
		got := make([]byte, 4096)
		if n, err := manager.Read(got); err != nil || string(got[:n]) != want {
			t.Fatalf("got %q, %v; want %q", got[:n], err, want)
		}
	}
	log := slog.Default()
	NotifyStatus(log, "wrong\nREADY=1")
	expect("STATUS=wrong; READY=1")
	NotifyStatus(log, strings.Repeat("ä", 5000))
	expect("STATUS=" + strings.Repeat("ä", maxStatusLength))
	defer ExtendStartTimeout(log)()
	for range 2 {
		expect("EXTEND_TIMEOUT_USEC=90000000")
	}
}
