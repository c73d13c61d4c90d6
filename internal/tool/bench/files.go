package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

const (
	photos     = 200
	photoBytes = 3_000_000
	thinLink   = 1_000_000 // bytes a second each way
	bigBytes   = 32 << 20  // a file that is stored and read
	uploaders  = 20
	chatRounds = 4 // of samples
)

// fileLine measures turns across a thin link with photos behind them, and files beside a plain
// file server.
func fileLine(ctx context.Context, b *bench) error {
	if err := b.photosBehindTurns(ctx); err != nil {
		return err
	}
	return b.besideFileServer(ctx)
}

func (b *bench) photosBehindTurns(ctx context.Context) error {
	cores, err := b.cores(ctx, filepath.Join(b.dir, "photos"), 1)
	if err != nil {
		return err
	}
	defer stopAll(cores)
	link, err := newLink(ctx, cores[0].nats)
	if err != nil {
		return err
	}
	defer link.stop()
	link.proxy.Set(linkproxy.State{Up: true, BytesPerSecond: thinLink})
	from, err := b.edge(ctx, filepath.Join(b.dir, "photos", "edge-1"), link.url())
	if err != nil {
		return err
	}
	defer from.stop()
	to, err := b.edge(ctx, filepath.Join(b.dir, "photos", "edge-2"), cores[0].nats)
	if err != nil {
		return err
	}
	defer to.stop()
	p, err := newPath(ctx, from, to, "way")
	if err != nil {
		return err
	}
	chat := func() (took []time.Duration, err error) {
		for range chatRounds {
			more, err := p.measure("way")
			if err != nil {
				return nil, err
			}
			took = append(took, more...)
		}
		return took, nil
	}
	without, err := chat()
	if err != nil {
		return err
	}
	photo := make([]byte, photoBytes)
	for range photos {
		if _, err := rand.Read(photo[:64]); err != nil {
			return err
		}
		if err := putFile(ctx, from.host(), "way", photo); err != nil {
			return err
		}
	}
	began, before := time.Now(), size(filepath.Join(b.dir, "photos", "core-1", "store"))
	with, err := chat()
	if err != nil {
		return err
	}
	rate := float64(size(filepath.Join(b.dir, "photos", "core-1", "store"))-before) / time.Since(began).Seconds()
	b.add(row{"turn across 1 MB/s, 200 photos behind it, p50", "-", millis(quantile(with, 0.5)), "without photos " + millis(quantile(without, 0.5)),
		ratio(float64(quantile(with, 0.5)), float64(quantile(without, 0.5))), "-"})
	b.add(row{"  p99", "<= 2 without", millis(quantile(with, 0.99)), "without photos " + millis(quantile(without, 0.99)),
		ratio(float64(quantile(with, 0.99)), float64(quantile(without, 0.99))), judge(quantile(with, 0.99) <= 2*quantile(without, 0.99))})
	b.add(row{what: "  photos meanwhile", measured: fmt.Sprintf("%.2f MB/s", rate/1e6)})
	return nil
}

// size gives the bytes of all files below a directory.
func size(dir string) (total int64) {
	_ = filepath.WalkDir(filepath.Join(dir, "files"), func(path string, _ os.DirEntry, _ error) error { // files come and go
		if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() {
			total += info.Size()
		}
		return nil
	})
	return total
}

func putFile(ctx context.Context, host, session string, content []byte) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+host+sessionsPath+"/"+session+"/files", bytes.NewReader(content))
	if err != nil {
		return err
	}
	_, err = answered(r, http.StatusCreated)
	return err
}

// answered sends a request and reads all of the answer.
func answered(r *http.Request, want int) (header http.Header, err error) {
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(io.Discard, resp.Body)
	if err = errors.Join(err, resp.Body.Close()); err == nil && resp.StatusCode != want {
		err = fmt.Errorf("%s %s: status %d", r.Method, r.URL.Path, resp.StatusCode)
	}
	return resp.Header, err
}

// besideFileServer has clients store and read files, here and at a server that does nothing else.
func (b *bench) besideFileServer(ctx context.Context) error {
	edge, err := b.edge(ctx, filepath.Join(b.dir, "file-edge"), "")
	if err != nil {
		return err
	}
	defer edge.stop()
	if err := open(edge.host(), "f", uploaders); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	bare, err := start(self, bareRole, filepath.Join(b.dir, "file-bare"))
	if err != nil {
		return err
	}
	defer bare.stop()
	var up, down, plainUp, plainDown, many []float64
	content := make([]byte, bigBytes)
	for range b.rounds {
		if _, err := rand.Read(content[:64]); err != nil {
			return err
		}
		for _, s := range []struct {
			at       string
			up, down *[]float64
		}{{"http://" + edge.host() + sessionsPath + "/f0/files", &up, &down}, {"http://" + bare.host() + "/files", &plainUp, &plainDown}} {
			if err := storeAndRead(ctx, s.at, content, s.up, s.down); err != nil {
				return err
			}
		}
		began := time.Now()
		if err := uploadTogether(ctx, edge.host(), content[:bigBytes/4]); err != nil {
			return err
		}
		many = append(many, uploaders*bigBytes/4/time.Since(began).Seconds()/1e6)
	}
	for _, s := range []struct {
		what        string
		ours, plain []float64
	}{{"store a file of 32 MiB", up, plainUp}, {"read it", down, plainDown}} {
		ours, plain := median(s.ours), median(s.plain)
		b.add(row{s.what, ">= 0.70 of a file server", fmt.Sprintf("%.0f MB/s", ours), fmt.Sprintf("net/http, a file and fsync %.0f MB/s", plain),
			ratio(ours, plain), judge(ours >= 0.7*plain)})
	}
	rss, err := edge.anon()
	if err != nil {
		return err
	}
	b.add(row{"20 clients store files of 8 MiB", "<= 80 MB anonymous", fmt.Sprintf("%d MB", rss>>20), fmt.Sprintf("%.0f MB/s in all", median(many)), "",
		judge(rss <= 80<<20)})
	return nil
}

func storeAndRead(ctx context.Context, at string, content []byte, up, down *[]float64) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, at, bytes.NewReader(content))
	if err != nil {
		return err
	}
	began := time.Now()
	header, err := answered(r, http.StatusCreated)
	if err != nil {
		return err
	}
	*up = append(*up, float64(len(content))/time.Since(began).Seconds()/1e6)
	where, err := r.URL.Parse(header.Get("Location"))
	if err != nil {
		return err
	}
	for range 3 { // the last one counts
		if r, err = http.NewRequestWithContext(ctx, http.MethodGet, where.String(), nil); err != nil {
			return err
		}
		began = time.Now()
		if _, err := answered(r, http.StatusOK); err != nil {
			return err
		}
	}
	*down = append(*down, float64(len(content))/time.Since(began).Seconds()/1e6)
	return nil
}

func uploadTogether(ctx context.Context, host string, content []byte) error {
	errs := make([]error, uploaders)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() { errs[i] = putFile(ctx, host, fmt.Sprintf("f%d", i), content) })
	}
	all.Wait()
	return errors.Join(errs...)
}
