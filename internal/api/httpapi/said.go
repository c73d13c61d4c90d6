package httpapi

import (
	"context"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// countingClosings returns the context in which to read sessions for a query that may have readable=true.
func countingClosings(ctx context.Context, q *parse.Query) context.Context {
	if q.Flag("readable") {
		return service.WithClosingCount(ctx)
	}
	return ctx
}

func saidIn(messages []session.Message) []said.Message {
	list := make([]said.Message, len(messages))
	for i := range messages {
		list[i] = said.Of(&messages[i])
	}
	return list
}
