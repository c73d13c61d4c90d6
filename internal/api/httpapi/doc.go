// Package httpapi is a node's HTTP API: it checks requests, turns them into commands for a [service.Service], and
// sends the answers. It holds no state of a session and decides nothing about one.
//
// calls.go has the table of routes, from which both the server and the OpenAPI description are built. routes.go has the
// steps that every request takes before its handler runs. The handlers are in the files of their topics.
//
// The parts below it are packages of their own, and none of them imports this one:
//   - problem: error codes and error answers
//   - parse: paths, queries, headers and JSON bodies
//   - exchange: reading a body and writing an answer
//   - access: tokens, scopes and the audit of calls
//   - route: the type of a route, and the description
//   - stream and push: WebSockets and event streams
//   - admin and metrics: the calls for operators
package httpapi
