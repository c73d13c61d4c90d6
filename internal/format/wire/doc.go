// Package wire writes and reads protobuf messages. Each message says once which fields it
// has, and the same function writes and reads them:
//
//	func (f *Feed) fields(c *wire.Codec) {
//		wire.Text(c, 1, &f.Space, 128)
//		wire.Text(c, 2, &f.Origin, 128)
//	}
//
//	c := wire.Writer(b)
//	f.fields(c)
//	b, err := c.Written()
//
//	c := wire.Reader(b)
//	for c.More() {
//		f.fields(c)
//	}
//	err := c.Err()
//
// Fields are written in the order in which they are named, without those that are zero, as
// proto3 does. They are read in any order; what nobody names is of a later version, and is
// skipped.
//
// The package is pure: no IO, no goroutines, no clock.
package wire
