package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

// nobody is the user and the group that run PostgreSQL for root, whom it refuses.
const nobody = 65534

// serve starts a server and waits until try succeeds.
func (s *stage) serve(ctx context.Context, c *exec.Cmd, as *syscall.Credential, try func() error) (*process, error) {
	c.SysProcAttr = &syscall.SysProcAttr{Credential: as}
	p, err := s.start(c)
	if err != nil {
		return nil, err
	}
	s.stops = append(s.stops, p.stop)
	var why error
	if err := until(ctx, 30*time.Second, func() (bool, error) {
		why = try()
		return why == nil, nil
	}); err != nil {
		return nil, errors.Join(err, why)
	}
	return p, nil
}

// startRedis starts a Redis that syncs every write. It is spared snapshots and rewrites of its log.
func (s *stage) startRedis(ctx context.Context) (system, error) {
	addr, err := s.ports.Address(ports.Loopback)
	if err != nil {
		return system{}, err
	}
	c := exec.Command("redis-server", "--port", portOf(addr), "--bind", "127.0.0.1", "--dir", s.dir, "--save", "",
		"--appendonly", "yes", "--appendfsync", "always", "--auto-aof-rewrite-percentage", "0")
	p, err := s.serve(ctx, c, nil, func() error {
		conn, err := redisAPI(addr).connect(ctx)
		if err != nil {
			return err
		}
		_, err = conn.do(':', "EXISTS", "key")
		return errors.Join(err, conn.Close())
	})
	return system{server: p, dial: redisAPI(addr).dial, addr: addr}, err
}

// postgresProgram finds a program of the server. Debian keeps those outside the path.
func postgresProgram(name string) string {
	if _, err := exec.LookPath(name); err != nil {
		if found, err := filepath.Glob("/usr/lib/postgresql/*/bin/" + name); err == nil && len(found) > 0 {
			return found[len(found)-1]
		}
	}
	return name
}

// startPostgres starts a new instance of PostgreSQL with an empty table of messages.
func (s *stage) startPostgres(ctx context.Context) (system, error) {
	data := filepath.Join(s.dir, "postgres")
	addr, err := s.ports.Address(ports.Loopback)
	if err := errors.Join(err, os.Mkdir(data, 0o700)); err != nil {
		return system{}, err
	}
	var as *syscall.Credential
	if os.Geteuid() == 0 {
		as = &syscall.Credential{Uid: nobody, Gid: nobody}
		if err := errors.Join(os.Chmod(filepath.Dir(s.dir), 0o711), os.Chmod(s.dir, 0o711), os.Chown(data, nobody, nobody)); err != nil {
			return system{}, err
		}
	}
	c := exec.CommandContext(ctx, postgresProgram("initdb"), "-D", data, "-U", "bench", "-A", "trust", "-E", "UTF8", "--locale", "C")
	c.Dir, c.SysProcAttr = data, &syscall.SysProcAttr{Credential: as}
	if _, err := output(c); err != nil {
		return system{}, err
	}
	c = exec.Command(postgresProgram("postgres"), "-D", data, "-h", "127.0.0.1", "-p", portOf(addr), "-k", "",
		"--fsync=on", "--synchronous_commit=on", "--shared_buffers=1GB", "--max_wal_size=4GB", fmt.Sprint("--max_connections=", 3*clients),
		// A new table has no statistics. With these settings the read is planned once, as a backward scan of the index.
		"--enable_sort=off", "--plan_cache_mode=force_generic_plan")
	c.Dir = data
	p, err := s.serve(ctx, c, as, func() error { return postgresAPI(addr).exec(ctx, messagesTable) })
	return system{server: p, dial: postgresAPI(addr).dial, addr: addr}, err
}
