package load

import (
	"bytes"
	"fmt"
	"sync"
	"time"
)

// ear follows the conversations of a client over a connection of its own, at another node if there is one.
type ear struct {
	ws    *stream // nil: it hears nothing
	space string
	hears func(took time.Duration)
	ended chan struct{}

	mu   sync.Mutex // guards what follows
	said map[string]time.Time
	got  map[string]int
}

// listen opens one. Where that fails nobody follows: the client's own connection tells why.
func listen(n *Node, space string, hears func(time.Duration)) *ear {
	e := &ear{space: space, hears: hears, ended: make(chan struct{}), said: make(map[string]time.Time), got: make(map[string]int)}
	if n.Over != Redis {
		e.ws, _ = n.openStream() // without a WebSocket the ear hears nothing
	}
	if e.ws == nil {
		close(e.ended)
		return e
	}
	go e.run()
	return e
}

// over reports whether it hears nothing any more.
func (e *ear) over() bool {
	select {
	case <-e.ended:
		return true
	default:
		return false
	}
}

func (e *ear) follow(session string) {
	if e.ws == nil {
		return
	}
	_ = e.ws.send( // where that fails it is over soon
		fmt.Sprintf(`{"type":"subscribe","space":%q,"session":%q,"since":"","wait":"30s","signals":false}`, e.space, session))
}

func place(session string, n int) string { return fmt.Sprintf("%s %d", session, n) }

// expect says that a message is about to be said.
func (e *ear) expect(session string, n int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.said[place(session, n)] = time.Now()
}

func (e *ear) run() {
	defer close(e.ended)
	for {
		text, err := e.ws.receive()
		if err != nil {
			return // closed, or the node is gone
		}
		_, session, _ := bytes.Cut(text, []byte(`"session":"`))
		session, _, _ = bytes.Cut(session, []byte(`"`))
		_, content, ok := bytes.Cut(text, []byte(`"content":"`))
		if n := numberOf(content); ok && n > 0 {
			e.hear(place(string(session), n))
		}
	}
}

func (e *ear) hear(what string) {
	now := time.Now()
	e.mu.Lock()
	e.got[what]++
	at, known := e.said[what]
	e.mu.Unlock()
	if known {
		e.hears(now.Sub(at))
	}
}

// times is how often a message was heard.
func (e *ear) times(session string, n int) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.got[place(session, n)]
}

func (e *ear) close() {
	if e != nil && e.ws != nil {
		e.ws.close()
		<-e.ended
	}
}
