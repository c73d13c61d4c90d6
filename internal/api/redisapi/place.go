package redisapi

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/redislist"
)

// place is where a key lives.
type place struct {
	session string          // the name of the session
	part    string          // the member of the context below "redis"
	shape   redislist.Shape // of messages that no client of Redis wrote
	list    bool            // the key is a list if there are messages, whoever wrote them
}

// Prefixes of keys that clients use for conversations. Keys with one id meet in one session.
const (
	langchainPrefix = "message_store:"
	agentsPrefix    = "agents:session:"
)

// placeOf gives the place of a key. Any other key than those of conversations has a session
// of its own, which is called as the key.
func placeOf(key string) place {
	if id, ok := strings.CutPrefix(key, langchainPrefix); ok && id != "" {
		return place{sessionName(id), "langchain", redislist.LangChain, true}
	}
	if id, ok := strings.CutPrefix(key, agentsPrefix); ok && id != "" {
		for _, part := range []string{"messages", "counter"} {
			if rest, ok := strings.CutSuffix(id, ":"+part); ok && rest != "" {
				return place{sessionName(rest), "agents_" + part, redislist.OpenAI, part == "messages"}
			}
		}
		return place{sessionName(id), "agents", redislist.OpenAI, false}
	}
	return place{sessionName(key), own, redislist.Text, true}
}

// own is the part of a key that has a session of its own.
const own = "key"

// named reports whether the session is called as the key.
func (p place) named(key []byte) bool { return p.part == own && p.session == string(key) }

// longest is how much of a key that is no name stays readable in the name.
const longest = 24

// shortKey is a length at which a key fits into a name even if each byte is escaped.
const shortKey = session.MaxNameBytes / 4

// sessionName is the key, if a session can be called so, and can be called so again. Others get
// a name that is made of their beginning and a hash.
func sessionName(key string) string {
	if session.CheckSessionName(key) == nil && !session.IsExact(key) &&
		(len(key) <= shortKey || session.ReusableAsIs(key)) {
		return key
	}
	sum := sha256.Sum256([]byte(key))
	begin := strings.Map(func(r rune) rune {
		if r == utf8.RuneError || r < ' ' || r == 0x7f {
			return -1
		}
		return r
	}, key[:min(len(key), longest)])
	return begin + "~" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:15]))
}
