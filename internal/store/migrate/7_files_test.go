package migrate

import (
	"errors"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/vclock"
)

func TestFilesOfEarlierReleasesAreIndexed(t *testing.T) {
	t.Parallel()
	mem := memstore.New()
	err := mem.Update(func(tx session.Tx) error {
		for i, content := range []string{`"hello"`, fmt.Sprintf(`[{"file_id":"sha256-%064d"}]`, 1)} {
			op := session.Op{Dot: vclock.Dot{Origin: "edge-1~a", Seq: vclock.Seq(i + 1)}, Space: "shop", Session: "s",
				Body: session.Put{Role: "user", Content: []byte(content)}}
			b, err := op.Append(nil)
			// Without a slot PutRecord writes no entry, like an earlier release.
			if err := errors.Join(err, session.PutRecord(tx, op.Space, op.Dot, session.Record{Bytes: b})); err != nil {
				return err
			}
		}
		return tx.Put([]byte("p/shop"), make([]byte, 24))
	})
	var listed []vclock.Seq
	err = errors.Join(err, indexFiles(Host{View: mem.View, Update: mem.Update}), mem.View(func(r session.Reader) error {
		for e, err := range r.Scan(session.FileEntriesOf("shop", "s"), nil, false) {
			if err != nil {
				return err
			}
			_, _, dot := session.ParseFileKey(e.Key)
			listed = append(listed, dot.Seq)
		}
		return nil
	}))
	if err != nil || fmt.Sprint(listed) != "[2]" {
		t.Errorf("the ops %v are indexed, %v; want only the second", listed, err)
	}
}
