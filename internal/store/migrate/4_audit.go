package migrate

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// audited reports whether no audit is due. The marker, n/audit, is set while one is.
func audited(r session.Reader) (bool, error) {
	due, damaged, err := storeread.Optional(r, auditKey)
	return due == nil && !damaged, err
}

// audit reports what the faults of the first release have left in the store, see [auditor], and removes erased
// records that have come back. It stays due as long as it finds something that users have to correct.
func audit(h Host) error {
	a, err := storeread.Value(h.View, beginAudit)
	if a == nil || err != nil {
		return err
	}
	for !a.done() {
		if err := h.View(a.step); err != nil {
			return err
		}
	}
	for _, p := range a.problems() {
		h.Report(p)
	}
	if err := removeResurrected(h); err != nil {
		return err
	}
	return h.Update(a.end)
}

// removeResurrected removes what has come back of erased sessions, in all spaces of the store, and keeps more from
// coming back.
func removeResurrected(h Host) error {
	if err := h.RenewTombstones(); err != nil {
		return err
	}
	return eachBatch(h, removeResurrectedFrom)
}

// removeResurrectedFrom looks at some op records, and returns the key of the next one.
func removeResurrectedFrom(h Host, space string, from []byte) (next []byte, err error) {
	var suspects, left []suspect
	err = h.View(func(r session.Reader) (err error) {
		suspects, next, err = findResurrected(r, space, from)
		return err
	})
	for ; len(suspects) > 0 && err == nil; suspects = left {
		err = h.Update(func(tx session.Tx) (err error) {
			left, err = deleteResurrected(tx, suspects)
			return err
		})
	}
	return next, err
}
