// Package digests hashes the state of sessions, so that two nodes can be compared.
package digests
