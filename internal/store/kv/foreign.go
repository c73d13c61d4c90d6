package kv

// ForeignKey is set from the moment at which the store finds that the first release has written to it, until a start of
// the node has acted on that. The store sets the key, and package migrate deletes it.
const ForeignKey = "n/foreign"
