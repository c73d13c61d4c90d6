package migrate

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const space = "shop"

type purgedStore struct {
	t    *testing.T
	disk *memstore.Mem
	rep  *replica.Replica
}

func newPurgedStore(t *testing.T) *purgedStore {
	s := &purgedStore{t: t, disk: memstore.New()}
	s.update(func(tx session.Tx) (err error) {
		s.rep, err = replica.Open(tx, "edge~1")
		return err
	})
	return s
}

func (s *purgedStore) update(do func(session.Tx) error) {
	s.t.Helper()
	if err := s.disk.Update(do); err != nil {
		s.t.Fatal(err)
	}
}

func (s *purgedStore) write(id, key string, do session.Action) {
	s.t.Helper()
	s.update(func(tx session.Tx) error {
		_, err := writes.WriteIn(tx, s.rep, replica.Now{Wall: 1000}, session.Command{Space: space, Session: id, Key: key, Do: do})
		return err
	})
}

// talk opens a session and writes its name into messages, into the context and into an answer that is kept for retries.
func (s *purgedStore) talk(id string) {
	s.t.Helper()
	s.write(id, "", session.OpenSession{})
	s.write(id, "key", session.PatchContext{Patch: fmt.Appendf(nil, `{"said":"said in %s"}`, id)})
	for range 300 {
		s.write(id, "", session.Append{Messages: []session.Draft{{Role: "user", Content: fmt.Appendf(nil, `"said in %s"`, id)}}})
	}
}

func (s *purgedStore) purge(id string) {
	s.t.Helper()
	for more := true; more; {
		s.update(func(tx session.Tx) (err error) {
			more, err = purge.Step(tx, replica.Gone{Space: space, Session: id})
			return err
		})
	}
}

func (s *purgedStore) records() map[string]string {
	s.t.Helper()
	all := map[string]string{}
	s.update(func(tx session.Tx) error {
		for e, err := range tx.Scan(nil, nil, false) {
			if err != nil {
				return err
			}
			all[string(e.Key)] = string(e.Value)
			if strings.HasPrefix(string(e.Key), "q/") {
				all[string(e.Key)] = "" // the note for the next compaction counts the purges
			}
		}
		return nil
	})
	return all
}

// resurrect puts back the deleted records that hold a text.
func (s *purgedStore) resurrect(before map[string]string, text string) {
	s.t.Helper()
	now := s.records()
	s.update(func(tx session.Tx) error {
		for key, value := range before {
			if _, there := now[key]; !there && strings.Contains(value, text) {
				if err := tx.Put([]byte(key), []byte(value)); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// sends reports whether the ops that a new node would get hold a text.
func (s *purgedStore) sends(text string) (yes bool) {
	s.t.Helper()
	s.update(func(tx session.Tx) error {
		frames, _, _, err := replica.Missing(tx, space, vclock.Vector{}, replica.Budget{Ops: 1000, Bytes: 1 << 20})
		for _, f := range frames {
			for _, e := range f.Entries {
				yes = yes || strings.Contains(string(e.Bytes), text)
			}
		}
		return err
	})
	return yes
}

func (s *purgedStore) removeAll() {
	s.t.Helper()
	var from []byte
	for first := true; first || from != nil; first = false {
		s.update(func(tx session.Tx) (err error) {
			var found []suspect
			found, from, err = findResurrected(tx, space, from)
			for len(found) > 0 && err == nil {
				found, err = deleteResurrected(tx, found)
			}
			return err
		})
	}
}

func TestStoreIsAsAfterThePurge(t *testing.T) {
	t.Parallel()
	for _, forget := range []bool{false, true} {
		s := newPurgedStore(t)
		for _, id := range []string{"alive", "purged", "unpurged"} {
			s.talk(id)
		}
		before := s.records()
		s.write("purged", "", session.EraseSession{Forget: forget})
		s.write("unpurged", "", session.EraseSession{Forget: forget})
		s.purge("purged")
		want := s.records()
		s.resurrect(before, "said in purged")
		if maps.Equal(s.records(), want) || !forget && !s.sends("said in purged") { // a fold is sent in place of its ops
			t.Fatalf("forget %t: nothing came back", forget)
		}
		s.removeAll()
		if got := s.records(); !maps.Equal(got, want) || s.sends("said in purged") {
			t.Errorf("forget %t: the store has %d records that are not the %d after the purge", forget, len(got), len(want))
		}
	}
}

func TestDamageHoldsNothingUp(t *testing.T) {
	t.Parallel()
	s := newPurgedStore(t)
	s.talk("alive")
	s.talk("purged")
	before := s.records()
	s.write("purged", "", session.EraseSession{})
	s.purge("purged")
	want := s.records()
	s.resurrect(before, "said in purged")
	damaged := session.OpKey(space, "edge~1", 5)
	if !s.disk.Rot(damaged, rand.New(rand.NewPCG(1, 1))) {
		t.Fatal("nothing was damaged")
	}
	s.removeAll()
	s.disk.Mend(damaged)
	if got := s.records(); !maps.Equal(got, want) {
		t.Errorf("the store has %d records that are not the %d after the purge", len(got), len(want))
	}
}
