package redisapi

import (
	"container/list"
	"sync"

	"github.com/causeway-sync/causeway/internal/api/luascript"
)

// scriptCache holds compiled scripts. Each owner sees only its own. When the cache is full, the owner that holds
// the most loses its least recently used script, so one client cannot push out the few scripts of another.
type scriptCache struct {
	mu     sync.Mutex
	owners map[string]*ownScripts
	bytes  int
}

type ownScripts struct {
	bySHA map[string]*list.Element
	byUse list.List // of *luascript.Script, the most recently used first
	bytes int
}

func (c *scriptCache) get(owner, sha string) *luascript.Script {
	c.mu.Lock()
	defer c.mu.Unlock()
	own := c.owners[owner]
	if own == nil || own.bySHA[sha] == nil {
		return nil
	}
	own.byUse.MoveToFront(own.bySHA[sha])
	return own.bySHA[sha].Value.(*luascript.Script)
}

func (c *scriptCache) add(owner string, script *luascript.Script) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.bytes > 0 && c.bytes+script.Bytes > ScriptCacheBytes {
		c.evict()
	}
	if c.owners[owner] == nil {
		put(&c.owners, owner, &ownScripts{})
	}
	if own := c.owners[owner]; own.bySHA[script.SHA] == nil {
		put(&own.bySHA, script.SHA, own.byUse.PushFront(script))
		own.bytes += script.Bytes
		c.bytes += script.Bytes
	}
}

// evict drops one script. The caller holds the lock.
func (c *scriptCache) evict() {
	var owner string
	var largest *ownScripts
	for name, own := range c.owners {
		if largest == nil || own.bytes > largest.bytes {
			owner, largest = name, own
		}
	}
	script := largest.byUse.Remove(largest.byUse.Back()).(*luascript.Script)
	delete(largest.bySHA, script.SHA)
	largest.bytes -= script.Bytes
	if c.bytes -= script.Bytes; largest.bytes == 0 {
		delete(c.owners, owner)
	}
}

func (c *scriptCache) flush(owner string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if own := c.owners[owner]; own != nil {
		c.bytes -= own.bytes
		delete(c.owners, owner)
	}
}
