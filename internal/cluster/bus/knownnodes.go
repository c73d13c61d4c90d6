package bus

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// A node whose peers lack some core nodes learns of those from the others, and the server forgets them when it stops.
// So the node keeps their addresses, and finds them after a restart even if its peers are down.

// KnownNodesFile lies in [Config.Dir], and has the cluster address of each other core node by its name.
const KnownNodesFile = "nodes.json"

// settingsSubject asks all core nodes for their settings, which include the cluster address.
const settingsSubject = "$SYS.REQ.SERVER.PING.VARZ"

// lacksPeers reports whether the configuration names only some of the core nodes.
func (c Config) lacksPeers() bool { return NamedNodes(c.ClusterListen, c.Peers) < c.Replicas }

// dialKnownNodes has the server dial the core nodes that it was connected to before its start, and returns them.
func (b *Bus) dialKnownNodes() (known map[string]string, err error) {
	text, err := os.ReadFile(filepath.Join(b.cfg.Dir, KnownNodesFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &known)
	}
	if err != nil {
		return nil, err
	}
	return known, b.AddRoutes(slices.Sorted(maps.Values(known)))
}

// noteAddress takes a core node's answer to [settingsSubject].
func (w *watch) noteAddress(data []byte) {
	var answer server.ServerAPIVarzResponse
	if err := json.Unmarshal(data, &answer); err != nil || answer.Data == nil {
		w.bus.log.Debug("settings of a core node not understood", slog.Any("error", err))
		return
	}
	routes, err := w.bus.srv.Routez(nil)
	if err == nil {
		err = w.keepKnown(withAddress(w.known, answer.Data, routes.Routes, w.bus.cfg.Replicas))
	}
	if err != nil {
		w.bus.log.Warn("after a restart only the configured peers are dialled", slog.Any("error", err))
	}
}

// withAddress returns the known nodes with the address of one that is connected. If all nodes of the core are connected,
// it leaves out the others, which were replaced.
func withAddress(known map[string]string, of *server.Varz, routes []*server.RouteInfo, replicas int) map[string]string {
	connected := make(map[string]string)
	for _, r := range routes {
		connected[r.RemoteName] = r.IP
	}
	host := connected[of.Name]
	if host == "" { // the answer is this node's own
		return known
	}
	if listens := net.ParseIP(of.Cluster.Host); listens != nil && !listens.IsUnspecified() {
		host = of.Cluster.Host
	}
	next := make(map[string]string)
	for name, addr := range known {
		if connected[name] != "" || len(connected) < replicas-1 {
			next[name] = addr
		}
	}
	next[of.Name] = net.JoinHostPort(host, strconv.Itoa(of.Cluster.Port))
	return next
}

func (w *watch) keepKnown(known map[string]string) error {
	if maps.Equal(known, w.known) {
		return nil
	}
	w.known = known // also after an error, so that a full disk gives one warning
	text, err := json.Marshal(known)
	if err != nil {
		return err
	}
	return disk.WriteFile(filepath.Join(w.bus.cfg.Dir, KnownNodesFile), text)
}
