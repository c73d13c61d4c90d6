package link

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

const dismissalTimeout = 20 * time.Second // for five round trips of a slow link

// AskDismissal asks a core node that refuses this node whether it is out for good. The caller checks the signature of the answer.
func AskDismissal(ctx context.Context, addr string, own *credentials.Set, proxy *Proxy, ask string) (told trust.DismissalTold, _ error) {
	ctx, cancel := context.WithTimeout(ctx, dismissalTimeout)
	defer cancel()
	id := trust.DismissalID(own.Certificate())
	answer, err := Ask(ctx, Question{Addr: addr, TLS: own.ToCore(), Proxy: proxy, Token: trust.DismissalToken, Data: []byte(ask),
		Inbox: trust.DismissalInbox(id), Subject: func(core string) string { return trust.DismissalSubject(core, id) }})
	if err != nil {
		return told, err
	}
	if err := json.Unmarshal(answer, &told); err != nil {
		return told, fmt.Errorf("answer of %s: %w", addr, err)
	}
	return told, nil
}
