// Package parse turns the parts of an HTTP request into checked values: names in the path, query parameters, headers,
// and JSON bodies, which become the actions of package session. It does no IO. Bad input gives a [problem.Problem] that
// names the field at fault.
//
// Bodies are read without reflection. One pass over the bytes checks UTF-8, syntax and depth before anything is decoded,
// so a hostile body costs no more than its length. The reader also finds repeated members, which a decoder into structs
// would hide. JSON values that belong to the client (content, tool_calls, metadata, context) are passed on as the bytes
// that came, without the whitespace outside strings.
package parse
