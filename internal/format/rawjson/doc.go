// Package rawjson checks and copies JSON without decoding it. The content of a message is checked at the API, by its
// author and by every replica, and copied into every answer; encoding/json makes a call for each of its bytes.
//
// Results are those of [Marshal], which is encoding/json without escapes for HTML. The fuzz targets compare the two.
package rawjson
