package legacy_test

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/store/migrate/legacy"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// audited is a store to run audits on. Its space shop has the session s and an erased one.
type audited struct {
	t    *testing.T
	disk *memstore.Mem
	rep  *replica.Replica
}

func newAudited(t *testing.T) *audited {
	s := &audited{t: t, disk: memstore.New()}
	s.update(func(tx session.Tx) (err error) {
		s.rep, err = replica.Open(tx, "core~1")
		return err
	})
	s.write("s", session.OpenSession{})
	s.write("erased", session.OpenSession{})
	s.write("erased", session.EraseSession{})
	return s
}

func (s *audited) update(do func(tx session.Tx) error) {
	s.t.Helper()
	if err := s.disk.Update(do); err != nil {
		s.t.Fatal(err)
	}
}

func (s *audited) write(id string, do session.Action) {
	s.t.Helper()
	s.update(func(tx session.Tx) error {
		_, err := s.rep.Write(tx, replica.Now{Wall: 1000}, session.Command{Space: "shop", Session: id, Do: do})
		return err
	})
}

// ingest takes the first op of an origin.
func (s *audited) ingest(op session.Op) {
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
func (s *audited) audit() (said string) {
	s.t.Helper()
	s.update(func(tx session.Tx) error {
		a, err := legacy.BeginAudit(tx)
		for a != nil && err == nil && !a.Done() {
			err = a.Step(tx)
		}
		if a == nil || err != nil {
			return err
		}
		said = fmt.Sprint(a.Problems())
		return a.End(tx)
	})
	return said
}
