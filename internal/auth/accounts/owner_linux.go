package accounts

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// Source of the three structures: sock_diag(7).

// socketID is inet_diag_sockid. Ports and addresses are in network order.
type socketID struct {
	SourcePort, DestinationPort [2]byte
	Source, Destination         [16]byte
	Interface                   uint32
	Cookie                      uint64
}

// diagRequest is inet_diag_req_v2.
type diagRequest struct {
	Family, Protocol, Extensions, _ uint8
	States                          uint32
	ID                              socketID
}

// diagAnswer is inet_diag_msg.
type diagAnswer struct {
	Family, State, Timer, Retransmits            uint8
	ID                                           socketID
	Expires, ReadQueue, WriteQueue, Owner, Inode uint32
}

const (
	loopbackInterface = 1              // in every network namespace
	anyCookie         = math.MaxUint64 // INET_DIAG_NOCOOKIE
	answerBytes       = 4096
	usualOverflowID   = 65534
)

// connectedStates are those of a client's socket that waits for an answer. It may have shut down its sending half.
var connectedStates = []uint8{unix.BPF_TCP_ESTABLISHED, unix.BPF_TCP_FIN_WAIT1, unix.BPF_TCP_FIN_WAIT2}

// checkSupport returns an error if the kernel was built without sock_diag for TCP. Any other failure, such as a sandbox
// that forbids netlink, is no lack of support: it makes socketOwner fail, and so refuses the callers.
func checkSupport() error { return checkProtocol(unix.IPPROTO_TCP) }

func checkProtocol(protocol uint8) error {
	_, err := askKernel(unix.NLM_F_DUMP, diagRequest{Family: unix.AF_INET, Protocol: protocol}) // no state, so no socket is listed
	for _, lack := range []error{unix.EPROTONOSUPPORT, unix.ENOENT, unix.EOPNOTSUPP, unix.EINVAL} {
		if errors.Is(err, lack) {
			return fmt.Errorf("this kernel cannot name the account of a caller without CONFIG_INET_TCP_DIAG: %w", err)
		}
	}
	return nil
}

// socketOwner returns the user ID of the TCP socket at client that is connected to server. The kernel finds the socket
// in its hash table, so the cost does not depend on the number of sockets.
func socketOwner(client, server netip.AddrPort) (uint32, error) {
	request := diagRequest{Family: unix.AF_INET6, Protocol: unix.IPPROTO_TCP, ID: socketID{Interface: loopbackInterface, Cookie: anyCookie}}
	source, destination := client.Addr().Unmap(), server.Addr().Unmap()
	if source.Is4() { // also finds an IPv6 socket with an IPv4-mapped address
		request.Family = unix.AF_INET
	}
	copy(request.ID.Source[:], source.AsSlice())
	copy(request.ID.Destination[:], destination.AsSlice())
	binary.BigEndian.PutUint16(request.ID.SourcePort[:], client.Port())
	binary.BigEndian.PutUint16(request.ID.DestinationPort[:], server.Port())
	data, err := askKernel(0, request)
	if errors.Is(err, unix.ENOENT) {
		return 0, errClosed
	}
	if err != nil {
		return 0, fmt.Errorf("ask the kernel by AF_NETLINK, which the node's sandbox must allow: %w", err)
	}
	var socket diagAnswer
	if _, err := binary.Decode(data, binary.NativeEndian, &socket); err != nil {
		return 0, fmt.Errorf("read the kernel's answer: %w", err)
	}
	// A closed socket has no inode, and the kernel may report root as its owner. If the connection is gone altogether,
	// the kernel answers with any socket that listens on the client's port.
	if socket.Inode == 0 || !slices.Contains(connectedStates, socket.State) {
		return 0, errClosed
	}
	if mayBeUnmapped(socket.Owner) {
		return 0, errors.New("the caller's account is outside the node's user namespace")
	}
	return socket.Owner, nil
}

// askKernel sends a request to sock_diag, and returns the body of the first answer.
func askKernel(flags uint16, request diagRequest) ([]byte, error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return nil, err
	}
	defer unix.Close(fd)
	kernel := &unix.SockaddrNetlink{Family: unix.AF_NETLINK}
	if err := unix.Connect(fd, kernel); err != nil { // from now on no other process can send to the socket
		return nil, err
	}
	message := struct {
		Header unix.NlMsghdr
		Body   diagRequest
	}{unix.NlMsghdr{Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST | flags}, request}
	message.Header.Len = uint32(binary.Size(message))
	data, err := binary.Append(nil, binary.NativeEndian, message)
	if err != nil {
		return nil, err
	}
	if _, err := unix.Write(fd, data); err != nil {
		return nil, err
	}
	data = make([]byte, answerBytes)
	n, _, err := unix.Recvfrom(fd, data, unix.MSG_DONTWAIT) // the kernel has answered within the write
	if err != nil {
		return nil, err
	}
	answers, err := syscall.ParseNetlinkMessage(data[:n])
	if err != nil || len(answers) == 0 || len(answers[0].Data) < 4 {
		return nil, unix.EBADMSG
	}
	if first := answers[0]; first.Header.Type == unix.SOCK_DIAG_BY_FAMILY {
		return first.Data, nil
	}
	if code := int32(binary.NativeEndian.Uint32(answers[0].Data)); code != 0 { // of NLMSG_ERROR or NLMSG_DONE
		return nil, unix.Errno(-code)
	}
	return nil, nil
}

// mayBeUnmapped reports whether a user ID may stand for any account that the node's user namespace does not map. The
// kernel reports all of those as one overflow ID, which is usually that of nobody.
func mayBeUnmapped(id uint32) bool {
	overflow := strconv.Itoa(usualOverflowID)
	if text, err := os.ReadFile("/proc/sys/kernel/overflowuid"); err == nil {
		overflow = strings.TrimSpace(string(text))
	}
	if strconv.FormatUint(uint64(id), 10) != overflow {
		return false
	}
	ranges, err := os.ReadFile("/proc/self/uid_map")
	if errors.Is(err, os.ErrNotExist) { // a kernel without user namespaces, unless /proc is missing
		_, err = os.Stat("/proc/self")
		return err != nil
	}
	return err != nil || !slices.Equal(strings.Fields(string(ranges)), []string{"0", "0", "4294967295"})
}
