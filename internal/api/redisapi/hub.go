package redisapi

import "sync"

// hub passes messages between the clients of this node. It never waits for a client.
type hub struct {
	mu       sync.Mutex                     // guards what follows, and conn.topics
	channels map[topic]listeners            // subscribers of single channels
	patterns map[string]map[string]*matcher // by space and glob
	owned    map[string]map[topic]int       // subscriptions to patterns, by client
}

// topic is a channel or a pattern of a space.
type topic struct {
	space string
	subject
}

// subject is a topic as clients name it.
type subject struct {
	name string
	glob bool
}

type listeners map[*conn]struct{}

// matcher is a pattern and its subscribers.
type matcher struct {
	glob  string
	match glob
	conns listeners
}

// subscription stays in the space where it was made, and counts for the client that made it.
type subscription struct{ space, client string }

// publish queues a message for the subscribers that may read the channel, and returns their number.
func (h *hub) publish(space, channel string, message []byte) int {
	return h.reach(space, channel, func(c *conn, m *matcher) bool {
		if m == nil {
			return c.push(pushed{[]byte("message"), []byte(channel), message})
		}
		return c.push(pushed{[]byte("pmessage"), []byte(m.glob), []byte(channel), message})
	})
}

// reach calls send for each subscription that hears a channel, with its pattern or nil, and counts the successes.
func (h *hub) reach(space, channel string, send func(*conn, *matcher) bool) int {
	var matching []*matcher
	for _, m := range h.candidates(space, channel) {
		if m.match.matches(channel) { // without the lock, so that costly patterns delay nobody else
			matching = append(matching, m)
		}
	}
	n := 0
	deliver := func(to listeners, m *matcher) {
		for c := range to {
			if c.hears(space, channel) && send(c, m) {
				n++
			}
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	deliver(h.channels[topic{space, subject{name: channel}}], nil)
	for _, m := range matching {
		deliver(m.conns, m)
	}
	return n
}

// candidates returns the patterns that have a subscriber who may read the channel.
func (h *hub) candidates(space, channel string) (list []*matcher) {
	h.mu.Lock()
	defer h.mu.Unlock()
	hears := map[*conn]bool{}
	for _, m := range h.patterns[space] {
		for c := range m.conns {
			if _, asked := hears[c]; !asked {
				hears[c] = c.hears(space, channel)
			}
			if hears[c] {
				list = append(list, m)
				break
			}
		}
	}
	return list
}

// enter subscribes to a topic, and queues the confirmation before any message of the topic.
func (h *hub) enter(c *conn, to topic) (err error) {
	var match glob
	if to.glob {
		if match, err = pattern(to.name); err != nil {
			return err
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	client := c.present.Load().client
	_, again := c.topics[to.subject]
	switch owned := h.owned[client]; {
	case !again && len(c.topics) >= MaxSubscriptions:
		return errSubscriptions
	case to.glob && owned[to] == 0 && len(owned) >= MaxPatterns:
		return errPatterns
	}
	if err := c.topicMemory.add(to.size()); err != nil {
		return err
	}
	h.drop(c, to.subject)
	put(&c.topics, to.subject, subscription{to.space, client})
	if to.glob {
		h.addPattern(c, client, to, match)
	} else {
		conns := h.channels[to]
		put(&conns, c, struct{}{})
		put(&h.channels, to, conns)
	}
	c.push(pushed{[]byte(to.prefix() + "subscribe"), []byte(to.name), len(c.topics)})
	return nil
}

func (h *hub) addPattern(c *conn, client string, to topic, match glob) {
	inSpace, owned := h.patterns[to.space], h.owned[client]
	if inSpace[to.name] == nil {
		put(&inSpace, to.name, &matcher{to.name, match, listeners{}})
		put(&h.patterns, to.space, inSpace)
	}
	inSpace[to.name].conns[c] = struct{}{}
	put(&owned, to, owned[to]+1)
	put(&h.owned, client, owned)
}

// put sets an entry of a map that may be nil.
func put[M ~map[K]V, K comparable, V any](m *M, key K, value V) {
	if *m == nil {
		*m = M{}
	}
	(*m)[key] = value
}

// exit ends a subscription, and queues the confirmation after the last message of the topic.
func (h *hub) exit(c *conn, from subject) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.drop(c, from)
	c.push(pushed{[]byte(from.prefix() + "unsubscribe"), []byte(from.name), len(c.topics)})
}

func (h *hub) drop(c *conn, s subject) {
	sub, there := c.topics[s]
	if !there {
		return
	}
	delete(c.topics, s)
	c.topicMemory.sub(s.size())
	from := topic{sub.space, s}
	if !s.glob {
		if delete(h.channels[from], c); len(h.channels[from]) == 0 {
			delete(h.channels, from)
		}
		return
	}
	conns, owned := h.patterns[sub.space][s.name].conns, h.owned[sub.client]
	if delete(conns, c); len(conns) == 0 {
		delete(h.patterns[sub.space], s.name)
	}
	if owned[from]--; owned[from] == 0 {
		delete(owned, from)
	}
	if len(owned) == 0 {
		delete(h.owned, sub.client)
	}
}

// leave ends all subscriptions of a connection.
func (h *hub) leave(c *conn) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for s := range c.topics {
		h.drop(c, s)
	}
	c.topics = nil
	c.topicMemory.release()
}

func (h *hub) countPatterns(space string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.patterns[space])
}

func (h *hub) countSubscribers(space, channel string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.channels[topic{space, subject{name: channel}}])
}

// channelsOf returns the channels of a space that have subscribers.
func (h *hub) channelsOf(space string) (names []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for to := range h.channels {
		if to.space == space {
			names = append(names, to.name)
		}
	}
	return names
}

// prefix is the letter by which commands about patterns differ from those about channels.
func (s subject) prefix() string {
	if s.glob {
		return "p"
	}
	return ""
}

// size estimates the memory of a subscription.
func (s subject) size() int {
	if s.glob {
		return 4*entryBytes + patternBytes*len(s.name)
	}
	return 2*entryBytes + len(s.name)
}
