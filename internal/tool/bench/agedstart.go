package main

import "context"

// measureAgedStart measures the start of a core node, which reads the head of every feed.
func measureAgedStart(ctx context.Context, b *bench) error {
	return b.agedTenfold(func(shops int) ([]sample, error) {
		return b.onAgedCore(ctx, shops, agedStarts, func(c *agedCore) ([]sample, error) {
			memory, err := c.anon()
			return []sample{duration("processor time until ready", c.toReady), duration("processor time until idle", c.toIdle),
				megabytes("memory", memory)}, err
		})
	})
}
