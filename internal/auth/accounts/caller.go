package accounts

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

var errClosed = errors.New("the caller has closed its socket, or is not on this machine")

// Caller is the account at the other end of one connection. A nil Caller is admitted.
type Caller struct {
	rule     *Rule
	id       string // the user ID
	unknown  error  // why there is no user ID
	admitted atomic.Bool
}

// Identify asks the kernel who has made a connection. Call it once, before anything else uses the connection. The
// connection must not speak TLS.
func (r *Rule) Identify(conn net.Conn) *Caller {
	c := r.IdentifyAt(conn.LocalAddr(), conn.RemoteAddr())
	if c != nil && c.unknown == nil {
		// A connection that was reset can still deliver its request, while its port already belongs to another account's
		// connection. An empty write sends nothing, and fails in that case.
		if _, err := conn.Write(nil); err != nil {
			c.unknown = errClosed
		}
	}
	return c
}

// IdentifyAt is [Rule.Identify] for a server that shows only the addresses of a connection, and that itself ends each
// connection which was reset.
func (r *Rule) IdentifyAt(local, remote net.Addr) *Caller {
	if r == nil || r.unsupported != nil {
		return nil
	}
	server, _ := local.(*net.TCPAddr)
	client, _ := remote.(*net.TCPAddr)
	if server == nil || client == nil {
		return &Caller{unknown: errClosed}
	}
	id, err := socketOwner(client.AddrPort(), server.AddrPort())
	return &Caller{rule: r, id: strconv.FormatUint(uint64(id), 10), unknown: err}
}

// Check returns a [*RefusedError] unless the caller is admitted. Only an admission is remembered, so the remedy that a
// refusal names also helps the connections that are open. Any goroutine may call it.
func (c *Caller) Check() error {
	if c == nil || c.admitted.Load() {
		return nil
	}
	if c.unknown != nil {
		return &RefusedError{fmt.Sprintf("the node cannot tell which account calls, and so needs a token: %v", c.unknown)}
	}
	if err := c.rule.check(c.id); err != nil {
		return err
	}
	c.admitted.Store(true)
	return nil
}

// RefusedError says why a caller is not admitted, and what to do. It wraps [token.ErrNeeded].
type RefusedError struct{ text string }

func (e *RefusedError) Error() string { return e.text }

// Unwrap returns [token.ErrNeeded].
func (e *RefusedError) Unwrap() error { return token.ErrNeeded }

func refuseDynamicUser(id string) error {
	return &RefusedError{fmt.Sprintf("the account %s is not admitted without a token. Give its service a token: "+
		"systemd lends that number to a service with DynamicUser, and later to others", id)}
}

func refuseAccount(name string, mayJoinGroup bool) error {
	remedy := fmt.Sprintf("restart the node with 'accounts: [%s]' in its configuration, or with --accounts %[1]s", name)
	if mayJoinGroup {
		remedy = fmt.Sprintf("run 'sudo usermod -aG %s %s', or %s", packageGroup, name, remedy)
	}
	return &RefusedError{fmt.Sprintf("the account %s is not admitted without a token. To let it read, write and erase everything, %s. "+
		"Do not admit a web server or a proxy: its clients need tokens", name, remedy)}
}
