package launch

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// Process is one run of a program. Its methods may be called concurrently.
type Process struct {
	cmd      *exec.Cmd
	log      string
	from     int64 // where the output of this run begins in the log
	expected atomic.Bool
	ended    chan struct{}
	outcome  error // set before ended is closed
}

// Start starts cmd in a process group of its own, and appends its output to the file log.
func Start(cmd *exec.Cmd, log string) (*Process, error) { return StartBy(cmd, log, cmd.Start) }

// StartBy is [Start] for a caller that must call cmd.Start itself, for example on a thread in another namespace.
func StartBy(cmd *exec.Cmd, log string, start func() error) (*Process, error) {
	out, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("log of a node: %w", err)
	}
	defer out.Close() // only the child writes
	p := &Process{cmd: cmd, log: log, ended: make(chan struct{})}
	if p.from, err = out.Seek(0, io.SeekEnd); err != nil {
		return nil, fmt.Errorf("log of a node: %w", err)
	}
	cmd.Stdout, cmd.Stderr = out, out
	cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, &syscall.SysProcAttr{})
	cmd.SysProcAttr.Setpgid = true
	dieWithParent(cmd.SysProcAttr)
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // the process dies with this thread, so no other goroutine may end the thread
		defer runtime.UnlockOSThread()
		err := start()
		if started <- err; err == nil {
			p.outcome = cmd.Wait()
			close(p.ended)
		}
	}()
	if err := <-started; err != nil {
		return nil, fmt.Errorf("start %s: %w", cmd.Args[0], err)
	}
	return p, nil
}

// PID returns the id of the process.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Alive reports whether the process has not ended yet.
func (p *Process) Alive() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// Wait waits for the end of the process. It returns nil for exit status 0.
func (p *Process) Wait() error {
	<-p.ended
	return p.outcome
}

// ExpectEnd notes that the caller wants the process to end. Kill and Stop do so too.
func (p *Process) ExpectEnd() {
	if p.Alive() {
		p.expected.Store(true)
	}
}

// Crashed waits for the end of the process, and reports whether nobody expected that end.
func (p *Process) Crashed() bool {
	<-p.ended
	return !p.expected.Load()
}

// Signal sends a signal. A process that has ended is no error.
func (p *Process) Signal(s syscall.Signal) error {
	if err := p.cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("signal process %d: %w", p.PID(), err)
	}
	return nil
}

// Kill ends the process and its children as kill -9 does, and waits for its end.
func (p *Process) Kill() error {
	if !p.Alive() {
		return nil
	}
	p.ExpectEnd()
	if err := syscall.Kill(-p.PID(), syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
		return fmt.Errorf("kill process %d: %w", p.PID(), err)
	}
	<-p.ended
	return nil
}

// Stop sends SIGTERM, and fails unless the process exits with status 0 in time. A late process is killed.
func (p *Process) Stop(within time.Duration) error {
	p.ExpectEnd()
	if err := p.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	select {
	case <-p.ended:
	case <-time.After(within):
		return errors.Join(fmt.Errorf("it did not stop within %v of SIGTERM", within), p.Kill())
	}
	if p.outcome != nil {
		return fmt.Errorf("it stopped with %w", p.outcome)
	}
	return nil
}

// maxOutput bounds the bytes that are read of a log.
const maxOutput = 64 << 20

// Output returns what the process has written, or the reason why the log cannot be read.
func (p *Process) Output() string {
	file, err := os.Open(p.log)
	if err != nil {
		return err.Error()
	}
	defer file.Close()
	text, err := io.ReadAll(io.NewSectionReader(file, p.from, maxOutput))
	if err != nil {
		return err.Error()
	}
	return strings.TrimSpace(string(text))
}

// LastLines returns the lines at the end of a text that fit into size bytes.
func LastLines(text string, size int) string {
	if text = strings.TrimSpace(text); len(text) <= size {
		return text
	}
	text = text[len(text)-size:]
	return text[strings.IndexByte(text, '\n')+1:]
}
