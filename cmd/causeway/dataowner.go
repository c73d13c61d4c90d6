package main

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
)

// asOwner runs write, which makes files in a data directory, within [actAsOwner].
func asOwner(data string, write func() error) error {
	back, err := actAsOwner(data)
	if err != nil {
		return err
	}
	return errors.Join(write(), back())
}

// actAsOwner makes root act as the owner of a data directory until back is called, so that the node can read the new
// files. That holds for the whole process. For other users it does nothing.
func actAsOwner(data string) (back func() error, err error) {
	dir, owner := otherOwner(data)
	if owner == nil {
		return stay, nil
	}
	back, err = switchUser(owner)
	if err == nil && denied(dir) { // such as a container's volume, seen from the host
		err = errors.Join(os.ErrPermission, back())
	}
	switch {
	case err == nil:
		return back, nil
	case inPackage(data):
		return nil, fmt.Errorf("act as the owner of %s: %w", dir, err)
	}
	fmt.Fprintf(os.Stderr, "causeway: warning: root owns the new files; if the node runs as user %d, run chown -R %[1]d %s\n", owner.Uid, data)
	return stay, nil
}

func stay() error { return nil }

// otherOwner returns whom a data directory belongs to, and the existing directory that says so. The owner is nil unless
// this process is root's and the directory is not.
func otherOwner(data string) (dir string, owner *syscall.Stat_t) {
	dir = filepath.Join(data, credentials.Dir)
	if inPackage(data) {
		dir = packageHome
	}
	for absent(dir) && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	if info, err := os.Stat(dir); err == nil && os.Geteuid() == 0 {
		if owner, ok := info.Sys().(*syscall.Stat_t); ok && owner.Uid != 0 {
			return dir, owner
		}
	}
	return dir, nil
}

// switchUser makes root act as the owner of a file until back is called.
func switchUser(owner *syscall.Stat_t) (back func() error, err error) {
	group := os.Getegid()
	groups, err := os.Getgroups()
	if err == nil {
		err = syscall.Setgroups(groupsOf(int(owner.Uid)))
	}
	if err != nil {
		return nil, err
	}
	back = func() error {
		return errors.Join(syscall.Seteuid(0), syscall.Setegid(group), syscall.Setgroups(groups))
	}
	if err := errors.Join(syscall.Setegid(int(owner.Gid)), syscall.Seteuid(int(owner.Uid))); err != nil {
		return nil, errors.Join(err, back())
	}
	return back, nil
}

// groupsOf returns the groups of a user. A user that this machine does not list has none.
func groupsOf(uid int) (groups []int) {
	account, err := user.LookupId(strconv.Itoa(uid))
	if err != nil {
		return nil
	}
	ids, err := account.GroupIds()
	if err != nil {
		return nil
	}
	for _, id := range ids {
		if group, err := strconv.Atoi(id); err == nil {
			groups = append(groups, group)
		}
	}
	return groups
}
