package badgerdb

import "testing"

func TestAddressesLeft(t *testing.T) {
	t.Parallel()
	const maps = `08048000-0a000000 r-xp 00000000 fe:00 1 /usr/bin/causeway
0b000000-20000000 rw-p 00000000 00:00 0
40000000-b0000000 rw-s 00000000 fe:00 2 /data/db/000001.vlog
b2000000-bf000000 rw-p 00000000 00:00 0 [stack]
ffff0000-ffff1000 r-xp 00000000 00:00 0 [vectors]
`
	left, err := addressesLeft(maps, 64<<20)
	if want := uint64(0x08048000 + 0x20000000 - 64<<20); left != want || err != nil {
		t.Errorf("%#x addresses are left: %v; want %#x", left, err, want)
	}
}
