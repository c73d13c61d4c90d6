// Package audit writes a node's audit log: who did what, who read what, and who was refused. Every way into a node calls
// the same [Log]. docs/reference/security.md describes the lines and the files.
//
// Anybody can cause refusals, so their lines are limited in rate. Lines about acts are never left out, and rotation
// moves them to files that lines of other kinds cannot fill.
package audit

import (
	"cmp"
	"maps"
	"strings"
	"sync"
	"time"
)

// Options configure a log.
type Options struct {
	File string // empty: refusals are counted, and nothing is written
	Node string
	Now  func() time.Time // the time in lines; nil: the machine's clock
	// Written is called after each attempt to write a line, with the line and the error. It must be set if File is, and
	// must not call the log.
	Written func(line []byte, err error)
}

// Log is the audit log of a node. It is safe for concurrent use. A nil Log does nothing.
type Log struct {
	o Options

	writing sync.Mutex // guards file
	file    file

	mu      sync.Mutex           // guards what follows
	readers map[reader]time.Time // when each last got a line
	refused map[string]uint64    // by code, since the start
	window  *window              // nil: no refusal within RefusalWindow

	carriers map[string]*carrier // by the name of the edge
}

// reader is a client that reads a session, or a whole space.
type reader struct {
	by, from, space, session string
	via                      Via
}

// window counts the refusals of one RefusalWindow.
type window struct {
	end     *time.Timer
	lines   int
	clients map[string]int // lines by address
	omitted uint64
}

// New returns a log. The file is opened for each line, so it may be moved away at any time.
func New(o Options) *Log {
	if o.Now == nil {
		o.Now = time.Now
	}
	return &Log{o: o, file: file{name: o.File, limit: MaxFileBytes}, readers: map[reader]time.Time{}, refused: map[string]uint64{},
		carriers: map[string]*carrier{}}
}

// Enabled reports whether lines are written.
func (l *Log) Enabled() bool { return l != nil && l.o.File != "" }

// Act records an act of an administrator, an act that needs the right to erase, or the decision of an approval.
func (l *Log) Act(line Line) { l.write(KindAct, line) }

// Token records that a client that is no administrator made a token.
func (l *Log) Token(line Line) { l.write(KindToken, line) }

// Removal records a redaction or an expiry that did not need the right to erase. Applications make many of them.
func (l *Log) Removal(line Line) { l.write(KindRemoval, line) }

// Read records a reader, unless the same reader got a line within [ReadAgain].
func (l *Log) Read(line Line) {
	if l.Enabled() && l.firstRead(line) {
		l.write(KindRead, line)
	}
}

func (l *Log) firstRead(line Line) bool {
	who := reader{line.By, line.From, clip(line.Space, MaxFieldBytes), clip(line.Session, MaxFieldBytes), line.Via}
	now := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.readers[who]) < ReadAgain {
		return false
	}
	if len(l.readers) >= readersKnown {
		clear(l.readers) // some readers get a second line
	}
	who.space, who.session = strings.Clone(who.space), strings.Clone(who.session) // they may be parts of a long request
	l.readers[who] = now
	return true
}

// Refusal records that a client lacked the right for a call. See [LacksRight] for the codes of the API.
func (l *Log) Refusal(line Line, code string) {
	if l != nil && l.countRefusal(line.From, code) {
		line.Answer = code
		l.write(KindRefusal, line)
	}
}

// countRefusal reports whether the refusal gets a line.
func (l *Log) countRefusal(from, code string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refused[code]++
	if !l.Enabled() {
		return false
	}
	if l.window == nil {
		l.window = &window{end: time.AfterFunc(RefusalWindow, l.flushRefusals), clients: map[string]int{}}
	}
	w := l.window
	if w.lines >= MaxRefusals || w.clients[from] >= MaxClientRefusals {
		w.omitted++
		return false
	}
	w.lines++
	w.clients[from]++
	return true
}

// Flush writes the lines that wait for the end of a window. A node calls it when it stops.
func (l *Log) Flush() {
	if l == nil {
		return
	}
	l.flushRefusals()
	l.flushCarriers()
}

// flushRefusals writes the count of the refusals that got no line, if there are any.
func (l *Log) flushRefusals() {
	l.mu.Lock()
	w := l.window
	l.window = nil
	l.mu.Unlock()
	if w == nil {
		return
	}
	w.end.Stop()
	if w.omitted > 0 {
		l.write(KindOmitted, Line{Call: "refusals", Answer: "omitted", Count: w.omitted})
	}
}

// Refused returns the number of refusals by code, including those that got no line.
func (l *Log) Refused() map[string]uint64 {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.refused)
}

func (l *Log) write(kind Kind, line Line) {
	if !l.Enabled() {
		return
	}
	line.At, line.Node, line.Kind, line.Answer = l.o.Now(), l.o.Node, kind, cmp.Or(line.Answer, "ok")
	text, err := line.encode()
	l.writing.Lock()
	defer l.writing.Unlock()
	if err == nil {
		err = l.file.append(text)
	}
	l.o.Written(text, err)
}
