package sim

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/plan"
)

// storedFile is a file on the disk of a node, or the beginning of one.
type storedFile struct {
	protocol.File
	data  []byte
	whole bool     // synced and checked
	cores []string // that are known to have it
	waits bool     // it is to go to core nodes
}

// fileNode is what a node has to do with files, beside its disk.
type fileNode struct {
	histories int // how often the edge has fetched old messages

	disk  []*storedFile        // by name; survives crashes
	bring []*filesync.Uploader // at an edge one, at a core node one for each of the others
	got   map[protocol.File]bool

	prefetch *filesync.Prefetch // nil at a core node, and in plans without large values
	inSync   syncPoint          // at which the edge last reported that it is in sync
}

func (n *node) fileAt(f protocol.File) *storedFile {
	for _, s := range n.files.disk {
		if s.File == f {
			return s
		}
	}
	return nil
}

// keptFile is a file that was acknowledged.
type keptFile struct {
	protocol.File
	data []byte
	lost bool // with the storage of the only node that had it
}

const (
	mostFile     = 100_000 // bytes
	fileAnswer   = 10 * time.Second
	fileReoffers = 20 * time.Second // all files are offered again
)

// storeFiles has people at drawn edges store files.
func (w *world) storeFiles() {
	rng := plan.Rand(w.seed, "files")
	for i := range w.plan.Files {
		at, size := time.Duration(rng.Int64N(int64(max(w.plan.Length, 1)))), rng.IntN(mostFile)
		lane := w.nodes[rng.IntN(len(w.nodes))].lane
		w.after(at, func() {
			if n := w.byLane[lane]; n.up && !n.gone && !n.retired && n.core == nil {
				n.run(func() { n.storeFile(fmt.Sprint("file ", i), size) })
			}
		})
	}
}

func (n *node) storeFile(text string, size int) {
	data := make([]byte, size)
	for i := range data {
		data[i] = text[i%len(text)] + byte(i/len(text)) // no two parts are alike
	}
	sum := sha256.Sum256(data)
	f := protocol.File{Space: "default", Session: "files", ID: "sha256-" + hex.EncodeToString(sum[:])}
	if n.disk.full || n.disk.reserve {
		return // it is refused
	}
	n.later(n.disk.fsyncTime(), func() {
		n.keepFile(&storedFile{File: f, data: data, whole: true, waits: true})
		n.w.kept = append(n.w.kept, &keptFile{File: f, data: data})
		n.w.facts["file_stored"]++
		n.wakeFiles()
	})
}

func (n *node) keepFile(s *storedFile) {
	n.files.disk = slices.DeleteFunc(n.files.disk, func(o *storedFile) bool { return o.File == s.File })
	n.files.disk = append(n.files.disk, s)
	slices.SortFunc(n.files.disk, func(a, b *storedFile) int { return cmp.Compare(a.ID, b.ID) })
}

func (n *node) wakeFiles() {
	for _, f := range n.files.bring {
		f.Wake()
	}
}

// startFiles begins what the process does with files. Files that were not whole may have lost their end.
func (n *node) startFiles() {
	n.files.bring, n.files.got = nil, nil
	if n.w.plan.Files == 0 && !n.w.values.used {
		return
	}
	for _, s := range n.files.disk {
		if !s.whole {
			s.data = s.data[:n.rng.IntN(len(s.data)+1)]
		}
	}
	if n.core == nil {
		n.bringTo(func() string {
			if n.link.up && n.link.server.listens() {
				return n.link.server.name
			}
			return ""
		})
		n.offerAgain()
		n.startPrefetch()
		return
	}
	for _, c := range n.area.cores {
		if c != n {
			n.bringTo(func() string { return c.name })
		}
	}
	n.offerAgain()
}

// offerAgain has a node offer all that it has to core nodes, who may have lost it.
func (n *node) offerAgain() {
	for _, s := range n.files.disk {
		if !n.w.isValue(s.File) {
			s.waits, s.cores = s.whole, nil
		}
	}
	n.offerValues()
	n.wakeFiles()
	n.later(fileReoffers, n.offerAgain)
}

func (n *node) bringTo(core func() string) {
	h := &filesHost{n: n}
	f := &filesync.Uploader{Host: h}
	h.files = f
	n.files.bring = append(n.files.bring, f)
	var look func()
	last := ""
	look = func() {
		if now := core(); now != last {
			last = now
			f.Reach(now)
		}
		n.later(time.Second, look)
	}
	look()
}

// filesHost implements [filesync.UploadHost].
type filesHost struct {
	n     *node
	files *filesync.Uploader
	wake  int // counts up
}

func (h *filesHost) Now() protocol.Instant { return h.n.instant() }

func (h *filesHost) Wake(after time.Duration) {
	h.wake++
	this := h.wake
	h.n.later(after, func() {
		if this == h.wake {
			h.files.Wake()
		}
	})
}

func (h *filesHost) Waiting(core string, behind protocol.File) (protocol.File, int64, bool) {
	for _, s := range h.n.files.disk {
		if s.waits && s.ID > behind.ID && (writeHost{node: h.n}).Reaches(s.Space) && !(h.n.core != nil && slices.Contains(s.cores, core)) {
			return s.File, int64(len(s.data)), true
		}
	}
	return protocol.File{}, 0, false
}

func (h *filesHost) Read(f protocol.File, at int64, most int) ([]byte, error) {
	return h.n.readFile(f, at, most)
}

func (n *node) readFile(f protocol.File, at int64, most int) ([]byte, error) {
	if !n.holdsFile(f) {
		return nil, refusal.ErrNoFile
	}
	data := n.fileAt(f).data[at:]
	return data[:min(len(data), most)], nil
}

func (h *filesHost) Say(core string, part protocol.FilePart, then func(*protocol.FileHeld)) {
	h.n.askFile(core, part, func(m protocol.Message) {
		held, ok := m.(protocol.FileHeld)
		if !ok {
			then(nil)
			return
		}
		then(&held)
	})
}

func (h *filesHost) Held(core string, held protocol.FileHeld) {
	s := h.n.fileAt(held.File)
	if s == nil {
		return
	}
	if !slices.Contains(s.cores, core) {
		s.cores = append(s.cores, core)
	}
	if h.n.core != nil {
		s.waits = len(s.cores) < len(h.n.area.cores)-1
	} else if held.Cores >= h.n.area.required() {
		s.waits = false
	}
}

// askFile asks a core node about a file; then gets the answer once, nil if none came.
func (n *node) askFile(core string, m protocol.Message, then func(protocol.Message)) {
	n.firstAnswer(fileAnswer, func(answered func([]byte)) {
		n.w.bus.request(n, protocol.FileSubject(core), m, "file", n.w.byName[core][:1], (*node).answerFile, answered)
	}, func(data []byte, err error) {
		if err != nil {
			then(nil)
			return
		}
		answer, _ := protocol.DecodeMessage(data) // nil if it is malformed
		then(answer)
	})
}

// answerFile takes and gives parts at a core node.
func (n *node) answerFile(data []byte, reply func([]byte)) {
	m, err := protocol.DecodeMessage(data)
	if err != nil {
		n.w.facts["message_dropped"]++
		return
	}
	var answer protocol.Message
	switch m := m.(type) {
	case protocol.FilePart:
		held, whole, full := n.addPart(m, true)
		told := protocol.FileHeld{File: m.File, Held: uint64(held), Full: full}
		if whole {
			told.Cores = 1 + len(n.fileAt(m.File).cores)
		}
		answer = told
	case protocol.FileAsk:
		answer = protocol.FileHeld{File: m.File}
		if s := n.fileAt(m.File); s != nil && s.whole {
			part := s.data[min(int(m.At), len(s.data)):]
			answer = protocol.FilePart{File: m.File, Size: uint64(len(s.data)), At: min(m.At, uint64(len(s.data))),
				Data: part[:min(len(part), m.Most)]}
		}
	}
	out, err := protocol.AppendMessage(nil, answer)
	if err != nil {
		n.w.problem("encoding", n.lane, "%T: %v", answer, err)
		return
	}
	reply(n.w.forged(out))
}

// addPart does what [files.Store.Add] does.
func (n *node) addPart(part protocol.FilePart, waits bool) (held int, whole, full bool) {
	s := n.fileAt(part.File)
	if s == nil {
		s = &storedFile{File: part.File}
		n.keepFile(s)
	}
	if s.whole {
		return len(s.data), true, false
	}
	if len(s.data) > int(part.Size) {
		s.data = nil
	}
	if n.disk.full {
		return len(s.data), false, true
	}
	if len(s.data) == int(part.At) {
		s.data = append(s.data, part.Data...)
	}
	if len(s.data) < int(part.Size) {
		return len(s.data), false, false
	}
	if sum := sha256.Sum256(s.data); part.ID != "sha256-"+hex.EncodeToString(sum[:]) {
		s.data = nil
		return 0, false, false
	}
	s.whole, s.waits = true, waits && len(n.area.cores) > 1
	n.wakeFiles()
	return len(s.data), true, false
}

// loseFiles notes what goes with the files of a node.
func (w *world) loseFiles(n *node) {
	for _, k := range w.kept {
		if !slices.ContainsFunc(w.nodes, func(o *node) bool { return o != n && !o.gone && o.holdsFile(k.File) }) {
			k.lost = true
		}
	}
	n.files.disk = nil
}

func (n *node) holdsFile(f protocol.File) bool {
	s := n.fileAt(f)
	return s != nil && s.whole
}

// carrying tells which file is not where it belongs yet: at each core node, and at edges that ask
// for it then.
func (w *world) carrying() (missing string) {
	for _, k := range w.kept {
		if k.lost || !w.reachable(k) {
			continue
		}
		for _, n := range w.healthy() {
			if n.member.revoked || n.holdsFile(k.File) {
				continue
			}
			if n.core == nil && w.atCores(k) {
				n.fetchFile(k)
			}
			missing = fmt.Sprintf("%s has not got %s", n.lane, k.ID[:16])
		}
	}
	return missing
}

func (w *world) atCores(k *keptFile) bool {
	return !slices.ContainsFunc(w.cores, func(c *node) bool { return c.up && !c.gone && !c.holdsFile(k.File) })
}

// reachable reports whether anybody has a file who brings it to the core.
func (w *world) reachable(k *keptFile) bool {
	return slices.ContainsFunc(w.healthy(), func(n *node) bool { return !n.member.revoked && n.holdsFile(k.File) })
}

// fetchFile has an edge fetch a file for somebody who looks.
func (n *node) fetchFile(k *keptFile) {
	if n.files.got == nil {
		n.files.got = map[protocol.File]bool{}
	}
	if n.files.got[k.File] || !n.link.up {
		return
	}
	n.files.got[k.File] = true
	f := &filesync.Download{Host: fetchHost{n, func() string { return n.link.server.name }}, File: k.File}
	f.Do(func(error) { delete(n.files.got, k.File) }) // it is tried again if it is not there
}

// fetchHost implements [filesync.DownloadHost].
type fetchHost struct {
	n    *node
	core func() string // names the core node to ask
}

func (h fetchHost) Now() protocol.Instant { return h.n.instant() }

func (h fetchHost) Held(f protocol.File) (int64, error) {
	if s := h.n.fileAt(f); s != nil {
		return int64(len(s.data)), nil
	}
	return 0, nil
}

func (h fetchHost) Ask(ask protocol.FileAsk, then func(*protocol.FilePart, error)) {
	h.n.askFile(h.core(), ask, func(m protocol.Message) {
		if part, ok := m.(protocol.FilePart); ok {
			then(&part, nil)
			return
		}
		then(nil, errDown)
	})
}

func (h fetchHost) Add(part protocol.FilePart) (int64, bool, error) {
	held, whole, _ := h.n.addPart(part, false)
	return int64(held), whole, nil
}

// judgeFiles is an oracle: what was acknowledged is whole wherever it is.
func (w *world) judgeFiles() {
	for _, k := range w.kept {
		w.judged["a file is what was stored"]++
		w.judged["a stored file stays"]++
		for _, n := range w.nodes {
			if s := n.fileAt(k.File); s != nil && s.whole && !slices.Equal(s.data, k.data) {
				w.problem("a file is what was stored", n.lane, "%s has %d other bytes", k.ID[:16], len(s.data))
			}
		}
		if !k.lost && !slices.ContainsFunc(w.nodes, func(n *node) bool { return n.holdsFile(k.File) }) { // else it left with who had it
			w.problem("a stored file stays", "", "%s of %d bytes is nowhere", k.ID[:16], len(k.data))
		}
	}
}
