package bus

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/streamtest"
)

const opSubject = "cw.op.0.s.edge-1"

func ringOf(t *testing.T, letters ...string) *keyring.Ring {
	t.Helper()
	var secret []byte
	for _, l := range letters {
		secret = fmt.Appendln(secret, strings.Repeat(l, 32))
	}
	ring, err := keyring.Parse(secret)
	if err != nil {
		t.Fatal(err)
	}
	return ring
}

func put(t *testing.T, b *Bus, text string) uint64 {
	t.Helper()
	ack, err := publish(t, b, opSubject, text, "", -1)
	if err != nil {
		t.Fatal(err)
	}
	return ack.Sequence
}

func answer(t *testing.T, b *Bus, at func() Position) {
	t.Helper()
	if err := b.AnswerProgress(func(int) (Position, bool) { return at(), true }); err != nil {
		t.Fatal(err)
	}
}

func (f *follower) position() Position {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.pos
}

func compact(ctx context.Context, b *Bus) error { return b.Compact(ctx, func(int) uint64 { return 0 }) }

// wantCompacted compacts, and wants a text to be in none of the node's files.
func wantCompacted(t *testing.T, b *Bus, text string) {
	t.Helper()
	if err := compact(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	if found := streamtest.Find(t, b.cfg.Dir, b.cfg.Keys, text); len(found) > 0 {
		t.Errorf("%q is still in %v", text, found)
	}
	if problems := b.CheckStreams(); len(problems) > 0 {
		t.Errorf("CheckStreams = %v, want none", problems)
	}
}

func TestCompactSingleNode(t *testing.T) {
	t.Parallel()
	for name, keys := range map[string]*keyring.Ring{"plain": nil, "encrypted": ringOf(t, "a")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := testConfig(t.TempDir())
			cfg.Keys = keys
			b, stop := runBus(t, cfg)
			answer(t, b, func() Position { // a write arrives during each step of the compaction
				seq, err := b.Store(context.Background(), opSubject, []byte("stays here"))
				if err != nil {
					return Position{}
				}
				return Position{Seq: seq - 1}
			})
			const messages = 40 // more than one purge drops
			for range messages {
				put(t, b, "forget me"+strings.Repeat(".", 500<<10))
			}
			found := streamtest.Find(t, cfg.Dir, keys, "forget me")
			if len(found) < 2 {
				t.Fatalf("the text is in %v, want several blocks", found)
			}
			if err := os.WriteFile(found[0]+".tmp", []byte("forget me"), 0o600); err != nil { // as a crash leaves it
				t.Fatal(err)
			}
			wantCompacted(t, b, "forget me")
			if err := stop(); err != nil {
				t.Fatal(err)
			}

			b, _ = runBus(t, cfg)
			f := follow(t, b, Position{Seq: messages})
			if got, _ := f.wait(t, 1); got[0].Seq != messages+1 || string(got[0].Data) != "stays here" {
				t.Errorf("the first message is %+v, want the one that came during the compaction", got[0])
			}
			answer(t, b, f.position)
			last := put(t, b, "stays here")
			wantCompacted(t, b, "stays here")
			wantCompacted(t, b, "stays here")
			if ack, err := publish(t, b, opSubject, "next", "", 0); err != nil || ack.Sequence != last+1 {
				t.Errorf("publish to the emptied subject = %+v, %v; want number %d", ack, err, last+1)
			}
		})
	}
}

func TestCompactKeepsWhatTheStoreLacks(t *testing.T) {
	t.Parallel()
	for name, at := range map[string]Position{
		"behind": {Seq: 1}, "another stream": {Stream: "earlier", Seq: 2}, "another message": {Seq: 2, Stored: 1}, "beyond the end": {Seq: 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := testConfig(t.TempDir())
			cfg.Keys = ringOf(t, "a")
			b, stop := runBus(t, cfg)
			keep(t, b, 1, 2)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var asked atomic.Int32
			answer(t, b, func() Position {
				if asked.Add(1) == 5 {
					cancel()
				}
				return at
			})
			if err := compact(ctx, b); !errors.Is(err, context.Canceled) {
				t.Errorf("Compact = %v, want it to wait", err)
			}
			if err := stop(); err != nil { // with a new block that is still empty
				t.Fatal(err)
			}
			b, _ = runBus(t, cfg)
			keep(t, b, 3, 3)
			got, _ := follow(t, b, Position{}).wait(t, 3)
			wantRun(t, got, 1, 3)
			if found := streamtest.Find(t, cfg.Dir, cfg.Keys, opSubject); len(found) != 2 || streamtest.Find(t, cfg.Dir, nil, opSubject) != nil {
				t.Errorf("the messages are in %v, want two encrypted blocks", found)
			}
		})
	}
}

func TestMayDrop(t *testing.T) {
	t.Parallel()
	has, filling := CoreState{Position: Position{Seq: 7}, Complete: true}, CoreState{Position: Position{Seq: 7}}
	slow := CoreState{Position: Position{Seq: 6}, Complete: true}
	for _, c := range []struct {
		stores []CoreState
		waited time.Duration
		want   bool
	}{
		{[]CoreState{has, has, filling}, 0, true},
		{[]CoreState{has, has}, 0, false},
		{[]CoreState{has, has}, silentPatience, true},
		{[]CoreState{has, has, slow}, silentPatience, false},
		{[]CoreState{has, has, slow}, slowPatience, true},
		{[]CoreState{has, slow, slow}, time.Hour, false},
		{[]CoreState{has, filling}, time.Hour, false},
		{[]CoreState{has, filling, filling}, time.Hour, false},
		{[]CoreState{has}, time.Hour, false},
	} {
		if err := mayDrop(c.stores, 3, 7, c.waited); (err == nil) != c.want {
			t.Errorf("%+v after %v: %v, want permission: %t", c.stores, c.waited, err, c.want)
		}
	}
}

func TestCompactNamesOldStreams(t *testing.T) {
	t.Parallel()
	b, _ := runBus(t, testConfig(t.TempDir()))
	wantCompacted(t, b, "forget me")
	for _, dir := range []string{filepath.Join(b.cfg.Dir, "old-1"), filepath.Join(raftDir(b.cfg.Dir), "S-R3F-earlier")} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := compact(t.Context(), b); err == nil || !strings.Contains(err.Error(), dir) {
			t.Errorf("Compact = %v, want it to name %s", err, dir)
		}
	}
}

// TestCompactKilled kills a process that writes and compacts, at random moments. The keys change from round to round.
// CAUSEWAY_KILLS sets the number of rounds, and adds a run with three nodes.
func TestCompactKilled(t *testing.T) {
	if job := os.Getenv("CAUSEWAY_TEST_CHILD"); job != "" {
		var s killState
		if _, err := fmt.Sscanf(job, "%q %q %d %d %d", &s.dir, &s.addrs, &s.key, &s.applied, &s.acked); err != nil {
			t.Fatal(err)
		}
		s.work(t)
	}
	t.Parallel()
	rounds, sizes := 6, []int{1}
	if n, err := strconv.Atoi(os.Getenv("CAUSEWAY_KILLS")); err == nil {
		rounds, sizes = n, []int{1, 3}
	}
	rng := need.Rand(t)
	for _, nodes := range sizes {
		s := killState{dir: t.TempDir(), addrs: strings.Join(freeAddresses(t, nodes), " ")}
		for round := range rounds {
			s.key = max(0, round-rounds/3)
			s.runAndKill(t, rng)
		}
	}
}

// killState is what the parent remembers for the next child.
type killState struct {
	dir, addrs     string
	key            int    // 0: none
	applied, acked uint64 // the stream must have the messages between the two
}

func (s *killState) runAndKill(t *testing.T, rng *rand.Rand) {
	t.Helper()
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestCompactKilled$", "-test.timeout=3m")
	child.Env = append(os.Environ(), fmt.Sprintf("CAUSEWAY_TEST_CHILD=%q %q %d %d %d", s.dir, s.addrs, s.key, s.applied, s.acked))
	child.Env = append(child.Env, fmt.Sprint("RAPID_SEED=", rng.Uint64()))
	delay := time.Duration(rng.Int64N(int64(200 * time.Millisecond)))
	out, err := child.StdoutPipe()
	child.Stderr = child.Stdout
	if err := errors.Join(err, child.Start()); err != nil {
		t.Fatal(err)
	}
	var killing sync.WaitGroup
	for lines := bufio.NewScanner(out); lines.Scan(); {
		word, number, _ := strings.Cut(lines.Text(), " ")
		switch n, err := strconv.ParseUint(number, 10, 64); {
		case word == "applied" && err == nil:
			s.applied = max(s.applied, n)
		case word == "acked" && err == nil:
			s.acked = n
		case word == "checked":
			killing.Go(func() {
				<-time.After(delay)
				if err := child.Process.Kill(); err != nil {
					t.Error(err)
				}
			})
		default:
			t.Error(lines.Text())
		}
	}
	killing.Wait()
	if err := child.Wait(); child.ProcessState.Exited() || t.Failed() {
		t.Fatalf("%+v: the child ended with %v", s, err)
	}
}

func (s killState) start(t *testing.T) (buses []*Bus) {
	addrs := strings.Fields(s.addrs)
	for i, addr := range addrs {
		cfg := testConfig(filepath.Join(s.dir, strconv.Itoa(i)))
		cfg.Name, cfg.Partitions = fmt.Sprint("core-", i), 1
		if len(addrs) > 1 {
			cfg.Replicas, cfg.ClusterListen, cfg.Peers = len(addrs), addr, addrs
		}
		if s.key > 0 {
			cfg.Keys = ringOf(t, strconv.Itoa(s.key), strconv.Itoa(s.key-1))
		}
		b, err := startBus(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		runStarted(t, b)
		buses = append(buses, b)
	}
	for _, b := range buses {
		waitReady(t, b)
	}
	return buses
}

// work checks what the last child has left, and then writes and compacts until it is killed.
func (s killState) work(t *testing.T) {
	buses := s.start(t)
	last := put(t, buses[0], "forget me")
	if last <= max(s.acked, s.applied) {
		t.Fatalf("the stream goes on at %d", last)
	}
	f := follow(t, buses[0], Position{Seq: s.applied})
	got, _ := f.wait(t, int(last-s.applied))
	for _, m := range got {
		if m.Missing > 0 || !strings.HasPrefix(string(m.Data), "forget me") {
			t.Fatalf("message %+v is not whole", m)
		}
	}
	for _, b := range buses {
		answer(t, b, func() Position {
			at := f.position()
			fmt.Println("applied", at.Seq)
			return at
		})
	}
	for _, b := range buses {
		if wantCompacted(t, b, "forget me"); t.Failed() {
			t.FailNow()
		}
	}
	fmt.Println("checked")
	for _, b := range buses {
		go func() {
			for t.Context().Err() == nil {
				if err := compact(t.Context(), b); err != nil {
					fmt.Println(err)
				}
			}
		}()
	}
	rng := need.Rand(t)
	for {
		fmt.Println("acked", put(t, buses[0], strings.Repeat("forget me", 1+rng.IntN(2000))))
	}
}
