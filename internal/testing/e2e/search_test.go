package e2e

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/testing/streamtest"
)

// readable returns what somebody who has a node's disk can read there, by path. key is the node's key, or "".
func readable(t *testing.T, data, key string) map[string][]byte {
	t.Helper()
	contents := map[string][]byte{}
	err := filepath.WalkDir(data, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			contents[path], err = withoutZeros(path)
		}
		if errors.Is(err, fs.ErrNotExist) { // the node has just removed it
			return nil
		}
		return err
	})
	var ring *keyring.Ring
	if err == nil && key != "" {
		ring, err = keyring.Parse([]byte(key))
		err = errors.Join(err, decryptAll(contents, key))
	}
	if err != nil {
		t.Fatal(err)
	}
	if streams := filepath.Join(data, "streams"); disk.Exists(streams) {
		maps.Copy(contents, streamtest.Contents(t, streams, ring))
	}
	return contents
}

// withoutZeros reads a file, and leaves out its holes and its pages of zeros.
func withoutZeros(path string) (content []byte, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	page, zeros := make([]byte, 64<<10), make([]byte, 64<<10)
	for at := int64(0); ; at += int64(len(page)) {
		n := 0
		if at, err = file.Seek(at, unix.SEEK_DATA); err == nil {
			n, err = file.ReadAt(page, at)
		}
		if !bytes.Equal(page[:n], zeros[:n]) {
			content = append(content, page[:n]...)
		}
		if err == io.EOF || errors.Is(err, unix.ENXIO) {
			return content, nil
		} else if err != nil {
			return nil, err
		}
	}
}

// decryptAll appends to each file what stands behind anything that looks like a salt and a nonce. It follows the manual's
// description of a sealed value and knows no file format, so it also finds deleted values and fragments.
func decryptAll(contents map[string][]byte, key string) error {
	const salt, nonce, longest = 4, 12, 4 << 10
	nonces := map[string]map[string]bool{}
	for _, content := range contents {
		for i := bytes.IndexByte(content, 2); i >= 0 && len(content) > i+salt+nonce; i = bytes.IndexByte(content, 2) {
			content = content[i+1:]
			if s := string(content[:salt]); bytes.Count(content[:salt+nonce], []byte{0}) < 4 {
				if nonces[s] == nil {
					nonces[s] = map[string]bool{}
				}
				nonces[s][string(content[salt:salt+nonce])] = true
			}
		}
	}
	raw := maps.Clone(contents)
	for s, seen := range nonces {
		if len(seen) < 2 {
			continue
		}
		derived, err := hkdf.Key(sha256.New, []byte(key), []byte(s), "causeway values", 32)
		block, other := aes.NewCipher(derived)
		if err := errors.Join(err, other); err != nil {
			return err
		}
		for path, content := range raw {
			for i := bytes.Index(content, []byte(s)); i >= 0 && len(content) > i+salt+nonce; i = bytes.Index(content, []byte(s)) {
				content = content[i+salt:]
				plain := bytes.Clone(content[nonce:min(longest, len(content))])
				cipher.NewCTR(block, append(content[:nonce:nonce], 0, 0, 0, 2)).XORKeyStream(plain, plain) // GCM without its tag
				contents[path] = append(contents[path], plain...)
			}
		}
	}
	return nil
}

// holding lists the files that hold a text.
func holding(contents map[string][]byte, text string) (paths []string) {
	for path, content := range contents {
		if bytes.Contains(content, []byte(text)) {
			paths = append(paths, path)
		}
	}
	return paths
}
