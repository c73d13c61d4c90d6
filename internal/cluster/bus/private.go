package bus

import (
	"encoding/json"
	"math"
	"reflect"
	"sync"
	"unsafe"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
)

// This file has all that the bus uses of the NATS server's private parts. The public API cannot do a compaction:
//   - A stream that denies purges to clients denies them for good.
//   - A lower limit of age or size would drop whatever is over the limit, also messages that no store has yet.
//   - The server deletes only whole blocks, and begins a new block only when the last one is full.
//
// HAZARD: the compiler checks neither these signatures nor the names of the fields. Compare them when the server is
// upgraded. Until then [streamfiles.Supported] keeps this code from running, and the tests of compaction fail.

//go:linkname lookupStream github.com/nats-io/nats-server/v2/server.(*Account).lookupStream
func lookupStream(account *server.Account, name string) (unsafe.Pointer, error)

//go:linkname streamStore github.com/nats-io/nats-server/v2/server.(*stream).Store
func streamStore(stream unsafe.Pointer) server.StreamStore

//go:linkname streamRaftNode github.com/nats-io/nats-server/v2/server.(*stream).raftNode
func streamRaftNode(stream unsafe.Pointer) server.RaftNode

// checkLastBlock begins a new block, unless the last block is empty or has room for so many bytes.
//
//go:linkname checkLastBlock github.com/nats-io/nats-server/v2/server.(*fileStore).checkLastBlock
func checkLastBlock(store unsafe.Pointer, bytes uint64) (unsafe.Pointer, error)

// purgeEntry is the first byte of the Raft entry that purges a stream. All versions of the server agree on it.
const purgeEntry = 5

// field returns the address of a private field. It panics if the field has another type.
func field[T any](of any, name string) *T {
	f := reflect.ValueOf(of).Elem().FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface().(*T)
}

// streamCopy is this server's copy of a stream.
type streamCopy struct {
	name     string
	messages blockStore
	raft     server.RaftNode // nil at a single node
	raftLog  blockStore
}

func (b *Bus) streamCopy(name string) (streamCopy, error) {
	if err := streamfiles.Supported(); err != nil {
		return streamCopy{}, err
	}
	stream, err := lookupStream(b.srv.GlobalAccount(), name)
	if err != nil {
		return streamCopy{}, err
	}
	store, raft := streamStore(stream), streamRaftNode(stream)
	if store == nil || store.Type() != server.FileStorage || (raft != nil) != (b.cfg.Replicas > 1) {
		return streamCopy{}, ErrNotReady
	}
	c := streamCopy{name: name, raft: raft, messages: blockStore{store, streamfiles.Stream(b.cfg.Dir, name, b.cfg.Keys)}}
	if raft != nil {
		c.raftLog = blockStore{*field[server.WAL](raft, "wal"), streamfiles.Group(b.cfg.Dir, raft.Group(), b.cfg.Keys)}
	}
	return c, nil
}

// purge drops the messages up to a number from all copies of the stream. Among several nodes it only sends a proposal
// to the leader, which may get lost.
func (c streamCopy) purge(through uint64) error {
	if c.raft == nil {
		_, err := c.messages.store.Compact(through + 1)
		return err
	}
	entry, err := json.Marshal(map[string]any{
		"client": server.ClientInfo{Account: server.DEFAULT_GLOBAL_ACCOUNT}, "stream": c.name,
		"last_seq": through, "request": server.JSApiStreamPurgeRequest{Sequence: through + 1},
	})
	if err != nil {
		return err
	}
	return c.raft.ForwardProposal(append([]byte{purgeEntry}, entry...))
}

// blockStore is one of the server's file stores: the messages of a stream, or a Raft log.
type blockStore struct {
	store server.WAL
	files streamfiles.Log
}

func (s blockStore) state() (state server.StreamState) {
	s.store.FastState(&state)
	return state
}

// locked calls do while the server can neither add nor remove a block.
func (s blockStore) locked(do func() error) error {
	mu := field[sync.RWMutex](s.store, "mu")
	mu.Lock()
	defer mu.Unlock()
	if *field[bool](s.store, "closing") {
		return server.ErrStoreClosed
	}
	if err := *field[error](s.store, "werr"); err != nil {
		return err
	}
	return do()
}

// endBlock returns the number of the last record, and has later records go into another block.
func (s blockStore) endBlock() (last uint64, err error) {
	err = s.locked(func() (err error) {
		state := field[server.StreamState](s.store, "state")
		if last = state.LastSeq; state.Msgs > 0 {
			_, err = checkLastBlock(reflect.ValueOf(s.store).UnsafePointer(), math.MaxUint32)
		}
		return err
	})
	return last, err
}

// checkGone deletes the files that the server has forgotten, and returns nil if no file has a record up to a number.
func (s blockStore) checkGone(through uint64) error {
	err := s.locked(func() error {
		blocks := reflect.ValueOf(s.store).Elem().FieldByName("blks")
		if blocks.Len() == 0 {
			return nil
		}
		return s.files.RemoveBefore(int(blocks.Index(0).Elem().FieldByName("index").Uint()))
	})
	if err != nil {
		return err
	}
	return s.files.CheckGone(through)
}
