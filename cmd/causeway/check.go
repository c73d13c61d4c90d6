package main

import (
	"fmt"
	"log/slog"
	"os"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// checkNode carries out --check. The function check gives the node's name; its warnings go to standard error.
func checkNode(role, data string, std streams, check func(*slog.Logger) (string, error)) error {
	log := slog.New(slog.NewTextHandler(std.err, &slog.HandlerOptions{Level: slog.LevelWarn,
		ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey {
				return slog.Attr{}
			}
			return a
		}}))
	if line := os.Getenv(envInvitation); line != "" && !credentials.Exist(data) {
		if _, err := trust.DecodeInvitation(line); err != nil {
			return fmt.Errorf("%s: %w", envInvitation, err)
		}
		log.Warn("the node joins when it starts, so the configuration is checked without its certificate")
	}
	name, err := check(log)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "the configuration of %s %s is valid\n", role, name)
	return err
}
