// Package bitflip corrects a single wrong bit in data that has a CRC-32C.
//
// Each position of a wrong bit changes the checksum in another way, so the difference between the checksums names the bit.
// Worse damage passes for one wrong bit by chance, with a probability of the number of bits divided by 2^32. So a caller
// needs a second check of the result, or keeps the data short.
package bitflip

import "hash/crc32"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Correct flips the one bit of data that gives it the checksum want. It reports false, and changes nothing, if there is
// no such bit.
func Correct(data []byte, want uint32) bool {
	difference := crc32.Checksum(data, castagnoli) ^ want
	effect := uint32(1) // of a wrong bit on the checksum; each bit that follows the wrong one shifts it once
	for at := len(data) - 1; at >= 0; at-- {
		for bit := 7; bit >= 0; bit-- {
			effect = effect>>1 ^ effect&1*crc32.Castagnoli
			if effect == difference {
				data[at] ^= 1 << bit
				return true
			}
		}
	}
	return false
}
