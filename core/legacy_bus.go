package core

import (
	"context"
	"net"

	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/sync/streams"
)

// This file keeps the names under which the bus was released. The bus itself is package internal/cluster/bus.

// Sizes of the bus.
const (
	// MaxPayloadBytes is the size of the largest message.
	MaxPayloadBytes = bus.MaxPayloadBytes
	// MaxBatch is the most messages that Consume hands over at a time.
	MaxBatch = bus.MaxBatch
)

var (
	// ErrNotReady says that the streams cannot be used yet: the cluster has no quorum, or the streams were not checked.
	ErrNotReady = bus.ErrNotReady
	// ErrStreamRecreated says that a position means nothing in the present stream. The caller starts at the zero Position.
	ErrStreamRecreated = bus.ErrStreamRecreated
)

type (
	// BusConfig is what the embedded NATS server needs.
	BusConfig = bus.Config
	// BusStats counts what went wrong without stopping anything.
	BusStats = bus.Stats
	// AddressError says that a listener's address cannot be used.
	AddressError = bus.AddressError
	// DriftError says that a stream exists with settings under which frames could be lost, reordered or hidden.
	DriftError = bus.DriftError
	// Msg is a stored message.
	Msg = bus.Msg
	// Batch is a run of messages in stream order.
	Batch = bus.Batch
	// Position is how far a partition's stream has been applied.
	Position = streams.Position
	// StreamID tells one life of a stream from the next.
	StreamID = streams.StreamID
	// StreamStatus describes this server's copy of a stream.
	StreamStatus = bus.StreamStatus
	// PeerStatus is another node's copy of a stream.
	PeerStatus = bus.PeerStatus
	// StreamProblem is a fault of this server's copy of a stream.
	StreamProblem = bus.StreamProblem
	// ProblemKind says what is wrong with a stream on this server.
	ProblemKind = bus.ProblemKind
)

// Kinds of problems.
const (
	ProblemDisabled  = bus.ProblemDisabled  // JetStream switched itself off, for instance after a disk error
	ProblemMissing   = bus.ProblemMissing   // this server holds no copy
	ProblemHoles     = bus.ProblemHoles     // stored messages are gone from this server's copy
	ProblemRecreated = bus.ProblemRecreated // the stream is not the one that we started with
	ProblemDrift     = bus.ProblemDrift     // settings that must not be
)

// Bus is the NATS server inside a core node: the listener for edges, the routes to the other core nodes, and the
// partition streams. Its methods are described at [bus.Bus].
//
// StartBus opens it, Run prepares the streams and watches over them, Close ends it; Run closes it too.
type Bus struct{ releasedBus }

// releasedBus lists the methods of [Bus]. An alias would also publish those that only the parts of a core node are to use.
type releasedBus interface {
	Run(ctx context.Context) error
	Ready() <-chan struct{}
	WaitReady(ctx context.Context) error
	Err() error
	Close() error
	ClientURL() string
	InProcessConn() (net.Conn, error)
	Stats() BusStats

	Publish(subject string, data []byte) error
	Request(ctx context.Context, subject string, data []byte) ([]byte, error)
	Subscribe(subject string, handle func(subject, reply string, data []byte)) (cancel func(), err error)
	Flush(ctx context.Context) error

	Partitions() int
	Consume(ctx context.Context, partition int, from Position, handle func(Batch) error) error
	End(ctx context.Context, partition int) (uint64, error)
	StreamID(partition int) (StreamID, bool)
	Streams() []StreamStatus
	CheckStreams() []StreamProblem

	PeerNames(ctx context.Context) ([]string, error)
	AddRoutes(addrs []string) error
	ShakeHands(revoked int) error
	Remove(ctx context.Context, name string) error
}

// DefaultBusConfig is one core node on a free loopback port. Name, Cluster and Dir are left to the caller.
func DefaultBusConfig() BusConfig { return bus.DefaultConfig() }

// StartBus starts the server and connects to it inside the process. It returns when the listeners are open; the streams
// may need a quorum that comes later (see Run and WaitReady). Addresses in use and a directory that cannot be used are
// errors that name them; nothing is left running then.
func StartBus(ctx context.Context, cfg BusConfig) (*Bus, error) {
	b, err := bus.New(cfg)
	if err != nil {
		return nil, err
	}
	if err := b.Start(ctx, nil); err != nil {
		return nil, err
	}
	return &Bus{b}, nil
}

// StreamName is the name of a partition's stream.
func StreamName(partition int) string { return bus.StreamName(partition) }
