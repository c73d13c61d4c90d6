package service

import (
	"encoding/json"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/keyexpiry"
)

// RedisMessages is the member of a context, below "redis", in which clients of Redis keep a deadline for the
// session's messages. The messages are hidden and later removed by it, so writing it counts as setting an expiry.
const RedisMessages = keyexpiry.ListPart

// setsRedisDeadline reports whether a context, or a merge patch of one, has that member.
func setsRedisDeadline(context []byte) bool {
	var top, parts map[string]json.RawMessage
	if json.Unmarshal(context, &top) != nil || json.Unmarshal(top["redis"], &parts) != nil {
		return false
	}
	return parts[RedisMessages] != nil && string(parts[RedisMessages]) != "null"
}

// importsRedisDeadline is [setsRedisDeadline] for a change of an import.
func importsRedisDeadline(c *session.CopiedChange) bool {
	for path := range c.Set {
		if strings.HasPrefix(path+"/", "/redis/"+RedisMessages+"/") {
			return true
		}
	}
	return false
}
