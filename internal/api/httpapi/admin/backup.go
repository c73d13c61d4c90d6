package admin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
)

func (a *Handlers) backup(w http.ResponseWriter, r *http.Request) error {
	return a.streamCopy(w, r, a.copies)
}

// maxBackupHead bounds the head of a backup. The spaces that do not fit into it need a streamed request.
const maxBackupHead = 64 << 20

func (a *Handlers) increment(w http.ResponseWriter, r *http.Request) error {
	if a.increments == nil {
		return a.streamCopy(w, r, nil)
	}
	earlier, err := earlierBackup(w, r)
	if err != nil {
		return err
	}
	return a.streamCopy(w, r, func(ctx context.Context, to io.Writer, partial bool) error {
		err := a.increments(ctx, to, earlier, partial)
		if errors.Is(err, refusal.ErrFullBackupNeeded) || errors.Is(err, refusal.ErrIncomplete) {
			_, _ = io.Copy(io.Discard, earlier) // a client that is still sending could miss the refusal; a broken body leaves it true
		}
		return err
	})
}

// earlierBackup returns the body of a request for an increment.
func earlierBackup(w http.ResponseWriter, r *http.Request) (io.Reader, error) {
	q := parse.NewQuery(r)
	if q.Flag("streamed") {
		return &streamedBody{from: exchange.Upload(w, r), w: w}, q.Err
	}
	head, err := exchange.Receive(w, r, maxBackupHead, exchange.AccountOf(w).Hold)
	return bytes.NewReader(head), cmp.Or(err, q.Err)
}

// streamedBody is a long body that a long answer follows.
type streamedBody struct {
	from  io.Reader
	w     http.ResponseWriter
	ended error
}

func (b *streamedBody) Read(p []byte) (n int, err error) {
	if b.ended != nil {
		return 0, b.ended
	}
	n, b.ended = b.from.Read(p)
	if errors.Is(b.ended, io.EOF) {
		b.ended = cmp.Or(clearReadDeadline(b.w), io.EOF)
	}
	return n, b.ended
}

// clearReadDeadline removes the bound of a request's body, which would end the request's context, and the copy with that.
func clearReadDeadline(w http.ResponseWriter) error {
	if err := http.NewResponseController(w).SetReadDeadline(time.Time{}); !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	return nil
}

// streamCopy sends a backup for as long as the client reads it. An error after the first byte breaks the connection.
func (a *Handlers) streamCopy(w http.ResponseWriter, r *http.Request, write service.Backup) error {
	if write == nil {
		return fmt.Errorf("%w: this node makes no copies", refusal.ErrUnavailable)
	}
	q := parse.NewQuery(r)
	partial, unconfirmed := q.Flag("partial"), q.Flag("unconfirmed")
	if q.Err != nil {
		return q.Err
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Cache-Control", "no-store")
	out := &backupReceiver{Writer: exchange.Download(w)}
	if err := clearReadDeadline(w); err != nil {
		return err
	}
	err := write(r.Context(), out, partial)
	if errors.Is(err, refusal.ErrIncomplete) {
		return fmt.Errorf("%w; wait until it is ready, or ask for a partial backup", err)
	}
	if errors.Is(err, refusal.ErrFullBackupNeeded) {
		return err
	}
	if err != nil {
		a.log.Warn("backup failed", "error", err)
		panic(http.ErrAbortHandler) // the answer has begun: its end must not look like one
	}
	if out.whole != nil && !unconfirmed && r.Method != http.MethodHead {
		a.confirmSent(r.Context(), w, *out.whole)
	}
	return nil
}

// backupReceiver implements [service.BackupReceiver].
type backupReceiver struct {
	io.Writer
	whole *service.StoredBackup
}

func (b *backupReceiver) Whole(at time.Time) { b.whole = &service.StoredBackup{At: at} }

// confirmSent records a backup whose client will not confirm it, if its last byte can be sent. The client may hang up as soon
// as it has that byte.
func (a *Handlers) confirmSent(ctx context.Context, w http.ResponseWriter, b service.StoredBackup) {
	if a.confirms == nil || http.NewResponseController(w).Flush() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), exchange.AnswerTimeout)
	defer cancel()
	if _, err := a.confirms(ctx, b); err != nil {
		a.log.Warn("time of the backup not recorded", "error", err)
	}
}

func (a *Handlers) confirmBackup(w http.ResponseWriter, r *http.Request) error {
	if a.confirms == nil {
		return fmt.Errorf("%w: this node makes no copies", refusal.ErrUnavailable)
	}
	q := parse.NewQuery(r)
	at := q.Time("backup_at")
	if at.IsZero() {
		q.Fail("backup_at", "the time of the backup")
	}
	if q.Err != nil {
		return q.Err
	}
	recorded, err := a.confirms(r.Context(), service.StoredBackup{At: at})
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &recorded)
}

// verify checks a part of the stored data of one kind.
func (a *Handlers) verify(w http.ResponseWriter, r *http.Request) error {
	if a.verifies == nil {
		return refusal.ErrNoKind
	}
	q := parse.NewQuery(r)
	ask := service.CheckAsk{Kind: r.PathValue("kind"), After: q.String("after"), Repair: !q.Flag("dry_run")}
	if q.Err != nil {
		return q.Err
	}
	checked, err := a.verifies(r.Context(), ask)
	if err != nil {
		return err
	}
	checked.Findings = exchange.List(checked.Findings)
	return exchange.Reply(w, http.StatusOK, &checked)
}

// compact removes erased bytes from the node's disk now.
func (a *Handlers) compact(w http.ResponseWriter, r *http.Request) error {
	if a.compacts == nil {
		return fmt.Errorf("%w: this node has no store to compact", refusal.ErrUnavailable)
	}
	q := parse.NewQuery(r)
	id := q.String("compaction")
	if q.Err != nil {
		return q.Err
	}
	done, err := a.compacts(r.Context(), id)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &done)
}
