package session

import (
	"maps"
	"slices"
)

// Assign sets an entry of a map, and creates the map if it is nil.
func Assign[T any](into *map[string]T, name string, v T) {
	if *into == nil {
		*into = map[string]T{}
	}
	(*into)[name] = v
}

func SortedKeys[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }

// WithoutKeys returns a copy of labels, never nil, that lacks the given keys.
func WithoutKeys(labels map[string]string, keys []string) map[string]string {
	rest := make(map[string]string, len(labels))
	for key, value := range labels {
		if !slices.Contains(keys, key) {
			rest[key] = value
		}
	}
	return rest
}
