package main

import (
	"context"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// wiresEvery is the pause between samples. The steps also take one before they end a process.
const wiresEvery = 5 * time.Second

// traffic is the payload of TCP connections, in bytes.
type traffic struct {
	up, down int64 // from and to edges, head office included
	between  int64 // core nodes, in both directions
}

// wires counts the traffic at the ports of the core nodes. It reads the kernel's counters with ss, because a proxy for
// thousands of connections would take processor time from the nodes. What a connection carries after its last sample is
// not counted.
type wires struct {
	forEdges map[string]bool // by listen address; false: it is for other core nodes

	mu    sync.Mutex // guards what follows
	open  map[string]socket
	total traffic
}

// socket is the end of a connection that a core node has accepted.
type socket struct {
	local          string
	received, sent int64
}

func (w *wires) listenAt(cores []*node) {
	w.forEdges = make(map[string]bool)
	for _, n := range cores {
		w.forEdges[n.NATS] = true
		w.forEdges[n.Cluster] = false
	}
}

func (w *wires) watch(ctx context.Context) error {
	for lifecycle.Sleep(ctx, wiresEvery) == nil {
		if err := w.sample(ctx); err != nil {
			return err
		}
	}
	return nil
}

// sample adds what the connections have carried since the last call.
func (w *wires) sample(ctx context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	var filter []string
	for address := range w.forEdges {
		filter = append(filter, "src "+address)
	}
	out, err := exec.CommandContext(ctx, "ss", "--tcp", "--info", "--numeric", "--no-header", "--oneline",
		"state", "established", "( "+strings.Join(filter, " or ")+" )").Output()
	if err != nil {
		return fmt.Errorf("ss: %w", err)
	}
	open, err := parseSockets(string(out))
	if err != nil {
		return err
	}
	for ends, now := range open {
		before := w.open[ends]
		if now.received < before.received || now.sent < before.sent { // a new connection between the same ports
			before = socket{}
		}
		received, sent := now.received-before.received, now.sent-before.sent
		if w.forEdges[now.local] {
			w.total.up += received
			w.total.down += sent
		} else {
			w.total.between += received + sent
		}
	}
	w.open = open
	return nil
}

// take returns the traffic that was sampled since the last call.
func (w *wires) take() traffic {
	w.mu.Lock()
	defer w.mu.Unlock()
	total := w.total
	w.total = traffic{}
	return total
}

// parseSockets reads the output of ss, and returns the sockets by their two addresses. ss omits a counter that is zero.
func parseSockets(out string) (map[string]socket, error) {
	sockets := make(map[string]socket)
	for line := range strings.Lines(out) {
		fields := strings.Fields(line) // two queues, two addresses, and then name:value
		if len(fields) < 4 {
			return nil, fmt.Errorf("ss: too few fields in %q", line)
		}
		s := socket{local: fields[2]}
		for _, field := range fields[4:] {
			var err error
			switch name, value, _ := strings.Cut(field, ":"); name {
			case "bytes_received":
				s.received, err = strconv.ParseInt(value, 10, 64)
			case "bytes_acked":
				s.sent, err = strconv.ParseInt(value, 10, 64)
			}
			if err != nil {
				return nil, fmt.Errorf("ss: %w", err)
			}
		}
		sockets[fields[2]+" "+fields[3]] = s
	}
	return sockets, nil
}
