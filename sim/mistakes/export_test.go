package mistakes

import "context"

// RunScenario makes one mistake in a run of a scenario file.
func (r *Runner) RunScenario(ctx context.Context, mistake, file string, seed uint64) ([]Found, error) {
	return r.run(ctx, mistake, seed, seed, file)
}
