// Package exchange moves the bytes of one HTTP request and its answer. It reads the body, encodes the answer or the
// error, counts both against the client's share of the node's memory, and manages the deadlines of the connection.
//
// A handler writes either to a connection, wrapped by [Answering], or to a [Recorder] if its call came over a WebSocket
// or from MCP. The functions of this package work with both.
package exchange
