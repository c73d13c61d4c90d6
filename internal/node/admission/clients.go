package admission

import (
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/limits"
)

// clientBytes is what a client takes that stays connected.
const clientBytes = 40 << 10

// Clients gives how many clients may stay connected.
func (a *Controller) Clients() int { return clientsIn(a.memory, process.ClientDescriptors()) }

// Budget returns the memory from which all ways in reserve what they keep for clients.
func (a *Controller) Budget() *limits.Budget { return a.budget }

// clientsIn leaves those who stay connected a quarter of the memory, if that is known, and
// half of the connections, so that others find one.
func clientsIn(memory, descriptors uint64) int {
	most := min(descriptors/2, service.MaxConns)
	if memory > 0 {
		most = min(most, memory/4/clientBytes)
	}
	return int(most)
}
