package said

import "strings"

// This file recognises the empty messages in which the OpenAI endpoint keeps the status of a response.
// Views for people and frameworks leave these messages out.

// IsClosing reports whether a message with this id is a closing message. The id decides, because redaction removes the metadata.
func IsClosing(id string) bool {
	kind, random, _ := strings.Cut(id, "_cw")
	return (kind == "resp" || kind == "run") && len(random) == 16 &&
		strings.Trim(random, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
}

// closingPrefixes returns the beginnings of the ids for which [IsClosing] can be true.
func closingPrefixes() []string { return []string{"resp_cw", "run_cw"} }
