// Package stream serves the connections that stay open: WebSockets and Server-Sent Events. It speaks their protocols,
// and package push decides what each follower is sent.
//
// A write that comes over a WebSocket is turned into the HTTP call that it stands for, so both have the same checks.
package stream
