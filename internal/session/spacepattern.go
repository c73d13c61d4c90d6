package session

import "strings"

// A pattern of spaces is the name of a space, "*" for all spaces, or a prefix with "*" behind it, such as "driver-*".

// ValidSpacePattern reports whether a text is a pattern of spaces.
func ValidSpacePattern(pattern string) bool {
	return pattern == "*" || ValidName(strings.TrimSuffix(pattern, "*"))
}

// IsSpacePrefix reports whether a pattern stands for the spaces with a prefix. It is false for a name, and for "*".
func IsSpacePrefix(pattern string) bool { return pattern != "*" && strings.HasSuffix(pattern, "*") }

// MatchesSpace reports whether a pattern covers a space. space may be a pattern too.
func MatchesSpace(pattern, space string) bool {
	if prefix, open := strings.CutSuffix(pattern, "*"); open {
		return strings.HasPrefix(space, prefix)
	}
	return pattern == space
}
