package migrate

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestFurtherNamesOfEarlierReleasesAreIndexed(t *testing.T) {
	t.Parallel()
	r, _, _ := enginetest.Indexed(t)
	further := session.LabelHash("user=hash")
	for i := range indexBatch { // each session counts twice, so this takes several batches
		id := fmt.Sprint("s", i)
		r.Do(id, session.OpenSession{Labels: map[string]string{"user": "ann", "safety_identifier": "hash"}})
		if err := r.Tx.Delete(session.LabelKey(enginetest.Space, further, id)); err != nil {
			t.Fatal(err)
		}
	}
	if err := r.Tx.Put([]byte("p/"+enginetest.Space), make([]byte, 24)); err != nil {
		t.Fatal(err)
	}
	if err := indexFurtherNames(func(do func(session.Tx) error) error { return do(r.Tx) }); err != nil {
		t.Fatal(err)
	}
	if ids, err := session.SessionsToCheck(r.Tx, enginetest.Space, further, "", 0); err != nil || len(ids) != indexBatch {
		t.Errorf("an erasure finds %d sessions, %v; want %d", len(ids), err, indexBatch)
	}
}
