// Package httpraw is an HTTP client that does as little as it can, for measurements on one machine:
// the processor is left to the server.
package httpraw

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
)

// Client is one keep-alive connection.
type Client struct {
	Conn net.Conn
	Body []byte // of the last answer, until the next one

	host, more string
	in         *bufio.Reader
}

// Dial connects to HOST:PORT.
func Dial(host string) (*Client, error) {
	conn, err := net.Dial("tcp", host)
	if err != nil {
		return nil, err
	}
	return New(conn, host, ""), nil
}

// New speaks HTTP to a host over a connection. Each request has more in its header: nothing, or whole lines.
func New(conn net.Conn, host, more string) *Client {
	return &Client{Conn: conn, host: host, more: more, in: bufio.NewReaderSize(conn, 16<<10)}
}

// Request makes the bytes of a request.
func (c *Client) Request(method, path string, body []byte) []byte {
	return c.RequestWith(c.more, method, path, body)
}

// RequestWith is Request with other lines in the header than those of [New].
func (c *Client) RequestWith(more, method, path string, body []byte) []byte {
	head := fmt.Sprintf("%s %s HTTP/1.1\r\nHost: %s\r\n%sContent-Type: application/json\r\nContent-Length: %d\r\n\r\n",
		method, path, c.host, more, len(body))
	return append([]byte(head), body...)
}

// Do sends a request and reads the answer; it gives the status.
func (c *Client) Do(request []byte) (int, error) {
	if err := c.Send(request); err != nil {
		return 0, err
	}
	return c.Receive()
}

// Send sends a request.
func (c *Client) Send(request []byte) error {
	_, err := c.Conn.Write(request)
	return err
}

// Receive reads an answer; it gives the status.
func (c *Client) Receive() (status int, err error) {
	length := -1
	for first := true; ; first = false {
		l, err := c.in.ReadSlice('\n')
		if err != nil {
			return 0, err
		}
		l = bytes.TrimRight(l, "\r\n")
		if first {
			if len(l) < 12 {
				return 0, fmt.Errorf("answer begins with %q", l)
			}
			if status, err = strconv.Atoi(string(l[9:12])); err != nil {
				return 0, err
			}
			continue
		}
		if len(l) == 0 {
			break
		}
		name, value, ok := bytes.Cut(l, []byte(": "))
		if ok && strings.EqualFold(string(name), "content-length") {
			if length, err = strconv.Atoi(string(value)); err != nil {
				return 0, err
			}
		}
	}
	if length < 0 {
		return c.receiveChunks(status)
	}
	if cap(c.Body) < length {
		c.Body = make([]byte, length)
	}
	c.Body = c.Body[:length]
	_, err = io.ReadFull(c.in, c.Body)
	return status, err
}

// receiveChunks reads a body whose length was not told.
func (c *Client) receiveChunks(status int) (int, error) {
	c.Body = c.Body[:0]
	for {
		l, err := c.in.ReadString('\n')
		if err != nil {
			return 0, err
		}
		n, err := strconv.ParseInt(strings.TrimSpace(l), 16, 32)
		if err != nil {
			return 0, err
		}
		at := len(c.Body)
		c.Body = append(c.Body, make([]byte, n+2)...)
		if _, err := io.ReadFull(c.in, c.Body[at:]); err != nil {
			return 0, err
		}
		c.Body = c.Body[:at+int(n)]
		if n == 0 {
			return status, nil
		}
	}
}
