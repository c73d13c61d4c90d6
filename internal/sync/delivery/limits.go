package delivery

// Limits and intervals.
const (
	MaxDeliveryInputs = 4096 // inputs that may wait; further senders block
)
