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
	if err := until(ctx, 5*time.Minute, func() (bool, error) {
		if !p.Alive() {
			return false, fmt.Errorf("%s has ended: %s", c.Path, p.Output())
		}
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
	if err := s.initPostgres(ctx, data); err != nil {
		return system{}, err
	}
	return s.servePostgres(ctx, data, false, messagesTable)
}

// startEqualPostgres starts PostgreSQL with the duties of an edge in production: TLS, checksums, [dutyTables] and an
// asynchronous replica.
func (s *stage) startEqualPostgres(ctx context.Context) (system, error) {
	data, copied := filepath.Join(s.dir, "primary"), filepath.Join(s.dir, "replica")
	if err := s.initPostgres(ctx, data, "--data-checksums"); err != nil {
		return system{}, err
	}
	if err := runAsPostgres(ctx, data, "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
		"-subj", "/CN=localhost", "-keyout", "server.key", "-out", "server.crt"); err != nil {
		return system{}, err
	}
	primary, err := s.servePostgres(ctx, data, true, messagesTable+";"+dutyTables)
	if err := errors.Join(err, s.postgresDir(copied)); err != nil {
		return system{}, err
	}
	api := postgresAPI{primary.addr, true}
	if err := runAsPostgres(ctx, copied, postgresProgram("pg_basebackup"), "-d", api.url(), "-D", copied, "--write-recovery-conf",
		"--checkpoint=fast", "--create-slot", "--slot=replica"); err != nil {
		return system{}, err
	}
	replica, err := s.servePostgres(ctx, copied, true, "SELECT 1")
	primary.core, primary.synced = replica.server, api.replicated
	return primary, err
}

func (s *stage) initPostgres(ctx context.Context, data string, flags ...string) error {
	if err := s.postgresDir(data); err != nil {
		return err
	}
	return runAsPostgres(ctx, data, postgresProgram("initdb"), append(flags, "-D", data, "-U", "bench", "-A", "trust", "-E", "UTF8", "--locale", "C")...)
}

// servePostgres starts the server of a data directory, and runs a first statement.
func (s *stage) servePostgres(ctx context.Context, data string, duties bool, first string) (system, error) {
	addr, err := s.ports.Address(ports.Loopback)
	if err != nil {
		return system{}, err
	}
	c := exec.Command(postgresProgram("postgres"), "-D", data, "-h", "127.0.0.1", "-p", portOf(addr), "-k", "", fmt.Sprint("--ssl=", duties),
		"--fsync=on", "--synchronous_commit=on", "--shared_buffers=1GB", "--max_wal_size=4GB", fmt.Sprint("--max_connections=", 3*clients),
		// A new table has no statistics. With these settings each statement is planned once, as a scan of an index.
		"--enable_sort=off", "--enable_seqscan=off", "--plan_cache_mode=force_generic_plan")
	c.Dir, c.Env = data, append(os.Environ(), "HOME="+data)
	api := postgresAPI{addr, duties}
	p, err := s.serve(ctx, c, postgresUser(), func() error { return api.exec(ctx, first) })
	return system{server: p, dial: api.dial, addr: addr, tidy: api.tidy}, err
}

// postgresUser returns nil for the user of this process.
func postgresUser() *syscall.Credential {
	if os.Geteuid() != 0 {
		return nil
	}
	return &syscall.Credential{Uid: nobody, Gid: nobody}
}

// postgresDir makes a directory for [postgresUser].
func (s *stage) postgresDir(dir string) error {
	if err := os.Mkdir(dir, 0o700); err != nil || postgresUser() == nil {
		return err
	}
	return errors.Join(os.Chmod(filepath.Dir(s.dir), 0o711), os.Chmod(s.dir, 0o711), os.Chown(dir, nobody, nobody))
}

func runAsPostgres(ctx context.Context, dir, program string, args ...string) error {
	c := exec.CommandContext(ctx, program, args...)
	c.Dir, c.Env, c.SysProcAttr = dir, append(os.Environ(), "HOME="+dir), &syscall.SysProcAttr{Credential: postgresUser()}
	_, err := output(c)
	return err
}
