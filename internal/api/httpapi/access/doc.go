// Package access finds out who sent an HTTP request, checks the [Scope] of its route, ends the request when its token
// expires or is revoked, and records the call in the audit log.
//
// The check of the scope refuses a request before it costs anything. [service.Guard] checks each read and write again.
package access
