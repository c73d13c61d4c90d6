package client

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"time"
)

const (
	handoverFolder = "versions/"
	handoverLife   = 5 * time.Minute // for which a node is asked to wait for the version of a record
)

// handover passes a session's last version to the other workers of a directory. Without that version, a worker at
// another node could store the next message before the last one has arrived there, and the session would branch.
//
// Sessions share 4,096 files, which are not synced. A record that is lost or damaged never holds up a message.
type handover struct {
	spool  *spool // nil if there is nothing to pass on: the outbox has no directory, or the client has one node
	client *Client
	worker string
}

type handoverRecord struct {
	Digest, Worker, Node, Version string
	At                            time.Time
	Sightings                     []sighting
}

func newHandover(o *Outbox) handover {
	if spool, ok := o.storage.(*spool); ok && o.client != nil && len(o.client.nodes) > 1 {
		return handover{spool, o.client, rand.Text()}
	}
	return handover{}
}

func handoverFile(path string) (file, digest string) {
	digest = fmt.Sprintf("%x", sha256.Sum256([]byte(path)))
	return handoverFolder + digest[:3], digest
}

// adopt gives the client the version of the session's last message, if another worker has sent that message.
func (h handover) adopt(path string) {
	if h.spool == nil {
		return
	}
	file, digest := handoverFile(path)
	var record handoverRecord
	saved, err := h.spool.read(file)
	if err == nil {
		err = json.Unmarshal(saved, &record)
	}
	if unlessMissing(err) != nil {
		slog.Warn("the outbox cannot read a session's last version", slog.Any("error", err))
	}
	if err != nil || record.Digest != digest || record.Worker == h.worker {
		return
	}
	seen := h.client.versions.of(path)
	seen.sightings.adopt(record.Sightings)
	if time.Since(record.At).Abs() > handoverLife {
		return
	}
	seen.mu.Lock()
	defer seen.mu.Unlock()
	seen.node, seen.version = record.Node, both(seen.version, record.Version, false)
}

// publish saves the client's version of the session.
func (h handover) publish(path string) {
	if h.spool == nil {
		return
	}
	file, digest := handoverFile(path)
	seen := h.client.versions.of(path)
	seen.mu.Lock()
	saved, err := json.Marshal(handoverRecord{digest, h.worker, seen.node, seen.version, time.Now(), seen.sightings.all()})
	seen.mu.Unlock()
	if err == nil {
		err = os.MkdirAll(h.spool.path(handoverFolder), 0o700)
	}
	if err == nil {
		err = os.WriteFile(h.spool.path(file), saved, 0o666)
	}
	if err != nil {
		slog.Warn("the outbox cannot save a session's last version", slog.Any("error", err))
	}
}
