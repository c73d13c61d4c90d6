package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
)

// Nodes learn the addresses of other regions from the cluster, so all of them dial a core node at the same address. A
// switchboard listens there. It finds out which node calls, and puts the call through to that node's wire.

// farHost is the host that core nodes advertise in a plan with regions.
const farHost = "127.0.0.3"

// openSwitchboard takes the calls for a core node until ctx ends.
func (r *run) openSwitchboard(ctx context.Context, core string) error {
	var lc net.ListenConfig
	l, err := lc.Listen(ctx, "tcp", strings.Replace(r.places[core].nats, loopback, farHost, 1))
	if err != nil {
		return fmt.Errorf("advertised address of %s: %w", core, err)
	}
	r.chore(ctx, func() error { <-ctx.Done(); return l.Close() })
	r.chore(ctx, func() error {
		for {
			call, err := l.Accept()
			if err != nil {
				return fmt.Errorf("advertised address of %s: %w", core, err)
			}
			r.chores.Go(func() {
				if err := r.putThrough(ctx, call, core); err != nil { // faults do that, and the node dials again
					r.log.Debug("a call has ended", slog.String("to", core), slog.Any("error", err))
				}
			})
		}
	})
	return nil
}

// putThrough carries a call until one side or ctx ends it.
func (r *run) putThrough(ctx context.Context, call net.Conn, core string) error {
	target, err := r.wayOf(call, core)
	if err != nil {
		return errors.Join(err, call.Close())
	}
	var d net.Dialer
	onward, err := d.DialContext(ctx, "tcp", target)
	if err != nil {
		return errors.Join(err, call.Close())
	}
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	for _, way := range [][2]net.Conn{{call, onward}, {onward, call}} {
		r.chores.Go(func() {
			_, err := io.Copy(way[0], way[1])
			end(err)
		})
	}
	<-ctx.Done()
	return errors.Join(context.Cause(ctx), call.Close(), onward.Close())
}

// wayOf gives the address to which a call belongs. This process enrolls nodes, and no fault befalls its calls.
func (r *run) wayOf(call net.Conn, core string) (string, error) {
	socket, err := callingSocket(call)
	if err != nil {
		return "", err
	}
	for _, m := range r.everybody() {
		if c, _ := m.process(); c != nil && hasOpen(c.PID(), socket) {
			return r.net.entrance(m.lane, core)
		}
	}
	if hasOpen(os.Getpid(), socket) {
		return r.places[core].nats, nil
	}
	return "", fmt.Errorf("no node calls from %s", call.RemoteAddr())
}

// callingSocket names the other end of a connection within this machine, as Linux does among the files of a process.
func callingSocket(call net.Conn) (string, error) {
	const local, remote, inode = 1, 2, 9 // columns
	table, err := os.ReadFile("/proc/net/tcp")
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(string(table)) {
		f := strings.Fields(line)
		if len(f) > inode && f[inode] != "0" && hasPort(f[local], call.RemoteAddr()) && hasPort(f[remote], call.LocalAddr()) {
			return "socket:[" + f[inode] + "]", nil
		}
	}
	return "", fmt.Errorf("the caller at %s has hung up", call.RemoteAddr())
}

func hasPort(column string, addr net.Addr) bool {
	tcp, ok := addr.(*net.TCPAddr)
	return ok && strings.HasSuffix(column, fmt.Sprintf(":%04X", tcp.Port))
}

// hasOpen reports whether a process has a file open.
func hasOpen(pid int, name string) bool {
	dir := fmt.Sprintf("/proc/%d/fd", pid)
	files, err := os.ReadDir(dir)
	if err != nil {
		return false // it has ended
	}
	for _, f := range files {
		if to, err := os.Readlink(filepath.Join(dir, f.Name())); err == nil && to == name {
			return true
		}
	}
	return false
}
