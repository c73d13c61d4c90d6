package membership

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
)

// SharedNames notes names that two running nodes use, as long as there are signs of it.
// The zero value is ready.
type SharedNames struct {
	mu       sync.Mutex // guards what follows
	names    map[string]sharedName
	returned map[string]time.Time // when a replaced process of each name last attached again
}

type sharedName struct{ since, last time.Time }

// sharedFor is how long a sign counts. Two nodes of one name take each other's place at a
// core node every few seconds.
const sharedFor = 2 * time.Minute

// Note takes a sign, and tells the log when it is the first one.
func (s *SharedNames) Note(name string, at time.Time, log *slog.Logger) {
	s.mu.Lock()
	defer s.mu.Unlock()
	was, known := s.names[name]
	if !known || at.Sub(was.last) > sharedFor {
		was.since = at
		log.Error("two running nodes use one name", slog.String("node", name),
			slog.String("do", "give one of them another name and a data directory of its own"))
	}
	if s.names == nil {
		s.names = make(map[string]sharedName)
	}
	s.names[name] = sharedName{was.since, at}
}

// NoteReturn takes a process that has attached again after another one of its name had replaced it. Only a repeated
// return is a sign, because a single one also follows the late attach of a process that has ended.
func (s *SharedNames) NoteReturn(name string, at time.Time, log *slog.Logger) {
	if s.recordReturn(name, at) {
		s.Note(name, at, log)
	}
}

// recordReturn reports whether the name had another return within [sharedFor].
func (s *SharedNames) recordReturn(name string, at time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.returned, func(_ string, last time.Time) bool { return at.Sub(last) > sharedFor })
	_, repeated := s.returned[name]
	if s.returned == nil {
		s.returned = make(map[string]time.Time)
	}
	s.returned[name] = at
	return repeated
}

// Has reports whether a name is shared.
func (s *SharedNames) Has(name string, at time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	n, ok := s.names[name]
	return ok && at.Sub(n.last) <= sharedFor
}

// Report adds the degraded mode to a node's status.
func (s *SharedNames) Report(st *service.Status, at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var names []string
	var since time.Time
	for name, n := range s.names {
		if at.Sub(n.last) > sharedFor {
			delete(s.names, name)
			continue
		}
		names = append(names, name)
		if since.IsZero() || n.since.Before(since) {
			since = n.since
		}
	}
	if len(names) == 0 {
		return
	}
	slices.Sort(names)
	st.Degraded = append(st.Degraded, service.Degradation{Name: "name_shared", Since: since.UTC(), Detail: fmt.Sprintf(
		"two running nodes call themselves %s; what others write comes to each with pauses; "+
			"give one of them another name and a data directory of its own", strings.Join(names, ", "))})
}
