package bitflip

import (
	"bytes"
	"hash/crc32"
	"testing"
)

func TestCorrect(t *testing.T) {
	original := bytes.Repeat([]byte("some stored bytes "), 8)
	sum := crc32.Checksum(original, castagnoli)
	for bit := range 8 * len(original) {
		data := bytes.Clone(original)
		data[bit/8] ^= 1 << (bit % 8)
		if !Correct(data, sum) || !bytes.Equal(data, original) {
			t.Fatalf("bit %d is not corrected: %q", bit, data)
		}
		data[bit/8] ^= 3 << (bit % 7)
		damaged := bytes.Clone(data)
		if Correct(data, sum) || !bytes.Equal(data, damaged) {
			t.Fatalf("two wrong bits in byte %d pass for one", bit/8)
		}
	}
	if Correct(original, sum) {
		t.Error("sound data is changed")
	}
}
