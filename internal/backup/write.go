package backup

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
)

// Head says what a backup is of.
type Head struct {
	Node    string            `json:"node"`
	Role    string            `json:"role"` // "edge" or "core"
	Cluster string            `json:"cluster"`
	Root    string            `json:"root,omitempty"` // names the cluster's root; empty without certificates
	Program string            `json:"program"`        // version that wrote it
	At      time.Time         `json:"at"`
	Spaces  map[string]string `json:"spaces"`            // the version of each: what the backup holds of it; nil in a wide backup
	Partial string            `json:"partial,omitempty"` // what the node lacked, if it was incomplete
	Key     string            `json:"key,omitempty"`     // id of the key that encrypts the backup; empty: none
	// NotCovered describes what the cluster has and this node is not meant to have.
	NotCovered []string `json:"not_covered,omitempty"`
	// Lost counts the ops of Spaces for which the node has only a stand-in. Earlier releases did not count them.
	Lost int `json:"lost_ops,omitempty"`

	ID       string `json:"id,omitempty"`       // random; earlier releases wrote none
	Since    *Link  `json:"since,omitempty"`    // the backup that an increment follows; nil: a full backup
	Position []byte `json:"position,omitempty"` // for the node that makes the next increment

	// SpaceRecords counts the spaces of a wide backup, whose records follow the head. It is 0 in any other backup.
	SpaceRecords int `json:"space_records,omitempty"`
	// MaxBytes is the size of a head above which a backup is written wide. 0 means the most that one record holds.
	MaxBytes int `json:"-"`
}

// Wide reports whether the spaces are in records of their own, and not in the head.
func (h Head) Wide() bool { return h.SpaceRecords > 0 }

// SpaceCount returns how many spaces the backup has.
func (h Head) SpaceCount() int { return len(h.Spaces) + h.SpaceRecords }

// Link names a backup.
type Link struct {
	ID   string    `json:"id"`
	At   time.Time `json:"at"`
	Full string    `json:"full,omitempty"` // id of the full backup that begins its chain
}

// magic returns the key of the first record of the backup, or of its envelope.
func (h Head) magic(envelope bool) string {
	narrow, wide := magic, wideMagic
	switch {
	case envelope:
		narrow, wide = sealedMagic, wideSealedMagic
	case h.Since != nil:
		narrow, wide = incrementMagic, wideIncrementMagic
	}
	if h.Wide() {
		return wide
	}
	return narrow
}

// Counts are of what came after the head.
type Counts struct {
	Entries int64 `json:"entries"` // of the store
	Files   int64 `json:"files"`
	Bytes   int64 `json:"bytes"` // of both
}

// End is the last record of a backup.
type End struct {
	Counts
	LeftOut []string `json:"left_out,omitempty"` // what was damaged or missing at the node
}

// Add sums up the ends of a chain. What several backups have left out is named once.
func (e *End) Add(next End) {
	e.Counts = Counts{Entries: e.Entries + next.Entries, Files: e.Files + next.Files, Bytes: e.Bytes + next.Bytes}
	for _, what := range next.LeftOut {
		if !slices.Contains(e.LeftOut, what) {
			e.LeftOut = append(e.LeftOut, what)
		}
	}
}

// Whole reports whether a backup has all that its node is meant to have. [Head.NotCovered] is by configuration, and no lack.
func Whole(h Head, e End) bool { return h.Partial == "" && len(e.LeftOut) == 0 }

// maxLeftOut bounds how many things an [End] names.
const maxLeftOut = 1000

// Write writes a backup of all that save gives it, encrypted unless keys is nil. If that fails, the stream says so.
func Write(ctx context.Context, to io.Writer, h Head, keys *keyring.Ring, save func(context.Context, inventory.Backup) error) error {
	return write(ctx, to, h, keys, nil, save)
}

// WriteIncrement is [Write] for what an earlier backup lacks. earlier has the head of that backup as JSON, or its
// [Index.Stream]. If no increment can follow that backup, WriteIncrement returns [refusal.ErrFullBackupNeeded] and writes
// nothing. Otherwise it reads earlier to its end before it writes.
func WriteIncrement(ctx context.Context, to io.Writer, h Head, keys *keyring.Ring, earlier io.Reader,
	save func(context.Context, inventory.Backup) error,
) error {
	b, err := baseOf(earlier, h, keys)
	if err != nil {
		return err
	}
	before := b.index.Head
	h.Since = &Link{ID: before.ID, At: before.At, Full: before.full()}
	return write(ctx, to, h, keys, b, save)
}

func write(ctx context.Context, to io.Writer, h Head, keys *keyring.Ring, b *base, save func(context.Context, inventory.Backup) error) error {
	h.ID, h.Key = rand.Text(), keyID(keys)
	w := &writer{to: bufio.NewWriterSize(to, partSize), ctx: ctx, head: h, keys: keys, base: b, began: time.Now()}
	err := save(ctx, w)
	if errors.Is(err, refusal.ErrFullBackupNeeded) {
		if !w.begun {
			return err
		}
		err = errors.New(err.Error()) // no refusal any more: the stream has begun, and must tell it
	}
	if w.unnamed > 0 {
		w.end.LeftOut = append(w.end.LeftOut, fmt.Sprintf("%d more", w.unnamed))
	}
	if err = w.finish(err); w.sealer != nil {
		w.recorder = w.sealer.envelope
		err = w.finish(err)
	}
	if receiver, ok := to.(service.BackupReceiver); ok && err == nil && Whole(w.head, w.end) {
		receiver.Whole(w.head.At)
	}
	return err
}

// finish writes the last record, which depends on the error so far.
func (w *writer) finish(err error) error {
	if err == nil {
		err = w.json(anEnd, "", w.end)
	} else {
		err = errors.Join(err, w.put(anErr, nil, []byte(err.Error())))
	}
	return errors.Join(err, w.to.Flush())
}

// writer implements [inventory.Backup].
type writer struct {
	recorder
	ctx     context.Context
	keys    *keyring.Ring
	sealer  *sealer // nil unless an envelope is begun
	head    Head
	end     End
	unnamed int // things that were left out beyond maxLeftOut
	began   time.Time
	begun   bool            // the head is written
	base    *base           // nil for a full backup
	named   []protocol.File // by the ops of an increment
}

func (w *writer) json(k kind, key string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return w.put(k, []byte(key), text)
}

func (w *writer) Entry(key, value []byte) error {
	w.end.Entries++
	w.end.Bytes += int64(len(key) + len(value))
	return errors.Join(w.ctx.Err(), w.put(anItem, key, value))
}

func (w *writer) File(f protocol.File, content io.Reader) error {
	if err := w.put(aFile, []byte(strings.Join([]string{f.Space, f.Session, f.ID}, "\x00")), nil); err != nil {
		return err
	}
	w.end.Files++
	for part := make([]byte, partSize); ; {
		n, err := io.ReadFull(content, part)
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return err
		}
		if err := errors.Join(w.ctx.Err(), w.put(aPart, nil, part[:n])); err != nil || n == 0 {
			return err
		}
		w.end.Bytes += int64(n)
	}
}

func (w *writer) LeftOut(what string) {
	if len(w.end.LeftOut) == maxLeftOut {
		w.unnamed++
		return
	}
	w.end.LeftOut = append(w.end.LeftOut, what)
}
