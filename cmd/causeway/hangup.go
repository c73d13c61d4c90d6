package main

import (
	"context"
	"log/slog"
	"os"
	"os/signal"
	"reflect"
	"slices"
	"strings"
	"syscall"

	"github.com/causeway-sync/causeway/internal/run/process"
)

// reloadable has the keys of the configuration that a running node takes over.
var reloadable = []string{"log", "models", "allow_origins", "tokens.issuers"}

// catchHangups keeps a SIGHUP until [reloadOnHangup] takes it, so that none is lost while the node starts.
func catchHangups() <-chan os.Signal {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	return hangups
}

// reloadOnHangup reads the configuration and applies it at each SIGHUP, until ctx ends. started is the configuration of the start.
func reloadOnHangup[T any](ctx context.Context, hangups <-chan os.Signal, log *slog.Logger, started T, read func() (T, error), apply func(T) error) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-hangups:
		}
		cfg, err := read()
		if err == nil {
			err = apply(cfg)
		}
		if err != nil {
			log.Error("configuration not reloaded; nothing has changed", slog.Any("error", err))
			process.NotifyStatus(log, "configuration not reloaded: "+err.Error())
		} else if keys := needRestart("", reflect.ValueOf(started), reflect.ValueOf(cfg)); len(keys) > 0 {
			log.Warn("configuration reloaded, but some changes need a restart", slog.String("key", strings.Join(keys, ",")))
			process.NotifyStatus(log, "restart to apply: "+strings.Join(keys, ", "))
		} else {
			log.Info("configuration reloaded")
			process.NotifyStatus(log, "")
		}
	}
}

// needRestart returns the keys below path that differ between two configurations, and are not reloadable.
func needRestart(path string, a, b reflect.Value) (keys []string) {
	if !a.CanInterface() || slices.Contains(reloadable, path) || reflect.DeepEqual(a.Interface(), b.Interface()) {
		return nil
	}
	if a.Kind() != reflect.Struct {
		return []string{path}
	}
	for i := range a.NumField() {
		name, _, _ := strings.Cut(a.Type().Field(i).Tag.Get("yaml"), ",")
		keys = append(keys, needRestart(strings.Trim(path+"."+name, "."), a.Field(i), b.Field(i))...)
	}
	return keys
}
