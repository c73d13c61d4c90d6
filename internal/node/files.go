package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/files"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// fileKeeper has the files of sessions, and knows which of them too few core nodes have. It
// implements [service.FileStore].
type fileKeeper struct {
	node *Node
	disk *files.Store

	mu      sync.Mutex // guards what follows
	waiting []fileWaiting
	enough  int                    // core nodes that are to have a file
	come    map[chan struct{}]bool // are told when there is a new one
	touched map[[2]string]bool     // sessions that changed
	wanted  chan [2]string         // sessions whose files somebody is about to want
	offer   bool                   // all files are to be offered again
	fetch   func(ctx context.Context, f protocol.File) error
	// fetching has a file that is fetched now; its channel is closed afterwards.
	fetching map[protocol.File]chan struct{}
}

type fileWaiting struct {
	protocol.File
	size  int64
	since time.Time
	cores []string // that have it
	again bool     // core nodes had it once, and may have lost it
}

func newFileKeeper(n *Node) *fileKeeper {
	k := &fileKeeper{node: n, enough: 1, come: make(map[chan struct{}]bool), touched: make(map[[2]string]bool),
		wanted:   make(chan [2]string, 64),
		fetching: make(map[protocol.File]chan struct{})}
	k.disk = &files.Store{Dir: filepath.Join(n.cfg.Store.Dir, "files"), Room: n.store.Room}
	return k
}

// fileErrors maps what package files refuses to what the API says.
var fileErrors = []struct{ files, api error }{
	{files.ErrUnknown, refusal.ErrNoFile},
	{files.ErrTooBig, refusal.ErrFileTooBig},
	{files.ErrTooMany, refusal.ErrTooManyFiles},
	{files.ErrOffset, refusal.ErrUploadMoved},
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
	_, err := k.node.Session(ctx, space, id)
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
	if err := k.takes(ctx, space, id); err != nil {
		return service.File{}, err
	}
	f, size, err := k.disk.Put(space, id, from, k.Largest(), want)
	if err != nil {
		return service.File{}, k.told(err)
	}
	k.stored(f, size, false)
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
	c, err := k.disk.Open(f)
	if err == nil {
		return c, nil
	}
	if errors.Is(err, files.ErrDamaged) {
		k.damaged(f, err)
	}
	if missing := k.told(err); !errors.Is(err, files.ErrUnknown) && !errors.Is(err, files.ErrDamaged) {
		return nil, missing
	}
	if err := k.get(ctx, f); err != nil {
		return nil, err
	}
	if c, err = k.disk.Open(f); err != nil {
		return nil, k.told(err)
	}
	return c, nil
}

// get fetches a file from the core.
func (k *fileKeeper) get(ctx context.Context, f protocol.File) error {
	k.mu.Lock()
	fetch := k.fetch
	k.mu.Unlock()
	if fetch == nil {
		return fmt.Errorf("%s: %w", f.ID, refusal.ErrNoFile)
	}
	ctx, cancel := context.WithTimeout(ctx, fetchWait)
	defer cancel()
	return fetch(ctx, f)
}

// damaged removes a file that is not what was stored, so that it can be fetched again.
func (k *fileKeeper) damaged(f protocol.File, why error) {
	k.node.cfg.Log.Error("file is damaged", slog.String("space", f.Space), slog.String("session", f.Session),
		slog.String("file", f.ID), slog.Any("error", why))
	if err := k.disk.Drop(f); err != nil {
		k.node.cfg.Log.Warn("damaged file stays", slog.Any("error", err))
	}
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
	if err := k.takes(ctx, space, id); err != nil {
		return 0, "", err
	}
	held, f, err := k.disk.Upload(space, id, upload, at, from)
	if err != nil {
		return held, "", k.toldUpload(err)
	}
	if f.ID != "" {
		k.stored(f, held, false)
	}
	return held, f.ID, nil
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

// stored notes a file that is to go to core nodes, perhaps again.
func (k *fileKeeper) stored(f protocol.File, size int64, again bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.node.cfg.Alone || k.enough == AllCores && k.peers() <= 0 {
		return // its mark stays: there may be a core one day
	}
	at, known := slices.BinarySearchFunc(k.waiting, f, compareFiles)
	if !known {
		k.waiting = slices.Insert(k.waiting, at, fileWaiting{File: f, size: size, since: k.node.wall(), again: again})
	}
	for come := range k.come {
		select {
		case come <- struct{}{}:
		default:
		}
	}
}

func compareFiles(w fileWaiting, f protocol.File) int {
	return cmp.Or(cmp.Compare(w.Space, f.Space), cmp.Compare(w.Session, f.Session), cmp.Compare(w.ID, f.ID))
}

// behind gives the next file that a core node is to get.
func (k *fileKeeper) behind(core string, f protocol.File) (next protocol.File, size int64, ok bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	at, known := slices.BinarySearchFunc(k.waiting, f, compareFiles)
	if known {
		at++
	}
	for _, w := range k.waiting[at:] {
		if k.enough == AllCores && slices.Contains(w.cores, core) {
			continue
		}
		return w.File, w.size, true
	}
	return next, 0, false
}

// AllCores, for [Node.EnoughCores], is what a core node uses: it brings a file to each of the others itself.
const AllCores = 0

// held notes that a core node has a file, as others may: so many in all.
func (k *fileKeeper) held(core string, f protocol.File, cores int) {
	k.mu.Lock()
	at, known := slices.BinarySearchFunc(k.waiting, f, compareFiles)
	if !known {
		k.mu.Unlock()
		return
	}
	w := &k.waiting[at]
	if !slices.Contains(w.cores, core) {
		w.cores = append(w.cores, core)
	}
	done := k.enough != AllCores && cores >= k.enough || k.enough == AllCores && len(w.cores) >= k.peers()
	if done {
		k.waiting = slices.Delete(k.waiting, at, at+1)
	}
	k.mu.Unlock()
	if !done {
		return
	}
	if err := k.disk.Settle(f); err != nil {
		k.node.cfg.Log.Warn("file is brought to the core again after a restart", slog.Any("error", err))
	}
}

// peers is how many other core nodes there are; at a core node.
func (k *fileKeeper) peers() int { return k.node.cfg.Cores - 1 }

// cores is how many core nodes are known to have a file that this core node has.
func (k *fileKeeper) cores(f protocol.File) int {
	k.mu.Lock()
	defer k.mu.Unlock()
	if at, waits := slices.BinarySearchFunc(k.waiting, f, compareFiles); waits {
		return 1 + len(k.waiting[at].cores)
	}
	return 1 + k.peers()
}

// status says what is not at the core yet.
func (k *fileKeeper) status(st *service.Status) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for i := range k.waiting {
		w := &k.waiting[i]
		if w.again {
			continue
		}
		st.Files.Waiting++
		st.Files.Bytes += w.size
		if st.Files.Since == nil || w.since.Before(*st.Files.Since) {
			st.Files.Since = new(w.since.UTC())
		}
	}
}

const (
	filesLook  = 10 * time.Second // between looks at sessions that have changed
	filesGrace = 24 * time.Hour   // for a file that no message names, and for an upload that stopped
)

// keepFiles removes files that are not needed, until ctx ends.
func (n *Node) keepFiles(ctx context.Context) error {
	k := n.files
	all := time.Time{}
	tick := time.NewTicker(filesLook)
	defer tick.Stop()
	for {
		k.mu.Lock()
		offer := k.offer
		k.offer = false
		k.mu.Unlock()
		if offer || time.Since(all) > filesGrace {
			all = time.Now()
			if err := k.disk.Each(func(space, id string) error {
				k.tidy(space, id, true)
				return k.calm(ctx)
			}); err != nil && ctx.Err() == nil {
				n.cfg.Log.Warn("files not looked through", slog.Any("error", err))
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
		k.mu.Lock()
		touched := k.touched
		k.touched = make(map[[2]string]bool)
		k.mu.Unlock()
		for at := range touched {
			k.tidy(at[0], at[1], false)
		}
	}
}

// changed notes sessions whose files may have to go.
func (k *fileKeeper) changed(space string, sessions ...string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, id := range sessions {
		k.touched[[2]string{space, id}] = true
	}
}

// fewWaiting is how many files may wait to be offered again; the others have their turn later.
const fewWaiting = 256

// calm waits for a while if many files wait.
func (k *fileKeeper) calm(ctx context.Context) error {
	k.mu.Lock()
	again := 0
	for i := range k.waiting {
		if k.waiting[i].again {
			again++
		}
	}
	k.mu.Unlock()
	if again < fewWaiting {
		return context.Cause(ctx)
	}
	select {
	case <-ctx.Done():
	case <-time.After(filesLook):
	}
	return context.Cause(ctx)
}

// OfferFiles has all files offered to the core again, which may have lost them.
func (n *Node) OfferFiles() {
	n.files.mu.Lock()
	defer n.files.mu.Unlock()
	n.files.offer = true
}

// tidy removes the files of a session that are not needed, and has others brought to the core: those
// that wait since an earlier run, or all.
func (k *fileKeeper) tidy(space, id string, all bool) {
	entries, err := k.disk.List(space, id)
	if err == nil && len(entries) > 0 {
		err = k.tidyAll(space, id, entries, all)
	}
	if err == nil { // also without a finished file: abandoned uploads count against the session's limit
		err = k.disk.Stale(space, id, filesGrace)
	}
	if err != nil {
		k.node.cfg.Log.Warn("files of a session not looked through", slog.String("space", space), slog.String("session", id), slog.Any("error", err))
	}
}

func (k *fileKeeper) tidyAll(space, id string, entries []files.Entry, all bool) error {
	var named map[string]bool
	gone, known := false, true
	err := k.node.View(func(r session.Reader) (err error) {
		named, gone, err = session.FilesNamed(r, space, id)
		if errors.Is(err, session.ErrHistoryAway) { // any file may be named there; that is not worth a fetch
			known = false
			return nil
		}
		own := func(o vclock.Origin) bool { return o.Node() == k.node.cfg.Name }
		waits, bad := replica.Waiting(r, space, id, own) // what waits may name further ones
		known = !waits
		return errors.Join(err, bad)
	})
	if errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionExpired) {
		known, err = false, nil // it may come; and one that expired is erased when it is forgotten
	}
	if err != nil {
		return err
	}
	for _, e := range entries {
		f := protocol.File{Space: space, Session: id, ID: e.ID}
		if gone || known && !named[e.ID] && time.Since(e.Since) > filesGrace {
			k.forget(f)
			if err := k.disk.Drop(f); err != nil {
				return err
			}
		} else if e.Waits || all {
			k.stored(f, e.Size, !e.Waits)
		}
	}
	if gone {
		return k.disk.DropAll(space, id)
	}
	return nil
}

// forget has a file brought nowhere.
func (k *fileKeeper) forget(f protocol.File) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if at, waits := slices.BinarySearchFunc(k.waiting, f, compareFiles); waits {
		k.waiting = slices.Delete(k.waiting, at, at+1)
	}
}
