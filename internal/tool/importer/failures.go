package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"

	"github.com/causeway-sync/causeway/client"
)

// Failures lists conversations that were not imported, or not as a whole.
type Failures struct {
	Count int
	// Errors has the reasons of at most 10,000 conversations, in the order of the files. Each begins with the file and the line.
	Errors []error
}

// ErasedError says that a conversation was not imported because its session was erased. See [Options.Reopen].
type ErasedError struct{ Err error }

func (e *ErasedError) Error() string { return e.Err.Error() }
func (e *ErasedError) Unwrap() error { return e.Err }

// IsConversationError reports whether an error concerns only one conversation. After any other error the node takes no
// conversation.
func IsConversationError(err error) bool {
	p, refused := errors.AsType[*client.Problem](err)
	if refused {
		return p.Status < http.StatusInternalServerError && p.Status != http.StatusTooManyRequests
	}
	return !errors.Is(err, client.ErrUnreachable) && !errors.Is(err, context.Canceled)
}

// maxListedFailures bounds [Failures.Errors].
const maxListedFailures = 10_000

// failureList collects failures from several workers.
type failureList struct {
	mu     sync.Mutex // guards the fields below
	listed []failure
	count  int
}

type failure struct {
	file, line int
	err        error
}

func (l *failureList) add(j *job, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.count++
	if l.count <= maxListedFailures {
		l.listed = append(l.listed, failure{j.file, j.Line, fmt.Errorf("%s: %w", j.position(), err)})
	}
}

// sorted returns the failures in the order of the files.
func (l *failureList) sorted() Failures {
	l.mu.Lock()
	defer l.mu.Unlock()
	slices.SortStableFunc(l.listed, func(a, b failure) int {
		return cmp.Or(cmp.Compare(a.file, b.file), cmp.Compare(a.line, b.line))
	})
	all := Failures{Count: l.count}
	for _, one := range l.listed {
		all.Errors = append(all.Errors, one.err)
	}
	return all
}
