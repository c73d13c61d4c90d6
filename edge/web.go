package edge

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

const (
	lookAtWeb  = 2 * time.Second // between looks whether a web certificate is to be asked for
	webTimeout = 10 * time.Second
	webPause   = time.Minute // after a question without an answer
)

// runWeb has the core make the web certificate, when the edge needs one and is attached.
func (id *identity) runWeb(ctx context.Context) error {
	var failed time.Time // when the last question without an answer was put
	return lifecycle.Every(ctx, lookAtWeb, func() {
		state := id.link.currentState()
		// A new address often ends the connection, and the question with it. The next connection need not wait.
		paused := time.Since(failed) < webPause && state.Since.Before(failed)
		if state.State != "attached" || paused || !id.access.WantsWeb() {
			return
		}
		asked := time.Now()
		if err := id.askWeb(ctx); err != nil {
			failed = asked
			id.log.Warn("no web certificate from the core", slog.Any("error", err))
		}
	})
}

func (id *identity) askWeb(ctx context.Context) error {
	ask, take, err := id.access.AskWeb()
	if err != nil {
		return err
	}
	question, err := json.Marshal(ask)
	if err != nil {
		return fmt.Errorf("ask for a web certificate: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, webTimeout)
	defer cancel()
	answer, err := id.link.conn.Request(ctx, trust.WebSubject, question)
	if err != nil {
		return err
	}
	var told trust.WebTold
	if err := json.Unmarshal(answer, &told); err != nil {
		return fmt.Errorf("answer with a web certificate: %w", err)
	}
	return take(told)
}
