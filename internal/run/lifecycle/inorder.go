package lifecycle

import (
	"context"
	"sync"
)

// This file lets concurrent work pass one point in the order in which the work began. For example, the writes of one
// client are checked concurrently, but must enter the store's queue in the order of their arrival.
//
// The code that starts the work calls [Line.Join], and passes the [Place] on as the work's context. The work calls
// [EnterLine] at the point where the order matters. When the work has ended, the code that started it calls
// [Place.Leave], even if the work never reached that point.

// Line is a queue of work. The zero value is empty.
//
// Invariant: each place with a number below turn has passed or left. left has only numbers from turn on, and waiting
// has only numbers above turn.
type Line struct {
	mu      sync.Mutex // guards what follows
	joined  uint64
	turn    uint64
	left    map[uint64]struct{}      // the places that left before their turn
	waiting map[uint64]chan struct{} // by place: closed when that place has its turn
}

// Place is the position of one piece of work in a [Line]. It is also the context of that work.
type Place struct {
	context.Context
	line   *Line
	number uint64
	over   bool // passed or left; guarded by the line
}

type placeKey struct{}

// Value finds the place itself among the values of the context.
func (p *Place) Value(key any) any {
	if key == (placeKey{}) {
		return p
	}
	return p.Context.Value(key)
}

// Join takes the next place, for work with this context.
func (l *Line) Join(ctx context.Context) *Place {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := &Place{Context: ctx, line: l, number: l.joined}
	l.joined++
	return p
}

// Leave gives the place up, so that later places do not wait for it. Leave may be called more than once.
func (p *Place) Leave() {
	l := p.line
	l.mu.Lock()
	defer l.mu.Unlock()
	if p.over {
		return
	}
	p.over = true
	if p.number != l.turn {
		if l.left == nil {
			l.left = make(map[uint64]struct{})
		}
		l.left[p.number] = struct{}{}
		return
	}
	for gone := true; gone; {
		l.turn++
		if _, gone = l.left[l.turn]; gone {
			delete(l.left, l.turn)
		}
	}
	if next, ok := l.waiting[l.turn]; ok {
		delete(l.waiting, l.turn)
		close(next)
	}
}

// EnterLine waits until all earlier places have passed or left. The caller then calls pass, which lets the next place
// go on. EnterLine does not wait if ctx has no place, or if its place has passed. If ctx ends first, EnterLine returns
// the cause, and [Place.Leave] must still be called.
func EnterLine(ctx context.Context) (pass func(), err error) {
	p, ok := ctx.Value(placeKey{}).(*Place)
	if !ok {
		return func() {}, nil
	}
	turn := p.line.turnChannel(p)
	if turn == nil {
		return p.Leave, nil
	}
	select {
	case <-turn:
		return p.Leave, nil
	case <-ctx.Done():
		return func() {}, context.Cause(ctx)
	}
}

// turnChannel returns a channel that is closed when p has its turn, or nil if p need not wait.
func (l *Line) turnChannel(p *Place) <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p.over || p.number == l.turn {
		return nil
	}
	if l.waiting == nil {
		l.waiting = make(map[uint64]chan struct{})
	}
	turn := l.waiting[p.number]
	if turn == nil {
		turn = make(chan struct{})
		l.waiting[p.number] = turn
	}
	return turn
}
