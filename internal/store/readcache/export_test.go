package readcache

import "github.com/causeway-sync/causeway/internal/session"

// Store returns the view's snapshot without the cache.
func (v *View) Store() session.Reader { return v.reader.store }

// UnreadBytes returns what the states without a window take.
func (c *Cache) UnreadBytes() int { return c.unread.bytes }
