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
	const smallFile, longest = 1 << 10, 4 << 10
	salts := saltsIn(contents)
	for path, content := range contents {
		var places []int
		for at := 0; len(content) < smallFile && at < len(content); at++ {
			places = append(places, at)
		}
		for salt := range salts {
			for at, i := 0, bytes.Index(content, salt[:]); i >= 0; i = bytes.Index(content[at:], salt[:]) {
				places, at = append(places, at+i), at+i+1
			}
		}
		for _, at := range places {
			sealed := bytes.Clone(content[at:min(at+longest, len(content))])
			if len(sealed) <= sealedHead {
				continue
			}
			derived, err := hkdf.Key(sha256.New, []byte(key), sealed[:saltBytes], "causeway values", 32)
			block, other := aes.NewCipher(derived)
			if err := errors.Join(err, other); err != nil {
				return err
			}
			counter, text := append(sealed[saltBytes:sealedHead:sealedHead], 0, 0, 0, 2), sealed[sealedHead:]
			cipher.NewCTR(block, counter).XORKeyStream(text, text) // GCM without its tag
			contents[path] = append(contents[path], text...)
		}
	}
	return nil
}

const saltBytes, sealedHead = 4, 4 + 12

// saltsIn finds the salts of a store: bytes that follow the version 2, before different nonces.
func saltsIn(contents map[string][]byte) map[[saltBytes]byte]bool {
	salts, last := map[[saltBytes]byte]bool{}, map[[saltBytes]byte][]byte{}
	for _, content := range contents {
		for i := bytes.IndexByte(content, 2); i >= 0 && len(content) > i+sealedHead; i = bytes.IndexByte(content, 2) {
			content = content[i+1:]
			if salt, head := [saltBytes]byte(content), content[:sealedHead]; bytes.Count(head, []byte{0}) < 4 {
				if last[salt] != nil && !bytes.Equal(last[salt], head) {
					salts[salt] = true
				}
				last[salt] = head
			}
		}
	}
	return salts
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
