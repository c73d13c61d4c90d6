package migrate

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// auditedStore is a store to run audits on. Its space shop has the session s and an erased one.
type auditedStore struct {
	t    *testing.T
	disk *memstore.Mem
	rep  *replica.Replica
}

func newAudited(t *testing.T) *auditedStore {
	s := &auditedStore{t: t, disk: memstore.New()}
	s.update(func(tx session.Tx) (err error) {
		s.rep, err = replica.Open(tx, "core~1")
		return err
	})
	s.write("s", session.OpenSession{})
	s.write("erased", session.OpenSession{})
	s.write("erased", session.EraseSession{})
	return s
}

func (s *auditedStore) update(do func(tx session.Tx) error) {
	s.t.Helper()
	if err := s.disk.Update(do); err != nil {
		s.t.Fatal(err)
	}
}

func (s *auditedStore) write(id string, do session.Action) {
	s.t.Helper()
	s.update(func(tx session.Tx) error {
		_, err := s.rep.Write(tx, replica.Now{Wall: 1000}, session.Command{Space: "shop", Session: id, Do: do})
		return err
	})
}

// ingest takes the first op of an origin.
func (s *auditedStore) ingest(op session.Op) {
	s.t.Helper()
	s.update(func(tx session.Tx) error {
		b, err := op.Append(nil)
		if err == nil {
			f := protocol.NewFrame(protocol.Feed{Space: op.Space, Origin: op.Dot.Origin}, protocol.Head{}, [][]byte{b})
			_, err = s.rep.Ingest(tx, replica.Now{Wall: op.Stamp.Wall}, &f)
		}
		return err
	})
}

// audit returns the problems that an audit finds, and nothing if none is due.
func (s *auditedStore) audit() (said string) {
	s.t.Helper()
	s.update(func(tx session.Tx) error {
		a, err := beginAudit(tx)
		for a != nil && err == nil && !a.done() {
			err = a.step(tx)
		}
		if a == nil || err != nil {
			return err
		}
		said = fmt.Sprint(a.problems())
		return a.end(tx)
	})
	return said
}
