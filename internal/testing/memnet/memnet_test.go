package memnet

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/nettest"
)

// connect returns both ends of a connection on a new network.
func connect() (client, server net.Conn, err error) {
	var n Network
	l, err := n.Listen("127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	defer l.Close()
	client, err = n.Dial(context.Background(), l.Addr().String())
	if err != nil {
		return nil, nil, err
	}
	server, err = l.Accept()
	return client, server, err
}

func TestConnectionKeepsTheContractOfPackageNet(t *testing.T) {
	t.Parallel()
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		client, server, err := connect()
		stop := func() {
			_ = client.Close() // the suite may have closed it
			_ = server.Close()
		}
		return client, server, stop, err
	})
}

func TestVirtualTimePassesWhileAReadWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		client, _, err := connect()
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if err := client.SetDeadline(began.Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
		_, err = client.Read(make([]byte, 1))
		if !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) != time.Hour {
			t.Errorf("Read = %v after %v, want a timeout after an hour", err, time.Since(began))
		}
	})
}

func TestAddressHasOneListener(t *testing.T) {
	t.Parallel()
	const addr = "127.0.0.1:7000"
	var n Network
	l, err := n.Listen(addr)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.Listen(addr); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("a second Listen = %v, want EADDRINUSE", err)
	}
	unaccepted, err := n.Dial(t.Context(), addr)
	if err := errors.Join(err, l.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := unaccepted.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("Read of a connection that was not accepted = %v, want EOF", err)
	}
	if _, err := n.Dial(t.Context(), addr); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("Dial after Close = %v, want ECONNREFUSED", err)
	}
	if _, err := n.Listen(addr); err != nil {
		t.Errorf("Listen after Close: %v", err)
	}
}
