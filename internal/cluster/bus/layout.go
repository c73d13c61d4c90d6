package bus

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// The layout of a core is its number of nodes and of partitions, which are fixed when its streams are made. The NATS
// server counts each node that connects toward the majority, also after that node has exited. So a node with another
// layout must never connect: each route names its layout as its user, and the other end refuses a difference.
//
// That rule does not say which end is wrong. The streams do. A node compares its layout with its own streams, or asks
// its peers if it has none, and stops if streams with another layout exist.

const (
	nodesKey      = "nodes"
	partitionsKey = "partitions"
	// askKey marks a connection that only asks. A node without streams has no answer, and admits it.
	askKey = "ask"
	// askPeersEvery is the pause between questions to the peers, while a node has no streams.
	askPeersEvery = 2 * time.Second
)

// layout returns the configured values by their keys.
func (c Config) layout() url.Values {
	return url.Values{nodesKey: {strconv.Itoa(c.Replicas)}, partitionsKey: {strconv.Itoa(c.Partitions)}}
}

// differingKey returns a key for which other has another value than this node, or else "".
func (c Config) differingKey(other url.Values) string {
	for _, key := range []string{nodesKey, partitionsKey} {
		if other.Has(key) && other.Get(key) != c.layout().Get(key) {
			return key
		}
	}
	return ""
}

// layoutError says that this node's value of a key is wrong. want describes the right one.
func (c Config) layoutError(key, want string) error {
	rule := want + ". That number is fixed when a core is made. Correct it and start the node again; its data is intact"
	if key == nodesKey {
		rule += `. To get a core of another size, see "Grow the core" in docs/operate/cluster.md`
	}
	return &config.FieldError{Path: key, Got: c.layout().Get(key), Rule: rule}
}

// checkStoredLayout compares the layout with that of the streams on the disk. The server must not be running.
func (b *Bus) checkStoredLayout() error {
	if !RanInCluster(b.cfg.Dir) {
		return nil
	}
	settings, err := streamfiles.Stream(b.cfg.Dir, StreamName(0), b.cfg.Keys).Settings()
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			b.log.Warn("settings of a stream not read; the other core nodes are asked", slog.Any("error", err))
		}
		return nil
	}
	stored := url.Values{nodesKey: {strconv.Itoa(settings.Replicas)}, partitionsKey: {settings.Metadata[metaPartitions]}}
	if key := b.cfg.differingKey(stored); key != "" {
		return b.cfg.layoutError(key, stored.Get(key)+", as in this node's streams")
	}
	b.layoutConfirmed.Store(true)
	return nil
}

// admitsLayout reports whether another core node may connect. user is the user name of its route, which encodes its
// layout.
func (b *Bus) admitsLayout(user string, from net.Addr) bool {
	other, err := url.ParseQuery(user)
	if err != nil {
		return false
	}
	key := b.cfg.differingKey(other)
	if key == "" || other.Has(askKey) && !b.layoutConfirmed.Load() {
		return true
	}
	why := fmt.Sprintf("it has %s: %.10s, and this node has %s; give all core nodes the same value", key, other.Get(key), b.cfg.layout().Get(key))
	if b.lg.due(why, time.Now()) {
		b.log.Warn("core node refused", slog.Any("from", from), slog.String("why", why))
	}
	return false
}

// askPeersForLayout returns an error if this node has no streams, and a peer has streams with another layout.
func (b *Bus) askPeersForLayout(ctx context.Context) error {
	if b.layoutConfirmed.Load() {
		return nil
	}
	b.routing.Lock()
	peers := slices.Concat(b.cfg.Peers, b.learned)
	b.routing.Unlock()
	ctx, cancel := context.WithTimeout(ctx, APITimeout)
	defer cancel()
	refusals := make([]error, len(peers))
	var asking sync.WaitGroup
	for i, peer := range peers {
		asking.Go(func() {
			key, err := b.keyRefusedBy(ctx, peer)
			if err != nil {
				b.log.Debug("core node not asked for its layout", slog.String("peer", peer), slog.Any("error", err))
			} else if key != "" {
				refusals[i] = b.cfg.layoutError(key, "the value of the running core node at "+peer)
			}
		})
	}
	asking.Wait()
	return cmp.Or(refusals...)
}

// errRouteRefused says that a core node does not admit a connection.
var errRouteRefused = errors.New("the core node refuses the connection")

// keyRefusedBy returns a key for which a peer's streams have another value, or else "".
func (b *Bus) keyRefusedBy(ctx context.Context, peer string) (string, error) {
	// A refusal has no reason. This first question names no key, and so finds a peer that refuses this node's account.
	if err := b.tryRoute(ctx, peer, url.Values{askKey: {""}}); err != nil {
		return "", err
	}
	for _, key := range []string{nodesKey, partitionsKey} {
		err := b.tryRoute(ctx, peer, url.Values{askKey: {""}, key: b.cfg.layout()[key]})
		if errors.Is(err, errRouteRefused) {
			return key, nil
		}
		if err != nil {
			return "", err
		}
	}
	return "", nil
}

// tryRoute logs in at a peer's cluster address, and hangs up. It sends no INFO, without which the peer adds no route.
func (b *Bus) tryRoute(ctx context.Context, peer string, user url.Values) error {
	login, err := json.Marshal(map[string]any{"user": user.Encode(), "cluster": b.cfg.Cluster, "verbose": false})
	if err != nil {
		return err
	}
	tcp, err := new(net.Dialer).DialContext(ctx, "tcp", peer)
	if err != nil {
		return err
	}
	defer tcp.Close()
	defer context.AfterFunc(ctx, func() { _ = tcp.Close() })() // ends a read
	conn := tcp
	if b.cfg.Credentials != nil {
		conn = tls.Client(tcp, b.cfg.Credentials.AmongCores())
	}
	if _, err := fmt.Fprintf(conn, "CONNECT %s\r\nPING\r\n", login); err != nil {
		return err
	}
	lines := bufio.NewScanner(conn)
	for lines.Scan() {
		switch strings.TrimSpace(lines.Text()) {
		case "PONG":
			return nil
		case "-ERR 'Authorization Violation'":
			return errRouteRefused
		}
	}
	return cmp.Or(lines.Err(), io.ErrUnexpectedEOF)
}
