package wiremsg

// Limits.
const (
	CompressAbove = 16 << 10 // bytes of ops in one delivery from which on it is compressed
)
