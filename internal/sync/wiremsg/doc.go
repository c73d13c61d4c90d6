// Package wiremsg builds and unpacks the protocol messages that several sync packages handle.
package wiremsg
