// Package route defines a row of the HTTP API's table of calls, and builds the OpenAPI document and the page /docs from
// that table.
//
// huma builds only the document. Requests do not pass through its generic handler, which about doubles the cost of an
// append (BenchmarkAppend in package httpapi compares) and takes the form of its errors from global variables.
package route
