//go:build unix

package process

import "syscall"

// ownDescriptors are kept back from clients: the store opens files as it grows, and the
// node connects to others.
const ownDescriptors = 256

// ClientDescriptors is how many connections clients may have at a time.
func ClientDescriptors() uint64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 1 << 20
	}
	most := min(limit.Cur, 1<<20)
	return most - min(ownDescriptors, most*3/4)
}
