package gossip

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// transport is memberlist's own transport with calls that end when the ring does.
type transport struct {
	*memberlist.NetTransport
	at    place
	port  int
	bound string // HOST:PORT of the listener

	ctx    context.Context // of all calls
	hangUp func()
}

// place is where a ring listens, and the address of this machine that others are told.
type place struct {
	bind   netip.Addr
	port   int // zero: any
	shown  netip.Addr
	unsure error // why shown is only that of the listener
}

// locate looks up where the configuration leads now. Of several addresses of a name it
// stays with the one before: name servers change their order.
func locate(ctx context.Context, cfg Config, before place) (place, error) {
	if cfg.at != nil {
		return cfg.at()
	}
	where := cmp.Or(cfg.Listen, "127.0.0.1:0")
	ips, port, err := resolve(ctx, where)
	if err != nil {
		return place{}, fmt.Errorf("gossip: listen on %s: %w", where, err)
	}
	p := place{bind: stay(before.bind, ips), port: port}
	p.shown = p.bind
	// memberlist needs a literal address. A name that cannot be looked up now is
	// no reason to stay out: the others read it in the card.
	shown := Reachable(netip.AddrPortFrom(p.bind, uint16(port)).String(), cfg.Advertise)
	known, _, err := resolve(ctx, shown)
	switch {
	case err != nil:
		p.unsure = fmt.Errorf("own address %s: %w", shown, err)
	case known[0].IsUnspecified():
		p.unsure = errors.New("this machine has no address that others could reach")
	default:
		p.shown = stay(before.shown, known)
	}
	return p, nil
}

// stay gives the address before if it is among those found, else the first of them.
func stay(before netip.Addr, found []netip.Addr) netip.Addr {
	if slices.Contains(found, before) {
		return before
	}
	return found[0]
}

func listen(ctx context.Context, cfg Config, at place, quiet *log.Logger) (*transport, error) {
	tc := &memberlist.NetTransportConfig{BindAddrs: []string{at.bind.String()}, BindPort: at.port, Logger: quiet}
	t, err := memberlist.NewNetTransport(tc)
	for range 9 { // a free port for TCP may be taken for UDP
		if err == nil || at.port != 0 {
			break
		}
		t, err = memberlist.NewNetTransport(tc)
	}
	if err != nil {
		return nil, fmt.Errorf("gossip: listen on %s: %w", netip.AddrPortFrom(at.bind, uint16(at.port)), err)
	}
	c := &transport{NetTransport: t, at: at, port: t.GetAutoBindPort()}
	c.bound = netip.AddrPortFrom(at.bind, uint16(c.port)).String()
	if at.unsure != nil {
		cfg.Log.Warn("gossip: others may not find this node", slog.Any("error", at.unsure))
	}
	callCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	c.ctx, c.hangUp = callCtx, cancel
	return c, nil
}

// Shutdown ends calls and listeners.
func (c *transport) Shutdown() error {
	c.hangUp()
	return c.NetTransport.Shutdown()
}

// DialTimeout implements memberlist's Transport.
func (c *transport) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	return c.DialAddressTimeout(memberlist.Address{Addr: addr}, timeout)
}

// DialAddressTimeout implements memberlist's NodeAwareTransport.
func (c *transport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	d := net.Dialer{Timeout: timeout}
	conn, err := d.DialContext(c.ctx, "tcp", a.Addr)
	if err != nil {
		return nil, err
	}
	return &call{Conn: conn, stop: context.AfterFunc(c.ctx, func() {
		_ = conn.Close() // who reads gets the error
	})}, nil
}

type call struct {
	net.Conn
	stop func() bool
}

// Close ends the call and its watch over the context.
func (c *call) Close() error {
	c.stop()
	return c.Conn.Close()
}

// resolve looks up HOST:PORT.
func resolve(ctx context.Context, addr string) ([]netip.Addr, int, error) {
	host, p, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, 0, err
	}
	port, err := strconv.ParseUint(p, 10, 16)
	if err != nil {
		return nil, 0, fmt.Errorf("port %q: %w", p, err)
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil, 0, err
	}
	if len(ips) == 0 {
		return nil, 0, errors.New("no address")
	}
	for i := range ips {
		ips[i] = ips[i].Unmap()
	}
	slices.SortStableFunc(ips, func(a, b netip.Addr) int { return a.BitLen() - b.BitLen() }) // localhost: IPv4 first
	return ips, int(port), nil
}

// lookUp gives the addresses of HOST:PORT as memberlist takes them.
func lookUp(ctx context.Context, addr string) ([]string, error) {
	ips, port, err := resolve(ctx, addr)
	var out []string
	for _, ip := range ips[:min(len(ips), 8)] {
		out = append(out, netip.AddrPortFrom(ip, uint16(port)).String())
	}
	return out, err
}

// Reachable gives the HOST:PORT under which others reach a listener: with the
// advertised host if there is one, else with its own, and if that stands for all
// addresses, with one of the machine's, a private one if it has any.
func Reachable(listener, advertise string) string {
	host, port, err := net.SplitHostPort(listener)
	if err != nil {
		return listener
	}
	if advertise != "" {
		return net.JoinHostPort(advertise, port)
	}
	if ip, err := netip.ParseAddr(host); err != nil || !ip.IsUnspecified() {
		return listener
	}
	if ip := ownAddress(); ip.IsValid() {
		host = ip.String()
	}
	return net.JoinHostPort(host, port)
}

func ownAddress() netip.Addr {
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return netip.Addr{}
	}
	var found []netip.Addr
	for _, a := range addrs {
		if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().IsGlobalUnicast() {
			found = append(found, p.Addr().Unmap())
		}
	}
	for _, ip := range found {
		if ip.IsPrivate() {
			return ip
		}
	}
	if len(found) > 0 {
		return found[0]
	}
	return netip.Addr{}
}

// logWriter puts memberlist's lines into the log. Strangers can cause any number of
// its errors, so one of them a minute is shown without being asked for.
type logWriter struct {
	log *slog.Logger

	mu    sync.Mutex // guards what follows
	shown time.Time
}

// Write implements io.Writer.
func (e *logWriter) Write(line []byte) (int, error) {
	level := slog.LevelDebug
	if bytes.HasPrefix(line, []byte("[ERR]")) {
		e.mu.Lock()
		if now := time.Now(); now.Sub(e.shown) >= time.Minute {
			e.shown, level = now, slog.LevelInfo
		}
		e.mu.Unlock()
	}
	e.log.Log(context.Background(), level, "gossip", slog.String("memberlist", string(bytes.TrimSpace(line))))
	return len(line), nil
}
