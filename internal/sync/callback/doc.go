// Package callback has loops over steps that report their outcome by a callback, at once or later.
package callback
