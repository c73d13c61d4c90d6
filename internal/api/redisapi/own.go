package redisapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// redisVersion is the version of Redis whose commands these are.
const redisVersion = "7.2.0"

// own carries out a command that is about the connection, or queues one; false ends the connection.
func (c *conn) own(ctx context.Context, r *request) (reply any, goes bool) {
	if c.queued != nil && !slices.Contains([]string{"exec", "discard", "multi", "watch", "quit", "reset"}, r.name) {
		return c.queue(r), true
	}
	if e, known := connCommands[r.name]; known && !e.takes(r.args) {
		return failureOf(errArity(r.name)), true
	}
	switch r.name {
	case tooLarge:
		return failureOf(errTooLarge), true
	case "ping":
		c.out.writing.Lock()
		defer c.out.writing.Unlock()
		return ping(r.args, len(c.topics) > 0 && c.out.version == 2), true
	case "pubsub":
		return c.pubsub(r.args), true
	case "multi":
		if c.queued != nil {
			return failure("ERR MULTI calls can not be nested"), true
		}
		c.queued = []request{}
		return "OK", true
	case "exec":
		return c.exec(ctx), true
	case "discard":
		if c.queued == nil {
			return failure("ERR DISCARD without MULTI"), true
		}
		c.discard()
		return "OK", true
	case "watch":
		return c.watch(ctx, r.args), true
	case "unwatch":
		c.unwatch()
		return "OK", true
	case "quit":
		return "OK", false
	case "subscribe", "psubscribe":
		return c.subscribe(r, r.name == "psubscribe"), true
	case "unsubscribe", "punsubscribe":
		return c.unsubscribe(r, r.name == "punsubscribe"), true
	case "publish":
		return c.publish(r), true
	}
	return c.about(ctx, r), true
}

// connCommands are the commands that are about no key.
var connCommands = map[string]entry{
	"multi": {}, "exec": {}, "discard": {}, "watch": {least: 1, most: -1}, "unwatch": {},
	"subscribe": {least: 1, most: -1}, "psubscribe": {least: 1, most: -1}, "unsubscribe": {most: -1}, "punsubscribe": {most: -1},
	"publish": {least: 2, most: 2}, "pubsub": {least: 1, most: -1},
	"ping": {most: -1}, "echo": {least: 1, most: 1}, "time": {}, "select": {least: 1, most: 1}, "quit": {most: -1}, "reset": {},
	"hello": {most: -1}, "auth": {least: 1, most: -1}, "client": {least: 1, most: -1},
	"info": {most: -1}, "command": {most: -1}, "config": {least: 1, most: -1}, "wait": {least: 2, most: 2},
}

// queueable are those of them that may stand between MULTI and EXEC.
var queueable = []string{"publish", "pubsub", "ping", "echo", "time", "select", "unwatch", "info", "client", "command", "config", "wait"}

// takes reports whether the command may have that many arguments.
func (e entry) takes(args [][]byte) bool {
	return len(args) >= e.least && (e.most < 0 || len(args) <= e.most)
}

func (c *conn) queue(r *request) any {
	e, known := commands[r.name]
	if !known {
		e, known = connCommands[r.name], slices.Contains(queueable, r.name)
	}
	size := valueBytes
	for _, arg := range r.args {
		size += valueBytes + len(arg)
	}
	var err error
	switch {
	case r.name == tooLarge:
		err = errTooLarge
	case !known:
		err = redisError("ERR unknown command, or one that cannot be queued: '" + r.name + "'")
	case !e.takes(r.args):
		err = errArity(r.name)
	case c.spoilt: // EXEC will carry out nothing, so nothing is kept
		return "QUEUED"
	case len(c.queued) == MaxQueued:
		err = errQueued
	case c.queueMemory.used+size > MaxQueuedBytes:
		err = errQueuedBytes
	default:
		err = c.queueMemory.add(size)
	}
	if err != nil {
		c.queued, c.spoilt = []request{}, true
		c.queueMemory.release()
		return failureOf(err)
	}
	c.queued = append(c.queued, *r)
	return "QUEUED"
}

// discard ends the transaction, if there is one, and the watching of keys.
func (c *conn) discard() {
	c.queued, c.spoilt = nil, false
	c.unwatch()
}

func (c *conn) unwatch() {
	c.watched = nil
	c.watchMemory.release()
}

// errChanged says that a watched key has changed.
var errChanged = errors.New("redisapi: a watched key has changed")

func (c *conn) exec(ctx context.Context) any {
	list, watched, spoilt := c.queued, c.watched, c.spoilt
	c.discard()
	switch {
	case list == nil:
		return failure("ERR EXEC without MULTI")
	case spoilt:
		return failure("EXECABORT Transaction discarded because of previous errors.")
	}
	keys, space, err := c.keyCommands(list)
	if err != nil {
		return "EXECABORT Transaction discarded because of: " + failureOf(err)
	}
	selected := c.space
	c.space = space
	b := batch{list: keys, atomic: true, before: func(t *txn) error {
		for w, then := range watched {
			in := t
			if w.db != t.db {
				in = c.beginIn(w.db, t.Reader, nil)
			}
			in.call = "exec"
			if now, err := in.stateOf(w.key); err != nil || now != then {
				return errors.Join(err, errChanged)
			}
		}
		return nil
	}}
	replies, err := c.together(ctx, b)
	if free, ok := errors.AsType[*unreservedError](err); ok {
		replies, err = c.takeLocks(ctx, b, free.locks)
	}
	c.space = selected
	if errors.Is(err, errChanged) {
		return noArray{}
	}
	if half, ok := errors.AsType[*halfDone](err); ok {
		return "EXECABORT Transaction discarded because of: " + c.refuse(keys[half.index].name, c.server.Spaces[space], half.session, half.err)
	}
	if err != nil {
		return c.refuse("exec", c.server.Spaces[space], "", err)
	}
	for i := range list { // what others hear of is stored
		if commands[list[i].name].do == nil {
			reply, _ := c.own(ctx, &list[i])
			replies = slices.Insert(replies, i, reply)
		}
	}
	return replies
}

// keyCommands returns the commands about keys in a transaction, and the number of their space.
func (c *conn) keyCommands(list []request) (keys []request, space int, err error) {
	space, selected := c.space, c.space
	for _, r := range list {
		if r.name == "select" {
			if n, err := c.spaceAt(r.args[0]); err == nil { // else SELECT gets the error as its reply
				selected = n
			}
		}
		if commands[r.name].do == nil {
			continue
		}
		if len(keys) > 0 && selected != space {
			return nil, 0, redisError("ERR the keys of a transaction must be in one database")
		}
		keys, space = append(keys, r), selected
	}
	return keys, space, nil
}

// spaceAt reads the argument of SELECT.
func (c *conn) spaceAt(arg []byte) (int, error) {
	n, err := integer(arg)
	if err == nil && (n < 0 || n >= int64(len(c.server.Spaces))) {
		err = redisError("ERR DB index is out of range")
	}
	return int(n), err
}

// watchedKey is a key in the space that was selected at WATCH.
type watchedKey struct {
	db  int
	key string
}

func (c *conn) watch(ctx context.Context, keys [][]byte) any {
	if c.queued != nil {
		return failure("ERR WATCH inside MULTI is not allowed")
	}
	var more map[watchedKey]string
	size := 0
	_, err := c.attempt(ctx, batch{before: func(t *txn) error {
		t.call, more, size = "watch", map[watchedKey]string{}, 0
		for _, key := range keys {
			state, err := t.stateOf(string(key))
			if err != nil {
				return err
			}
			w := watchedKey{c.space, string(key)}
			_, before := c.watched[w]
			if _, now := more[w]; !before && !now {
				more[w] = state
				size += entryBytes + len(key) + len(state)
			}
			if c.watchMemory.used+size > MaxWatchedBytes {
				return errWatched
			}
		}
		return nil
	}}, nil)
	if err == nil {
		err = c.watchMemory.add(size)
	}
	if err != nil {
		return failureOf(err)
	}
	for key, state := range more {
		put(&c.watched, key, state)
	}
	return "OK"
}

// stateOf changes with everything that is written to the session of a key, and at the key's deadline.
func (t *txn) stateOf(key string) (string, error) {
	kind, h, err := t.kind([]byte(key))
	if err != nil {
		return "", err
	}
	return h.id + " " + h.version.String() + " " + kind, nil
}

// about answers what clients ask of the server when they connect, and from time to time.
func (c *conn) about(ctx context.Context, r *request) any {
	word := ""
	if len(r.args) > 0 {
		word = strings.ToLower(string(r.args[0]))
	}
	switch r.name {
	case "ping":
		return ping(r.args, false)
	case "echo":
		return r.args[0]
	case "hello":
		return c.hello(r.args)
	case "auth":
		if len(r.args) != 1 && len(r.args) != 2 {
			return failureOf(errArity(r.name))
		}
		return c.auth(r.args...)
	case "select":
		n, err := c.spaceAt(r.args[0])
		if err != nil {
			return failureOf(err)
		}
		c.space = n
		return "OK"
	case "time":
		now := time.Now()
		return []any{strconv.AppendInt(nil, now.Unix(), 10), strconv.AppendInt(nil, int64(now.Nanosecond()/1000), 10)}
	case "wait": // a node has no replicas in the sense of Redis; its rules of durability say what a write waits for
		for _, arg := range r.args {
			if _, err := integer(arg); err != nil {
				return failureOf(err)
			}
		}
		return 0
	case "info":
		return c.info(ctx)
	case "command":
		if word == "count" {
			return len(commands) + len(connCommands)
		}
		return []any{}
	case "config":
		if word == "get" {
			return pairs{}
		}
	case "client":
		return c.client(word, r.args)
	case "reset":
		return c.reset()
	case "flushall", "flushdb":
		return failure("ERR " + strings.ToUpper(r.name) + " is not allowed here: what is held belongs to all sites")
	case "function", "fcall", "fcall_ro":
		return failure("ERR functions are not supported: use EVAL")
	}
	return failure(fmt.Sprintf("ERR unknown command '%.80s', with args beginning with: ", r.name))
}

// ping answers a subscriber that speaks RESP2 in the form of a message, as that is all it reads.
func ping(args [][]byte, subscribed bool) any {
	switch {
	case len(args) > 1:
		return failureOf(errArity("ping"))
	case subscribed:
		return []any{[]byte("pong"), slices.Concat(args...)}
	case len(args) == 1:
		return args[0]
	}
	return "PONG"
}

// reset makes the connection like a new one, except for its name.
func (c *conn) reset() any {
	c.space = 0
	c.discard()
	c.server.hub.leave(c)
	if err := c.logOut(); err != nil {
		c.cut(err)
		return several{}
	}
	return several{version{2}, "RESET"}
}

func (c *conn) setName(name []byte) any {
	if len(name) > MaxName {
		return failureOf(errName)
	}
	c.name = string(name)
	return "OK"
}

func (c *conn) hello(args [][]byte) any {
	speaks := 0
	if len(args) > 0 {
		n, err := strconv.Atoi(string(args[0]))
		if err != nil || n != 2 && n != 3 {
			return failure("NOPROTO unsupported protocol version")
		}
		speaks = n
	}
	for i := 1; i < len(args); i++ {
		switch word := strings.ToUpper(string(args[i])); {
		case word == "SETNAME" && i+1 < len(args):
			i++
			if reply := c.setName(args[i]); reply != "OK" {
				return reply
			}
		case word == "AUTH" && i+2 < len(args):
			if reply := c.auth(args[i+1], args[i+2]); reply != "OK" {
				return reply
			}
			i += 2
		default:
			return failureOf(errSyntax)
		}
	}
	if err := c.identify(); err != nil {
		return c.refuse("hello", "", "", err)
	}
	c.out.writing.Lock()
	if speaks == 0 {
		speaks = c.out.version
	}
	c.out.writing.Unlock()
	return several{version{speaks}, pairs{
		[]byte("server"), []byte("redis"), []byte("version"), []byte(redisVersion), []byte("proto"), speaks,
		[]byte("id"), c.id, []byte("mode"), []byte("standalone"), []byte("role"), []byte("master"), []byte("modules"), []any{},
	}}
}

// info has what clients look for: see the members that they name.
func (c *conn) info(ctx context.Context) any {
	loading := boolean(c.server.Store.Ready(ctx) != nil)
	return []byte("# Server\r\nredis_version:" + redisVersion + "\r\nredis_mode:standalone\r\ncauseway_node:" + c.server.Node +
		"\r\n\r\n# Persistence\r\nloading:" + strconv.Itoa(loading) + "\r\n\r\n# Replication\r\nrole:master\r\n\r\n# Cluster\r\ncluster_enabled:0\r\n")
}

func (c *conn) client(word string, args [][]byte) any {
	switch word {
	case "setinfo":
		return "OK"
	case "setname":
		if len(args) != 2 {
			return failureOf(errArity("client|setname"))
		}
		return c.setName(args[1])
	case "getname":
		if c.name == "" {
			return nil
		}
		return []byte(c.name)
	case "id":
		return c.id
	}
	return failure(fmt.Sprintf("ERR unknown subcommand '%.80s'. Try CLIENT HELP.", word))
}
