package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"time"
)

// toolSpan is the length of one measurement by a tool; wrk takes whole seconds.
const toolSpan = time.Second

// toolLine measures the appends of line 1 at one edge with this program, with causeway load and with wrk, in turns.
func toolLine(ctx context.Context, b *bench) error {
	edge, err := b.edge(ctx, filepath.Join(b.dir, "tools"), "")
	if err != nil {
		return err
	}
	defer edge.stop()
	if err := open(edge.host(), "a", clients); err != nil {
		return err
	}
	_, noWrk := exec.LookPath("wrk")
	var ours, byLoad, byWrk series
	for range 3 * b.rounds { // short and many: the machine changes its speed within seconds
		err := errors.Join(ours.take(load(edge.host(), clients, toolSpan, single)), byLoad.take(b.causewayLoad(ctx, edge)))
		if err == nil && noWrk == nil {
			err = byWrk.take(b.wrk(ctx, edge))
		}
		if err != nil {
			return err
		}
	}
	rate, measured := ours.median().rate, byLoad.median().rate
	b.add(row{"append, 64 clients, by causeway load", "within 10 %", perSecond(measured), "by this program " + perSecond(rate),
		ratio(measured, rate), judge(math.Abs(measured/rate-1) <= 0.1)})
	beside := row{what: "  beside wrk", measured: perSecond(measured), reference: "wrk not available"}
	if noWrk == nil {
		rate = byWrk.median().rate
		beside.reference, beside.ratio = "wrk "+perSecond(rate), ratio(measured, rate)
	}
	b.add(beside)
	return nil
}

func (b *bench) causewayLoad(ctx context.Context, edge *process) (writes, error) {
	out, err := exec.CommandContext(ctx, b.binary, "load", "--node", edge.url, "--appends", "--clients", strconv.Itoa(clients),
		"--rate", "max", "--for", toolSpan.String(), "--json").Output()
	if err != nil {
		return writes{}, fmt.Errorf("causeway load: %w", err)
	}
	var report struct{ Steps []struct{ Done float64 } }
	if err := json.Unmarshal(out, &report); err != nil || len(report.Steps) != 1 {
		return writes{}, fmt.Errorf("causeway load says %q", out)
	}
	return writes{rate: report.Steps[0].Done}, nil
}

// wrkScript appends to the sessions in turn. Its arguments are the path of the sessions, their number and the body.
const wrkScript = `local all, n = {}, 0
function init(args)
  for i = 1, tonumber(args[2]) do
    all[i] = wrk.format("POST", args[1] .. "/a" .. (i - 1) .. "/messages", {["Content-Type"] = "application/json"}, args[3])
  end
end
function request()
  n = n % #all + 1
  return all[n]
end
`

var (
	wrkRate    = regexp.MustCompile(`Requests/sec: +([0-9.]+)`)
	wrkFailure = regexp.MustCompile(`Non-2xx|Socket errors`)
)

func (b *bench) wrk(ctx context.Context, edge *process) (w writes, err error) {
	script, n := filepath.Join(b.dir, "append.lua"), strconv.Itoa(clients)
	if err := os.WriteFile(script, []byte(wrkScript), 0o600); err != nil {
		return w, err
	}
	out, err := exec.CommandContext(ctx, "wrk", "-t1", "-c", n, "-d", toolSpan.String(), "-s", script, edge.url,
		"--", sessionsPath, n, string(messageBody(payloadBytes))).Output()
	if err != nil {
		return w, fmt.Errorf("wrk: %w", err)
	}
	found := wrkRate.FindSubmatch(out)
	if found == nil || wrkFailure.Match(out) {
		return w, fmt.Errorf("wrk says %q", out)
	}
	w.rate, err = strconv.ParseFloat(string(found[1]), 64)
	return w, err
}
