package loop

// Inputs that may wait for a loop; whoever has more of them waits.
const (
	MaxUplinkInputs   = 1024
	MaxDeliveryInputs = 4096
)
