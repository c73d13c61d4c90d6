// Package js has the client for browsers and Node, causeway.js, as text: for Go
// programs that serve pages which use it.
//
// causeway.js is one file, so that a page can copy or cache it. It is bundled from the modules in src:
//
//	UPDATE=1 go test ./client/js -run Bundle
//
// Why the client is built so: a page may be closed at any moment, beside others of the same site. Each write is
// an entry of its own in localStorage, under its time and key, with the bytes to send, so no page writes over what
// another one keeps. Every page sends all that it finds there; twice does no harm, as the key is the same, so there
// are no locks. Writes are calls over HTTP, one after the other for each session. A WebSocket brings changes and
// signals, since browsers open few connections to one host and event streams would take them; behind a proxy
// that lets no WebSocket through, an event stream does. An answer counts as an acknowledgement only if it has a
// version: guest networks answer anything with 200.
package js

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"errors"
)

// Source is causeway.js, a module without dependencies.
//
//go:embed causeway.js
var Source []byte

// Packed is [Source] as gzip has it, for programs that serve it so.
var Packed = compress(Source)

// compress uses the fastest level, because it runs at the start of every program that imports this package.
func compress(text []byte) []byte {
	var out bytes.Buffer
	w, err := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	if err == nil {
		_, err = w.Write(text)
		err = errors.Join(err, w.Close())
	}
	if err != nil {
		panic("js: compress in memory: " + err.Error())
	}
	return out.Bytes()
}
