// Package client speaks to causeway: it writes to sessions, follows them and
// goes on when a node, or the whole network, does not.
//
// This package is meant for applications. docs/reference/go-packages.md lists the others that are.
//
//	c, err := client.New("http://127.0.0.1:7101", "http://127.0.0.1:7102")
//	hello := c.Session("default", "hello")
//	for change, err := range hello.Follow(ctx, "") {
//		…
//	}
//
// A [Client] knows several nodes and uses one. When that does not answer, or
// is stopping or takes no writes, the next one is asked. Before all are asked again
// there is a pause that grows, is never quite the same, and is at least what they
// asked for. Whatever is tried again goes under the same idempotency key,
// so a write has one effect, at whatever nodes it was tried. [Session] has what
// an agent needs; [Client.Do] makes every other call of the API.
//
// The nodes may be of several regions. After the answer space_elsewhere the client asks its other nodes, and never an
// address that it was not given.
//
// [Session.Follow] gives every change once, each after all that it depends on,
// whatever becomes of nodes and links: the version of a change is where to
// resume, at any node and in another process.
//
// [Session.History] is for reading a conversation before each answer: it fetches only what is new.
//
// An [Outbox] takes messages while no node can be reached, and keeps them, on
// disk if it has a directory, until a node has them.
//
// What comes back are the types of package session. Errors of nodes are
// [*Problem]; [ErrUnreachable] says that there was no answer at all.
package client
