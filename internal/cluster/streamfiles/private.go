package streamfiles

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"sync"
	"unsafe"

	"github.com/nats-io/nats-server/v2/server"
)

// This file has all private functions and fields of the NATS server that causeway uses. They serve compaction, which
// must take messages off the disk while the stream takes writes, also during a rolling upgrade. The public API cannot
// do that safely:
//
//   - Purge the stream: existing streams deny purges, and the server never lifts that setting. A node that is not
//     upgraded yet would also set it on a new stream.
//   - Lower the limit of age or size: the server drops whatever is over the limit, also acknowledged messages that no
//     store has yet.
//   - With either of these, the bytes stay in the last block of the stream and of its Raft log. No public call ends a
//     block.
//   - Seal the stream, delete it and make a new one: a node that is not upgraded yet stops when it finds a sealed
//     stream. Without the seal, a write that is acknowledged just before the deletion is lost.
//
// For encryption, the server's own conversion overwrites blocks in place, so a crash loses them. [Convert] therefore
// converts the files itself.
//
// HAZARD: the compiler checks neither these signatures nor the names of the fields. The trial in trial.go must use each.

//go:linkname lookupStream github.com/nats-io/nats-server/v2/server.(*Account).lookupStream
func lookupStream(account *server.Account, name string) (unsafe.Pointer, error)

//go:linkname lookupRaftNode github.com/nats-io/nats-server/v2/server.(*Server).lookupRaftNode
func lookupRaftNode(srv *server.Server, group string) server.RaftNode

// checkLastBlock begins a new block, unless the last block is empty or has room for so many bytes.
//
//go:linkname checkLastBlock github.com/nats-io/nats-server/v2/server.(*fileStore).checkLastBlock
func checkLastBlock(store unsafe.Pointer, bytes uint64) (unsafe.Pointer, error)

// field returns the address of a private field. It panics if the field is absent or has another type.
func field[T any](of any, name string) *T {
	f := reflect.ValueOf(of).Elem().FieldByName(name)
	if !f.IsValid() {
		panic(fmt.Sprintf("%T has no field %s", of, name))
	}
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface().(*T)
}

// asStream gives a pointer the server's type of streams. That type has no exported name, so the compiler infers it from
// an exported function that returns a stream.
func asStream[S, C, R any](p unsafe.Pointer, _ func(C, R) (*S, error)) *S { return (*S)(p) }

// Errors of a [LiveLog].
var (
	ErrNotOpen     = errors.New("the server has not opened the log")
	ErrWriteFailed = errors.New("the log takes no writes until JetStream is started again")
)

// LiveLog is a [Log] that a running server has open.
type LiveLog struct {
	// Node is the server's member of the Raft group; nil for the log of a stream.
	Node server.RaftNode

	store server.WAL
	files Log
}

// In finds the log in a running server.
func (l Log) In(srv *server.Server) (LiveLog, error) {
	if l.Raft {
		node := lookupRaftNode(srv, l.Name())
		if node == nil {
			return LiveLog{}, ErrNotOpen
		}
		return LiveLog{Node: node, store: *field[server.WAL](node, "wal"), files: l}, nil
	}
	account := srv.GlobalAccount()
	stream, err := lookupStream(account, l.Name())
	if err != nil {
		return LiveLog{}, err
	}
	store := asStream(stream, account.RestoreStream).Store()
	if store == nil || store.Type() != server.FileStorage {
		return LiveLog{}, ErrNotOpen
	}
	return LiveLog{store: store, files: l}, nil
}

// State returns the numbers and the size of the log's records.
func (l LiveLog) State() (state server.StreamState) {
	l.store.FastState(&state)
	return state
}

// Purge drops the records up to a number, at this server only.
func (l LiveLog) Purge(through uint64) error {
	_, err := l.store.Compact(through + 1)
	return err
}

// purgeEntry is the first byte of the Raft entry that purges a stream. Servers of different versions exchange and
// replay these entries, so a patch cannot change their format.
const purgeEntry = 5

// ProposePurge asks the leader of a Raft log to drop the messages up to a number from all copies of its stream. The
// proposal may get lost.
func (l LiveLog) ProposePurge(stream string, through uint64) error {
	entry, err := json.Marshal(map[string]any{
		"client": server.ClientInfo{Account: server.DEFAULT_GLOBAL_ACCOUNT}, "stream": stream,
		"last_seq": through, "request": server.JSApiStreamPurgeRequest{Sequence: through + 1},
	})
	if err != nil {
		return err
	}
	return l.Node.ForwardProposal(append([]byte{purgeEntry}, entry...))
}

// locked calls do while the server can neither add nor remove a block.
func (l LiveLog) locked(do func() error) error {
	mu := field[sync.RWMutex](l.store, "mu")
	mu.Lock()
	defer mu.Unlock()
	if *field[bool](l.store, "closing") {
		return server.ErrStoreClosed
	}
	if err := *field[error](l.store, "werr"); err != nil {
		return fmt.Errorf("%w: %w", ErrWriteFailed, err)
	}
	return do()
}

// FailWrites puts the log into the state in which a failed write leaves it. It is for the trial and for tests.
func (l LiveLog) FailWrites(cause error) error {
	return l.locked(func() error {
		*field[error](l.store, "werr") = cause
		return nil
	})
}

// EndBlock returns the number of the last record, and has later records go into another block.
func (l LiveLog) EndBlock() (last uint64, err error) {
	err = l.locked(func() (err error) {
		state := field[server.StreamState](l.store, "state")
		if last = state.LastSeq; state.Msgs > 0 {
			_, err = checkLastBlock(reflect.ValueOf(l.store).UnsafePointer(), math.MaxUint32)
		}
		return err
	})
	return last, err
}

// CheckGone deletes the files that the server has forgotten, and returns nil if no file has a record up to a number.
func (l LiveLog) CheckGone(through uint64) error {
	err := l.locked(func() error {
		blocks := reflect.ValueOf(l.store).Elem().FieldByName("blks")
		if blocks.Len() == 0 {
			return nil
		}
		return l.files.removeBefore(int(blocks.Index(0).Elem().FieldByName("index").Uint()))
	})
	if err != nil {
		return err
	}
	return l.files.checkGone(through)
}
