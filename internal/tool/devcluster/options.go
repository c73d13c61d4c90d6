package devcluster

import (
	"fmt"
	"log/slog"
	"net"
)

// Options describe a cluster. The caller checks their ranges.
type Options struct {
	Data     string // the directory for the data of all nodes
	Cores    int    // core nodes in each region: 1, 3 or 5
	Edges    int    // 0 to 49
	Regions  int    // 1 to [MaxRegions]
	BasePort int    // all ports are counted from this port; 0 takes free ports
	Secure   bool   // nodes have certificates, and clients need a token
	Redis    bool   // each edge serves Redis clients

	SiteModel  Model // no cut affects this model
	CloudModel Model // edges ask this model first, over their links

	Version string // the version that the nodes report
	Log     *slog.Logger
}

const (
	loopback    = "127.0.0.1"
	defaultSite = "dev"
)

// A port is the base port, plus one of these offsets, plus the number of the node. The control server has the base port itself.
const (
	coreAPIOffset     = 0
	edgeAPIOffset     = 100
	edgeRedisOffset   = 150
	coreNATSOffset    = 200
	coreClusterOffset = 300
	coreGossipOffset  = 400
	edgeGossipOffset  = 450
)

// portOffsets lists the ports of all nodes, counted from the base port.
func (o Options) portOffsets() (list []int) {
	for i := 1; i <= o.Regions*o.Cores; i++ {
		list = append(list, coreAPIOffset+i, coreNATSOffset+i, coreClusterOffset+i, coreGossipOffset+i)
	}
	for i := 1; i <= o.Edges; i++ {
		list = append(list, edgeAPIOffset+i, edgeRedisOffset+i, edgeGossipOffset+i)
	}
	return list
}

func (o Options) controlURL() string { return "http://" + o.addr(0) }

func (o Options) addr(offset int) string {
	return net.JoinHostPort(loopback, fmt.Sprint(o.BasePort+offset))
}
