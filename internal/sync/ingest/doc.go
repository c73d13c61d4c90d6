// Package ingest commits the frames of other nodes, in transactions that fit the store. Edges and core nodes share it.
package ingest
