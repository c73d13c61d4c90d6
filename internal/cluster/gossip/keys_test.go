package gossip

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"
	"unicode/utf16"
)

// TestKeysAsSaved reads a file of keys as PowerShell writes the output of a program.
func TestKeysAsSaved(t *testing.T) {
	t.Parallel()
	var text []byte
	for _, unit := range utf16.Encode([]rune("\ufeff# till\r\nMDEyMzQ1Njc4OWFiY2RlZg==\r\n")) {
		text = binary.LittleEndian.AppendUint16(text, unit)
	}
	file := filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if keys, err := ReadKeys(t.Context(), file, nil); err != nil || len(keys) != 1 || string(keys[0]) != "0123456789abcdef" {
		t.Errorf("ReadKeys = %q, %v", keys, err)
	}
}
