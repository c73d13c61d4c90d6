package sim

import "time"

// headerBytes is what a message takes of a line beside its data.
const headerBytes = 60

// line holds the messages that wait for the bandwidth of a [path]. They leave in order, at the rate that is in force
// while they leave. Nothing leaves during a cut or a clog.
type line struct {
	queue []departure
	bytes int           // of all messages in the queue
	sent  int64         // of the first message, in billionths of a byte, at the time since
	since time.Duration // when sent was worked out
	rate  int           // bytes a second at which the first message is leaving; zero: it is not
	timer uint64        // counts the timers; only the latest one is heeded
}

// departure is a message in a [line].
type departure struct {
	parcel
	life  uint64 // of the path, when it took the message
	leave func() // is called when the last byte has left
}

func (m parcel) size() int { return len(m.data) + headerBytes }

// enqueue calls leave when the message has left. If its connection ends first, the message is lost.
func (p *path) enqueue(m parcel, leave func()) {
	l := &p.line
	if len(l.queue) == 0 && p.quality.Bandwidth <= 0 {
		p.carried += uint64(m.size())
		leave()
		return
	}
	l.queue = append(l.queue, departure{m, p.life, leave})
	l.bytes += m.size()
	if len(l.queue) == 1 || p.abandoned(l.queue[0]) {
		p.drain()
	}
}

// abandoned reports whether the connection that took a waiting message has ended.
func (p *path) abandoned(d departure) bool { return d.life != p.life || p.dead() || !d.alive() }

// drain lets go of the messages that have left or are abandoned, and sets a timer for the next one. It must be called
// whenever the faults of the path change.
func (p *path) drain() {
	l, w := &p.line, p.from.w
	l.sent += int64(w.now-l.since) * int64(l.rate)
	l.since, l.rate = w.now, 0
	l.timer++
	for len(l.queue) > 0 {
		first := l.queue[0]
		var rest time.Duration
		if p.quality.Bandwidth > 0 {
			rest = time.Duration((int64(first.size())*int64(time.Second) - l.sent) / int64(p.quality.Bandwidth))
		}
		switch {
		case p.abandoned(first):
			p.carried += uint64(l.sent / int64(time.Second))
			w.after(0, func() { first.lost("connection gone") }) // later, because the sender may send again at once
		case p.blocked || p.clogged:
			return
		case rest > 0:
			l.rate = p.quality.Bandwidth
			timer := l.timer
			w.after(rest, func() {
				if l.timer == timer {
					p.drain()
				}
			})
			return
		default:
			p.carried += uint64(first.size())
			first.leave()
		}
		l.queue[0] = departure{}
		l.queue, l.bytes, l.sent = l.queue[1:], l.bytes-first.size(), 0
	}
}

// overflows reports whether more bytes wait than the buffer of the path holds.
func (p *path) overflows() bool {
	if p.quality.Buffer <= 0 {
		return false
	}
	p.drain()
	return p.line.bytes-int(p.line.sent/int64(time.Second)) > p.quality.Buffer
}

// busy reports whether the waiting messages of live connections take more than a second of the line.
func (p *path) busy() bool {
	bytes := 0
	for _, d := range p.line.queue {
		if !p.abandoned(d) {
			bytes += d.size()
		}
	}
	return p.line.rate > 0 && bytes > p.line.rate
}
