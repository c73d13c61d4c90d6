// Package front builds the listeners and servers through which clients reach a node: HTTP, Redis and MCP, with their
// certificates. For a local name such as shop.local, it makes a certificate authority that can vouch only for that
// name.
package front
