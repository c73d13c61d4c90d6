package digests

// Limits.
const (
	// A digest of several sessions ends with the one that reaches one of these.
	DigestMessages = 50_000    // read for it
	DigestBytes    = 256 << 10 // of its list of sessions
)
