package admission

import (
	"math"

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

// ModelCalls returns how many calls of models may be in progress. Each has a connection to its client and one to the model.
func (a *Controller) ModelCalls() int { return int(min(process.ClientDescriptors()/3, math.MaxInt32)) }

// budgetIn returns the budget for a memory limit and the memory of a machine. Either is 0 if it is not known.
// Without a limit, a 64-bit process counts on half of a machine that is not small.
func budgetIn(limit, machine uint64) *limits.Budget {
	if limit == 0 && machine/2 > smallDevice && math.MaxInt > math.MaxInt32 {
		limit = machine / 2
	}
	return limits.NewBudget(limit)
}

// clientsIn leaves those who stay connected a quarter of the memory, if that is known, and
// half of the connections, so that others find one.
func clientsIn(memory, descriptors uint64) int {
	most := min(descriptors/2, service.MaxConns)
	if memory > 0 {
		most = min(most, memory/4/clientBytes)
	}
	return int(most)
}
