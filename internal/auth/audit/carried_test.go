package audit

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestCarriedFramesShareLines(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l, name := newLog(t)
		for n := range uint64(1000) {
			l.Carried("till-8", "shop", Ops{"till-7~a", n + 1, n + 1})
		}
		if lines := linesOf(t, name); len(lines) != 1 || lines[0].From != "till-8" || *lines[0].Ops != (Ops{"till-7~a", 1, 1}) {
			t.Fatalf("at once: %+v, want a line for the first frame", lines)
		}
		time.Sleep(CarriedWindow + time.Second)
		l.Carried("till-8", "shop", Ops{"till-7~a", 1001, 1005})
		l.Flush()
		if lines := linesOf(t, name); len(lines) != 3 || *lines[1].Ops != (Ops{"till-7~a", 1, 1000}) || lines[2].Ops.First != 1001 {
			t.Errorf("later: %+v, want the whole range, and the first frame of the next window", lines)
		}
	})
}

func TestFloodOfCarriedFeedsHidesNoOtherEdge(t *testing.T) {
	t.Parallel()
	l, name := newLog(t)
	for n := range uint64(3000) {
		l.Carried("till-8", "shop", Ops{fmt.Sprint("till-7~", n%1000), n + 1, n + 1})
	}
	l.Carried("till-9", "shop", Ops{"till-7~a", 1, 1})
	l.Flush()
	lines, omitted := map[string]int{}, uint64(0)
	for _, line := range linesOf(t, name) {
		lines[line.From]++
		omitted += line.Count
	}
	if lines["till-8"] != 2*MaxCarriedFeeds+1 || lines["till-9"] != 1 || omitted != 3*(1000-MaxCarriedFeeds) {
		t.Errorf("lines by edge: %v; omitted frames: %d", lines, omitted)
	}
}

func TestRotationKeepsCarriedApartFromActs(t *testing.T) {
	t.Parallel()
	l, name := newLog(t)
	defer l.Flush()
	l.file.limit = 1000
	l.Carried("till-8", "shop", Ops{"till-7~a", 1, 1})
	for i := range 100 {
		l.Read(Line{Session: fmt.Sprint(i)})
	}
	if carried, acts := linesOf(t, name+".carried"), linesOf(t, name+".acts"); len(carried) != 1 || len(acts) != 0 {
		t.Errorf("carried: %+v; acts: %+v", carried, acts)
	}
}
