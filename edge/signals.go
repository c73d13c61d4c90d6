package edge

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/protocol"
)

// certifiedWire carries the signals of an edge with a certificate. It hears those of spaces under a prefix through its core
// node; see [trust.Identity.Relayed].
type certifiedWire struct {
	*link.SignalWire
	rights func() trust.Identity
}

func (w certifiedWire) Hear(hear func(subject string, data []byte)) {
	relayed := w.rights().Relayed("")
	w.SignalWire.Hear(func(subject string, data []byte) { hear(strings.TrimPrefix(subject, relayed), data) })
}

// Subscribe takes a subject of [protocol.SignalSubjects].
func (w certifiedWire) Subscribe(subject string) (cancel func(), err error) {
	_, space, _, err := protocol.ParseSignalSubject(strings.Replace(subject, "*", "any", 1))
	if who := w.rights(); err == nil && who.ReadsByPrefix(space) {
		subject = who.Relayed(subject)
	}
	return w.SignalWire.Subscribe(subject)
}
