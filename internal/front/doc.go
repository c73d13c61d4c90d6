// Package front builds the listeners and servers through which clients reach a node: HTTP, Redis and MCP, with their
// certificates.
package front
