package process

import (
	"io/fs"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// TestGroupLimit: systemd's MemoryMax= and the limits of containers are found, and the
// smallest on the way up counts.
func TestGroupLimit(t *testing.T) {
	t.Parallel()
	const (
		unified = "30 24 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n"
		hybrid  = "36 32 0:33 / /sys/fs/cgroup/memory rw,relatime shared:9 - cgroup cgroup rw,memory\n" +
			"31 32 0:28 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n" +
			"42 32 0:39 / /sys/fs/cgroup/unified rw,relatime - cgroup2 cgroup2 rw\n"
		docker1 = "712 700 0:33 /docker/ab12 /sys/fs/cgroup/memory ro master:9 - cgroup cgroup rw,memory\n"
	)
	for name, c := range map[string]struct {
		groups, mounts, files string // files: path=content, below sys/fs/cgroup
		want                  uint64
	}{
		"systemd unit": {"0::/system.slice/causeway-edge.service\n", unified,
			"system.slice/causeway-edge.service/memory.max=67108864 system.slice/memory.max=max", 64 << 20},
		"slice above": {"0::/system.slice/causeway-edge.service\n", unified,
			"system.slice/causeway-edge.service/memory.max=67108864 system.slice/memory.max=33554432", 32 << 20},
		"container":                         {"0::/\n", unified, "memory.max=134217728", 128 << 20},
		"container that sees its path only": {"0::/../../kubepods/pod1\n", unified, "memory.max=134217728", 128 << 20},
		"version 1": {"4:memory:/system.slice/x.service\n1:cpu:/y\n0::/\n", hybrid,
			"memory/system.slice/x.service/memory.limit_in_bytes=67108864 memory/memory.limit_in_bytes=9223372036854771712 " +
				"cpu/y/memory.limit_in_bytes=1", 64 << 20},
		"container of version 1": {"4:memory:/docker/ab12\n", docker1, "memory/memory.limit_in_bytes=67108864", 64 << 20},
		"no limit":               {"0::/user.slice\n", unified, "user.slice/memory.max=max", 0},
		"no limit in version 1":  {"4:memory:/\n", hybrid, "memory/memory.limit_in_bytes=9223372036854771712", 0},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(c.groups)}, "proc/self/mountinfo": {Data: []byte(c.mounts)}}
		for file := range strings.FieldsSeq(c.files) {
			name, content, _ := strings.Cut(file, "=")
			root["sys/fs/cgroup/"+name] = &fstest.MapFile{Data: []byte(content + "\n")}
		}
		if got := groupLimit(root); got != c.want {
			t.Errorf("%s: limit %d, want %d", name, got, c.want)
		}
	}
	if got := groupLimit(fstest.MapFS{}); got != 0 {
		t.Errorf("without /proc: limit %d, want none", got)
	}
}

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
