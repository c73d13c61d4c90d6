package network

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/panicfile"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// machine has a network and an /etc/hosts of its own. Both belong to one thread: what that thread
// starts or opens is on the machine. Nothing is changed outside, and all ends with the thread.
type machine struct {
	t      *testing.T
	dir    string
	thread int
	jobs   chan func()
}

func newMachine(t *testing.T, hosts string) *machine {
	t.Helper()
	need.Root(t)
	need.Tool(t, "ip")
	m := &machine{t: t, dir: t.TempDir(), jobs: make(chan func())}
	file := m.write("hosts", "127.0.0.1 localhost\n"+hosts+"\n")
	made := make(chan error)
	go func() {
		runtime.LockOSThread() // for good, so that the thread ends with this goroutine
		m.thread = unix.Gettid()
		err := unix.Unshare(unix.CLONE_NEWNET | unix.CLONE_NEWNS)
		if err == nil {
			err = unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, "")
		}
		if err == nil {
			err = unix.Mount(file, "/etc/hosts", "", unix.MS_BIND, "")
		}
		if err == nil {
			err = os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("0"), 0o600)
		}
		if made <- err; err != nil {
			return
		}
		for job := range m.jobs {
			job()
		}
	}()
	if err := <-made; err != nil {
		need.Missing(t, "network namespaces", err.Error())
	}
	t.Cleanup(func() { close(m.jobs) })
	m.ip("link set lo up")
	return m
}

// do runs job on the machine's thread.
func (m *machine) do(job func()) {
	done := make(chan struct{})
	m.jobs <- func() { defer close(done); job() }
	<-done
}

func (m *machine) write(name, text string) (path string) {
	m.t.Helper()
	path = filepath.Join(m.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		m.t.Fatal(err)
	}
	return path
}

// command prepares a program, which gets no environment but env, PATH and the file for its panics.
func (m *machine) command(env []string, args ...string) *exec.Cmd {
	c := exec.Command(args[0], args[1:]...)
	c.Dir, c.Env = m.dir, append([]string{"PATH=" + os.Getenv("PATH")}, env...)
	c.Env = append(c.Env, panicfile.Variable+"="+os.Getenv(panicfile.Variable))
	c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return c
}

// run runs a program to its end. The error has what the program wrote to its standard error.
func (m *machine) run(env []string, args ...string) (out string, err error) {
	var stdout, stderr bytes.Buffer
	c := m.command(env, args...)
	c.Stdout, c.Stderr = &stdout, &stderr
	if m.do(func() { err = c.Start() }); err == nil {
		err = c.Wait()
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", args[0], err, &stderr)
	}
	return strings.TrimSpace(stdout.String()), nil
}

func (m *machine) must(env []string, args ...string) string {
	m.t.Helper()
	out, err := m.run(env, args...)
	if err != nil {
		m.t.Fatal(err)
	}
	return out
}

func (m *machine) ip(lines ...string) {
	m.t.Helper()
	for _, line := range lines {
		m.must(nil, append([]string{"ip"}, strings.Fields(line)...)...)
	}
}

// cable connects two machines. Both ends are called name.
func (m *machine) cable(name, here string, other *machine, there ...string) {
	m.t.Helper()
	m.ip(fmt.Sprintf("link add %s type veth peer name %[1]s netns %d", name, other.thread), "addr add "+here+" dev "+name, "link set "+name+" up")
	for _, addr := range there {
		other.ip("addr add " + addr + " dev " + name)
	}
	other.ip("link set " + name + " up")
}

// server is a program that runs until it is stopped, or the test ends.
type server struct {
	*launch.Process
	t *testing.T
}

func (m *machine) start(env []string, args ...string) *server {
	m.t.Helper()
	return m.startAs(filepath.Base(args[0])+" "+args[1], env, args...)
}

// startAs is start with the name of the log.
func (m *machine) startAs(log string, env []string, args ...string) *server {
	m.t.Helper()
	cmd := m.command(env, args...)
	return &server{nodetest.StartBy(m.t, log, cmd, func() (err error) {
		m.do(func() { err = cmd.Start() })
		return err
	}), m.t}
}

func (s *server) kill() {
	if err := s.Kill(); err != nil {
		s.t.Error(err)
	}
}

// dial connects from the machine to IP:PORT.
func (m *machine) dial(addr string) (c net.Conn, err error) {
	m.do(func() { c, err = net.DialTimeout("tcp", addr, 2*time.Second) })
	return c, err
}

func (m *machine) reaches(addr string) bool {
	c, err := m.dial(addr)
	return err == nil && c.Close() == nil
}

// call sends an HTTP request from the machine. Each header is "Name: value". The status is zero if there is no answer.
func (m *machine) call(method, url, contentType string, body []byte, headers ...string) (status int, answer []byte) {
	client := http.Client{Timeout: 20 * time.Second, Transport: &http.Transport{DisableKeepAlives: true,
		DialContext: func(_ context.Context, _, addr string) (net.Conn, error) { return m.dial(addr) }}}
	request, err := http.NewRequestWithContext(m.t.Context(), method, url, bytes.NewReader(body))
	if err != nil {
		m.t.Fatal(err)
	}
	if contentType != "" {
		request.Header.Set("Content-Type", contentType)
	}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Set(name, value)
	}
	response, err := client.Do(request)
	if err != nil {
		return 0, []byte(err.Error())
	}
	defer response.Body.Close()
	if answer, err = io.ReadAll(response.Body); err != nil {
		return 0, []byte(err.Error())
	}
	return response.StatusCode, answer
}
