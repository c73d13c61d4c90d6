package redisapi

import (
	"context"
	"io"
	"slices"
	"strings"
	"time"
)

// input is what a connection reads from. Its buffer is borrowed while a command comes in.
type input struct {
	reader // its Reader is nil while the connection is idle
	from   io.Reader
	first  [1]byte // read while there is no buffer
	unread []byte  // comes before what from gives
	pool   *readers
	buffer meter
	parsed meter // the commands that were read and are not answered yet
}

// Read implements [io.Reader] for the buffer.
func (in *input) Read(p []byte) (int, error) {
	if len(in.unread) == 0 {
		return in.from.Read(p)
	}
	n := copy(p, in.unread)
	in.unread = in.unread[n:]
	return n, nil
}

// await waits for the first byte of a command.
func (in *input) await() error {
	if in.Reader != nil && in.Buffered() > 0 {
		return nil
	}
	if in.giveBack(); len(in.unread) > 0 {
		return nil
	}
	n, err := io.ReadFull(in.from, in.first[:])
	in.unread = in.first[:n]
	return err
}

// borrow takes a buffer of the size that the client may use.
func (in *input) borrow(s *Server, guest bool) error {
	if in.Reader != nil && in.guest == guest {
		return nil
	}
	in.giveBack()
	pool, size := &s.readers, MaxLine
	if guest {
		pool, size = &s.guestReaders, MaxGuestCommand
	}
	if err := in.buffer.add(size); err != nil {
		return err
	}
	in.pool, in.reader = pool, reader{pool.get(size), guest, &in.parsed}
	in.Reset(in)
	return nil
}

// giveBack returns the buffer, and keeps the bytes that are still in it.
func (in *input) giveBack() {
	if in.Reader == nil {
		return
	}
	if rest, _ := in.Peek(in.Buffered()); len(rest) > 0 { // buffered bytes give no error
		in.unread = slices.Concat(rest, in.unread)
	}
	in.pool.put(in.Reader)
	in.Reader = nil
	in.buffer.release()
}

// readUntil sets the deadline for reading, and reports whether more commands are taken. The
// check comes second, so that the deadline set at the end of reading is never overwritten unnoticed.
func (c *conn) readUntil(reading context.Context, deadline time.Time) bool {
	return c.nc.SetReadDeadline(deadline) == nil && reading.Err() == nil
}

// tooLarge stands for the name of a command that was skipped. Real names are in lower case.
const tooLarge = "TOO LARGE"

// read waits for a command, and returns it with those that came with it. The commands before an
// error are returned too. A guest's commands come one by one, because AUTH changes the limits.
func (c *conn) read(reading context.Context) (list []request, err error) {
	c.in.parsed.release()
	if !c.readUntil(reading, time.Time{}) {
		return nil, io.EOF
	}
	if err := c.in.await(); err != nil {
		return nil, err
	}
	if !c.readUntil(reading, time.Now().Add(HalfCommand)) {
		return nil, io.EOF
	}
	guest := c.present.Load() == nil
	if err := c.in.borrow(c.server, guest); err != nil {
		return nil, err
	}
	for {
		args, err := c.in.command()
		if err == errTooLarge {
			return append(list, request{name: tooLarge}), nil
		}
		if err != nil {
			return list, err
		}
		if len(args) > 0 {
			list = append(list, request{strings.ToLower(string(args[0])), args[1:]})
		}
		if guest || len(list) == maxTogether || !c.in.whole() {
			return list, nil
		}
	}
}
