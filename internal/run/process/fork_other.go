//go:build !linux

package process

// holdForks does nothing here. Package net may take the fork lock itself, and taking it twice can deadlock.
func holdForks() (release func()) { return func() {} }
