package audit

import (
	"maps"
	"slices"
	"time"
)

// Ops names a range of ops of one origin. The numbers are zero if the frame could not be decoded.
type Ops struct {
	Origin string `json:"origin"`
	First  uint64 `json:"first,omitempty"`
	Last   uint64 `json:"last,omitempty"`
}

// callSendOps is the call of the lines about carried ops.
const callSendOps = "send-ops"

// carrier is what one edge has sent for other nodes within one CarriedWindow.
type carrier struct {
	end     *time.Timer
	feeds   []carriedFeed // at most MaxCarriedFeeds
	omitted uint64        // frames of further feeds
}

type carriedFeed struct {
	space  string
	logged Ops // the first frame, which got its line at once
	all    Ops // from the lowest to the highest number of all frames
}

// Carried records that an edge has sent a frame with ops of another node. The first frame of a feed gets a line at
// once. Later frames share one line, which is written when the edge's [CarriedWindow] ends.
func (l *Log) Carried(edge, space string, ops Ops) {
	if l.Enabled() && l.noteCarried(edge, space, ops) {
		l.writeCarried(edge, space, ops)
	}
}

// noteCarried adds a frame to the edge's window, and reports whether the frame gets a line now.
func (l *Log) noteCarried(edge, space string, ops Ops) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.carriers[edge]
	if c == nil {
		c = &carrier{end: time.AfterFunc(CarriedWindow, func() { l.flushCarrier(edge) })}
		l.carriers[edge] = c
	}
	for i := range c.feeds {
		if f := &c.feeds[i]; f.space == space && f.all.Origin == ops.Origin {
			f.all.First, f.all.Last = min(f.all.First, ops.First), max(f.all.Last, ops.Last)
			return false
		}
	}
	if len(c.feeds) == MaxCarriedFeeds {
		c.omitted++
		return false
	}
	c.feeds = append(c.feeds, carriedFeed{space: space, logged: ops, all: ops})
	return true
}

// flushCarriers ends the windows of all edges.
func (l *Log) flushCarriers() {
	l.mu.Lock()
	edges := slices.Sorted(maps.Keys(l.carriers))
	l.mu.Unlock()
	for _, edge := range edges {
		l.flushCarrier(edge)
	}
}

// flushCarrier ends the window of an edge, and writes what has no line yet.
func (l *Log) flushCarrier(edge string) {
	l.mu.Lock()
	c := l.carriers[edge]
	delete(l.carriers, edge)
	l.mu.Unlock()
	if c == nil {
		return
	}
	c.end.Stop()
	for _, f := range c.feeds {
		if f.all != f.logged {
			l.writeCarried(edge, f.space, f.all)
		}
	}
	if c.omitted > 0 {
		l.write(KindCarried, Line{From: edge, Via: Node, Call: callSendOps, Answer: "omitted", Count: c.omitted})
	}
}

func (l *Log) writeCarried(edge, space string, ops Ops) {
	l.write(KindCarried, Line{From: edge, Via: Node, Call: callSendOps, Space: space, Ops: &ops})
}
