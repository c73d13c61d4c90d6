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

// comparison measures an edge beside what a user would pick instead.
type comparison struct {
	*bench
	report
}

// part is a piece of the comparison that -only can select.
type part struct {
	name string
	run  func(context.Context, *stage) error
}

func parts() []part {
	return []part{{"many", manyPart}, {"turn", turnPart}, {"alone", alonePart}, {"python", pythonPart},
		{"reads", readPart}, {"writes", writePart}, {"curve", curvePart}, {"sessions", sessionsPart}}
}

// runParts runs the chosen parts and prints their table. If a part fails, the others still run, but no page is written.
func (b *bench) runParts(ctx context.Context) error {
	c := &comparison{bench: b}
	setting, err := c.setting(ctx)
	if err != nil {
		return err
	}
	for _, p := range parts() {
		if !slices.Contains(b.only, p.name) || ctx.Err() != nil {
			continue
		}
		began := time.Now()
		s := &stage{comparison: c, dir: filepath.Join(b.dir, p.name)}
		if err := os.Mkdir(s.dir, 0o700); err != nil {
			return err
		}
		if failed := errors.Join(p.run(ctx, s), s.clear()); failed != nil {
			progress("part %s: %v", p.name, failed)
			err = errors.Join(err, fmt.Errorf("part %s failed", p.name))
		}
		progress("part %s took %.1f s", p.name, time.Since(began).Seconds())
	}
	text := setting + "\n" + c.markdown()
	fmt.Println(text)
	for _, curve := range c.curves {
		for _, w := range curve.points {
			fmt.Printf("%s, %s offered: p50 %s, p99 %s\n", curve.name, perSecond(w.rate), millis(w.p50), millis(w.p99))
		}
		fmt.Println()
	}
	if err = errors.Join(err, ctx.Err()); err != nil || !b.write {
		return err
	}
	return c.writePages(text)
}

var (
	versionNumber  = regexp.MustCompile(`\d+(\.\d+)+`)
	processorModel = regexp.MustCompile(`model name\s*: (.+)`)
)

// setting describes the command, the machine and the other programs. It fails if a program is missing.
func (c *comparison) setting(ctx context.Context) (string, error) {
	programs := [][]string{{"Linux", "uname", "-r"}, {localRedis, "redis-server", "--version"}, {localPostgres, postgresProgram("postgres"), "--version"}}
	if slices.Contains(c.only, "python") {
		programs = append(programs, []string{"Python", c.python, "--version"},
			[]string{"OpenAI Agents SDK", c.python, "-c", "import importlib.metadata as m; print(m.version('openai-agents'))"})
	}
	var versions []string
	for _, p := range programs {
		out, err := output(exec.CommandContext(ctx, p[1], p[2:]...))
		if err != nil {
			return "", fmt.Errorf("the comparison needs %s (see %s): %w", p[0], tablePage, err)
		}
		versions = append(versions, p[0]+" "+versionNumber.FindString(out))
	}
	var info unix.Sysinfo_t
	var disk unix.Statfs_t
	cpus, err := os.ReadFile("/proc/cpuinfo")
	if err := errors.Join(err, unix.Sysinfo(&info), unix.Statfs(c.dir, &disk)); err != nil {
		return "", err
	}
	if disk.Type == unix.TMPFS_MAGIC {
		return "", fmt.Errorf("%s is in memory, where no write is durable: set TMPDIR to a directory on a disk", os.TempDir())
	}
	model := runtime.GOARCH
	if found := processorModel.FindSubmatch(cpus); found != nil {
		model = string(found[1])
	}
	return fmt.Sprintf("Measured on %s with `make bench ARGS=\"%s\"`.\n"+
		"Servers and clients share %d cores (%s) and %.0f GB of memory. The load average before the run was %.1f.\n%s.\n",
		time.Now().Format(time.DateOnly), c.arguments(), runtime.NumCPU(), model, float64(info.Totalram)*float64(info.Unit)/1e9,
		float64(info.Loads[0])/(1<<unix.SI_LOAD_SHIFT), strings.Join(versions, ", ")), nil
}

// arguments gives the flags that repeat this run.
func (c *comparison) arguments() string {
	args := fmt.Sprintf("-rounds %d -span %v", c.rounds, c.span)
	if len(c.only) < len(parts()) {
		args += " -only " + strings.Join(c.only, ",")
	}
	if c.write {
		args += " -write"
	}
	return args
}
