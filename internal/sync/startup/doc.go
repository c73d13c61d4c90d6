// Package startup prepares a store for a run: it repairs what a start reads, runs the migrations, and takes a new
// origin.
package startup
