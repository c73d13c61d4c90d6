package service

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"
)

// This file keeps the list of degraded modes that a node shows in its status, such as disk_low or clock_offset.
// Each part of the node puts its own modes in force and takes them out again.

// DegradedModes are the degraded modes in force. A mode's name is stable; its detail is for people.
type DegradedModes struct {
	now func() time.Time
	log *slog.Logger

	mu   sync.Mutex // guards list
	list []Degradation
}

// NewDegradedModes returns an empty list, which dates its modes by now.
func NewDegradedModes(now func() time.Time, log *slog.Logger) *DegradedModes {
	return &DegradedModes{now: now, log: log}
}

// Set puts a mode in force or updates its detail; it keeps the first time. It
// reports whether the mode is new.
func (m *DegradedModes) Set(name, detail string) bool {
	at := m.now()
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range m.list {
		if m.list[i].Name == name {
			m.list[i].Detail = detail
			return false
		}
	}
	m.list = append(m.list, Degradation{Name: name, Since: at.UTC(), Detail: detail})
	return true
}

// Clear takes a mode out of force. It reports whether the mode was in force.
func (m *DegradedModes) Clear(name string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := len(m.list)
	m.list = slices.DeleteFunc(m.list, func(d Degradation) bool { return d.Name == name })
	return len(m.list) < before
}

// All returns the modes in force, oldest first.
func (m *DegradedModes) All() []Degradation {
	m.mu.Lock()
	defer m.mu.Unlock()
	return append([]Degradation{}, m.list...)
}

// Note puts a mode in force or takes it out of force, and logs the change. detail is a format for args.
func (m *DegradedModes) Note(name string, on bool, detail string, args ...any) {
	if !on {
		if m.Clear(name) {
			m.log.Info("no longer degraded", slog.String("mode", name))
		}
		return
	}
	if text := fmt.Sprintf(detail, args...); m.Set(name, text) {
		m.log.Warn("degraded", slog.String("mode", name), slog.String("detail", text))
	}
}
