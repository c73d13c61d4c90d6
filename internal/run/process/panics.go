package process

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"os"
	"strings"
)

// This file logs the panics that a node survives, such as that of an HTTP handler.
//
// The value of a panic may quote a session. So the log has only the stack, and the message of a runtime error.

// PanicFileVariable names a file to which [LogPanic] appends each panic too. The file must exist. Tests set the variable, so
// that they fail for a panic wherever the node's log goes.
const PanicFileVariable = "CAUSEWAY_PANIC_FILE"

// LogPanic writes an error for a panic. value is the text of what recover returned.
func LogPanic(to *slog.Logger, value, stack string) {
	if !strings.HasPrefix(value, "runtime error: ") {
		value = "[withheld]"
	}
	to.LogAttrs(context.Background(), slog.LevelError, "panic in a request; please report this fault",
		slog.String("error", value), slog.String("stack", stack))
	if path := os.Getenv(PanicFileVariable); path != "" {
		if err := appendToFile(path, value+"\n"+stack+"\n"); err != nil {
			to.Error("cannot write the file of "+PanicFileVariable, slog.Any("error", err))
		}
	}
}

func appendToFile(path, text string) error {
	file, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

// ServerLog returns the ErrorLog for an HTTP server. It passes the panics of handlers to [LogPanic]. The server's other
// messages get the level debug, because any client can cause them.
func ServerLog(to *slog.Logger) *log.Logger { return log.New(serverLog{to}, "", 0) }

type serverLog struct{ to *slog.Logger }

// Write takes one message. That of a panic is "http: panic serving ADDRESS: VALUE", and then the stack on new lines.
func (l serverLog) Write(p []byte) (int, error) {
	message := strings.TrimSpace(string(p))
	_, rest, _ := strings.Cut(message, ": ") // after http or http2
	stackAt := strings.LastIndex(rest, "\ngoroutine ")
	if !strings.HasPrefix(rest, "panic serving ") || stackAt < 0 {
		l.to.Debug(message)
		return len(p), nil
	}
	_, value, _ := strings.Cut(rest[:stackAt], ": ")
	LogPanic(l.to, value, rest[stackAt+1:])
	return len(p), nil
}
