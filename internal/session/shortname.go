package session

import (
	"crypto/sha256"
	"encoding/base32"
	"regexp"
	"strings"
)

const (
	shortNameKept = 80 // stored bytes of a long name that its short name begins with
	shortNameHash = 15 // bytes of the hash that follows
	// longNameBytes is the length up to which every name has room for any generation, even if each byte must be escaped.
	longNameBytes = (MaxNameBytes - len("n~~~~4294967296")) / 3
)

var shortNameEnd = regexp.MustCompile(`~[a-z2-7]{24}$`)

// ShortName returns the name under which a long name is used again: its beginning, and a hash of the whole. A token for a
// prefix of names still covers it, unless that prefix is longer than the beginning.
func ShortName(name string) string {
	kept, stored := name, 0
	for i, c := range name {
		stored++
		if c >= 0x80 || !plainInName(byte(c)) {
			stored += 3*len(string(c)) - 1
		}
		if stored > shortNameKept {
			kept = name[:i]
			break
		}
	}
	sum := sha256.Sum256([]byte(name))
	return kept + "~" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:shortNameHash]))
}

// mayNeedShortName reports whether some generation of a name is stored under its [ShortName].
func mayNeedShortName(name string) bool {
	return len(name) > longNameBytes && len(markedName(name, MaxGeneration)) > MaxNameBytes
}

// ReusableAsIs reports whether a name can be used a billion times before it gets a [ShortName].
func ReusableAsIs(name string) bool { return len(markedName(name, 999_999_999)) <= MaxNameBytes }

// IsCalled reports whether a client's name leads to the sessions that [NameOf] gives the name shown.
func IsCalled(shown, name string) bool {
	return shown == name || mayNeedShortName(name) && shown == ShortName(name)
}

// NewestOfName returns the latest generation of a name, including those under its [ShortName].
func NewestOfName(r Reader, space, name string) (uint64, error) {
	if mayNeedShortName(name) {
		if newest, err := NewestAt(r, space, SessionOf(ShortName(name), 0)); newest > 0 || err != nil {
			return newest, err
		}
	}
	return NewestAt(r, space, SessionOf(name, 0))
}

// LongName returns the name of which this one is the [ShortName], if the node has the first session of that name. Otherwise it
// returns the name itself. It looks at the sessions whose names begin alike.
func LongName(r Reader, space, name string) (string, error) {
	kept := shortNameEnd.ReplaceAllString(name, "")
	if kept == name || len(kept) < shortNameKept/4 {
		return name, nil
	}
	for _, stem := range []string{kept, strings.TrimSuffix(markedName(kept, 1), generationMark+"1")} {
		for id, err := range SessionsFrom(r, space, stem) {
			if err != nil {
				return "", err
			}
			if long, _ := NameOf(id); long != name && IsCalled(name, long) {
				return long, nil
			}
		}
	}
	return name, nil
}
