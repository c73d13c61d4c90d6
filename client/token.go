package client

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync/atomic"

	"github.com/causeway-sync/causeway/internal/format/textfile"
)

// fixedTokenPauses is how often Follow and Serve pause for a token that has never changed: a quarter of a minute.
const fixedTokenPauses = 6

// errToken marks a failure of [Client.Token]. No node was asked.
var errToken = errors.New("token")

// tokenHistory tells a fixed token from one that can change. A program gives both as a function.
type tokenHistory struct {
	last    atomic.Value // string
	changes atomic.Bool
}

// tokenHistoryKey finds the client's tokenHistory in the context that [Client.Token] gets.
type tokenHistoryKey struct{}

// TokenFile returns a function for [Client.Token] that reads a file for each try, such as one that a node keeps fresh.
func TokenFile(path string) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		if history, ok := ctx.Value(tokenHistoryKey{}).(*tokenHistory); ok {
			history.changes.Store(true)
		}
		text, err := os.ReadFile(path)
		return string(text), err
	}
}

// authorize shows who asks. It returns when ctx ends, even if the token function does not.
func (c *Client) authorize(ctx context.Context, r *http.Request) error {
	source := c.Token
	if source == nil {
		return nil
	}
	var text string
	done := make(chan error, 1)
	go func() {
		done <- catchPanic(func() (err error) {
			text, err = source(context.WithValue(ctx, tokenHistoryKey{}, &c.tokens))
			return err
		})
	}()
	var err error
	select {
	case err = <-done:
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		return fmt.Errorf("%w: %w", errToken, context.Cause(ctx))
	}
	if last := c.tokens.last.Swap(text); err != nil || last != nil && last != text {
		c.tokens.changes.Store(true)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errToken, err)
	}
	decoded, err := textfile.Decode([]byte(text))
	if err != nil {
		return fmt.Errorf("%w: %w", errToken, err)
	}
	r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(decoded)))
	return nil
}

// catchPanic calls a function of the program, and returns its panic as an error.
func catchPanic(callback func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	return callback()
}

// tokenWait is the wait of Follow or Serve for a valid token.
type tokenWait struct{ pauses int }

// again reports whether a later token may mend err, and pauses if so.
func (w *tokenWait) again(ctx context.Context, c *Client, err error) bool {
	aboutToken := errors.Is(err, errToken) || judge(err) == newToken
	fixed := c.Token == nil || w.pauses >= fixedTokenPauses && !c.tokens.changes.Load()
	if !aboutToken || fixed || c.Tries > 0 || ctx.Err() != nil {
		return false
	}
	if w.pauses == 0 {
		slog.Warn("waiting for a valid token", slog.Any("error", err))
	}
	w.pauses++
	_ = c.wait(ctx, longestPause) // if ctx has ended, the caller's next attempt says so
	return true
}
