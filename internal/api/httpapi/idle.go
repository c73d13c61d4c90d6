package httpapi

import (
	lists "container/list"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
)

// tellKeepAlive tells a client that asks to keep its connection how long the connection may be idle. Without the header,
// the fetch of Node closes a connection after 4 s. The margin lets the client close before the node does.
func tellKeepAlive(next http.Handler) http.Handler {
	value := "timeout=" + strconv.Itoa(problem.WholeSeconds(idleTimeout-10*time.Second))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if asked := r.Header["Connection"]; len(asked) == 1 && strings.EqualFold(asked[0], "keep-alive") {
			w.Header().Set("Keep-Alive", value)
		}
		next.ServeHTTP(w, r)
	})
}

// idleConns ends the connection that has been idle for longest when there are too many:
// each takes memory and a file descriptor that others may need.
type idleConns struct {
	most int

	mu    sync.Mutex  // guards what follows
	order *lists.List // of net.Conn, the longest idle first
	place map[net.Conn]*lists.Element
}

func newIdleConns(most int) *idleConns {
	return &idleConns{most: most, order: lists.New(), place: make(map[net.Conn]*lists.Element)}
}

// note is told of each change of a connection, as [http.Server] does.
func (i *idleConns) note(c net.Conn, state http.ConnState) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if at := i.place[c]; at != nil {
		i.order.Remove(at)
		delete(i.place, c)
	}
	if state != http.StateIdle {
		return
	}
	i.place[c] = i.order.PushBack(c)
	if i.order.Len() > i.most {
		first := i.order.Front()
		i.order.Remove(first)
		delete(i.place, first.Value.(net.Conn))
		_ = first.Value.(net.Conn).Close() // the server notices
	}
}
