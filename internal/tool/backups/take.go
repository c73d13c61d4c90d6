package backups

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// Options say which backup [Take] makes, and where it goes.
type Options struct {
	Name  string // the file to write, or [Stream]
	Since string // an earlier backup, or [Stream]. If it is set, the new backup is an increment.

	Partial    bool // ask for a backup also if the node is incomplete or has no quorum
	AcceptGaps bool // a backup with gaps may replace the file at Name
	// Rotate saves each replaced backup as Name, [EarlierSuffix] and a number. Keep such files stay, and so does each file
	// that has something which the new backup lacks.
	Rotate       bool
	Keep         uint
	WithVersions bool // fill in [Summary.Versions]

	// Wait is how long to wait for a node that is not ready. It must be zero for an increment, because the earlier backup can
	// be sent only once. OnWait, unless it is nil, gets the node's answer when the wait begins.
	Wait   time.Duration
	OnWait func(notReady error)

	// Connect returns a client for the node. Take calls it before each try, because a token may expire.
	Connect func() (*client.Client, error)
	// Reconnect returns the client that confirms the backup. It gets the client that has read the backup.
	Reconnect func(used *client.Client) (*client.Client, error)

	OpenInput func() (io.Reader, error) // returns the stream that Since may name
	Output    io.Writer                 // the stream that Name may name
}

// Result describes a backup that is stored.
type Result struct {
	Summary
	Path string // the name that the file has got: [Options.Name], or that with [IncompleteSuffix]; empty for a stream
	Kept []Kept
	// ConfirmErr says why the node has not recorded a whole backup.
	ConfirmErr error
}

// Kept is an earlier backup that stays, because it may have what the new backup lacks.
type Kept struct {
	Path  string
	Fills []string // the gaps of the new backup that the file may fill
}

// Take asks a node for a backup, checks and stores it, and deletes the backups that it supersedes. If the backup is whole,
// Take then tells the node that it is stored. Gaps are no error: see [Summary.IsWhole].
//
// Take returns a result together with an error if the backup is stored, but an earlier backup has more writes, or could not
// be compared or deleted. An error can be a [*BaseError] or a [*NeededError].
func Take(ctx context.Context, o Options) (_ *Result, err error) {
	to := target{name: o.Name, acceptsGaps: o.AcceptGaps, output: o.Output}
	to.earlier = earlierBackups{name: o.Name, rotates: o.Rotate, keep: o.Keep}
	var base *baseBackup
	if o.Since != "" {
		if base, err = openBase(o.Since, o.OpenInput); err != nil {
			return nil, err
		}
		defer base.close()
		if err := to.checkNotNeededBy(base.index.Head); err != nil {
			return nil, err
		}
	}
	var api *client.Client
	var stream io.ReadCloser
	err = retryWhileNotReady(ctx, o.Wait, o.OnWait, func() (err error) {
		if api, err = o.Connect(); err == nil {
			stream, err = requestBackup(ctx, api, base, o.Partial)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	defer func() { _ = stream.Close() }() // the whole backup has been read by then
	summary, err := to.write(stream, o.WithVersions)
	if err != nil {
		return nil, fmt.Errorf("backup: %w", err)
	}
	if base != nil {
		if err := base.drain(); err != nil {
			return nil, err
		}
	}
	result := &Result{Summary: *summary, Path: to.path}
	result.Kept, err = to.removeSuperseded(summary.gaps())
	if err != nil { // the backup stays unconfirmed, so that the alert for missing backups fires
		return result, err
	}
	if summary.IsWhole() {
		result.ConfirmErr = o.confirmBackup(ctx, api, summary.At)
	}
	return result, nil
}

// retryWhileNotReady repeats a call for as long as the node answers not_ready, but not beyond wait.
func retryWhileNotReady(ctx context.Context, wait time.Duration, onWait func(error), call func() error) error {
	end := time.Now().Add(wait)
	for first := true; ; first = false {
		err := call()
		if !client.IsCode(err, "not_ready") || !time.Now().Before(end) {
			return err
		}
		if first && onWait != nil {
			onWait(err)
		}
		if lifecycle.Sleep(ctx, time.Second) != nil {
			return err
		}
	}
}

// requestBackup asks a node for an increment, or for a full backup if base is nil.
func requestBackup(ctx context.Context, api *client.Client, base *baseBackup, partial bool) (io.ReadCloser, error) {
	if base == nil {
		return api.UnconfirmedBackup(ctx, nil, partial)
	}
	return base.requestIncrement(ctx, api, partial)
}

// confirmBackup tells the node that a whole backup is stored.
func (o Options) confirmBackup(ctx context.Context, used *client.Client, at time.Time) error {
	api, err := o.Reconnect(used)
	if err != nil {
		return err
	}
	path := "/v1/backup/confirm?backup_at=" + at.UTC().Format(time.RFC3339Nano)
	return api.Do(ctx, client.Call{Method: http.MethodPost, Path: path}, nil)
}
