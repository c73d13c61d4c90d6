package main

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"unicode"
)

// corpus is a long text from which messages are cut. A repeated sentence would flatter every system that compresses.
type corpus struct {
	text string // needs no escapes in JSON, and has no markSign
	used atomic.Int64
}

func newCorpus(text string) *corpus {
	return &corpus{text: strings.Join(strings.FieldsFunc(text, func(r rune) bool {
		return unicode.IsSpace(r) || unicode.IsControl(r) || r == '"' || r == '\\' || r == markSign
	}), " ")}
}

// appendNext appends the next n bytes of the text, which starts over at its end. Spaces replace a character that is cut.
func (c *corpus) appendNext(to []byte, n int) []byte {
	from := int((c.used.Add(int64(n)) - int64(n)) % int64(len(c.text)-n))
	whole := strings.ToValidUTF8(c.text[from:from+n], "")
	return append(append(to, whole...), strings.Repeat(" ", n-len(whole))...)
}

// inChinese returns the text without spaces, and with one or two of 3,000 Chinese characters in place of each word.
// So words and phrases recur as often as in the original.
func (c *corpus) inChinese() *corpus {
	rng := rand.New(rand.NewPCG(1, 1))
	ranks, characters := rand.NewZipf(rng, 1.1, 10, 2999), rng.Perm('\u9fa5'-'\u4e00')
	dictionary := map[string]string{}
	var text strings.Builder
	for word := range strings.FieldsSeq(strings.ToLower(c.text)) {
		bare := strings.TrimRight(word, ".,?!:;")
		if dictionary[bare] == "" {
			for range min(2, 1+len(bare)/4) {
				dictionary[bare] += string('\u4e00' + rune(characters[ranks.Uint64()]))
			}
		}
		text.WriteString(dictionary[bare])
		if bare != word {
			text.WriteString("。")
		}
	}
	return &corpus{text: text.String()}
}

// loadCorpus returns the recorded conversations that CAUSEWAY_DATA names, or else the manual, and says which.
func loadCorpus() (c *corpus, source string, err error) {
	pattern, source, read := "docs/*/*.md", "the manual", os.ReadFile
	data := os.Getenv("CAUSEWAY_DATA")
	if data != "" {
		pattern, source, read = filepath.Join(data, "conversations", "*.jsonl.gz"), "recorded conversations", readSpokenText
	}
	files, err := filepath.Glob(pattern)
	if err != nil {
		return nil, "", err
	}
	var all []byte
	for _, file := range files {
		text, err := read(file)
		if err != nil {
			return nil, "", fmt.Errorf("read %s: %w", file, err)
		}
		all = append(all, text...)
	}
	const leastBytes = 500_000 // a shorter text would recur within what a system compresses at once
	if len(all) < leastBytes {
		return nil, "", fmt.Errorf("%s has %d bytes of text, and the messages need %d", pattern, len(all), leastBytes)
	}
	return newCorpus(string(all)), source, nil
}

// readSpokenText returns the distinct messages of users and assistants in a gzipped file for `causeway import`.
func readSpokenText(file string) (text []byte, err error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	unpacked, err := gzip.NewReader(f)
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for lines := json.NewDecoder(unpacked); ; {
		var conversation struct {
			Turns []struct {
				Role    string
				Content any
			}
		}
		err := lines.Decode(&conversation)
		if errors.Is(err, io.EOF) {
			return text, nil
		}
		if err != nil {
			return nil, err
		}
		for _, turn := range conversation.Turns {
			content, isText := turn.Content.(string)
			if isText && !seen[content] && (turn.Role == "user" || turn.Role == "assistant") {
				seen[content] = true
				text = append(append(text, content...), ' ')
			}
		}
	}
}
