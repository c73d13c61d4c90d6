package front

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
)

// awaitEvery is the pause between looks whether an address is there.
const awaitEvery = time.Second

// notThere reports whether an address cannot be listened on because this machine does
// not have it, as before DHCP or DNS has answered.
func notThere(err error) bool {
	_, unknown := errors.AsType[*net.DNSError](err)
	return unknown || errors.Is(err, syscall.EADDRNOTAVAIL)
}

// ListenLater is Listen, but an address that this machine does not have yet is no error:
// the listener waits for it, and says so now and then.
func ListenLater(ctx context.Context, what, addr string, log *slog.Logger) (net.Listener, error) {
	l, err := Listen(ctx, what, addr)
	if !notThere(err) {
		return l, err
	}
	later := &laterListener{what: what, addr: addr, log: log, ended: make(chan struct{}), began: time.Now()}
	later.tell(err, later.began)
	return later, nil
}

// Listens reports whether a listener of ListenLater has its address.
func Listens(l net.Listener) bool {
	later, ok := l.(*laterListener)
	if !ok {
		return true
	}
	later.mu.Lock()
	defer later.mu.Unlock()
	return later.now != nil
}

// AwaitAddress returns when this machine has the address of a listener that somebody else
// opens; the error is the end of ctx.
func AwaitAddress(ctx context.Context, what, addr string, log *slog.Logger) error {
	if process.CheckPortFree(ctx, addr) == nil {
		return nil
	}
	l, err := ListenLater(ctx, what, addr, log)
	if err != nil {
		return context.Cause(ctx) // if that goes on, who opens it says what is wrong
	}
	if later, ok := l.(*laterListener); ok {
		defer context.AfterFunc(ctx, func() { _ = later.Close() })() // it has nothing open but what open gives
		if _, err := later.open(); err != nil {
			return context.Cause(ctx)
		}
	}
	return l.Close()
}

// laterListener listens as soon as the address is there.
type laterListener struct {
	what, addr string
	log        *slog.Logger
	ended      chan struct{} // closed by Close
	began      time.Time

	mu     sync.Mutex // guards what follows
	now    net.Listener
	closed bool
	remind lifecycle.Reminder
}

// tell says what is waited for. A mistyped address looks like one that is to come.
func (l *laterListener) tell(err error, now time.Time) {
	if !l.remind.Due(now) {
		return
	}
	text := "this machine does not have the address that is to be listened on; the node waits for it: is it mistyped?"
	if dns, ok := errors.AsType[*net.DNSError](err); ok && dns.IsNotFound {
		text = "no such name is known as that which is to be listened on; the node waits for it: is it mistyped?"
	} else if ok {
		text = "the name that is to be listened on cannot be looked up; the node waits until it can"
	}
	l.log.Warn(text, slog.String("for", l.what), slog.String("address", l.addr),
		slog.Duration("waited", now.Sub(l.began).Round(time.Second)))
}

// Accept implements [net.Listener].
func (l *laterListener) Accept() (net.Conn, error) {
	now, err := l.open()
	if err != nil {
		return nil, err
	}
	return now.Accept()
}

func (l *laterListener) open() (net.Listener, error) {
	for {
		if now, err := l.try(); now != nil || err != nil {
			return now, err
		}
		select {
		case <-l.ended:
		case <-time.After(awaitEvery):
		}
	}
}

// try gives neither a listener nor an error while the address is not there.
func (l *laterListener) try() (net.Listener, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, net.ErrClosed
	}
	if l.now != nil {
		return l.now, nil
	}
	ctx, done := context.WithTimeout(context.Background(), awaitEvery) // Close waits for it
	defer done()
	now, err := Listen(ctx, l.what, l.addr)
	if notThere(err) {
		l.tell(err, time.Now())
		return nil, nil
	}
	if err == nil {
		l.now = now
		l.log.Info("the address is there", slog.String("for", l.what), slog.String("address", l.addr))
	}
	return now, err
}

// Close implements [net.Listener].
func (l *laterListener) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil
	}
	l.closed = true
	close(l.ended)
	if l.now != nil {
		return l.now.Close()
	}
	return nil
}

// Addr implements [net.Listener].
func (l *laterListener) Addr() net.Addr { return awaited(l.addr) }

// awaited is an address as it was configured.
type awaited string

func (awaited) Network() string  { return "tcp" }
func (a awaited) String() string { return string(a) }
