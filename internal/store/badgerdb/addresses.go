package badgerdb

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

// AddressGauge returns a function that tells how many bytes the process can still map beside the next value log file.
// It returns nil for a 64-bit process.
func AddressGauge() func() (uint64, error) {
	if !Narrow {
		return nil
	}
	return func() (uint64, error) {
		maps, err := os.ReadFile("/proc/self/maps")
		if err != nil {
			return 0, err
		}
		return addressesLeft(string(maps), 2*valueFileBytes)
	}
}

// addressesLeft adds up the gaps below the stack in a list of mappings, less one value log file. Only gaps count that
// such a file fits in: it is mapped at twice its final size, and leaves a gap behind that is too small for the next.
func addressesLeft(maps string, nextFile uint64) (uint64, error) {
	var left, end uint64
	for line := range strings.Lines(maps) {
		span, _, _ := strings.Cut(line, " ")
		low, high, _ := strings.Cut(span, "-")
		from, err := strconv.ParseUint(low, 16, 64)
		if err != nil {
			return 0, fmt.Errorf("list of mappings: %w", err)
		}
		if from >= end+nextFile {
			left += from - end
		}
		if strings.Contains(line, "[stack]") {
			break // the kernel's addresses follow
		}
		if end, err = strconv.ParseUint(high, 16, 64); err != nil {
			return 0, fmt.Errorf("list of mappings: %w", err)
		}
	}
	return left - min(left, nextFile), nil
}
