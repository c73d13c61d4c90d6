// Package waiting lists the sessions that wait for a person. Clients mark such a session with one of three labels, so the
// list needs no record beyond the label index. docs/develop/serving.md describes it for users.
//
// These labels say nothing about whose session it is. Code that compares or copies a person's labels leaves them out.
package waiting
