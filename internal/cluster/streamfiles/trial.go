package streamfiles

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

var buildTrial = disk.Trial{Modules: "nats-server " + server.VERSION, Run: tryServer}

// CheckBuild returns [disk.ErrUnfitBuild] if this package cannot encrypt and compact the logs of this build's NATS server.
// See [disk.Trial.Check].
func CheckBuild(ownDir string) error { return buildTrial.Check(ownDir) }

const (
	scratchStream = "TRIAL" // also its subject
	trialTimeout  = time.Minute
)

// tryServer encrypts and compacts a stream and a Raft log. Its servers use no network and hold no election.
func tryServer(dir string) error {
	ctx, cancel := context.WithTimeout(context.Background(), trialTimeout)
	defer cancel()
	keys, err := keyring.Parse([]byte(rand.Text() + rand.Text()))
	if err != nil {
		return err
	}
	if err := tryStream(ctx, filepath.Join(dir, "single"), keys); err != nil {
		return fmt.Errorf("stream: %w", err)
	}
	if err := tryRaftLog(filepath.Join(dir, "cluster"), keys); err != nil {
		return fmt.Errorf("raft log: %w", err)
	}
	return nil
}

// tryStream has the server write a plain stream, and read it again after [Convert].
func tryStream(ctx context.Context, root string, keys *keyring.Ring) error {
	const text = "converted"
	err := withServer(scratchOptions(root, nil), func(_ *server.Server, js jetstream.JetStream) error {
		_, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: scratchStream, DenyDelete: true, DenyPurge: true})
		if err == nil {
			_, err = js.Publish(ctx, scratchStream, []byte(text), jetstream.WithMsgID("a header"))
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := Convert(ctx, root, keys, slog.New(slog.DiscardHandler)); err != nil {
		return err
	}
	return withServer(scratchOptions(root, keys), func(srv *server.Server, js jetstream.JetStream) error {
		l, err := Stream(root, scratchStream, keys).In(srv)
		if err != nil {
			return err
		}
		if m, err := l.store.LoadMsg(1, nil); m == nil {
			return fmt.Errorf("read a converted message: %w", err)
		}
		if err := l.tryCompaction(text); err != nil {
			return err
		}
		return l.tryFailedWrite(ctx, srv, js.Conn())
	})
}

// tryRaftLog uses the Raft log of a server that waits to join a cluster. Its link to that cluster is switched off.
func tryRaftLog(root string, keys *keyring.Ring) error {
	opts := scratchOptions(root, keys)
	opts.JetStreamExtHint, opts.SystemAccount = "will_extend", server.DEFAULT_SYSTEM_ACCOUNT
	opts.Accounts = []*server.Account{server.NewAccount(opts.SystemAccount)}
	opts.LeafNode.Remotes = []*server.RemoteLeafOpts{{
		Disabled: true, LocalAccount: opts.SystemAccount, URLs: []*url.URL{{Scheme: "nats", Host: "127.0.0.1:0"}},
	}}
	return withServer(opts, func(srv *server.Server, _ jetstream.JetStream) error {
		l, err := Group(root, MetaGroup, keys).In(srv)
		if err != nil {
			return err
		}
		return l.tryCompaction()
	})
}

// tryCompaction adds two records to those that the log has, and takes all but the last off the disk.
func (l LiveLog) tryCompaction(has ...string) error {
	const erased, kept = "erased", "kept"
	if _, _, err := l.store.StoreMsg(scratchStream, nil, []byte(erased), 0); err != nil {
		return err
	}
	last, err := l.EndBlock()
	if err != nil {
		return err
	}
	if _, _, err := l.store.StoreMsg(scratchStream, nil, []byte(kept), 0); err != nil {
		return err
	}
	if l.CheckGone(last) == nil {
		return errors.New("records count as gone before they are purged")
	}
	found, err := l.files.checkKeys()
	if err == nil && len(found.lost)+len(found.repaired) > 0 {
		err = errors.New("a key file that the server wrote counts as damaged")
	}
	if err := errors.Join(err, l.files.wantRecords(append(has, erased, kept)...)); err != nil {
		return err
	}
	return errors.Join(l.Purge(last), l.CheckGone(last), l.files.wantRecords(kept))
}

// wantRecords returns an error unless the log's files hold exactly these records.
func (l Log) wantRecords(want ...string) error {
	files, err := l.blockFiles(blockDir)
	var got []string
	for _, f := range files {
		if f.kind != "blk" {
			continue
		}
		block, err := l.ReadBlock(f.path)
		if err != nil {
			return err
		}
		for r := range Records(block) {
			got = append(got, string(r.Data))
		}
	}
	if err == nil && !slices.Equal(got, want) {
		err = fmt.Errorf("the files hold the records %q, want %q", got, want)
	}
	return err
}

// tryFailedWrite checks that [Health] recognises a stream that takes no more writes.
func (l LiveLog) tryFailedWrite(ctx context.Context, srv *server.Server, nc *nats.Conn) error {
	if err := errors.Join(l.FailWrites(errors.New("on purpose")), nc.Publish(scratchStream, nil)); err != nil {
		return err
	}
	// Reports are counted, not timed, so that a pause of the machine does not look like an unfit build. A report may name
	// other problems meanwhile, for example when the server is slow to answer.
	const reports = 2000
	for range reports {
		if _, writeFailed := Health(srv); writeFailed {
			return nil
		}
		if time.Sleep(2 * time.Millisecond); ctx.Err() != nil {
			return fmt.Errorf("wait for a failed write in the health report: %w", ctx.Err())
		}
	}
	return errors.New("the health report does not name a failed write, or has other words for it")
}

func scratchOptions(root string, keys *keyring.Ring) *server.Options {
	return &server.Options{
		ServerName: "trial", DontListen: true, NoLog: true, NoSigs: true,
		JetStream: true, StoreDir: root, SyncAlways: true, JetStreamKey: Secret(keys), JetStreamCipher: server.AES,
	}
}

// withServer calls use while a server runs.
func withServer(opts *server.Options, use func(*server.Server, jetstream.JetStream) error) (err error) {
	srv, err := server.NewServer(opts)
	if err != nil {
		return err
	}
	var log firstComplaint
	srv.SetLogger(&log, false, false)
	srv.Start() // returns when JetStream runs, or has failed
	defer func() {
		srv.Shutdown()
		srv.WaitForShutdown()
		if text := log.text.Load(); err != nil && text != nil {
			err = fmt.Errorf("%w (the server logged: %s)", err, *text)
		}
	}()
	nc, err := nats.Connect("", nats.InProcessServer(srv), nats.Timeout(trialTimeout), nats.NoReconnect())
	if err != nil {
		return err
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		return err
	}
	return use(srv, js)
}

// firstComplaint is a [server.Logger] that keeps the first warning or error. The server reports a fault of the machine,
// such as too many open files, only there.
type firstComplaint struct{ text atomic.Pointer[string] }

func (c *firstComplaint) Warnf(format string, args ...any) {
	c.text.CompareAndSwap(nil, new(fmt.Sprintf(format, args...)))
}
func (c *firstComplaint) Errorf(format string, args ...any) { c.Warnf(format, args...) }
func (c *firstComplaint) Fatalf(format string, args ...any) { c.Warnf(format, args...) }
func (*firstComplaint) Noticef(string, ...any)              {}
func (*firstComplaint) Debugf(string, ...any)               {}
func (*firstComplaint) Tracef(string, ...any)               {}
