package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
)

// fileKeeper has the files of sessions. It implements [service.FileStore] for clients, and [inventory.Holding].
type fileKeeper struct {
	node *Node
	disk *files.Store

	storing atomic.Int64  // requests of clients that are storing a file now
	scanned atomic.Bool   // the disk was looked through since the start, so waiting is whole
	compare chan struct{} // has a value when the files are to be compared with other nodes
	mending chan struct{} // has a value when a file was found damaged
	soon    chan struct{} // has a value when the touched sessions are to be looked at without a pause
	room    roomMaker

	mu      sync.Mutex // guards what follows
	waiting []fileWaiting
	enough  int                    // core nodes that are to have a file
	come    map[chan struct{}]bool // are told when there is a new one
	touched map[[2]string]bool     // sessions that changed
	wanted  chan [2]string         // sessions whose files somebody is about to want
	way     *FileWay               // nil: the node has no core, or is the only core node
	others  func() []string        // the core nodes at the other end of way
	// fetching has a file that is fetched now; its channel is closed afterwards.
	fetching map[protocol.File]chan struct{}
	sought   map[protocol.File]bool      // files that another node asked for in vain lately
	pinned   map[protocol.File]int       // files that clients are waiting for, which are not evicted
	damaged  map[protocol.File]time.Time // with when edges were last asked for the file
	offers   int                         // at an edge: offers of all files that were asked for and are not finished
	lacks    string                      // at a core node: see [inventory.Holding.Lacks]
}

func newFileKeeper(n *Node) *fileKeeper {
	k := &fileKeeper{node: n, enough: 1, compare: make(chan struct{}, 1), mending: make(chan struct{}, 1), soon: make(chan struct{}, 1),
		come: make(map[chan struct{}]bool), touched: make(map[[2]string]bool), wanted: make(chan [2]string, 64),
		fetching: make(map[protocol.File]chan struct{}), sought: make(map[protocol.File]bool),
		pinned: make(map[protocol.File]int), damaged: make(map[protocol.File]time.Time)}
	k.disk = &files.Store{Dir: filepath.Join(n.cfg.Store.Dir, "files"), Room: k.roomFor, Damaged: k.foundDamaged}
	if k.peers() > 0 && !k.disk.WasComplete(n.Incarnation()) {
		k.lacks = notCompared
	}
	return k
}

// fileAttrs name a file in the log.
func fileAttrs(f protocol.File) slog.Attr {
	return slog.Group("", slog.String("space", f.Space), slog.String("session", f.Session), slog.String("file", f.ID))
}

// describeFile names a file for people.
func describeFile(f protocol.File) string {
	return fmt.Sprintf("file %s of session %s in space %s", f.ID, f.Session, f.Space)
}

// nudge puts a value into a channel that holds one, unless it is there already.
func nudge(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// fileErrors maps what package files refuses to what the API says.
var fileErrors = []struct{ files, api error }{
	{files.ErrUnknown, refusal.ErrNoFile},
	{files.ErrTooBig, refusal.ErrFileTooBig},
	{files.ErrTooMany, refusal.ErrTooManyFiles},
	{files.ErrOffset, refusal.ErrUploadMoved},
	{files.ErrSize, refusal.ErrUploadSize},
	{files.ErrOtherSum, refusal.ErrOtherHash},
	{files.ErrDamaged, refusal.ErrFileDamaged},
}

// told passes an error on as the API says it.
func (k *fileKeeper) told(err error) error {
	for _, c := range fileErrors {
		if errors.Is(err, c.files) {
			return fmt.Errorf("%w: %w", c.api, err)
		}
	}
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return fmt.Errorf("%w: %w", refusal.ErrDiskReserve, err)
	}
	return k.node.seen(err)
}

// readable returns an error for a session whose files nobody may read.
func (k *fileKeeper) readable(ctx context.Context, space, id string) error {
	_, err := k.node.Session(service.WithBrief(ctx), space, id)
	return err
}

func (k *fileKeeper) takes(ctx context.Context, space, id string) error {
	if err := k.node.writable(space); err != nil {
		return err
	}
	return k.readable(ctx, space, id)
}

// Largest implements [service.FileStore].
func (k *fileKeeper) Largest() int64 { return int64(k.node.cfg.Limits.FileBytes) }

// PutFile implements [service.FileStore].
func (k *fileKeeper) PutFile(ctx context.Context, space, id string, from io.Reader, want string) (service.File, error) {
	k.storing.Add(1)
	defer k.storing.Add(-1)
	if err := k.takes(ctx, space, id); err != nil {
		return service.File{}, err
	}
	if err := k.roomFor(0); err != nil { // before the session gets a directory
		return service.File{}, k.told(err)
	}
	f, size, err := k.disk.Put(space, id, from, k.Largest(), want)
	if err != nil {
		return service.File{}, k.told(err)
	}
	k.stored(f, size)
	return k.show(f, files.Entry{ID: f.ID, Size: size, Since: k.node.wall(), Waits: true})
}

func (k *fileKeeper) show(f protocol.File, e files.Entry) (service.File, error) {
	shown := service.File{ID: e.ID, Size: e.Size, Since: e.Since.UTC().Truncate(time.Millisecond), AtCore: !e.Waits}
	c, err := k.disk.Open(f)
	if err != nil {
		return shown, k.told(err)
	}
	shown.Type, err = service.MediaType(c)
	return shown, errors.Join(k.told(err), c.Close())
}

// Files implements [service.FileStore].
func (k *fileKeeper) Files(ctx context.Context, space, id string) ([]service.File, error) {
	if err := k.readable(ctx, space, id); err != nil {
		return nil, err
	}
	entries, err := k.disk.List(space, id)
	if err != nil {
		return nil, k.told(err)
	}
	var all []service.File
	for _, e := range entries {
		f, err := k.show(protocol.File{Space: space, Session: id, ID: e.ID}, e)
		if err != nil && !errors.Is(err, refusal.ErrNoFile) && !errors.Is(err, refusal.ErrFileDamaged) {
			return nil, err
		}
		all = append(all, f)
	}
	return all, nil
}

// missing gives those files of a session that are not here.
func (k *fileKeeper) missing(space, id string, names []string) (missing []string) {
	for _, name := range names {
		_, err := k.disk.Size(protocol.File{Space: space, Session: id, ID: name})
		if errors.Is(err, files.ErrUnknown) && !slices.Contains(missing, name) {
			missing = append(missing, name)
		}
	}
	return missing
}

// fetchWait is how long who wants a file waits for it.
const fetchWait = 20 * time.Second

// OpenFile implements [service.FileStore].
func (k *fileKeeper) OpenFile(ctx context.Context, space, id, name string) (service.FileContent, error) {
	if err := k.readable(ctx, space, id); err != nil {
		return nil, err
	}
	if !protocol.ValidFileID(name) {
		return nil, fmt.Errorf("%.80q: %w", name, refusal.ErrNoFile)
	}
	f := protocol.File{Space: space, Session: id, ID: name}
	defer k.pin(f)()
	c, err := k.disk.Open(f)
	if errors.Is(err, files.ErrUnknown) || errors.Is(err, files.ErrDamaged) {
		if err := k.get(ctx, f); err != nil {
			return nil, err
		}
		c, err = k.disk.Open(f)
	}
	if err != nil {
		return nil, k.told(err)
	}
	k.used(f)
	return c, nil
}

// BeginUpload implements [service.FileStore].
func (k *fileKeeper) BeginUpload(ctx context.Context, space, id string, size int64) (string, error) {
	if err := k.takes(ctx, space, id); err != nil {
		return "", err
	}
	upload, err := k.disk.Begin(space, id, size)
	return upload, k.told(err)
}

// Upload implements [service.FileStore].
func (k *fileKeeper) Upload(ctx context.Context, space, id, upload string, at int64, from io.Reader) (int64, string, error) {
	k.storing.Add(1)
	defer k.storing.Add(-1)
	if err := k.takes(ctx, space, id); err != nil {
		return 0, "", err
	}
	held, f, err := k.disk.Upload(space, id, upload, at, from)
	if err != nil {
		return held, "", k.toldUpload(err)
	}
	if f.ID != "" {
		k.stored(f, held)
	}
	return held, f.ID, nil
}

// DescribeUpload implements [service.FileStore].
func (k *fileKeeper) DescribeUpload(ctx context.Context, space, id, upload string, size int64, metadata string) error {
	k.storing.Add(1)
	defer k.storing.Add(-1)
	if err := k.takes(ctx, space, id); err != nil {
		return err
	}
	return k.toldUpload(k.disk.Describe(space, id, upload, size, metadata))
}

// UploadMetadata implements [service.FileStore].
func (k *fileKeeper) UploadMetadata(ctx context.Context, space, id, upload string) (string, error) {
	if err := k.readable(ctx, space, id); err != nil {
		return "", err
	}
	metadata, err := k.disk.Metadata(space, id, upload)
	return metadata, k.toldUpload(err)
}

// Uploaded implements [service.FileStore].
func (k *fileKeeper) Uploaded(ctx context.Context, space, id, upload string) (held, size int64, file string, err error) {
	if err := k.readable(ctx, space, id); err != nil {
		return 0, 0, "", err
	}
	held, size, f, err := k.disk.Uploaded(space, id, upload)
	if err == nil && held == size && f.ID == "" { // it ended before the file had its name
		held, file, err = k.Upload(ctx, space, id, upload, held, eof{})
		return held, size, file, err
	}
	return held, size, f.ID, k.toldUpload(err)
}

// eof has nothing to read.
type eof struct{}

func (eof) Read([]byte) (int, error) { return 0, io.EOF }

// CancelUpload implements [service.FileStore].
func (k *fileKeeper) CancelUpload(ctx context.Context, space, id, upload string) error {
	if err := k.takes(ctx, space, id); err != nil {
		return err
	}
	return k.toldUpload(k.disk.Cancel(space, id, upload))
}

func (k *fileKeeper) toldUpload(err error) error {
	if errors.Is(err, files.ErrUnknown) {
		return fmt.Errorf("%w: %w", refusal.ErrNoUpload, err)
	}
	return k.told(err)
}
