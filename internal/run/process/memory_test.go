package process

import (
	"io/fs"
	"os"
	"testing"
	"testing/fstest"
)

func TestMemoryUsed(t *testing.T) {
	t.Parallel()
	statm := func(text string) fs.FS { return fstest.MapFS{"proc/self/statm": {Data: []byte(text)}} }
	if got, want := memoryUsed(statm("900 12 5 1 0 300 0\n")), uint64(7*os.Getpagesize()); got != want {
		t.Errorf("got %d bytes, want %d: resident pages without those of files", got, want)
	}
	for _, root := range []fs.FS{fstest.MapFS{}, statm("garbage"), statm("900 1 0 0 0 0 0")} {
		if got := memoryUsed(root); got < 1<<20 {
			t.Errorf("%v: got %d bytes, want what the runtime holds", root, got)
		}
	}
}
