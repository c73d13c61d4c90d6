package light

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/protocol"
)

// errSwitchedOff ends the run of a shop without a failure.
var errSwitchedOff = errors.New("switched off")

// trouble is what the stage has made go wrong with a shop. Nothing ends it.
type trouble struct {
	behind    atomic.Bool
	diskLow   atomic.Uint64 // since when, in milliseconds since 1970; zero: it is not
	off       chan struct{} // closed by SwitchOff
	switching sync.Once
}

// SwitchOff ends the shop's run, and with it the connection.
func (e *Edge) SwitchOff() { e.trouble.switching.Do(func() { close(e.trouble.off) }) }

// SayBehind has the shop report that ops are still on their way to it.
func (e *Edge) SayBehind() {
	e.trouble.behind.Store(true)
	e.reportDue.Ring()
}

// SayDiskLow has the shop report that degraded mode.
func (e *Edge) SayDiskLow() {
	e.trouble.diskLow.Store(uint64(time.Now().UnixMilli()))
	e.reportDue.Ring()
}

func (t *trouble) addTo(r *protocol.NodeReport) {
	r.Behind = t.behind.Load()
	if since := t.diskLow.Load(); since != 0 {
		r.Degraded = []protocol.Mode{{Name: "disk_low", Since: since, Detail: "little space is free"}}
	}
}

func (t *trouble) awaitOff(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-t.off:
		return errSwitchedOff
	}
}

// isOff reports whether [Edge.SwitchOff] was called.
func (t *trouble) isOff() bool {
	select {
	case <-t.off:
		return true
	default:
		return false
	}
}
