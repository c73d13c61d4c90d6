//go:build !unix

package limitstest

import "time"

// spent returns the time of the clock in place of the processor time.
func spent() time.Duration { return time.Duration(time.Now().UnixNano()) }
