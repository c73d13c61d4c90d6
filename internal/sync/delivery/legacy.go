package delivery

import "github.com/causeway-sync/causeway/protocol"

// refuseResume answers an edge of an earlier release that asks whether it may write under the origin of its last run.
// Only the process that made an origin writes under it, so the answer is no, and the edge stays with its new origin.
func (d *Delivery) refuseResume(ask protocol.ResumeAsk) {
	told := protocol.ResumeTold{Ask: ask, Store: d.store.Node, Stores: d.store.Stores, StoresRequired: d.store.StoresRequired}
	d.host.Send(protocol.Send{Place: protocol.ToNode, Name: ask.Origin.Node(), Message: told})
}
