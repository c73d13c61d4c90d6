package streamfiles

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/nats-io/nats-server/v2/server"
)

// Settings reads the settings of a stream. It returns [fs.ErrNotExist] if the server has no such stream.
func (l Log) Settings() (settings server.StreamConfig, err error) {
	path := filepath.Join(l.Dir, server.JetStreamMetaFile)
	text, err := os.ReadFile(path)
	if err != nil {
		return settings, err
	}
	sum, err := os.ReadFile(filepath.Join(l.Dir, server.JetStreamMetaFileSum))
	if err != nil {
		return settings, err
	}
	if string(sum) != l.checksum(text) {
		return settings, fmt.Errorf("%s does not match its checksum", path)
	}
	text, err = l.openSettings(path, text)
	if err == nil {
		err = json.Unmarshal(text, &settings)
	}
	if err != nil {
		return settings, fmt.Errorf("read %s: %w", path, err)
	}
	return settings, nil
}

// openSettings decrypts the content of the settings file at path, if there is a key file beside it.
func (l Log) openSettings(path string, content []byte) ([]byte, error) {
	k, err := l.readKey(keyPath(path))
	if errors.Is(err, fs.ErrNotExist) {
		return content, nil
	}
	if err != nil {
		return nil, err
	}
	c := l.aead(k.seed)
	if len(content) < c.NonceSize() {
		return nil, errors.New("it is cut short")
	}
	return c.Open(nil, content[:c.NonceSize()], content[c.NonceSize():], nil)
}
