package provider

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/textfile"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
)

// Limits on fetching the keys of an identity provider.
const (
	KeysBytes = 1 << 20         // of a set of keys
	KeysWait  = 3 * time.Second // of a request for a fetch
	// Tokens with unknown keys cause up to KeysBurst fetches in a row, and then one in each KeysGap.
	KeysBurst = 3
	KeysGap   = 5 * time.Second

	keysEvery      = 10 * time.Minute // between two fetches that nobody asked for
	keysFirstRetry = time.Second      // after a failure; doubles with each further one
	keysLastRetry  = 30 * time.Second
	keysTimeout    = 10 * time.Second
	keysRedirects  = 10
)

// providerKeys holds the public keys of one identity provider. Only Run fetches them, so there is
// one fetch at a time.
type providerKeys struct {
	changes atomic.Uint64 // of keys

	from   string // file or URL
	kept   string // file with a copy of what was fetched last; empty if from is a file
	log    *slog.Logger
	client *http.Client
	wait   time.Duration // see KeysWait
	wake   chan struct{} // tells Run that a request waits
	onDisk []byte        // content of kept; only Run uses it after the start

	mu      sync.Mutex // guards what follows
	keys    []token.ProviderKey
	current bool          // the last fetch succeeded
	fetched chan struct{} // closed when the running or requested fetch ends; nil if there is none
	spent   time.Time     // when the fetches that requests caused are paid off, at one in each KeysGap
}

// openProviderKeys starts with the keys that an earlier run has kept in dir. A damaged copy is
// logged and left to be replaced: the cluster's own tokens must work without it.
func openProviderKeys(c *Config, dir string, log *slog.Logger) *providerKeys {
	k := &providerKeys{from: c.Keys, log: log.With(slog.String("issuer", c.Issuer)), wait: KeysWait,
		client: &http.Client{Transport: process.OutboundTransport(), Timeout: keysTimeout, CheckRedirect: keepTLS}, wake: make(chan struct{}, 1)}
	if !isURL(c.Keys) {
		return k
	}
	// The name depends on the URL too, so that keys from an address that is no longer configured do not count.
	name := sha256.Sum256([]byte(c.Issuer + "\n" + c.Keys))
	k.kept = filepath.Join(dir, fmt.Sprintf("provider-%x.json", name[:16]))
	text, err := os.ReadFile(k.kept)
	if err == nil {
		k.onDisk = text
		k.keys, err = token.ParseKeys(text)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		k.log.Warn("kept keys of an identity provider not read", slog.String("file", k.kept), slog.Any("error", err))
	}
	return k
}

func isURL(from string) bool {
	return strings.HasPrefix(from, "https://") || strings.HasPrefix(from, "http://")
}

// keepTLS refuses a redirect from HTTPS to HTTP, where anybody on the way could replace the keys.
func keepTLS(r *http.Request, via []*http.Request) error {
	if via[len(via)-1].URL.Scheme == "https" && r.URL.Scheme != "https" {
		return errors.New("redirected from HTTPS to HTTP")
	}
	if len(via) >= keysRedirects {
		return fmt.Errorf("redirected %d times", len(via))
	}
	return nil
}

// known gives the keys, and reports whether the last fetch succeeded.
func (k *providerKeys) known() (keys []token.ProviderKey, current bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.keys, k.current
}

// refresh waits for the running fetch, or for a new one if the rate allows one. It reports false
// if that fetch did not end in time.
func (k *providerKeys) refresh() bool {
	fetched := k.request(time.Now())
	if fetched == nil {
		return true
	}
	select {
	case <-fetched:
		return true
	case <-time.After(k.wait):
		return false
	}
}

// request gives a channel that is closed when a fetch has ended; nil if the rate allows no fetch now.
func (k *providerKeys) request(now time.Time) <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.fetched != nil || k.spent.After(now.Add((KeysBurst-1)*KeysGap)) {
		return k.fetched
	}
	if k.spent.Before(now) {
		k.spent = now
	}
	k.spent, k.fetched = k.spent.Add(KeysGap), make(chan struct{})
	k.wake <- struct{}{} // has room: update empties it, and only the request that sets fetched sends
	return k.fetched
}

// Run fetches the keys at once, on request, soon after a failure and every few minutes, until ctx ends.
func (k *providerKeys) Run(ctx context.Context) error {
	var remind lifecycle.Reminder
	retry := keysFirstRetry
	for {
		err := k.update(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		pause := keysEvery
		if err == nil {
			retry, remind = keysFirstRetry, lifecycle.Reminder{}
		} else {
			pause, retry = retry, min(2*retry, keysLastRetry)
			if remind.Due(time.Now()) {
				k.log.Warn("keys of an identity provider not read; those of before stay", slog.Any("error", err))
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-k.wake:
		case <-time.After(pause):
		}
	}
}

// update fetches the keys once, and releases the requests that wait for them.
func (k *providerKeys) update(ctx context.Context) error {
	k.mu.Lock()
	if k.fetched == nil {
		k.fetched = make(chan struct{})
	}
	select {
	case <-k.wake: // this fetch serves the request
	default:
	}
	k.mu.Unlock()

	var keys []token.ProviderKey
	text, err := k.fetch(ctx)
	if err == nil {
		keys, err = token.ParseKeys(text)
	}
	if err == nil {
		k.keep(text)
	}

	k.mu.Lock()
	defer k.mu.Unlock()
	k.current = err == nil
	if k.current && !reflect.DeepEqual(keys, k.keys) {
		k.keys = keys
		k.changes.Add(1)
	}
	close(k.fetched)
	k.fetched = nil
	return err
}

// keep stores a fetched set for the next start. The keys count even if the disk refuses them.
func (k *providerKeys) keep(text []byte) {
	if k.kept == "" || bytes.Equal(text, k.onDisk) {
		return
	}
	if err := credentials.WriteFile(filepath.Dir(k.kept), filepath.Base(k.kept), text); err != nil {
		k.log.Warn("keys of an identity provider not kept for the next start", slog.Any("error", err))
		return
	}
	k.onDisk = text
}

// fetch reads the file, or what is at the URL.
func (k *providerKeys) fetch(ctx context.Context) ([]byte, error) {
	from, err := k.open(ctx)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	text, err := io.ReadAll(io.LimitReader(from, KeysBytes+1))
	if err != nil {
		return nil, err
	}
	if len(text) > KeysBytes {
		return nil, fmt.Errorf("%s: more than %d bytes", k.from, KeysBytes)
	}
	text, err = textfile.Decode(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", k.from, err)
	}
	return text, nil
}

func (k *providerKeys) open(ctx context.Context) (io.ReadCloser, error) {
	if !isURL(k.from) {
		return os.Open(k.from)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, k.from, nil)
	if err != nil {
		return nil, err
	}
	resp, err := k.client.Do(r)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		return nil, errors.Join(fmt.Errorf("%s: %s", k.from, resp.Status), resp.Body.Close())
	}
	return resp.Body, nil
}

// CheckKeys returns an error if the provider's keys are in a file that cannot be used. It fetches no keys from a URL.
func (c *Config) CheckKeys(ctx context.Context) error {
	if isURL(c.Keys) {
		return nil
	}
	text, err := (&providerKeys{from: c.Keys}).fetch(ctx)
	if err == nil {
		_, err = token.ParseKeys(text)
	}
	return err
}
