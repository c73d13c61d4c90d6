package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

// isolatedRole as the first argument tells this program that it runs in a new network namespace.
const isolatedRole = "isolated"

// isolate runs this program again in a network namespace of its own. An edge speaks HTTPS only if it listens beyond
// loopback, and Redis and PostgreSQL run without passwords. In the namespace nobody else can reach them.
func isolate(ctx context.Context, args []string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	attr := &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGTERM}
	if uid, gid := os.Geteuid(), os.Getegid(); uid != 0 {
		attr.Cloneflags |= syscall.CLONE_NEWUSER
		attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: uid, HostID: uid, Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: gid, HostID: gid, Size: 1}}
		attr.AmbientCaps = []uintptr{unix.CAP_NET_ADMIN}
	}
	c := exec.CommandContext(ctx, self, append([]string{isolatedRole}, args...)...)
	c.Stdout, c.Stderr, c.SysProcAttr = os.Stdout, os.Stderr, attr
	c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) }
	if err := c.Start(); err != nil {
		return fmt.Errorf("make a network namespace (needs root or user namespaces): %w", err)
	}
	return c.Wait()
}

// raiseLoopback switches on the loopback interface of a new network namespace.
func raiseLoopback() error {
	all, err := net.Interfaces()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(all, func(i net.Interface) bool { return i.Flags&net.FlagUp != 0 }) {
		return errors.New("this is no new network namespace")
	}
	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP)
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	if err := errors.Join(unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request), unix.Close(socket)); err != nil {
		return fmt.Errorf("switch loopback on (needs root or user namespaces): %w", err)
	}
	return nil
}
