package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// refillLine has one core node of three get a new store: from the backup of another one, and op by op.
func refillLine(ctx context.Context, b *bench) error {
	const sessions, each = 1000, 200
	dir := filepath.Join(b.dir, "refill")
	return b.withCores(ctx, dir, 3, func(cores []*process) error {
		host := cores[0].host()
		err := errors.Join(open(host, "s", sessions), callEach(host, 0, sessions, func(i int) call {
			return call{"", "POST", fmt.Sprintf("/s%d/messages", i), string(batchBody(each, payloadBytes))}
		}))
		for _, core := range cores {
			err = errors.Join(err, applied(ctx, core, sessions*(each+1)))
		}
		data, file := filepath.Join(dir, "core-3"), filepath.Join(dir, "backup")
		var took [2]time.Duration
		for i := 0; i < len(took) && err == nil; i++ {
			cores[2].stop()
			err = os.RemoveAll(filepath.Join(data, "store"))
			began := time.Now()
			if i == 0 {
				err = errors.Join(err, b.tool(ctx, "backup", "--node", cores[0].url, file), b.tool(ctx, "restore", "--new-node", file, data))
			}
			if err != nil {
				return err
			}
			if cores[2], err = start(b.binary, cores[2].cmd.Args[1:]...); err == nil {
				err = applied(ctx, cores[2], sessions*(each+1))
			}
			if took[i] = time.Since(began); err == nil {
				err = cores[2].ready(ctx)
			}
		}
		if err == nil {
			b.add(row{what: fmt.Sprintf("a new core store has %d messages, by backup and restore", sessions*each),
				measured: fmt.Sprintf("%.1f s", took[0].Seconds()), reference: fmt.Sprintf("op by op %.1f s", took[1].Seconds()),
				ratio: ratio(took[0].Seconds(), took[1].Seconds())})
		}
		return err
	})
}

// tool runs the program that is measured to its end.
func (b *bench) tool(ctx context.Context, args ...string) error {
	if out, err := exec.CommandContext(ctx, b.binary, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", args[0], err, out)
	}
	return nil
}
