package process

import (
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// This file keeps the last lines of a node's log in memory, in a form that may leave the machine.
//
// It keeps no debug lines, and of the attributes only numbers, times and the texts of known keys. So a new attribute is
// withheld until somebody adds it to the list.

const (
	maxRecentLines     = 200
	maxRecentLineBytes = 1024
	maxScrubbedBytes   = 512
	withheld           = "[withheld]"
)

// shownLogKeys are the keys whose texts hold no content of a session and no secret. "key" is that of a configuration,
// or a fingerprint.
var shownLogKeys = strings.Fields(`msg address api code core detail dir directory do err error for issuer key kind level method mode
	neighbour node op origin reason region rollout server source space spaces state step verdict version was what why`)

var (
	// privateTextPattern matches what errors repeat of their input: quoted text, JSON, and tokens.
	privateTextPattern = regexp.MustCompile(`(?s)"(?:[^"\\]|\\.)*"?|\{.*|\b(?:Bearer |eyJ|sk-|hv[sb]\.)[\w.~+/=*-]{8,}`)
	urlPattern         = regexp.MustCompile(`(://)(?:[^/\s]*@)?([^\s?]*)(?:\?\S*)?`)
	lineHeadPattern    = regexp.MustCompile(`^(?:time=\S+ )?level=\S+ msg=(?:"(?:[^"\\]|\\.)*"|\S*)`)
)

// ScrubText returns at most 512 bytes of an error's text, without quoted input, tokens, and the passwords and queries of URLs.
func ScrubText(text string) string {
	return truncateText(urlPattern.ReplaceAllString(privateTextPattern.ReplaceAllString(text, withheld), "$1$2"), maxScrubbedBytes)
}

func truncateText(text string, bytes int) string {
	return strings.Clone(strings.ToValidUTF8(text[:min(len(text), bytes)], ""))
}

// BareLogLine returns a line without its attributes.
func BareLogLine(line string) string { return lineHeadPattern.FindString(line) }

// RecentLog has the last 200 lines. The zero value is empty.
type RecentLog struct {
	mu    sync.Mutex // guards lines
	lines []string
}

// Beside returns a logger that writes to both log and l. The level of log does not apply to l.
func (l *RecentLog) Beside(log *slog.Logger) *slog.Logger {
	return slog.New(slog.NewMultiHandler(log.Handler(), slog.NewTextHandler(recentLogWriter{l}, &slog.HandlerOptions{ReplaceAttr: scrubAttribute})))
}

// Lines returns a copy of the lines, oldest first.
func (l *RecentLog) Lines() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]string{}, l.lines...)
}

func scrubAttribute(_ []string, a slog.Attr) slog.Attr {
	switch kind := a.Value.Kind(); {
	case kind != slog.KindString && kind != slog.KindAny:
		return a
	case slices.Contains(shownLogKeys, a.Key):
		return slog.String(a.Key, ScrubText(a.Value.String()))
	}
	return slog.String(a.Key, withheld)
}

// recentLogWriter takes one line with each call.
type recentLogWriter struct{ log *RecentLog }

func (w recentLogWriter) Write(line []byte) (int, error) {
	l := w.log
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines[max(len(l.lines)+1-maxRecentLines, 0):], truncateText(strings.TrimSpace(string(line)), maxRecentLineBytes))
	return len(line), nil
}
