package redisapi

import (
	"bufio"
	"log/slog"
	"sync"
	"time"
)

// output is what a connection has yet to send. Publishers only queue: a goroutine of the
// subscriber writes, so that a subscriber which does not read delays nobody else.
type output struct {
	writing sync.Mutex // held while the connection is written to; guards version
	version int        // of the protocol

	mu      sync.Mutex // guards what follows
	pending []any
	memory  meter // of pending, and of the messages that are being written
	sending bool  // a goroutine will send pending
	senders sync.WaitGroup
}

// push queues a message and reports whether it was queued. A subscriber that is too far behind is cut off.
func (c *conn) push(p pushed) bool {
	o, size := &c.out, sizeOf(p)
	o.mu.Lock()
	defer o.mu.Unlock()
	if c.life.Err() != nil {
		return false
	}
	var err error = errPending
	if o.memory.used+size <= MaxPending {
		err = o.memory.add(size)
	}
	if err != nil {
		c.cut(err)
		o.senders.Go(func() { // the client reads nothing, so only the log can tell why
			c.server.Log.Warn("subscriber of Redis cut off", slog.String("from", c.address), slog.Any("error", err))
		})
		return false
	}
	if o.pending = append(o.pending, p); !o.sending {
		o.sending = true
		o.senders.Go(c.sendPending)
	}
	return true
}

func (c *conn) sendPending() {
	for more := true; more; {
		if !c.reply() {
			_ = c.nc.Close() // the goroutine that reads sees the end
		}
		c.out.mu.Lock()
		more = len(c.out.pending) > 0
		c.out.sending = more
		c.out.mu.Unlock()
	}
}

// reply sends the pending messages and then the replies, and reports whether the client took them.
func (c *conn) reply(list ...any) bool {
	o := &c.out
	o.writing.Lock()
	defer o.writing.Unlock()
	o.mu.Lock()
	pending := o.pending
	o.pending = nil
	o.mu.Unlock()

	w := writer{c.server.writers.get(), o.version}
	w.Reset(c.nc)
	defer c.server.writers.put(w.Writer)
	_ = c.nc.SetWriteDeadline(time.Now().Add(SlowReader)) // fails only if closed, and then Flush does
	for i, p := range pending {
		if c.life.Err() == nil {
			w.reply(p)
		}
		pending[i] = nil
		o.mu.Lock()
		o.memory.sub(sizeOf(p))
		o.mu.Unlock()
	}
	w.each(list)
	o.version = w.version
	return w.Flush() == nil
}

// Connections borrow their buffers, so that an idle connection takes little memory.
type (
	writers struct{ pool sync.Pool }
	readers struct{ pool sync.Pool }
)

const writeBuffer = 32 << 10

func (p *writers) get() *bufio.Writer {
	if w, ok := p.pool.Get().(*bufio.Writer); ok {
		return w
	}
	return bufio.NewWriterSize(nil, writeBuffer)
}

func (p *writers) put(w *bufio.Writer) {
	w.Reset(nil)
	p.pool.Put(w)
}

func (p *readers) get(size int) *bufio.Reader {
	if r, ok := p.pool.Get().(*bufio.Reader); ok {
		return r
	}
	return bufio.NewReaderSize(nil, size)
}

func (p *readers) put(r *bufio.Reader) {
	r.Reset(nil)
	p.pool.Put(r)
}
