package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// headerBytes is what IPv4 and TCP with timestamps add to each packet.
const headerBytes = 52

// traffic is what went over a connection, in both directions.
type traffic struct {
	packets uint32 // bare acknowledgements too
	payload uint64 // bytes
}

func (t traffic) since(before traffic) traffic {
	return traffic{t.packets - before.packets, t.payload - before.payload}
}

func (t traffic) bytes() float64 { return float64(t.payload) + headerBytes*float64(t.packets) }

// meter relays one connection to a core node. The kernel counts its packets, which a relay cannot see.
type meter struct {
	listener   *net.TCPListener
	edge, core *net.TCPConn
	copying    sync.WaitGroup
	ended      chan error // takes the result of each direction
}

func newMeter() (*meter, error) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	return &meter{listener: l, ended: make(chan error, 2)}, err
}

func (m *meter) url() string { return "nats://" + m.listener.Addr().String() }

// connect waits for the edge and joins it to a core node.
func (m *meter) connect(nats string) error {
	core, err := net.ResolveTCPAddr("tcp", strings.TrimPrefix(nats, "nats://"))
	if err = errors.Join(err, m.listener.SetDeadline(time.Now().Add(catchUpLimit))); err != nil {
		return err
	}
	if m.edge, err = m.listener.AcceptTCP(); err != nil {
		return err
	}
	if err := m.edge.SetKeepAlive(false); err != nil { // the relay's own probes must not count
		return err
	}
	if m.core, err = net.DialTCP("tcp", nil, core); err != nil {
		return err
	}
	for _, way := range [][2]*net.TCPConn{{m.edge, m.core}, {m.core, m.edge}} {
		m.copying.Go(func() {
			_, err := io.Copy(way[0], way[1])
			m.ended <- err
		})
	}
	return nil
}

// read gives the traffic between the edge and the meter so far. It fails if the connection has ended.
func (m *meter) read() (traffic, error) {
	select {
	case err := <-m.ended:
		return traffic{}, errors.Join(errors.New("the connection of the edge has ended"), err)
	default:
	}
	socket, err := m.edge.SyscallConn()
	if err != nil {
		return traffic{}, err
	}
	var info *unix.TCPInfo
	unusable := socket.Control(func(fd uintptr) { info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO) })
	if err := errors.Join(unusable, err); err != nil {
		return traffic{}, fmt.Errorf("counters of the connection: %w", err)
	}
	return traffic{info.Segs_in + info.Segs_out, info.Bytes_received + info.Bytes_acked}, nil
}

func (m *meter) close() error {
	err := m.listener.Close()
	for _, c := range []*net.TCPConn{m.edge, m.core} {
		if c != nil {
			err = errors.Join(err, c.Close())
		}
	}
	m.copying.Wait()
	return err
}
