package gate

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
)

// seenFile lies beside the credentials, and has the name and time of each node.
const seenFile = "seen"

// Sightings has when each node was connected last, to any core node.
type Sightings struct {
	dir string

	mu sync.Mutex       // guards what follows
	at map[string]int64 // in seconds since 1970
}

// OpenSightings reads what was written down. Without it the times of nodes that are away are
// not known.
func OpenSightings(data string, log *slog.Logger) *Sightings {
	s := &Sightings{dir: filepath.Join(data, credentials.Dir), at: make(map[string]int64)}
	text, err := os.ReadFile(filepath.Join(s.dir, seenFile))
	if err == nil {
		err = json.Unmarshal(text, &s.at)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("it is not known when nodes were seen last", slog.Any("error", err))
	}
	if s.at == nil { // the file says null
		s.at = make(map[string]int64)
	}
	return s
}

// Note says that nodes are connected.
func (s *Sightings) Note(now time.Time, names ...string) {
	seen := make(map[string]int64, len(names))
	for _, name := range names {
		seen[name] = now.Unix()
	}
	s.Learn(seen, now)
}

// Learn takes what a core node has seen. A time to come is that of a wrong clock.
func (s *Sightings) Learn(seen map[string]int64, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, at := range seen {
		if have, ok := s.at[name]; at <= now.Unix() && (!ok || have < at || have > now.Unix()) {
			s.at[name] = at
		}
	}
}

// All gives the times of all nodes.
func (s *Sightings) All() map[string]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.at)
}

// Last is when a node was seen, and zero if nobody knows.
func (s *Sightings) Last(name string) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at, ok := s.at[name]; ok {
		return time.Unix(at, 0).UTC()
	}
	return time.Time{}
}

// Write keeps the times of the nodes that are known.
func (s *Sightings) Write(known map[string]bool) error {
	s.mu.Lock()
	maps.DeleteFunc(s.at, func(name string, _ int64) bool { return !known[name] })
	text, err := json.Marshal(s.at)
	s.mu.Unlock()
	if err == nil {
		err = credentials.WriteFile(s.dir, seenFile, text)
	}
	if err != nil {
		return fmt.Errorf("write down when nodes were seen: %w", err)
	}
	return nil
}
