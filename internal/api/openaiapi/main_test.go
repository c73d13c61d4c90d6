package openaiapi_test

import (
	"runtime/debug"
	"testing"
)

// These tests make thousands of requests on a small heap, so the collector would take a quarter of their time.
func TestMain(m *testing.M) {
	debug.SetGCPercent(400)
	m.Run()
}
