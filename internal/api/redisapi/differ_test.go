package redisapi

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// send writes commands as clients do, in one go.
func (c *client) send(list ...[]string) {
	c.tb.Helper()
	var b strings.Builder
	for _, args := range list {
		fmt.Fprintf(&b, "*%d\r\n", len(args))
		for _, a := range args {
			fmt.Fprintf(&b, "$%d\r\n%s\r\n", len(a), a)
		}
	}
	if _, err := io.WriteString(c.nc, b.String()); err != nil {
		c.tb.Fatal(err)
	}
}

// value gives a reply of RESP2: a string (a status), failure, int64, []byte, nil or []any.
func (c *client) value() any {
	c.tb.Helper()
	if err := c.nc.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		c.tb.Fatal(err)
	}
	line, err := c.r.ReadString('\n')
	if err != nil {
		c.tb.Fatalf("read the reply to %.200q: %v", c.last, err)
	}
	line = strings.TrimRight(line, "\r\n")
	n, _ := strconv.ParseInt(line[1:], 10, 64)
	switch kind := line[0]; {
	case kind == ':':
		return n
	case kind == '-':
		return failure(line[1:])
	case kind != '$' && kind != '*':
		return line[1:]
	case n < 0 && kind == '*' && c.exact:
		return "no array"
	case n < 0:
		return nil
	case kind == '$':
		b := make([]byte, n+2)
		if _, err := io.ReadFull(c.r, b); err != nil {
			c.tb.Fatal(err)
		}
		return b[:n]
	}
	list := make([]any, n)
	for i := range list {
		list[i] = c.value()
	}
	return list
}

// inText writes a reply without spaces within its parts.
func inText(v any) string {
	switch v := v.(type) {
	case nil:
		return "nil"
	case string:
		return "+" + v
	case failure:
		return "-" + string(v)
	case []byte:
		return strings.ReplaceAll(strconv.Quote(string(v)), " ", "_")
	case []any:
		list := make([]string, len(v))
		for i := range v {
			list[i] = inText(v[i])
		}
		return "[" + strings.Join(list, " ") + "]"
	}
	return fmt.Sprintf(":%d", v)
}

func (c *client) ask(args ...string) any {
	c.tb.Helper()
	c.last = args
	c.send(args)
	return c.value()
}

func (c *client) do(args ...string) string {
	c.tb.Helper()
	return inText(c.ask(args...))
}

// redis starts the real one.
func redis(t *testing.T) string {
	t.Helper()
	bin := need.Tool(t, "redis-server")
	socket := filepath.Join(t.TempDir(), "s")
	cmd := exec.Command(bin, "--port", "0", "--unixsocket", socket, "--save", "", "--appendonly", "no", "--daemonize", "no")
	cmd.Env = append(cmd.Environ(), "LC_ALL=C") // SORT follows the locale
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return socket
}

func dialUnix(t *testing.T, socket string) *client {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; {
		nc, err := net.Dial("unix", socket)
		if err == nil {
			t.Cleanup(func() { _ = nc.Close() })
			return &client{tb: t, nc: nc, r: bufio.NewReader(nc)}
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}
