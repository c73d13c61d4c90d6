package main

import (
	"context"
	"errors"
	"fmt"
	"image/color"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
)

const (
	steadyRetention = 20 * time.Second
	steadyPeriods   = 30
	steadyBytes     = 4000 // of a message, and of a value
	steadyChartFile = "docs/images/steady.svg"
)

// steadySecond returns the calls of one second: four sessions that expire, ten overwrites, and now and then an erasure.
func steadySecond(second int) (calls []call) {
	for i := range 4 {
		id := fmt.Sprintf("%08x", uint32(4*second+i)*2654435761) // spread over the keys, as random names are
		calls = append(calls, call{"POST", "", fmt.Sprintf(`{"id":%q,"ttl":"5s"}`, id)},
			call{"POST", "/" + id + "/messages?brief=true", string(batchBody(20, steadyBytes))})
		if i == 0 && second%15 == 0 {
			calls = append(calls, call{"DELETE", "/" + id, ""})
		}
	}
	for i := range 10 {
		calls = append(calls, call{"PATCH", "/state0/context?brief=true", fmt.Sprintf(`{"value":"%d %d %s"}`, second, i, words(steadyBytes))})
	}
	return calls
}

// steadyNode has the samples of one node, in MB over retention periods.
type steadyNode struct {
	name, dir    string
	process      *process
	disk, memory plotter.XYs
}

func (n *steadyNode) sample(period float64) error {
	var taken uint64
	err := filepath.WalkDir(n.dir, func(path string, _ fs.DirEntry, err error) error {
		var size uint64
		if err == nil {
			size, err = disk.Allocated(path)
		}
		taken += size
		if errors.Is(err, fs.ErrNotExist) { // the node has just removed it
			return nil
		}
		return err
	})
	anon, failed := n.process.anon()
	n.disk = append(n.disk, plotter.XY{X: period, Y: float64(taken) / 1e6})
	n.memory = append(n.memory, plotter.XY{X: period, Y: float64(anon) / 1e6})
	return errors.Join(err, failed)
}

// measureSteady shows whether disk and memory level off under retention.
func measureSteady(ctx context.Context, b *bench) error {
	core, edge := &steadyNode{name: "core node", dir: filepath.Join(b.dir, "steady")}, &steadyNode{name: "edge", dir: filepath.Join(b.dir, "till")}
	cores, err := b.cores(ctx, core.dir, 1, "--retention", steadyRetention.String(), "--erase-within", "10s")
	if err != nil {
		return err
	}
	defer stopAll(cores)
	core.process = cores[0]
	if edge.process, err = b.edge(ctx, edge.dir, cores[0].nats, "--erase-within", "10s"); err != nil {
		return err
	}
	defer edge.process.stop()
	client, err := httpraw.Dial(edge.process.host())
	if err != nil {
		return err
	}
	defer client.Conn.Close()
	sent, tick := 0, time.Tick(time.Second)
	err = open(edge.process.host(), "state", 1)
	for second := 0; second < b.size(steadyPeriods)*int(steadyRetention.Seconds()) && err == nil; second++ {
		for _, c := range steadySecond(second) {
			sent, err = sent+len(c.body), errors.Join(err, c.do(client))
		}
		period := float64(second) / steadyRetention.Seconds()
		err = errors.Join(err, edge.sample(period), core.sample(period), ctx.Err())
		<-tick
	}
	if err != nil {
		return err
	}
	b.add(row{what: "sent in all", measured: decimalMB(int64(sent))})
	for _, n := range []*steadyNode{edge, core} {
		b.add(row{what: n.name + ", disk in each third", measured: thirds(n.disk)})
		b.add(row{what: n.name + ", memory in each third", measured: thirds(n.memory)})
	}
	if !b.write {
		return nil
	}
	svg, err := steadyChart(edge, core)
	if err != nil {
		return err
	}
	return os.WriteFile(steadyChartFile, svg, 0o644)
}

// thirds gives the medians of the three thirds of the samples.
func thirds(samples plotter.XYs) string {
	var parts [3][]float64
	for i, s := range samples {
		parts[3*i/len(samples)] = append(parts[3*i/len(samples)], s.Y)
	}
	return fmt.Sprintf("%.0f, %.0f, %.0f MB", median(parts[0]), median(parts[1]), median(parts[2]))
}

func steadyChart(nodes ...*steadyNode) ([]byte, error) {
	legend, colours := plot.NewLegend(), []color.RGBA{{0, 114, 178, 255}, {213, 94, 0, 255}}
	left, right := newPanel("Disk", "retention periods", "MB"), newPanel("Memory", "retention periods", "MB")
	for i, n := range nodes {
		onDisk, err := plotter.NewLine(n.disk)
		inMemory, failed := plotter.NewLine(n.memory)
		if err := errors.Join(err, failed); err != nil {
			return nil, err
		}
		onDisk.Color, inMemory.Color = colours[i], colours[i]
		left.Add(onDisk)
		right.Add(inMemory)
		legend.Add(n.name, onDisk)
	}
	left.Y.Min, right.Y.Min = 0, 0
	return sideBySide(left, right, legend)
}
