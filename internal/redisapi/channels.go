package redisapi

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/token"
)

// publish carries out PUBLISH in the selected space.
func (c *conn) publish(r *request) any {
	if len(r.args) != 2 {
		return failureOf(errArity(r.name))
	}
	if len(r.args[0]) > MaxName {
		return failureOf(errName)
	}
	space, channel := c.server.Spaces[c.space], string(r.args[0])
	if err := c.may(service.Publish{Space: space, Channel: channel}); err != nil {
		return c.refuse(r.name, space, channel, err)
	}
	return c.server.hub.publish(space, channel, r.args[1])
}

// subscribe carries out SUBSCRIBE and PSUBSCRIBE in the selected space. The hub queues the
// confirmations. As in Redis, one channel that is not allowed refuses the whole command.
func (c *conn) subscribe(r *request, glob bool) any {
	if len(r.args) == 0 {
		return failureOf(errArity(r.name))
	}
	space := c.server.Spaces[c.space]
	channelOf := func(name []byte) string {
		if glob {
			return ""
		}
		return string(name)
	}
	for _, name := range r.args {
		if !glob && len(name) > MaxName {
			return failureOf(errName)
		}
		var action service.Action = service.Subscribe{Space: space, Channel: string(name)}
		if glob { // each message is checked when it is published
			action = service.Enter{Right: token.Read, Space: space}
		}
		if err := c.may(action); err != nil {
			return c.refuse(r.name, space, channelOf(name), err)
		}
	}
	for _, name := range r.args {
		if err := c.server.hub.enter(c, topic{space, subject{string(name), glob}}); err != nil {
			return failureOf(err)
		}
		c.server.Audit.Read(c.auditLine(r.name, space, channelOf(name)))
	}
	return several{}
}

// unsubscribe carries out UNSUBSCRIBE and PUNSUBSCRIBE, whatever space is selected.
func (c *conn) unsubscribe(r *request, glob bool) any {
	var names []string
	for _, name := range r.args {
		names = append(names, string(name))
	}
	if len(names) == 0 {
		for s := range c.topics { // only this goroutine changes them
			if s.glob == glob {
				names = append(names, s.name)
			}
		}
		slices.Sort(names)
	}
	if len(names) == 0 {
		return pushed{[]byte(r.name), nil, len(c.topics)}
	}
	for _, name := range names {
		c.server.hub.exit(c, subject{name, glob})
	}
	return several{}
}
