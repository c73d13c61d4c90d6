package e2e

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"errors"
	"maps"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
	"github.com/causeway-sync/causeway/internal/testing/streamtest"
)

// readable returns what somebody who has a node's disk can read there, by path. key is the node's key, or "".
func readable(t *testing.T, data, key string) map[string][]byte {
	t.Helper()
	contents := storetest.ReadFiles(t, data)
	var ring *keyring.Ring
	if key != "" {
		var err error
		ring, err = keyring.Parse([]byte(key))
		if err = errors.Join(err, decryptAll(contents, key)); err != nil {
			t.Fatal(err)
		}
	}
	for path, content := range contents { // also in what was decrypted
		contents[path] = append(content, search.TextsIn(content)...)
	}
	if streams := filepath.Join(data, "streams"); disk.Exists(streams) {
		maps.Copy(contents, streamtest.Contents(t, streams, ring))
	}
	return contents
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
			if bytes.HasSuffix(content[:at], []byte{3, 2}) { // the marks of a compressed and encrypted value
				contents[path] = append(contents[path], storetest.Decompress(text)...)
			}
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
