package redisapi

import (
	"slices"
	"sync"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// viewCache remembers sessions as clients of Redis see them, so that a command need not read all of a
// big hash, set or list. Clients write side by side: each finds what the one before it has noted.
type viewCache struct {
	mu    sync.Mutex          // guards what follows
	known map[string][]*noted // by space and session, the latest last
	size  int                 // of all, about

	lists    listIndexes
	lineages sync.Map // the present *lineage of each space
}

// noted is a session at a version. Nobody changes it.
type noted struct {
	held
	made    protocol.FeedHead // where the node's own feed was: a write that failed leaves its numbers to others
	lineage *lineage          // that has made; nil if the view was read from the store
}

const (
	maxViewBytes = 16 << 20
	maxVersions  = 8 // of one session
)

// find returns the view of a session that was noted last among those whose version fits.
func (v *viewCache) find(name string, fits func(vclock.Vector) bool) *noted {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, n := range slices.Backward(v.known[name]) {
		if fits(n.version) {
			return n
		}
	}
	return nil
}

func (v *viewCache) note(name string, n *noted) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.known == nil || v.size > maxViewBytes {
		v.known, v.size = map[string][]*noted{}, 0
	}
	list := v.known[name]
	v.size -= sizeOfVersions(list)
	drop := slices.IndexFunc(list, func(o *noted) bool { return o.version.Compare(n.version) == vclock.Equal })
	if drop < 0 && len(list) == maxVersions {
		drop = 0
	}
	if drop >= 0 {
		list = slices.Delete(list, drop, drop+1)
	}
	v.known[name] = append(list, n)
	v.size += sizeOfVersions(v.known[name])
}

// sizeOfVersions counts once what versions share that were made from the same reading of the store.
func sizeOfVersions(list []*noted) (size int) {
	for i, n := range list {
		if size += entryBytes; !slices.ContainsFunc(list[i+1:], func(o *noted) bool { return o.readAt == n.readAt }) {
			size += n.size
		}
	}
	return size
}

// recall finds a session as it was noted at a version.
func (t *txn) recall(id string, version vclock.Vector) (*held, error) {
	return t.usable(t.views.find(t.space+"/"+id, func(v vclock.Vector) bool { return v.Compare(version) == vclock.Equal }))
}

// usable returns a copy of a view if the present command may go by it, else nil.
func (t *txn) usable(n *noted) (*held, error) {
	if n == nil || n.blank && !t.blind() {
		return nil, nil
	}
	if !t.holds(n.lineage) {
		if ok, err := t.wasWritten(n.made); !ok {
			return nil, err
		}
	}
	h := n.held
	return &h, nil
}

// wasWritten reports whether the node's own feed has passed a head, so that the writes up to it were not taken back.
func (t *txn) wasWritten(made protocol.FeedHead) (bool, error) {
	if made.Origin != t.origin {
		return false, nil
	}
	chain, _, err := replica.ChainAt(t, made.Feed, made.Seq)
	return err == nil && chain == made.Chain, err
}

// note remembers a session for others.
func (t *txn) note(h *held) error {
	made := protocol.FeedHead{Space: t.space, Origin: t.origin}
	var err error
	if made.Head, err = replica.HeadOf(t, made.Feed); err == nil {
		t.noteAt(h, made, nil)
	}
	return err
}

func (t *txn) noteAt(h *held, made protocol.FeedHead, l *lineage) {
	t.views.note(t.space+"/"+h.id, &noted{*h, made, l})
}
