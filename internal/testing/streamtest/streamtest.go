// Package streamtest shows tests what can be read from the streams directory of a core node.
package streamtest

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/klauspost/compress/s2"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
)

// Contents returns the bytes of every file below dir, by path. The bytes of a block are followed by the decrypted block,
// and by its messages and their ops without compression. With a nil ring, encrypted blocks stay as they are. A ring that
// does not open a block fails the test. The node may be running.
func Contents(t testing.TB, dir string, keys *keyring.Ring) map[string][]byte {
	t.Helper()
	if _, err := os.Stat(dir); err != nil {
		t.Fatal(err)
	}
	contents := map[string][]byte{}
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			contents[path], err = read(path, keys)
		}
		if errors.Is(err, fs.ErrNotExist) { // the node has just deleted it
			return nil
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return contents
}

// Find lists the files whose [Contents] have a text.
func Find(t testing.TB, dir string, keys *keyring.Ring, text string) (paths []string) {
	t.Helper()
	for path, content := range Contents(t, dir, keys) {
		if bytes.Contains(content, []byte(text)) {
			paths = append(paths, path)
		}
	}
	slices.Sort(paths)
	return paths
}

func read(path string, keys *keyring.Ring) ([]byte, error) {
	content, err := os.ReadFile(path)
	if first := filepath.Base(path)[0]; err != nil || first < '0' || first > '9' || filepath.Ext(path) == ".key" {
		return content, err
	}
	parent, name := filepath.Split(filepath.Dir(filepath.Dir(path)))
	log := streamfiles.Stream("", name, keys)
	if filepath.Base(parent) == "_js_" {
		log = streamfiles.Group("", name, keys)
	}
	block, err := log.ReadBlock(path)
	if keys == nil && errors.Is(err, streamfiles.ErrKey) {
		block, err = content, nil
	}
	if err != nil {
		return nil, err
	}
	content = append(content, block...)
	for r := range streamfiles.Records(block) {
		messages := [][]byte{r.Data}
		if log.Raft {
			if messages, err = raftMessages(r.Data); err != nil {
				return nil, err
			}
		}
		for _, m := range messages {
			content = appendOps(append(content, m...), m)
		}
	}
	return content, nil
}

// raftMessages returns the data of the stream messages in a record of a Raft log.
func raftMessages(record []byte) (messages [][]byte, err error) {
	const (
		head                = 42 // ends with the number of entries
		normal              = 0  // first byte of an entry
		message, compressed = 4, 14
		batched, batchEnd   = 16, 17 // the name of the batch and the message's place in it come before the message
	)
	le := binary.LittleEndian
	rest := record[head:]
	for range le.Uint16(record[head-2:]) {
		entry := rest[4:][:le.Uint32(rest)]
		rest = rest[4+len(entry):]
		if len(entry) < 2 || entry[0] != normal {
			continue
		}
		kind, m := entry[1], entry[2:]
		if kind == batched || kind == batchEnd {
			m = m[2:][le.Uint16(m):]
			_, placeBytes := binary.Uvarint(m)
			kind, m = m[placeBytes], m[placeBytes+1:]
		}
		if kind != message && kind != compressed {
			continue
		}
		if kind == compressed {
			if m, err = s2.Decode(nil, m); err != nil {
				return nil, err
			}
		}
		m = m[16:]    // number and time
		for range 3 { // subject, reply and headers
			m = m[2:][le.Uint16(m):]
		}
		messages = append(messages, m[4:][:le.Uint32(m)])
	}
	return messages, nil
}

// appendOps appends the ops of a message, if it has any.
func appendOps(content, message []byte) []byte {
	decoded, err := protocol.DecodeMessage(message)
	if err != nil { // a trust record, for example
		return content
	}
	var frames []protocol.Frame
	if upload, ok := decoded.(protocol.Upload); ok {
		frames = append(frames, upload.Frame)
	} else if pack, ok := decoded.(protocol.Pack); ok {
		frames = pack.Frames
	}
	for _, f := range frames {
		for _, e := range f.Entries {
			content = append(content, e.Bytes...)
		}
	}
	return content
}
