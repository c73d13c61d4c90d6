// Package problem has the error answers of the HTTP API (RFC 9457): the table of stable codes, and the translation of
// any error into one of them.
package problem
