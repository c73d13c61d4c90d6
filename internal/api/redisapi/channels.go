package redisapi

import (
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service"
)

// publish carries out PUBLISH in the selected space.
func (c *conn) publish(r *request) any {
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
		c.server.Audit.Read(c.auditLine(r.name, space, channelOf(name))) // first, because the hub sends to the client at once
		if err := c.server.hub.enter(c, topic{space, subject{string(name), glob}}); err != nil {
			return failureOf(err)
		}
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

// pubsub carries out PUBSUB in the selected space. It tells only of channels that the client may read.
func (c *conn) pubsub(args [][]byte) any {
	space, word := c.server.Spaces[c.space], strings.ToLower(string(args[0]))
	var action service.Action = service.Enter{Right: token.Read, Space: space}
	if word == "numpat" { // patterns belong to no session
		action = service.Read{Space: space}
	}
	if err := c.may(action); err != nil {
		return c.refuse("pubsub", space, "", err)
	}
	list := []any{}
	switch {
	case word == "numpat" && len(args) == 1:
		return c.server.hub.countPatterns(space)
	case word == "numsub":
		for _, name := range args[1:] {
			if err := c.may(service.Subscribe{Space: space, Channel: string(name)}); err != nil {
				return c.refuse("pubsub", space, string(name), err)
			}
			list = append(list, name, c.server.hub.countSubscribers(space, string(name)))
		}
	case word == "channels" && len(args) <= 2:
		match, err := pattern(string(append(args[1:len(args):len(args)], []byte("*"))[0]))
		if err != nil {
			return failureOf(err)
		}
		for _, name := range c.server.hub.channelsOf(space) {
			if match.matches(name) && c.hears(space, name) {
				list = append(list, []byte(name))
			}
		}
		if err := c.replies.add(sizeOf(list)); err != nil {
			return failureOf(err)
		}
	default:
		return failure(fmt.Sprintf("ERR unknown subcommand or wrong number of arguments for '%.80s'", word))
	}
	return list
}
