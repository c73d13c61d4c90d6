package session

import (
	"slices"
	"strings"
)

// The fallback labels mark a session in which a fallback model has answered: "model.fallback=yes", and
// "model.fallback.NODE=yes" for each node where that happened. A key for each node keeps the marks of sites that are cut off
// from each other from replacing one another.
//
// These labels describe the messages, not the person. They use only the room that other labels leave below [MaxLabels].

const fallbackKey, fallbackValue = "model.fallback", "yes"

// FallbackLabels returns the labels for an answer of a fallback at a node.
func FallbackLabels(node string) map[string]string {
	return map[string]string{fallbackKey: fallbackValue, fallbackKey + "." + node: fallbackValue}
}

// FallbackKeys returns the keys of the fallback labels among some labels, sorted.
func FallbackKeys(labels map[string]string) []string {
	return slices.DeleteFunc(SortedKeys(labels), func(key string) bool {
		return labels[key] != fallbackValue || !IsFallbackKey(key)
	})
}

// IsFallbackKey reports whether a key is that of a fallback label.
func IsFallbackKey(key string) bool {
	return key == fallbackKey || strings.HasPrefix(key, fallbackKey+".")
}

// WithoutFallback returns a copy of the labels without the fallback labels.
func WithoutFallback(labels map[string]string) map[string]string {
	return WithoutKeys(labels, FallbackKeys(labels))
}

// SurplusFallbackKeys returns the fallback labels that must go so that at most limit labels remain. Those of nodes go first.
func SurplusFallbackKeys(labels map[string]string, limit int) []string {
	if len(labels) <= limit {
		return nil
	}
	keys := FallbackKeys(labels)
	room := limit - (len(labels) - len(keys))
	return keys[max(room, 0):]
}

// IsFallbackPatch reports whether an action sets fallback labels, and does nothing else.
func IsFallbackPatch(do Action) bool {
	patch, ok := do.(PatchLabels)
	return ok && len(patch.Set) > 0 && len(patch.Remove) == 0 && len(FallbackKeys(patch.Set)) == len(patch.Set)
}
