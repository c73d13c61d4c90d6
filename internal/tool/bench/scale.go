package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/httpraw"
)

// sample is one measured value.
type sample struct {
	what  string
	value float64
	unit  string
}

func duration(what string, d time.Duration) sample {
	return sample{what, float64(d) / float64(time.Millisecond), "ms"}
}

func megabytes(what string, bytes int64) sample {
	return sample{what, float64(bytes) / (1 << 20), "MB"}
}

// scaleLine measures what may depend on the restarts, the ops and the spaces of a node. A ratio of 1 is flat, 10 is linear.
func scaleLine(ctx context.Context, b *bench) error {
	return errors.Join(b.restarts(ctx), b.joins(ctx), b.history(ctx), b.forgetting(ctx), b.spaces(ctx))
}

// tenfold compares the figures at n and at 10 n of something. grow adds those in [from, to) and measures.
func (b *bench) tenfold(of string, n int, grow func(from, to int) ([]sample, error)) error {
	few, err := grow(0, n)
	if err != nil {
		return fmt.Errorf("%d %s: %w", n, of, err)
	}
	many, err := grow(n, 10*n)
	if err != nil {
		return fmt.Errorf("%d %s: %w", 10*n, of, err)
	}
	b.compare(fmt.Sprint(10*n, " ", of), many, fmt.Sprint("with ", n), few)
	return nil
}

// compare adds a row for each figure, beside the same figure of another case.
func (b *bench) compare(what string, figures []sample, other string, references []sample) {
	for i, f := range figures {
		b.add(row{what: what + ": " + f.what, measured: fmt.Sprintf("%.2f %s", f.value, f.unit),
			reference: fmt.Sprintf("%s: %.2f %s", other, references[i].value, f.unit), ratio: ratio(f.value, references[i].value)})
	}
}

// restarts has an edge write in one session after each start, under a new origin, as an edge with neighbours does.
func (b *bench) restarts(ctx context.Context) error {
	dir := filepath.Join(b.dir, "restarts")
	say := call{"append", "POST", "/a0/messages", `{"role":"user","content":"hello"}`}
	var edge *process
	defer func() { edge.stop() }()
	return b.tenfold("restarts, an origin each", 50, func(from, to int) (figures []sample, err error) {
		var starts []time.Duration
		for i := from; i < to && err == nil; i++ {
			edge.stop()
			if err := os.RemoveAll(filepath.Join(dir, "identity")); err != nil {
				return nil, err
			}
			began := time.Now()
			edge, err = b.edge(ctx, dir, "")
			starts = append(starts, time.Since(began))
			if err == nil && i == 0 {
				err = open(edge.host(), "a", 1)
			}
			if err == nil {
				_, err = say.time(edge.host(), 1)
			}
		}
		if err != nil {
			return nil, err
		}
		files, err := os.ReadDir(filepath.Join(dir, "db"))
		took, failed := say.time(edge.host(), 50)
		page, _, unread := get(edge.url + sessionsPath + "/a0/messages?tail=true&limit=50")
		brief, _, unreadBrief := get(edge.url + sessionsPath + "/a0/messages?tail=true&limit=50&brief=true")
		var doc struct{ Version string }
		err = errors.Join(err, fetch(edge.url+sessionsPath+"/a0", &doc))
		return []sample{{"version of the session", float64(len(doc.Version)), "B"}, duration("start", median(starts[len(starts)-15:])), {"files of the store", float64(len(files)), "files"},
			duration("append", took), {"last 50", kilobytes(page), "KB"}, {"last 50, brief", kilobytes(brief), "KB"},
		}, errors.Join(err, failed, unread, unreadBrief)
	})
}

// joins has a new edge attach to a space of sessions with 125 messages each.
func (b *bench) joins(ctx context.Context) error {
	const each = 125
	dir := filepath.Join(b.dir, "joins")
	return b.withCores(ctx, dir, 1, func(cores []*process) error {
		core := cores[0]
		return b.tenfold("messages, a new edge", 80*each, func(from, to int) ([]sample, error) {
			prefix := fmt.Sprintf("of%d-", to)
			sessions := (to - from) / each
			err := errors.Join(open(core.host(), prefix, sessions), callEach(core.host(), 0, sessions, func(i int) call {
				return call{"", "POST", fmt.Sprintf("/%s%d/messages", prefix, i), string(batchBody(each, payloadBytes))}
			}))
			held, unknown := core.status()
			if err = errors.Join(err, unknown); err != nil {
				return nil, err
			}
			return b.join(ctx, filepath.Join(dir, prefix+"edge"), core, fmt.Sprint(prefix, sessions-1), held.ops())
		})
	})
}

// join times a new edge from its start until it shows a session, and until it has all ops.
func (b *bench) join(ctx context.Context, dir string, core *process, session string, ops uint64) ([]sample, error) {
	began := time.Now()
	edge, err := b.edge(ctx, dir, core.nats)
	defer edge.stop()
	if err == nil {
		_, _, err = get(edge.url + sessionsPath + "/" + session + "/messages?tail=true&limit=50")
	}
	if err != nil {
		return nil, err
	}
	first := time.Since(began)
	err = until(ctx, catchUpLimit, func() (bool, error) {
		st, err := edge.status()
		return st.ops() >= ops, err
	})
	return []sample{duration("shows the latest session", first), duration("has them all", time.Since(began))}, err
}

// spaces has a core node hold spaces of one session each.
func (b *bench) spaces(ctx context.Context) error {
	dir := filepath.Join(b.dir, "spaces")
	return b.tenfold("spaces", 500, func(from, to int) (figures []sample, err error) {
		err = b.withCores(ctx, dir, 1, func(cores []*process) error { return openSpaces(cores[0].host(), from, to) })
		if err != nil {
			return nil, err
		}
		began := time.Now()
		err = b.withCores(ctx, dir, 1, func(cores []*process) error {
			start := time.Since(began)
			memory, unknown := cores[0].anon()
			_, status, err := get(cores[0].url + "/v1/status")
			size, metrics, failed := get(cores[0].url + "/metrics")
			figures = []sample{duration("start", start), duration("status", status), duration("metrics", metrics),
				{"size of the metrics", kilobytes(size), "KB"}, megabytes("memory after the start", memory)}
			return errors.Join(err, failed, unknown)
		})
		return figures, err
	})
}

func openSpaces(host string, from, to int) error {
	c, err := httpraw.Dial(host)
	if err != nil {
		return err
	}
	defer c.Conn.Close()
	for i := from; i < to; i++ {
		status, err := c.Do(c.Request("POST", fmt.Sprintf("/v1/spaces/shop-%d/sessions", i), nil))
		if err != nil || status != http.StatusCreated {
			return errors.Join(err, fmt.Errorf("open a session in space %d: status %d: %s", i, status, c.Body))
		}
	}
	return nil
}

// get gives the size of an answer and the time that it took.
func get(url string) (bytes int64, took time.Duration, err error) {
	began := time.Now()
	res, err := http.Get(url)
	if err != nil {
		return 0, 0, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return 0, 0, fmt.Errorf("GET %s: %s", url, res.Status)
	}
	bytes, err = io.Copy(io.Discard, res.Body)
	return bytes, time.Since(began), err
}

func kilobytes(bytes int64) float64 { return float64(bytes) / 1000 }

// history has two new edges fetch a space of idle sessions: one keeps everything, one leaves the contents at the core.
func (b *bench) history(ctx context.Context) error {
	const sessions, each, contentBytes = 400, 100, 2000
	dir := filepath.Join(b.dir, "history")
	return b.withCores(ctx, dir, 1, func(cores []*process) error {
		core := cores[0]
		err := errors.Join(open(core.host(), "s", sessions), callEach(core.host(), 0, sessions, func(i int) call {
			return call{"", "POST", fmt.Sprintf("/s%d/messages", i), string(batchBody(each, contentBytes))}
		}))
		if err != nil {
			return err
		}
		time.Sleep(2 * time.Second) // the sessions become idle
		var figures [2]string
		for i, history := range []string{"1s", "0s"} {
			data, began := filepath.Join(dir, fmt.Sprint("edge-", i)), time.Now()
			edge, err := b.edge(ctx, data, core.nats, "--history", history)
			if err == nil {
				err = applied(ctx, edge, sessions*(each+1))
			}
			took := time.Since(began)
			edge.stop()
			size, failed := bytesBelow(data)
			if err := errors.Join(err, failed); err != nil {
				return err
			}
			figures[i] = fmt.Sprintf("%.1f s, %d MB", took.Seconds(), size/1e6)
		}
		b.add(row{what: fmt.Sprintf("a new edge with history has %d idle messages of %d B", sessions*each, contentBytes),
			measured: figures[0], reference: "without " + figures[1]})
		return nil
	})
}

// bytesBelow is the size of the files below a directory.
func bytesBelow(dir string) (size int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		if err == nil {
			size += info.Size()
		}
		return err
	})
	return size, err
}

// forgetting has a core node forget sessions that have all ended.
func (b *bench) forgetting(ctx context.Context) error {
	const sessions = 5000
	dir := filepath.Join(b.dir, "forgetting")
	err := b.withCores(ctx, dir, 1, func(cores []*process) error {
		host := cores[0].host()
		return errors.Join(open(host, "s", sessions), callEach(host, 0, sessions, func(i int) call {
			return call{"", "POST", fmt.Sprintf("/s%d/messages", i), string(batchBody(20, payloadBytes))}
		}), callEach(host, 0, sessions, func(i int) call { return call{"", "POST", fmt.Sprintf("/s%d/transitions", i), `{"to":"ended"}`} }))
	})
	if err != nil {
		return err
	}
	cores, err := b.cores(ctx, dir, 1, "--retention", "1s")
	if err != nil {
		return err
	}
	defer stopAll(cores)
	began := time.Now()
	err = until(ctx, catchUpLimit, func() (bool, error) {
		var st struct{ Retention struct{ Forgotten int } }
		err := fetch(cores[0].url+"/v1/status", &st)
		return st.Retention.Forgotten >= sessions, err
	})
	if err == nil {
		b.add(row{what: "ended sessions of 20 messages that are expired and forgotten", measured: perSecond(sessions / time.Since(began).Seconds())})
	}
	return err
}
