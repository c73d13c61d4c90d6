package httpapi

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// wantsWholeTail reports whether a page of the last messages that has ended early is to be sent
// whole all the same. Clients ask for the last n messages with one call, and do not follow next.
func wantsWholeTail(w http.ResponseWriter, q *service.MessageQuery, brief bool, got int, next string) bool {
	return exchange.Direct(w) && q.Tail && q.Before == "" && !q.Tree && !brief && next != "" && got < q.Limit
}

// tailPart is a part of a long page: the query that reads it, and where the part before it ends.
type tailPart struct {
	query service.MessageQuery
	next  string
}

// sendWholeTail sends a page that is too large for memory, part by part. last are its last
// messages, next is the first of those. It walks back to find the parts, then reads each again.
func (a *api) sendWholeTail(
	w http.ResponseWriter, r *http.Request, q service.MessageQuery, last []session.Message, next string,
) error {
	space, id := r.PathValue("space"), r.PathValue("session")
	var parts []tailPart
	for q.Limit -= len(last); q.Limit > 0 && next != ""; {
		q.Before = next
		msgs, before, err := a.svc.Messages(r.Context(), space, id, q)
		if err != nil {
			return err
		}
		parts, next = append(parts, tailPart{q, before}), before
		q.Limit -= len(msgs)
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	lead := `{"messages":[`
	write := func(msgs []session.Message) error {
		a.shortenMessages(space, id, msgs)
		for i := range msgs {
			b, err := msgs[i].MarshalJSON()
			if err != nil {
				return err
			}
			if _, err := fmt.Fprintf(w, "%s%s", lead, b); err != nil {
				return fmt.Errorf("%w: %w", refusal.ErrUnavailable, err)
			}
			lead = ","
		}
		return nil
	}
	for _, part := range slices.Backward(parts) {
		msgs, before, err := a.svc.Messages(r.Context(), space, id, part.query)
		if err == nil && before != part.next { // a gap or a repeat must not look like a page
			err = fmt.Errorf("the session changed while its page was sent: %w", refusal.ErrUnavailable)
		}
		if err == nil {
			err = write(msgs)
		}
		if err != nil {
			return err
		}
	}
	if err := write(last); err != nil {
		return err
	}
	end := []byte("]")
	if next != "" {
		end = rawjson.AppendString(append(end, `,"next":`...), next)
	}
	_, _ = w.Write(append(end, "}\n"...)) // as in send
	return nil
}
