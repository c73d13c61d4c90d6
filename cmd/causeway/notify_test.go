package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// A node is ready for systemd without any other node, but not without its ports.
func TestStartNotifiesSystemd(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	base := porttest.Base(t, 1, 2, 3)
	address := func(i int) string { return fmt.Sprint("127.0.0.1:", base+i) }
	for _, args := range [][]string{
		{"edge", "--core", "nats://" + address(2)},
		{"core", "--nats", "127.0.0.1:0", "--nodes", "3", "--cluster", address(1), "--peers", address(2) + "," + address(3)},
	} {
		t.Run(args[0], func(t *testing.T) {
			got, log := notificationsOf(t, args)
			if slices.Index(got, "READY=1") < 1 || !strings.HasPrefix(got[0], "EXTEND_TIMEOUT_USEC=") {
				t.Errorf("got %q, want more time and then READY=1\n%s", got, log)
			}
			for _, flag := range []string{"--api", "--redis.listen", "--monitor"} {
				got, log := notificationsOf(t, slices.Concat(args, []string{flag, taken.Addr().String()}))
				if slices.Contains(got, "READY=1") || !strings.Contains(log, taken.Addr().String()) {
					t.Errorf("the port of %s is taken, and the node sent %q\n%s", flag, got, log)
				}
			}
		})
	}
}

// notificationsOf runs a node until it is ready or ends, and returns its messages to systemd and its log.
func notificationsOf(t *testing.T, args []string) (messages []string, log string) {
	t.Helper()
	t.Chdir(t.TempDir()) // the path of a socket must be short
	socket := &net.UnixAddr{Net: "unixgram", Name: "notify"}
	t.Setenv("NOTIFY_SOCKET", socket.Name)
	manager, err := net.ListenUnixgram(socket.Net, socket)
	if err != nil {
		t.Fatal(err)
	}
	defer manager.Close()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	logged := make(chan string, 1)
	go func() {
		var log strings.Builder
		run(ctx, slices.Concat(args[:1], []string{"--data", "data", "--api", "127.0.0.1:0"}, args[1:]), nil, io.Discard, &log)
		if _, err := manager.WriteToUnix([]byte("ended"), socket); err != nil {
			t.Error(err, manager.Close())
		}
		logged <- log.String()
	}()
	for !slices.Contains(messages, "ended") {
		message := make([]byte, 4096)
		n, err := manager.Read(message)
		if err != nil {
			t.Fatal(err)
		}
		messages = append(messages, string(message[:n]))
		if slices.Contains(messages, "READY=1") {
			stop()
		}
	}
	return messages, <-logged
}
