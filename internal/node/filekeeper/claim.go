package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// A node takes a new message that names a file only if the file is safe. Either the node has the file, and keeps it until the
// core has the message. Or the core has the file, and has promised to keep it as it keeps an upload that waits for its message.

// claimWait is how long a message waits for a file that may be on its way from another node.
const claimWait = 5 * time.Second

// Settled reports whether a file is here, and is not about to be deleted. A message may then name it without [Keeper.Claim].
func (k *Keeper) Settled(f protocol.File) bool { return !k.spares.has(f) && k.disk.Holds(f) }

// Claim is called before a new message names a file, which the caller has pinned. age is how long the message has waited at its
// client. The error is [refusal.ErrFileAway] if the file may still come, and otherwise [session.ErrInvalid]. Call Claim outside
// a transaction.
func (k *Keeper) Claim(ctx context.Context, f protocol.File, age time.Duration) error {
	k.tidying.Lock() // a look that has missed the pin must end first
	held := k.disk.Holds(f)
	k.tidying.Unlock()
	if held {
		return nil
	}
	// With "no such file" a client would try another node, which may know even less.
	gone := fmt.Errorf("%w: the session does not have the file %s, or it was deleted; upload it again", session.ErrInvalid, f.ID)
	if k.cfg.Alone {
		return gone
	}
	err := k.ensureFileIsKept(ctx, f)
	if err == nil || errors.Is(err, refusal.ErrDiskReserve) {
		return err
	}
	removed, unsure, unread := k.removedFiles(f.Space, f.Session, f.ID)
	rec, unrecorded := k.recordOf(f)
	if err := errors.Join(unread, unrecorded); err != nil {
		return k.told(err)
	}
	deletedHere := len(removed) > 0 && !unsure && rec.UploadedAt >= k.graceBegan()
	if lacking := errors.Is(err, refusal.ErrNoFile); deletedHere || lacking && (len(removed) > 0 || age > filesGrace) {
		return gone
	}
	return fmt.Errorf("%s, which the message names: %w", f.ID, refusal.ErrFileAway)
}

// ensureFileIsKept asks the core to keep a file. A core node, and an edge that is cut off, fetch the file instead. The error is
// [refusal.ErrNoFile] if the core has said that it lacks the file.
func (k *Keeper) ensureFileIsKept(ctx context.Context, f protocol.File) error {
	ctx, cancel := context.WithTimeout(ctx, claimWait+uploadAnswer)
	defer cancel()
	until := time.Now().Add(claimWait)
	if !k.evicts() || k.cutOff() {
		return k.FetchSoon(ctx, f, until)
	}
	for pause := pollEvery; ; pause = min(2*pause, time.Second/4) {
		err := k.askCoreToKeep(ctx, f)
		if err == nil || k.disk.Holds(f) {
			return nil
		}
		if k.cutOff() || time.Now().After(until) || lifecycle.Sleep(ctx, pause) != nil {
			k.cfg.Log.Debug("the core does not promise to keep a file", fileAttrs(f), slog.Any("error", err))
			return err
		}
	}
}

// askCoreToKeep asks a core node that has a file to treat the file as a new upload, made at this node's version of the
// session.
func (k *Keeper) askCoreToKeep(ctx context.Context, f protocol.File) error {
	cores := k.reachable()
	if len(cores) == 0 {
		return errNoCore
	}
	subject := protocol.FileSubject(cores[0])
	first, err := askCore[protocol.FilePart](ctx, k, subject, protocol.FileAsk{File: f, Most: 1})
	if errors.Is(err, protocol.ErrUnexpected) { // the answer has no part
		return refusal.ErrNoFile
	}
	if err != nil {
		return err
	}
	version, err := k.node.Held(f.Space, f.Session)
	if err != nil {
		return err
	}
	question := protocol.FilePart{File: f, Size: first.Size, Uploaded: version.AppendBinary(nil)}
	if len(question.Uploaded) > protocol.MaxFileVersion {
		return k.get(ctx, f)
	}
	held, err := askCore[protocol.FileHeld](ctx, k, subject, question)
	if err == nil && (held.File != f || held.Cores == 0) {
		return refusal.ErrFileAway
	}
	return err
}
