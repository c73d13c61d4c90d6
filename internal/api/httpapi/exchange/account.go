package exchange

import (
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/service/limits"
)

// What a request reserves from the node's [limits.Budget].
const (
	waitingBytes  = 16 << 10  // while its body arrives: the buffers and stack of its connection
	transferBytes = 128 << 10 // while a file is transferred: the buffers of the copy
)

// Account is what a request holds of the node while it is served.
type Account struct {
	Hold    *limits.Hold // nil: nothing is counted
	leave   func()       // gives the place among the writes back; nil if the request has none
	changes bool         // the request may have changed something by the time of its answer

	read    bool // the body was read ahead, with this result
	body    []byte
	bodyErr error
}

// AccountOf returns the account of the request that w answers.
func AccountOf(w http.ResponseWriter) *Account {
	switch w := w.(type) {
	case *watchedWriter:
		return &w.Account
	case *Recorder:
		return &w.Account
	}
	return &Account{}
}

// OpenAccount begins to count the memory of a request against its client. The caller closes
// the account. Calls over a WebSocket or from MCP count with the connection that carries them.
func OpenAccount(w http.ResponseWriter, r *http.Request, budget *limits.Budget, client func(*http.Request) string) *Account {
	own, ok := w.(*watchedWriter)
	if !ok {
		return &Account{}
	}
	own.Hold, own.changes = budget.Hold(client(r)), !OnlyReads(r)
	return &own.Account
}

// Close releases the memory of the request.
func (c *Account) Close() { c.Hold.Release() }

// KeepPlace notes that the request has a place among the admitted writes. leave is called when the answer begins.
func (c *Account) KeepPlace(leave func()) { c.leave = leave }

// LeavePlace returns the request's place among the writes back, if it still has one.
func (c *Account) LeavePlace() {
	if leave := c.leave; leave != nil {
		c.leave = nil
		leave()
	}
}

// CountAnswer counts an answer of n bytes against its client for as long as the client reads it.
// The answer to a change cannot be refused, for the change is made: its connection is broken off.
func CountAnswer(w http.ResponseWriter, n int) error {
	c := AccountOf(w)
	err := c.ReserveAnswer(n)
	if err != nil && c.changes {
		panic(http.ErrAbortHandler)
	}
	return err
}

// ReserveAnswer counts an answer of n bytes, unless the request holds that much already.
func (c *Account) ReserveAnswer(n int) error {
	if n <= limits.SmallHold {
		return nil
	}
	return c.Hold.Stretch(n - limits.SmallHold - c.Hold.Bytes())
}

// CountTransfer counts the buffers of a file that comes or goes against its client.
func CountTransfer(w http.ResponseWriter) error {
	err := AccountOf(w).Hold.Grow(transferBytes)
	if err != nil {
		w.Header().Set("Connection", "close") // rather than read a file that is not taken
	}
	return err
}

// OnlyReads reports whether a request changes nothing. A search is a POST, so that its query stays out of logs.
func OnlyReads(r *http.Request) bool {
	space, searches := strings.CutSuffix(strings.TrimPrefix(r.URL.EscapedPath(), "/v1/spaces/"), "/search")
	return r.Method == http.MethodGet || r.Method == http.MethodHead || searches && !strings.Contains(space, "/")
}
