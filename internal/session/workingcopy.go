package session

import (
	"maps"
	"regexp"
	"strings"
)

// A program that keeps its conversation in a session may also ask its model through the OpenAI endpoint. The endpoint then
// stores the same turns in a chain, because the next request may refer to them. Such a chain is a working copy of the session:
// it has the session's labels, and lists and searches leave it out. Package service keeps it in step with the session.

const (
	// ChainPrefix begins the name of a session that has responses without a conversation.
	ChainPrefix = "chain_"
	// ChainLabelPrefix begins the keys of the labels that relate a chain to other sessions.
	ChainLabelPrefix = "chain."
	// CopyLabel has the name of the session of which a chain is a working copy. Further sessions are its aliases.
	CopyLabel = ChainLabelPrefix + "copy_of"
	// MatchedLabel says that only the words of a question link a working copy to its session, and no id does yet.
	MatchedLabel = ChainLabelPrefix + "matched_by"

	// MaxAliases bounds the further values of one label, such as the names of a person.
	MaxAliases = 16
)

var chainName = regexp.MustCompile(`^` + ChainPrefix + `|` + ChainPrefix + `[a-z2-7]{16}$`)

// IsChain reports whether the OpenAI endpoint has opened a session for responses without a conversation.
func IsChain(id string) bool {
	name, _ := NameOf(id)
	return strings.Contains(name, ChainPrefix) && chainName.MatchString(name) // lists ask for each session
}

// IsWorkingCopy reports whether a session with these labels is a working copy of another one.
func IsWorkingCopy(id string, labels map[string]string) bool {
	return labels[CopyLabel] != "" && IsChain(id)
}

// SelectsWorkingCopies reports whether a list by a label, "key=value", has working copies too. A working copy has a fallback
// label only until its session has taken that label over, so a review of an outage lists each answer once.
func SelectsWorkingCopies(label string) bool {
	key, _, _ := strings.Cut(label, "=")
	return strings.HasPrefix(key, ChainLabelPrefix) || IsFallbackKey(key)
}

// LabelsForCopy returns the labels that a chain lacks to be a working copy of a session. The names of people get room first.
func LabelsForCopy(chain map[string]string, id string, labels map[string]string) map[string]string {
	wanted := WithoutFallback(chain)
	add := func(key, value string, limit int) {
		if wanted[key] == "" && len(wanted) < limit {
			wanted[key] = value
		}
		AddAlias(wanted, key, value, limit)
	}
	name, _ := NameOf(id)
	if wanted == nil {
		wanted = map[string]string{}
	}
	add(CopyLabel, name, MaxLabels)
	add(UserLabel, labels[UserLabel], MaxLabels)
	for _, person := range append(NamesIn(labels), AskersIn(labels)...) {
		add(UserLabel, person, MaxLabels)
	}
	for _, key := range SortedKeys(WithoutFallback(labels)) {
		if MainKey(key) != UserLabel && key != SharedLabel && !strings.HasPrefix(key, ChainLabelPrefix) {
			add(MainKey(key), labels[key], MaxLabels-MaxAliases)
		}
	}
	maps.DeleteFunc(wanted, func(key, value string) bool { return chain[key] == value })
	return wanted
}

// AddAlias gives a label a further value, if that makes at most limit labels. It reports whether the label has the value then.
func AddAlias(labels map[string]string, key, value string, limit int) bool {
	if labels[key] == value {
		return true
	}
	for n := 1; n <= MaxAliases; n++ {
		alias := AliasKey(key, n)
		if labels[alias] == "" && len(labels) < limit && len(alias)+len(value) <= MaxLabelBytes {
			labels[alias] = value
		}
		if labels[alias] == value {
			return true
		}
	}
	return false
}
