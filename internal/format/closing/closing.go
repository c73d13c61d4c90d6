// Package closing recognises the empty messages in which the OpenAI endpoint keeps the status of a response.
// Views for people and frameworks leave these messages out.
package closing

import "strings"

// Is reports whether a message with this id is a closing message. The id decides, because redaction removes the metadata.
func Is(id string) bool {
	kind, random, _ := strings.Cut(id, "_cw")
	return (kind == "resp" || kind == "run") && len(random) == 16 &&
		strings.Trim(random, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
}

// Prefixes returns the beginnings of the ids for which [Is] can be true.
func Prefixes() []string { return []string{"resp_cw", "run_cw"} }
