package main

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/tool/aged"
)

// statusCalls is how often each cheap call is made. The median counts.
const statusCalls = 11

// measureAgedStatus measures what monitoring costs a core node, beside a node with one feed in each space.
func measureAgedStatus(ctx context.Context, b *bench) error {
	return b.agedTenfold(func(shops int) ([]sample, error) {
		measure := func(c *agedCore) ([]sample, error) { return b.statusFigures(ctx, c, shops) }
		young, err := b.onAgedCore(ctx, shops, 1, measure)
		if err != nil {
			return nil, err
		}
		old, err := b.onAgedCore(ctx, shops, agedStarts, measure)
		if err != nil {
			return nil, err
		}
		b.compare(fmt.Sprintf("%d shops, %d starts", shops, agedStarts), old, "one start", young)
		return old, nil
	})
}

// statusFigures returns the processor time of each way to ask for the status. Each answer must have the last shop.
func (b *bench) statusFigures(ctx context.Context, c *agedCore, shops int) ([]sample, error) {
	last := aged.Space(shops - 1)
	var scrapes, commands []time.Duration
	for range statusCalls {
		scrape, err := c.spent(func() error {
			_, err := c.metric(fmt.Sprintf("causeway_space_ops{space=%q}", last))
			return err
		})
		if err != nil {
			return nil, err
		}
		command, err := b.statusCommand(ctx, c, last)
		if err != nil {
			return nil, err
		}
		scrapes, commands = append(scrapes, scrape), append(commands, command)
	}
	var st service.Status
	plain, err := c.spent(func() error { return fetch(c.url+"/v1/status", &st) })
	if err != nil {
		return nil, err
	}
	if n := len(st.Spaces); n == 0 || st.Spaces[n-1].Space != last || st.Spaces[n-1].Version == "" {
		return nil, fmt.Errorf("the status has no version of %s", last)
	}
	return []sample{duration("/metrics", median(scrapes)), duration("causeway status", median(commands)),
		duration("/v1/status with versions", plain)}, nil
}

// statusCommand runs causeway status, and returns the processor time of the node and the command together.
func (b *bench) statusCommand(ctx context.Context, c *agedCore, space string) (time.Duration, error) {
	cmd := exec.CommandContext(ctx, b.binary, "status", "--node", c.url)
	atNode, err := c.spent(func() error {
		text, err := output(cmd)
		if err == nil && !strings.Contains(text, space) {
			return fmt.Errorf("causeway status does not list %s", space)
		}
		return err
	})
	if err != nil {
		return 0, err
	}
	return atNode + cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}
