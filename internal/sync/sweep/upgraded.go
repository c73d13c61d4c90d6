package sweep

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// UpgradedKey marks a store whose cluster has run a release before 0.8.0. Only its presence counts.
const UpgradedKey = "n/keeps"

// MarkUpgraded records that the store's cluster has run a release before 0.8.0. The operator of such a cluster may rely on
// expired content, so that stays until the operator agrees. Nodes pass the mark on, and nothing removes it.
func MarkUpgraded(tx session.Tx) error { return tx.Put([]byte(UpgradedKey), nil) }

// Upgraded reports whether the store has the mark of [MarkUpgraded]. A damaged mark counts.
func Upgraded(r session.Reader) (bool, error) {
	mark, damaged, err := storeread.Optional(r, []byte(UpgradedKey))
	return mark != nil || damaged, err
}

// UpgradeMark is a running node's copy of the mark of [MarkUpgraded]. Any goroutine may use it.
type UpgradeMark interface {
	Upgraded() bool
	MarkUpgraded()
}
