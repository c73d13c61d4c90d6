// Package filekeeper keeps the files of a node's sessions. It stores and serves them for clients, brings them to the core,
// fetches those that are missing or damaged, evicts them when an edge needs room, and removes those that no session needs.
//
// Package files has their format on the disk. Package filesync decides which files an edge fetches ahead, and which part of a
// file is sent or asked for next.
package filekeeper

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Config is what a [Keeper] needs.
type Config struct {
	Node    string        // the node's name
	Dir     string        // of the files
	Keys    *keyring.Ring // nil: files are not encrypted
	Edge    bool
	Alone   bool          // the node has no core
	Cores   int           // how many core nodes there are; at a core node
	Largest int64         // bytes of the largest file that a client may store
	Cache   uint64        // bytes of files that an edge keeps, as far as the core has the others; zero: no limit
	Reserve uint64        // bytes that are to stay free on the disk
	History time.Duration // see [filesync.Prefetch.History]
	Volume  Volume
	Modes   *service.DegradedModes
	Log     *slog.Logger
	// ReadOnly reports whether the node may not write a space. It may be nil.
	ReadOnly func(space string) bool
	// EraseWithin is the time within which a removed file leaves the disk. It must be positive.
	EraseWithin time.Duration
}

// Volume tells how much room the disk has. The node's store implements it.
type Volume interface {
	// Remeasure has the free bytes measured again.
	Remeasure()
	Free() (bytes uint64, known bool)
	// Room returns an error unless so many more bytes may be written.
	Room(bytes int64) error
}

// Node is what a [Keeper] needs to know about the node and its sessions.
type Node interface {
	// View reads the store. Show reads what clients see, which includes sessions that are here ahead of their space.
	View(read func(session.Reader) error) error
	Show(ctx context.Context, read func(session.Reader) error) error
	// Update commits the node's own work.
	Update(ctx context.Context, do func(session.Tx) error) error
	// Carried returns an error for a space that clients cannot read here.
	Carried(space string) error
	// Behind reports whether ops of a space are still on their way from the core.
	Behind(space string) bool
	// Readable returns an error for a session that clients cannot read, and Writable for a space that they cannot write to.
	Readable(ctx context.Context, space, id string) error
	Writable(space string) error
	// Held returns the version of a session.
	Held(space, id string) (vclock.Vector, error)
	// AwaitSession waits for a session that may still be on its way.
	AwaitSession(ctx context.Context, space, id string, wait time.Duration)
	// Filling reports whether this is a core node that lacks ops which the streams or other core nodes have.
	Filling() bool
	// CoreHolds reports whether enough core stores are known to hold an op, or there is no core.
	CoreHolds(space string, d vclock.Dot) bool
	// Knows reports whether the node has all that was written to a space until some time ago. At a core node that covers
	// the other regions, and the writes that edges made while they were cut off.
	Knows(space string, ago time.Duration) bool
	// Settled reports whether a core node has all that its edges wrote before they had applied an op. An edge says yes.
	Settled(ctx context.Context, space string, op vclock.Dot) bool
	// Seen converts an error of the store to one of the API, and has a damaged record repaired.
	Seen(err error) error
	// FileLinks returns the connections to other nodes. It takes no lock.
	FileLinks() Links
	// Incarnation names the node's present storage.
	Incarnation() string
	// Wall returns the corrected time.
	Wall() time.Time
	// MessageDropped counts a message of another node that could not be read.
	MessageDropped()
}

// Keeper has the files of sessions. It implements [service.FileStore] for clients, and [inventory.Holding].
type Keeper struct {
	cfg  Config
	node Node
	disk *files.Store
	born time.Time

	demands  *demands
	spares   spares
	backups  backups
	verdicts verdicts
	tidying  sync.Mutex   // one look at a session at a time
	grown    atomic.Int64 // bytes stored since the last look

	storing  atomic.Int64   // requests of clients that are storing a file now
	scanned  atomic.Bool    // the disk was looked through since the start, so waiting is whole
	compare  lifecycle.Bell // has a value when the files are to be compared with other nodes
	mending  lifecycle.Bell // has a value when a file was found damaged
	soon     lifecycle.Bell // has a value when the touched sessions are to be looked at without a pause
	room     roomMaker
	prefetch *prefetcher
	abroad   atomic.Pointer[abroad] // nil unless this is a core node of a cluster with regions

	mu      sync.Mutex // guards what follows
	waiting []fileWaiting
	enough  int                     // core nodes that are to have a file
	come    map[lifecycle.Bell]bool // are told when there is a new one
	touched map[[2]string]bool      // sessions that changed
	wanted  chan [2]string          // sessions whose files somebody is about to want
	// fetching has a file that is fetched now; its channel is closed afterwards.
	fetching map[protocol.File]chan struct{}
	sought   map[protocol.File]bool          // files that another node asked for in vain lately
	pinned   map[protocol.File]int           // files that clients are waiting for, which are not evicted
	damaged  map[protocol.File]time.Time     // with when edges were last asked for the file
	early    map[protocol.File]vclock.Vector // see [Keeper.recordEarly]
	offers   int                             // at an edge: offers of all files that were asked for and are not finished
	lacks    string                          // at a core node: see [inventory.Holding.Lacks]
}

// New returns the keeper of a node whose store has its final identity for this start. Run its [Keeper.Parts].
func New(cfg Config, n Node) *Keeper {
	k := &Keeper{cfg: cfg, node: n, born: time.Now(), enough: 1, demands: newDemands(),
		compare: lifecycle.NewBell(), mending: lifecycle.NewBell(), soon: lifecycle.NewBell(),
		come: make(map[lifecycle.Bell]bool), touched: make(map[[2]string]bool), wanted: make(chan [2]string, 64),
		fetching: make(map[protocol.File]chan struct{}), sought: make(map[protocol.File]bool),
		pinned: make(map[protocol.File]int), damaged: make(map[protocol.File]time.Time)}
	k.disk = &files.Store{Dir: cfg.Dir, Keys: cfg.Keys, Room: k.roomFor, Damaged: k.foundDamaged,
		Again: k.backups.storedAgain, Uploading: k.noteUpload}
	k.verdicts.byFile, k.early = map[protocol.File]verdict{}, map[protocol.File]vclock.Vector{}
	if !cfg.Edge {
		k.enough = allCores
	}
	k.prefetch = newPrefetcher(k)
	if k.peers() > 0 && !k.disk.WasComplete(n.Incarnation()) {
		k.lacks = notCompared
	}
	return k
}

// Parts returns the work that every node does in the background. A node that has other nodes to exchange files with
// also runs [Keeper.Bring], and [Keeper.RunOffers] at an edge or [Keeper.RunRefill] at a core node.
func (k *Keeper) Parts() []lifecycle.Part {
	return []lifecycle.Part{
		{Name: "files", Run: k.keepFiles},
		{Name: "wanted files", Run: k.fetchWanted},
		{Name: "files for readers", Run: k.fetchDemanded},
		{Name: "missing files", Run: k.prefetch.run},
		{Name: "damaged files", Run: k.mendFiles},
		{Name: "files named again", Run: k.regainFiles},
		{Name: "room for files", Run: k.keepRoom},
	}
}

// Rekey encrypts all that is plain or under the previous key, while the node runs; see [files.Store.Rekey].
func (k *Keeper) Rekey(ctx context.Context) error { return k.disk.Rekey(ctx) }

// running is the time for the objects of package filesync.
func (k *Keeper) running() protocol.Instant { return protocol.Instant(time.Since(k.born)) }

// fileAttrs name a file in the log.
func fileAttrs(f protocol.File) slog.Attr {
	return slog.Group("", slog.String("space", f.Space), slog.String("session", f.Session), slog.String("file", f.ID))
}

// describeFile names a file for people.
func describeFile(f protocol.File) string {
	return fmt.Sprintf("file %s of session %s in space %s", f.ID, f.Session, f.Space)
}
