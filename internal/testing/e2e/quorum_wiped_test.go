package e2e

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// One core node of three that lost its store, and another one that lost its
// streams too, get everything back.
//
//test:system runs nodes as processes
func TestWipedCoreOfThree(t *testing.T) {
	t.Parallel() // it waits for elections most of its time
	f := e2etest.NewFleet(t, 3, 1)
	b := e2etest.NewBook(t)
	b.Write(f.Edges[0].URL(), "a", 20)
	for i, p := range f.Cores {
		b.Write(p.URL(), fmt.Sprintf("c%d", i), 10)
	}
	f.Converge()
	for i, lost := range []string{"store", "."} {
		victim := f.Cores[2-i]
		victim.Kill()
		b.Write(f.Edges[0].URL(), "a", 5)
		e2etest.Remove(t, filepath.Join(victim.Config.Data, lost))
		victim.Start()
		f.Converge()
		b.Write(victim.URL(), fmt.Sprintf("c%d", 2-i), 5)
		b.Write(f.Edges[0].URL(), "a", 5)
		f.Converge()
	}
	b.Check(f.URLs()...)
}

// A core node that lost its store, in a cluster whose streams were deleted too,
// gets everything back from its peers, when no edge is there any more to send
// it again. What it wrote itself under its former origin is among it.
//
//test:system runs nodes as processes
func TestWipedCoreWithoutStreams(t *testing.T) {
	t.Parallel() // it waits for elections most of its time
	f := e2etest.NewFleet(t, 3, 1)
	b := e2etest.NewBook(t)
	b.Write(f.Edges[0].URL(), "a", 20)
	for i, p := range f.Cores {
		b.Write(p.URL(), fmt.Sprintf("c%d", i), 10)
	}
	f.Converge()
	f.Edges[0].Kill()
	f.Edges = nil
	victim := f.Cores[2]
	for _, p := range f.Cores {
		p.Kill()
		e2etest.Remove(t, filepath.Join(p.Config.Data, "streams"))
	}
	e2etest.Remove(t, filepath.Join(victim.Config.Data, "store"))
	for _, p := range f.Cores {
		p.Start()
	}
	f.Converge()
	b.Check(f.URLs()...)
	b.Write(victim.URL(), "c2", 5)
	f.Converge()
	b.Check(f.URLs()...)
}
