package bus

import (
	"crypto/tls"
	"log/slog"
	"net"
	"reflect"
	"runtime"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// A Gate decides which clients of other processes may connect to a bus with credentials.
type Gate interface {
	// Admit returns the subjects that a client may use, or nil if it may not connect.
	Admit(Client) *Permissions
}

// Client is what the server knows of a client that connects.
type Client struct {
	Conn  uint64 // the server's number of the connection
	Name  string // as the client says
	Token string
	TLS   *tls.ConnectionState // nil: the client does not speak TLS
}

// Permissions are the subjects that a client may use.
type Permissions struct {
	Publish   []string
	Subscribe []string
	Hidden    []string // subjects within Subscribe that the client does not hear
}

// authenticator implements [server.Authentication]. Without credentials every admitted account may connect, and use all
// subjects but those of the system account.
type authenticator struct {
	bus  *Bus
	gate Gate
}

func (a authenticator) Check(c server.ClientAuthentication) bool {
	if calledByReload() {
		return true
	}
	opts := c.GetOpts()
	if strings.HasPrefix(opts.Token, systemPrefix) {
		return a.bus.system.check(c)
	}
	state := c.GetTLSConnectionState()
	if state == nil && within(c) {
		return true
	}
	if state == nil && !a.bus.admitsAccount(c, a.bus.srv.Addr()) {
		return false
	}
	if a.bus.cfg.Credentials == nil {
		return true
	}
	if a.gate == nil {
		return false
	}
	may := a.gate.Admit(Client{Conn: c.GetID(), Name: opts.Name, Token: opts.Token, TLS: state})
	if may == nil {
		return false
	}
	// No Username: the server would look for it when it loads its options again, and cut
	// the connection.
	c.RegisterUser(&server.User{Permissions: &server.Permissions{
		Publish:   &server.SubjectPermission{Allow: may.Publish},
		Subscribe: &server.SubjectPermission{Allow: may.Subscribe, Deny: may.Hidden},
	}})
	return true
}

// routeAuthenticator implements [server.Authentication] for other core nodes. With credentials, the handshake of TLS has
// already judged who they are.
type routeAuthenticator struct{ bus *Bus }

func (a routeAuthenticator) Check(c server.ClientAuthentication) bool {
	if calledByReload() {
		return true
	}
	known := a.bus.cfg.Credentials != nil || a.bus.admitsAccount(c, a.bus.srv.ClusterAddr())
	return known && a.bus.admitsLayout(c.GetOpts().Username, c.RemoteAddress())
}

// admitsAccount reports whether a connection to the listener at local belongs to an admitted account. The protocol
// cannot tell a client why it is refused, so the log does.
func (b *Bus) admitsAccount(c server.ClientAuthentication, local net.Addr) bool {
	err := b.cfg.Accounts.IdentifyAt(local, c.RemoteAddress()).Check()
	if err != nil && b.lg.due(err.Error(), time.Now()) {
		b.log.Warn("node without a certificate refused", slog.Any("why", err))
	}
	return err == nil
}

// calledByReload reports whether this goroutine is inside [server.Server.ReloadOptions].
//
// The server calls Check when a client introduces itself, from the goroutine of that connection. A reload calls Check
// again for every connection, also for one whose goroutine is just writing the options that GetOpts hands out without a
// lock. Such a call has nothing to decide: an admitted client keeps its permissions until the gate disconnects it, and a
// new client can do nothing before its own Check. Both kinds of call can run at once with the same argument, so only the
// call stack tells them apart.
func calledByReload() bool {
	reload := runtime.FuncForPC(reflect.ValueOf((*server.Server).ReloadOptions).Pointer()).Name()
	var callers [32]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	for {
		frame, more := frames.Next()
		if found := frame.Function == reload; found || !more {
			return found
		}
	}
}

// within reports whether a connection comes from this process.
func within(c server.ClientAuthentication) bool {
	at := c.RemoteAddress()
	return at != nil && at.Network() == "pipe" // a closed connection has no address
}

// NumConns counts the connections of clients, those of this process included.
func (b *Bus) NumConns() int { return b.srv.NumClients() }

// OpenConns returns the numbers of those connections.
func (b *Bus) OpenConns() map[uint64]bool {
	open := make(map[uint64]bool)
	for _, c := range b.connections() {
		open[c.Cid] = true
	}
	return open
}

// Disconnect ends the connection of a client, and reports whether it was still open.
func (b *Bus) Disconnect(conn uint64) bool { return b.srv.DisconnectClientByID(conn) == nil }

func (b *Bus) connections() []*server.ConnInfo {
	const page = 1 << 20
	list, err := b.srv.Connz(&server.ConnzOptions{Limit: page})
	if err != nil { // only for options that make no sense
		return nil
	}
	return list.Conns
}

// sendAway ends all connections from other processes, and says how many. An edge then dials
// its other core nodes first.
func (b *Bus) sendAway() (ended int) {
	for _, c := range b.connections() {
		if c.Port != 0 && b.Disconnect(c.Cid) {
			ended++
		}
	}
	return ended
}
