package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// part is a piece of the comparison that -only can select.
type part struct {
	name string
	run  func(context.Context, *stage) error
}

func parts() []part {
	return []part{{"sync", syncPart}, {"answers", answersPart}, {"lasting", lastingPart}, {"alone", alonePart},
		{"reads", readPart}, {"writes", writePart}, {"python", pythonPart}, {"curve", curvePart}}
}

// runParts runs the chosen parts. If one fails, the others still run.
func (b *bench) runParts(ctx context.Context) error {
	version, err := versionOf(ctx, b.binary)
	if err == nil && !slices.Equal(b.only, []string{"sync"}) { // that part names its own machine and peers
		err = b.showSetting(ctx)
	}
	if err != nil {
		return err
	}
	for _, p := range parts() {
		if !slices.Contains(b.only, p.name) || ctx.Err() != nil {
			continue
		}
		began := time.Now()
		progress("part %s begins", p.name)
		if failed := b.runPart(ctx, p, version); failed != nil {
			progress("part %s: %v", p.name, failed)
			err = errors.Join(err, fmt.Errorf("part %s failed", p.name))
		}
		progress("part %s took %.1f s", p.name, time.Since(began).Seconds())
	}
	return errors.Join(err, ctx.Err())
}

// runPart runs one part. With -write, what it has measured goes into the manual at once.
func (b *bench) runPart(ctx context.Context, p part, version string) error {
	s := &stage{bench: b, dir: filepath.Join(b.dir, p.name)}
	if err := os.Mkdir(s.dir, 0o700); err != nil {
		return err
	}
	err := p.run(ctx, s)
	s.note("Measured on %s with causeway %s, by `make bench ARGS=\"%s\"`.", time.Now().Format(time.DateOnly), version, b.arguments(p))
	if err != nil {
		s.note("Some figures are missing, because their measurement failed.")
	}
	if b.write && ctx.Err() == nil && (err == nil || len(s.sections) > 0) {
		err = errors.Join(err, writePages(p.name, s.markdown()))
	}
	return errors.Join(err, s.clear())
}

var (
	versionNumber  = regexp.MustCompile(`\d+(\.\d+)+`)
	processorModel = regexp.MustCompile(`model name\s*: (.+)`)
)

func versionOf(ctx context.Context, binary string) (string, error) {
	out, err := output(exec.CommandContext(ctx, binary, "version"))
	return versionNumber.FindString(out), err
}

// versionsOf lists the versions of programs. Each is given as its name and the command that prints its version.
func versionsOf(ctx context.Context, programs ...[]string) (string, error) {
	var versions []string
	for _, p := range programs {
		out, err := output(exec.CommandContext(ctx, p[1], p[2:]...))
		if err != nil {
			return "", fmt.Errorf("the comparison needs %s (see %s): %w", p[0], tablePage, err)
		}
		versions = append(versions, p[0]+" "+versionNumber.FindString(out))
	}
	return strings.Join(versions, ", "), nil
}

// showSetting describes the machine and the other programs, with -write also in the manual. It fails if a program is missing.
func (b *bench) showSetting(ctx context.Context) error {
	versions, err1 := versionsOf(ctx, []string{"Linux", "uname", "-r"}, []string{localRedis, "redis-server", "--version"},
		[]string{localPostgres, postgresProgram("postgres"), "--version"}, []string{"OpenSSL", "openssl", "version"})
	machine, err2 := b.describeMachine()
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	setting := machine + "\n" + versions + ".\n"
	fmt.Print(setting)
	if !b.write {
		return nil
	}
	return replaceBlock(tablePage, "machine", setting)
}

// describeMachine names the processors and the memory. It fails if the data would not be on a disk.
func (b *bench) describeMachine() (string, error) {
	var info unix.Sysinfo_t
	var disk unix.Statfs_t
	cpus, err := os.ReadFile("/proc/cpuinfo")
	if err := errors.Join(err, unix.Sysinfo(&info), unix.Statfs(b.dir, &disk)); err != nil {
		return "", err
	}
	if disk.Type == unix.TMPFS_MAGIC {
		return "", fmt.Errorf("%s is in memory, where no write is durable: set TMPDIR to a directory on a disk", os.TempDir())
	}
	model := runtime.GOARCH
	if found := processorModel.FindSubmatch(cpus); found != nil {
		model = string(found[1])
	}
	progress("the load average is %.1f", float64(info.Loads[0])/(1<<unix.SI_LOAD_SHIFT))
	return fmt.Sprintf("Servers and clients share %d cores (%s) and %.0f GB of memory.",
		runtime.NumCPU(), model, float64(info.Totalram)*float64(info.Unit)/1e9), nil
}

// arguments gives the flags that repeat a part of this run.
func (b *bench) arguments(p part) string {
	args := fmt.Sprintf("-only %s -rounds %d", p.name, b.rounds)
	if b.quick {
		args += " -quick"
	}
	if p.name != "lasting" && p.name != "answers" {
		args += fmt.Sprint(" -span ", b.span)
	} else if p.name == "lasting" && b.earlier != "" {
		args += " -earlier BINARY"
	}
	return args
}
