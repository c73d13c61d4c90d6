// Package credentials keeps a node's keys and certificates, in trust/ of its data
// directory, and uses them for TLS. Package trust says what they mean.
package credentials
