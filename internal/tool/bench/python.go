package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"
)

const (
	sdkMessages = 200
	httpx2Edge  = "edge, `aiohttp=False`"
)

func sdkTitle(sessions int) string {
	return fmt.Sprintf("Turn in the Python SDK, %d messages, %d at a time", sdkMessages, sessions)
}

// sdkRow is a row of the output of bench_sessions.py.
type sdkRow struct {
	Store    string
	Sessions int
	Rate     float64 `json:"turns_per_second"`
	P50      float64 `json:"p50_ms"`
	P99      float64 `json:"p99_ms"`
	Client   float64 `json:"client_cpu_ms"`
}

// pythonPart measures the turn through the sessions of the OpenAI Agents SDK.
func pythonPart(ctx context.Context, s *stage) error {
	versions, err := versionsOf(ctx, []string{"Python", s.python, "--version"},
		[]string{"OpenAI Agents SDK", s.python, "-c", "import importlib.metadata as m; print(m.version('openai-agents'))"})
	if err != nil {
		return err
	}
	systems, err := s.systems(ctx, plainEdge, localRedis)
	if err != nil {
		return err
	}
	c := exec.CommandContext(ctx, s.python, "integrations/python/bench_sessions.py", "--causeway", systems[0].server.url,
		"--redis", systems[1].addr, "--dir", s.dir, "--messages", fmt.Sprint(sdkMessages), "--sessions", fmt.Sprint("1,", clients),
		"--rounds", fmt.Sprint(s.rounds))
	c.Env = append(os.Environ(), "PYTHONPATH=client/python/src", "CAUSEWAY_TOKEN=")
	out, err := output(c)
	if err != nil {
		return err
	}
	var told struct{ Rows []sdkRow }
	if err := json.Unmarshal([]byte(out), &told); err != nil {
		return fmt.Errorf("bench_sessions.py says %q: %w", out, err)
	}
	ms := func(v float64) time.Duration { return time.Duration(v * float64(time.Millisecond)) }
	for _, sessions := range []int{1, clients} {
		sec := section{title: sdkTitle(sessions)}
		for _, store := range [][2]string{
			{"causeway", plainEdge}, {"causeway-httpx2", httpx2Edge}, {"redis", localRedis}, {"sqlite", "SQLite"},
		} {
			i := slices.IndexFunc(told.Rows, func(r sdkRow) bool { return r.Store == store[0] && r.Sessions == sessions })
			if i < 0 {
				return fmt.Errorf("bench_sessions.py has no row for %s with %d sessions", store[0], sessions)
			}
			r := told.Rows[i]
			sec.results = append(sec.results, result{name: store[1], client: ms(r.Client),
				rate: r.Rate, p50: ms(r.P50), p99: ms(r.P99)})
		}
		sec.results[0].beside = []string{localRedis, "SQLite"}
		sec.results[1].beside = sec.results[0].beside
		s.show(sec)
	}
	s.note("%s.", versions)
	return nil
}
