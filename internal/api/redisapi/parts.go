package redisapi

import "iter"

// What one write holds of the arguments of a command: well below the bounds of a session's writes,
// since arguments grow when they are encoded.
const (
	partArgs  = 256
	partBytes = 32 << 10
)

// parts gives the arguments of a command in pieces for one write each. step of them stay together,
// and make a piece of their own if they are bigger.
func parts(args [][]byte, step int) iter.Seq[[][]byte] {
	return func(yield func([][]byte) bool) {
		begin, bytes := 0, 0
		for i := 0; i < len(args); i += step {
			size := 0
			for _, b := range args[i : i+step] {
				size += len(b)
			}
			if i > begin && (i-begin+step > partArgs || bytes+size > partBytes) {
				if !yield(args[begin:i]) {
					return
				}
				begin, bytes = i, 0
			}
			bytes += size
		}
		if begin < len(args) {
			yield(args[begin:])
		}
	}
}
