package responses

import "strings"

// ContextFull reports whether an error, as a body or as an event, says that the running requests of a server have filled
// the context that they share. llama.cpp then ends them all. It has other words for one request that is too long.
func ContextFull(body []byte) bool {
	return strings.Contains(text(errorDetails(body)["message"]), "Context size has been exceeded")
}
