package load

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
)

// overRedis pushes messages to lists, as clients of Redis do.
type overRedis struct {
	conn net.Conn
	in   *bufio.Reader
}

func dialRedis(conn net.Conn, token string) (talker, error) {
	r := &overRedis{conn, bufio.NewReaderSize(conn, 16<<10)}
	if token != "" {
		if err := r.ask(nil, "AUTH", token); err != nil {
			r.close()
			return nil, err
		}
	}
	return r, nil
}

// ask sends a command and reads the answer, whose texts it shows to visit.
func (r *overRedis) ask(visit func(text []byte), words ...string) error {
	var b strings.Builder
	fmt.Fprintf(&b, "*%d\r\n", len(words))
	for _, w := range words {
		fmt.Fprintf(&b, "$%d\r\n%s\r\n", len(w), w)
	}
	if _, err := io.WriteString(r.conn, b.String()); err != nil {
		return err
	}
	return r.answer(visit)
}

func (r *overRedis) answer(visit func(text []byte)) error {
	line, err := r.in.ReadString('\n')
	if err != nil {
		return err
	}
	rest := strings.TrimRight(line[1:], "\r\n")
	if line[0] == '-' {
		return &refusal{rest}
	}
	if line[0] != '$' && line[0] != '*' {
		return nil
	}
	n, err := strconv.Atoi(rest)
	if err != nil {
		return err
	}
	if line[0] == '*' {
		for range n {
			if err := r.answer(visit); err != nil {
				return err
			}
		}
		return nil
	}
	text := make([]byte, max(n, -2)+2)
	if _, err := io.ReadFull(r.in, text); err != nil {
		return err
	}
	if visit != nil && n > 0 {
		visit(text[:n])
	}
	return nil
}

func (r *overRedis) open(string) error { return nil }

func (r *overRedis) say(session, _ string, n int, _ string) error {
	if err := r.ask(nil, "RPUSH", session, (strconv.Itoa(n) + " " + words)[:messageBytes-28]); err != nil || n > 1 {
		return err
	}
	return r.ask(nil, "EXPIRE", session, "3600")
}

func (r *overRedis) use(string, string) error { return nil }

func (r *overRedis) numbers(session string, visit func(n int)) error {
	return r.ask(func(text []byte) { visit(numberOf(text)) }, "LRANGE", session, "0", "-1")
}

func (r *overRedis) close() { _ = r.conn.Close() } // what it said was answered
