package bus

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
)

// raftDir is where the NATS server keeps the logs by which several core nodes agree. A single node has none.
func raftDir(streams string) string { return streamfiles.Group(streams, "", nil).Dir }

// RanInCluster reports whether the streams in dir were kept together with other core nodes.
func RanInCluster(dir string) bool {
	_, err := os.Stat(filepath.Join(raftDir(dir), streamfiles.MetaGroup))
	return err == nil
}

// dropSingleStreams deletes the streams of a node that was the only core node and is now one of several. The store has
// their ops, and edges send again what no receipt has covered. The NATS server would delete these streams too, but only
// after half a minute. Until then it would take one for its copy of the new stream of the same name, with messages that
// the other copies lack.
func (b *Bus) dropSingleStreams() error {
	if b.cfg.Replicas == 1 {
		return nil
	}
	_, err := os.Stat(raftDir(b.cfg.Dir))
	if errors.Is(err, fs.ErrNotExist) {
		err = os.RemoveAll(filepath.Join(b.cfg.Dir, "jetstream"))
	}
	if err != nil {
		return fmt.Errorf("core: delete the streams from the time as a single node: %w", err)
	}
	return nil
}
