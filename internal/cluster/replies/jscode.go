package replies

// This file says what JetStream's error codes mean, for the bus of a core node and the link of an edge alike.

const (
	wrongSequence = 10071
	// wrongSequenceInFlight comes from a replicated stream while another message for the subject is not committed yet.
	wrongSequenceInFlight = 10164
)

// IsWrongSequence reports whether a stream refused a message because the subject's last message was not the expected one.
func IsWrongSequence(code int) bool { return code == wrongSequence || code == wrongSequenceInFlight }
