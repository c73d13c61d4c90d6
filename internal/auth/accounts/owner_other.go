//go:build !linux

package accounts

import (
	"errors"
	"net/netip"
)

var errUnsupported = errors.New("this system cannot name the account of a caller")

func checkSupport() error { return errUnsupported }

func socketOwner(_, _ netip.AddrPort) (uint32, error) { return 0, errUnsupported }
