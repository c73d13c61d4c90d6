package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net"
	"strconv"
)

// redisAPI is the address of Redis, or of the Redis endpoint of an edge.
type redisAPI string

func (a redisAPI) connect(ctx context.Context) (*listTalker, error) {
	conn, err := dialWithin(ctx, string(a))
	if err != nil {
		return nil, err
	}
	return &listTalker{Conn: conn, in: bufio.NewReaderSize(conn, 64<<10)}, nil
}

func (a redisAPI) dial(ctx context.Context) (talker, error) { return a.connect(ctx) }

func (a redisAPI) dialKeys(ctx context.Context) (talker, error) {
	c, err := a.connect(ctx)
	return keyTalker{c}, err
}

// listTalker keeps each session in a list. It is as lean as the HTTP client: a client library would allocate every
// element, on the processors that the server needs.
type listTalker struct {
	net.Conn
	in  *bufio.Reader
	out []byte
}

// queue adds a command to those that go out before the next reply is read.
func (c *listTalker) queue(command, key string, args ...[]byte) {
	c.out = fmt.Appendf(c.out, "*%d\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n", 2+len(args), len(command), command, len(key), key)
	for _, a := range args {
		c.out = fmt.Appendf(c.out, "$%d\r\n%s\r\n", len(a), a)
	}
}

// do sends a command behind the queued ones, and gives the first line of the first reply without its kind.
func (c *listTalker) do(kind byte, command, key string, args ...[]byte) ([]byte, error) {
	c.queue(command, key, args...)
	_, err := c.Write(c.out)
	if c.out = c.out[:0]; err != nil {
		return nil, err
	}
	return c.line(kind)
}

func (c *listTalker) line(kind byte) ([]byte, error) {
	l, err := c.in.ReadSlice('\n')
	if err != nil {
		return nil, err
	}
	if l[0] != kind {
		return nil, fmt.Errorf("reply %q, want one that begins with %c", l, kind)
	}
	return bytes.TrimSuffix(l[1:], []byte("\r\n")), nil
}

func numberIn(line []byte, err error) (int, error) {
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(string(line))
}

func (c *listTalker) begin(t *talk) error { return c.write(t, t.history()) }

func (c *listTalker) write(t *talk, n int) error {
	messages := make([][]byte, n)
	for i := range messages {
		messages[i] = t.next()
	}
	length, err := numberIn(c.do(':', "RPUSH", t.name, messages...))
	if err == nil && length != t.length {
		err = fmt.Errorf("list %s has %d elements, want %d", t.name, length, t.length)
	}
	return err
}

func (c *listTalker) read(t *talk) error {
	n, err := numberIn(c.lastPage('*', t))
	if err != nil {
		return err
	}
	return c.checkPage(t, n)
}

func (c *listTalker) lastPage(firstReply byte, t *talk) ([]byte, error) {
	return c.do(firstReply, "LRANGE", t.name, strconv.AppendInt(nil, -pageMessages, 10), []byte("-1"))
}

func (c *listTalker) ask(t *talk) error {
	c.queue("RPUSH", t.name, t.next())
	if _, err := c.lastPage(':', t); err != nil {
		return err
	}
	n, err := numberIn(c.line('*'))
	if err != nil {
		return err
	}
	return c.checkPage(t, n)
}

// checkPage reads the n elements of a reply.
func (c *listTalker) checkPage(t *talk, n int) error {
	var last []byte
	for range n {
		size, err := numberIn(c.line('$'))
		if err != nil {
			return err
		}
		if last, err = c.in.Peek(size + len("\r\n")); err != nil {
			return err
		}
		if _, err := c.in.Discard(len(last)); err != nil {
			return err
		}
	}
	return t.check(n, last)
}

// keyTalker keeps only the latest message, with SET. It cannot read a page.
type keyTalker struct{ *listTalker }

func (c keyTalker) begin(t *talk) error { return c.write(t, 1) }

func (c keyTalker) write(t *talk, _ int) error {
	_, err := c.do('+', "SET", t.name, t.next())
	return err
}
