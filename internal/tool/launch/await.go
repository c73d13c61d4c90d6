package launch

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// ErrEnded says that a process ended while the caller waited for it to start.
var ErrEnded = errors.New("the process has ended")

// Until calls done, often at first, until it returns true or an error. If ctx ends before, Until returns the cause.
func Until(ctx context.Context, done func() (bool, error)) error {
	for pause := time.Millisecond; ; pause = min(pause*5/4, 25*time.Millisecond) {
		if ok, err := done(); ok || err != nil {
			return err
		}
		if lifecycle.Sleep(ctx, pause) != nil {
			return context.Cause(ctx)
		}
	}
}

// Await waits until done returns true. If the process ends before, it returns [ErrEnded] with the end of the output.
func (p *Process) Await(ctx context.Context, done func() bool) error {
	return Until(ctx, func() (bool, error) {
		if !p.Alive() {
			return false, fmt.Errorf("%w (%v): %s", ErrEnded, p.cmd.ProcessState, LastLines(p.Output(), 2000))
		}
		return done(), nil
	})
}

var greeting = regexp.MustCompile(`(?m)^(edge|core) .* at http`)

// AwaitOpen waits until a node has opened its store and its ports. A core node may still be waiting for its peers.
func (p *Process) AwaitOpen(ctx context.Context) error {
	return p.Await(ctx, func() bool { return greeting.MatchString(p.Output()) })
}

// AwaitReady waits until the node whose API is at url takes writes.
func (p *Process) AwaitReady(ctx context.Context, url string) error {
	client := &http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/readyz?durability=local", nil)
	if err != nil {
		return err
	}
	return p.Await(ctx, func() bool {
		res, err := client.Do(req)
		return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
	})
}
