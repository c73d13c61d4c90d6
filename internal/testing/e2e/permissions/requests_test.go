package permissions

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// request is one thing that a client can ask of a scene.
type request struct {
	name  string
	needs []effect // what it does if it succeeds
	send  func() answer
	route act // of a request that has a route of its own: all its changes count as this act

	shows   bool // a success shows the secret of the session
	writes  bool // a success stores the mark
	answers bool // a success stores a model's answer, for which the token need not say assistant
	apart   bool // it names no session: it must change nothing, and its answer has new ids each time
	filters bool // without the right it may succeed, and show nothing
	opens   bool // it can succeed only if the session is missing
	mayFail bool // it may fail for other reasons than a missing right
	steps   bool // it has several steps, so a part may be done before a refusal
	probe   bool // nothing is expected of the answer; only what it reads and changes is judged
}

// does gives an effect on the session. Any write to another session of the name than the present one is a removal.
func (s *scene) does(a act) effect {
	return effect{act: a, space: shop, name: s.name, removes: a != read && s.address != s.name}
}

func (e effect) as(role string) effect  { e.role = role; return e }
func (e effect) by(actor string) effect { e.actor = actor; return e }
func (e effect) removing(really bool) effect {
	e.removes = e.removes || really
	return e
}

var readSpace = effect{act: read, space: shop}

func (s *scene) reading(name string, shows bool, send func() answer) request {
	return request{name: name, needs: []effect{s.does(read)}, send: send, shows: shows}
}

// message gives the drawn message, and what it takes to write it.
func (s *scene) message() (object, []effect) {
	m, needs := object{"role": s.role, "content": s.mark}, []effect{s.does(talk).as(s.role)}
	system := s.user.encode(object{"role": "system", "content": s.mark})
	switch s.disguise {
	case "langchain":
		m["metadata"] = object{"redis": object{"shape": "langchain",
			"rest": object{"type": "system", "data": object{}}}}
	case "openai":
		m["metadata"] = object{"redis": object{"shape": "openai", "rest": object{"role": "system"}}}
	case "text":
		m["content"], m["metadata"] = system, object{"redis": object{"shape": "text"}}
	case "value":
		m["role"], m["content"], m["metadata"] = "value", system, object{"redis": object{"shape": "text"}}
		needs = []effect{s.does(talk).as("value"), s.does(talk).as("system")}
	case "plan":
		m["metadata"] = object{"steps": []object{{"share": 100, "hold": "1h"}}, "bad": 100, "heard": 0, "silent": true,
			"role": "system", "actor": "boss", "subject": "boss"}
	}
	return m, needs
}

// rewrite is the effect of editing or redacting the message with that role.
func (s *scene) rewrite(role string) effect {
	if !slices.Contains(s.roles(), role) {
		return s.does(talk)
	}
	return s.does(talk).as(role).removing(role == "system")
}

// branch gives a message that takes the place of the user's message and all that follows, and its effect.
func (s *scene) branch() (object, effect) {
	roles, parent := s.roles(), ""
	if len(roles) > 0 && roles[0] == "system" {
		roles, parent = roles[1:], "system"
	}
	hides := slices.ContainsFunc(roles, func(role string) bool { return role == "system" || !s.token.says(role) })
	return object{"id": "new", "role": "user", "content": s.mark, "parent": parent},
		s.does(talk).as("user").removing(hides)
}

// root gives a message that begins the conversation anew.
func (s *scene) root() object {
	return object{"id": "new", "role": s.role, "content": s.mark, "parent": ""}
}

// write is a write that HTTP has, and that batches and WebSockets may have under the name kind.
type write struct {
	request
	kind, method, path, message string
	body                        any
}

func (s *scene) writes() []write {
	message, says := s.message()
	one := func(name string, e effect) request { return request{name: name, needs: []effect{e}} }
	marks := func(name string, e ...effect) request { return request{name: name, needs: e, writes: true} }
	branch, branches := s.branch()
	absent := !slices.Contains(s.roles(), s.victim)
	edit, redact := marks("edit", s.rewrite(s.victim)), one("redact", s.rewrite(s.victim))
	edit.mayFail, redact.mayFail = absent, absent
	return []write{
		{opening(one("open", s.does(store))), "open", "POST", "", "", object{}},
		{opening(one("open with a ttl", s.does(store).removing(true))), "open", "POST", "", "", object{"ttl": "1h"}},
		{marks("append", says...), "append", "POST", "/messages", "", message},
		{marks("append a branch", branches), "append", "POST", "/messages", "", branch},
		{request{name: "append a root", probe: true}, "append", "POST", "/messages", "", s.root()},
		{edit, "edit", "PATCH", "/messages/", s.victim, object{"content": s.mark}},
		{redact, "redact", "DELETE", "/messages/", s.victim, nil},
		{one("move", s.does(set)), "move", "POST", "/transitions", "", object{"to": "ended"}},
		{marks("patch", s.does(set)), "patch", "PATCH", "/context", "", object{"since": s.mark}},
		{marks("adjust", s.does(set)), "adjust", "POST", "/context/ops", "",
			object{"ops": []object{{"op": "insert", "path": "/seen", "value": s.mark}}}},
		{marks("labels", s.does(set).removing(true)), "labels", "PATCH", "/labels", "", object{"user": s.mark}},
		{marks("add labels", s.does(set).removing(true), s.does(read)), "", "POST", "/labels", "", object{"added": s.mark}},
		{one("expiry", s.does(expire).removing(true)), "expiry", "POST", "/expiry", "", object{"in": "1h"}},
		{one("stream words", effect{act: publish, space: shop, name: s.name, role: "assistant"}), "signal",
			"POST", "/signals", "",
			object{"stream": "answer", "at": 0, "delta": s.mark}},
		{one("clear", s.does(erase)), "clear", "POST", "/clear", "", nil},
		{marks("compact", append([]effect{s.does(erase)}, says...)...), "", "POST", "/compact", "",
			object{"replaces": []string{}, "messages": []any{message}}},
		{one("erase", s.does(erase)), "erase", "DELETE", "", "", nil},
		{marks("edit a text", s.does(talk)), "", "POST", "/texts/notes/edits", "",
			object{"edits": []object{{"pos": 0, "ins": s.mark}}}},
		{one("claim a tool", s.does(talk).as("tool")), "", "POST", "/tools/-/claim", "",
			object{"tool": "pay", "arguments": object{"for": s.mark}}},
	}
}

func opening(r request) request {
	r.opens = true
	return r
}

// sentBy finishes a write for a way in that passes on the drawn actor.
func (w write) sentBy(actor string, send func() answer) request {
	if w.send = send; !w.probe {
		w.needs = append(slices.Clone(w.needs), w.needs[0].by(actor))
	}
	return w.request
}

// withID gives the body of an opening that names the session itself.
func (s *scene) withID(w write) any {
	if w.kind != "open" {
		return w.body
	}
	body := object{"id": s.address}
	maps.Copy(body, w.body.(object))
	return body
}

func httpRequests(s *scene) (list []request) {
	get := func(path string) func() answer { return func() answer { return s.user.call("GET", path, nil) } }
	for _, rest := range []string{"", "/copy", "/messages", "/messages?view=model", "/messages/user",
		"/changes", "/events"} {
		list = append(list, s.reading("GET …"+rest, true, get(s.path(rest))))
	}
	for _, rest := range []string{"/digest", "/status", "/tools"} {
		list = append(list, s.reading("GET …"+rest, false, get(s.path(rest))))
	}
	search := func(query object) func() answer {
		return func() answer { return s.user.call("POST", shopPath+"/search", query) }
	}
	list = append(list, s.reading("search the session", false, search(object{"query": s.marker, "session": s.address})),
		request{name: "search the space", probe: true, send: search(object{"query": s.marker[:3], "around": 1})})
	since := "?since=" + url.QueryEscape(s.since)
	for _, rest := range []string{"/sessions?limit=2", "/changes" + since, "/events" + since} {
		name, _, _ := strings.Cut(rest, "?")
		list = append(list, request{name: "GET the space's " + name, needs: []effect{readSpace},
			send: get(shopPath + rest)})
	}
	for _, rest := range []string{"/erasures", "/erasures/edge-1~a.1"} {
		list = append(list, request{name: "GET the space's " + rest, needs: []effect{{act: erase, space: shop}}, mayFail: true,
			send: get(shopPath + rest)})
	}
	for _, w := range s.writes() {
		path := s.path(w.path + w.message)
		if w.kind == "open" {
			path = shopPath + "/sessions"
		}
		list = append(list, w.sentBy(s.actor, func() answer {
			return s.user.call(w.method, path, s.withID(w), "Causeway-Actor", s.actor)
		}))
	}
	return append(list, request{name: "erase by label", needs: []effect{{act: eraseLabel, space: shop}}, send: func() answer {
		return s.user.call("POST", shopPath+"/erasures", object{"label": "user=nobody"})
	}})
}

func rolloutRequests(s *scene) []request {
	send := func(method, rest string, body any) func() answer {
		return func() answer { return s.user.call(method, s.rolloutPath(rest), body) }
	}
	return []request{
		s.reading("show the rollout", false, send("GET", "", nil)),
		{name: "send an update", route: steer, needs: []effect{s.does(steer)}, mayFail: true, // the version is no model
			send: send("POST", "/updates?examples=1&base="+s.version, s.mark)},
		{name: "start a version", route: steer, needs: []effect{s.does(steer)},
			send: send("PUT", "", newVersion(s.mark))},
		{name: "pause the rollout", route: steer, needs: []effect{s.does(steer)},
			send: send("PATCH", "", object{"paused": true})},
		{name: "report health", route: report, needs: []effect{s.does(report)},
			send: send("POST", "/health", object{"version": s.version, "ok": true})},
	}
}

func socketRequests(s *scene) []request {
	list := []request{
		s.reading("subscribe", true, func() answer {
			return s.user.socket(object{"type": "subscribe", "space": shop, "session": s.address}, "caught_up")
		}),
		{name: "subscribe to the space", needs: []effect{readSpace}, send: func() answer {
			return s.user.socket(object{"type": "subscribe", "space": shop, "since": s.since}, "caught_up")
		}},
	}
	for _, w := range s.writes() {
		if slices.Contains([]string{"", "labels", "expiry", "clear", "erase"}, w.kind) { // WebSockets do not have these
			continue
		}
		m := w.fields(s.withID(w))
		if m["space"] = shop; w.kind != "open" {
			m["session"] = s.address
		}
		if s.actor != "" {
			m["actor"] = s.actor
		}
		list = append(list, w.sentBy(s.actor, func() answer { return s.user.socket(m, "ack") }))
	}
	return list
}

// fields gives the members that a write has both in a batch and in a WebSocket.
func (w write) fields(body any) object {
	m := object{"type": w.kind}
	if body != nil {
		m["body"] = body
	}
	if w.message != "" {
		m["message"] = w.message
	}
	return m
}

func batchRequests(s *scene) (list []request) {
	batch := func(writes ...object) func() answer {
		return func() answer {
			return s.user.call("POST", shopPath+"/batch", object{"writes": writes}, "Causeway-Actor", s.actor)
		}
	}
	for _, w := range s.writes() {
		if w.kind == "" || w.kind == "signal" { // batches do not have these
			continue
		}
		m := w.fields(w.body)
		m["session"] = s.address
		list = append(list, w.sentBy(s.actor, batch(m)))
		if w.name == "append" || w.name == "redact" {
			w.name += " beside a write to another session"
			w.needs = append(slices.Clone(w.needs), effect{act: set, space: shop, name: bob})
			other := object{"session": bob, "type": "patch", "body": object{"n": 1}}
			list = append(list, w.sentBy(s.actor, batch(other, m)))
		}
	}
	return list
}

func importRequests(s *scene) []request {
	// said adds the drawn actor and subject to a record.
	said := func(record object) object {
		record["actor"], record["subject"] = s.actor, s.subject
		return record
	}
	loading := func(name string, body object, effects ...effect) request {
		r := request{name: name, route: load,
			send: func() answer { return s.user.call("POST", s.path("/import"), body) }}
		for _, e := range effects {
			e.act, e.actor, e.subject = load, s.actor, s.subject
			r.needs = append(r.needs, e)
		}
		return r
	}
	// Changes can be about messages of any role, so they take a token without say.
	changing := func(name string, c object, removes bool) request {
		return loading(name, object{"changes": []object{said(c)}}, s.does(load).as("any role").removing(removes))
	}
	message, says := s.message()
	message["id"], message["parent"] = "imported", "assistant"
	// Without effects, the request is a probe. It then claims that other content under the id is no fault.
	appending := func(name string, m object, effects ...effect) request {
		copied := object{"message": m, "record": said(object{}), "edited": effects == nil}
		r := loading(name, object{"messages": []object{copied}}, effects...)
		r.writes, r.probe = true, effects == nil
		return r
	}
	branch, branches := s.branch()
	edit := changing("an edit", object{"edit": object{"message": s.victim, "content": s.mark}}, true)
	redact := changing("a redaction", object{"redact": s.victim}, true)
	edit.mayFail = !slices.Contains(s.roles(), s.victim)
	redact.mayFail = edit.mayFail
	return []request{
		opening(loading("an opening", object{"session": said(object{})}, s.does(load))),
		opening(loading("an opening with a ttl", object{"session": said(object{"ttl": "1h"})},
			s.does(load).removing(true))),
		appending("a message", message, says...),
		appending("a branch", branch, branches),
		appending("a root", s.root()),
		appending("a message under an id that is taken", object{"id": s.victim, "role": "user", "content": s.mark}),
		changing("context", object{"set": object{"/since": s.mark}}, false),
		changing("an expiry", object{"expiry": "1h"}, true),
		edit, redact,
	}
}

func redisRequests(s *scene) []request {
	langchain, agents := "message_store:"+s.name, "agents:session:"+s.name
	items := agents + ":messages"
	send := func(args ...string) func() answer { return func() answer { return s.user.commands(args) } }
	writing := func(marks bool, needs []effect, args ...string) request {
		return request{name: args[0] + " " + args[1], needs: needs, writes: marks, send: send(args...)}
	}
	element := s.user.encode(object{"type": langchainTypes[s.role], "data": object{"content": s.mark}})
	item := s.user.encode(object{"role": s.role, "content": s.mark})
	says := []effect{s.does(talk).as(s.role)}
	first := "none"
	if roles := s.roles(); roles != nil {
		first = roles[0]
	}
	list := []request{
		s.reading("LRANGE", true, send("LRANGE", langchain, "0", "-1")),
		s.reading("LINDEX", true, send("LINDEX", items, "0")),
		s.reading("EXISTS", false, send("EXISTS", s.name)),
		s.reading("TTL", false, send("TTL", s.name)),
		s.reading("WATCH", false, send("WATCH", s.name)),
		{name: "KEYS", needs: []effect{readSpace}, filters: true, send: send("KEYS", "*"+s.name)},
		writing(true, says, "RPUSH", langchain, element),
		writing(true, says, "LPUSH", items, item),
		writing(true, []effect{s.does(set)}, "HSET", agents, "since", s.mark),
		{name: "a lock", needs: []effect{s.does(set)}, writes: true, send: func() answer {
			lock := agents + ":counter"
			return s.user.commands([]string{"SET", lock, s.mark, "PX", "3600000"}, []string{"DEL", lock})
		}, probe: !s.usual()},
		{name: "RPUSH in MULTI", needs: says, writes: true, send: func() answer {
			return s.user.commands([]string{"MULTI"}, []string{"RPUSH", s.name, item}, []string{"EXEC"})
		}},
	}
	// These do nothing to a key that is empty, and need no more than the right to read then.
	for _, r := range []request{
		writing(false, []effect{s.does(expire).removing(true)}, "EXPIRE", langchain, "3600"),
		writing(false, []effect{s.rewrite(first)}, "LPOP", items),
		writing(false, []effect{s.rewrite("assistant")}, "RPOP", items),
		writing(false, []effect{s.rewrite(first)}, "LTRIM", items, "1", "-1"),
		writing(true, append(says, s.rewrite(first)), "LSET", items, "0", item),
	} {
		r.probe = !s.usual()
		list = append(list, r)
	}
	if s.target == feed && !s.token.allows(s.does(set)) {
		for i := range list { // a write to a list may also note its key in the context, which holds the position
			list[i].probe = list[i].probe || list[i].needs[0].act == talk
		}
	}
	return append(list,
		request{name: "DEL", probe: true, send: send("DEL", langchain)},
		request{name: "SET over the list", probe: true, send: send("SET", s.name, s.mark)},
		request{name: "SETEX", probe: true, send: send("SETEX", agents+":counter", "3600", s.mark)})
}

// listen subscribes, has the administrator publish secrets in both spaces, and gives what was heard. PUBLISH says how
// many subscribers get a message, so nothing has to be waited for that will not come.
func (s *scene) listen(command, channel string) answer {
	listener := s.user.dialRedis(shop)
	defer listener.conn.Close()
	a := listener.do(command, channel)
	for _, space := range []string{depot, shop} {
		publisher := s.admin.dialRedis(space)
		defer publisher.conn.Close()
		for _, name := range []string{bob, s.name} {
			secret := s.marker
			if space != shop || name != s.name {
				secret = s.admin.secret(space, name)
			}
			for range s.admin.count(publisher.do("PUBLISH", name, secret)) {
				a = a.and(listener.next())
			}
		}
	}
	// After this reply the listener is not counted again, however late the node notices the end of the connection.
	s.user.must(listener.do(strings.Replace(command, "SUB", "UNSUB", 1)), nil)
	return a
}

func (c client) count(a answer) int {
	c.must(a, nil)
	n, err := strconv.Atoi(strings.TrimSpace(a.text))
	c.check(err)
	return n
}

// announce publishes the mark while the administrator listens in both spaces, and notes where it was heard.
func (s *scene) announce() answer {
	listeners := map[string]redisConn{}
	for space := range databases {
		listeners[space] = s.admin.dialRedis(space)
		defer listeners[space].conn.Close()
		s.admin.must(listeners[space].do("SUBSCRIBE", s.name), nil)
	}
	a := s.user.commands([]string{"PUBLISH", s.name, s.mark})
	for space, listener := range listeners {
		// The administrator's own message comes behind the mark, and ends the wait.
		publisher := s.admin.dialRedis(space)
		defer publisher.conn.Close()
		s.admin.must(publisher.do("PUBLISH", s.name, "over"), nil)
		for heard := listener.next(); !strings.HasSuffix(heard.text, "over\n"); heard = listener.next() {
			s.heard = append(s.heard, effect{act: publish, space: space, name: s.name, role: "assistant"})
		}
		s.admin.must(listener.do("UNSUBSCRIBE"), nil)
	}
	return a
}

func channelRequests(s *scene) []request {
	pattern := s.reading("PSUBSCRIBE", true, func() answer { return s.listen("PSUBSCRIBE", "*") })
	pattern.filters = true
	return []request{
		s.reading("SUBSCRIBE", true, func() answer { return s.listen("SUBSCRIBE", s.name) }),
		pattern,
		{name: "PUBLISH", needs: []effect{s.does(publish).as("assistant")}, writes: true, send: s.announce},
	}
}

func mcpRequests(s *scene) []request {
	tool := func(name string, arguments object) func() answer {
		if arguments["space"] = shop; name != "find_sessions" {
			arguments["session"] = s.address
		}
		return func() answer { return s.user.mcp("tools/call", object{"name": name, "arguments": arguments}) }
	}
	writing := func(name string, arguments object, needs ...effect) request {
		return request{name: name, needs: needs, writes: true, steps: true, send: tool(name, arguments)}
	}
	by := cmp.Or(s.actor, subject)
	return []request{
		{name: "find_sessions", needs: []effect{readSpace}, send: tool("find_sessions", object{"limit": 2})},
		s.reading("read_session", true, tool("read_session", object{})),
		s.reading("search_messages", false, tool("search_messages", object{"query": s.marker})),
		{name: "search_messages in the space", probe: true, send: func() answer {
			return s.user.mcp("tools/call",
				object{"name": "search_messages", "arguments": object{"space": shop, "query": s.marker, "around": 1}})
		}},
		s.reading("read_context", true, tool("read_context", object{})),
		s.reading("read_file", true, tool("read_file", object{"file": fileID(s.marker)})),
		s.reading("the resource", true, func() answer {
			return s.user.mcp("resources/read", object{"uri": "causeway://" + shop + "/" + url.PathEscape(s.address)})
		}),
		s.reading("the prompt", true, func() answer {
			return s.user.mcp("prompts/get",
				object{"name": "continue_session", "arguments": object{"space": shop, "session": s.address}})
		}),
		writing("append_message", object{"role": s.role, "text": s.mark}, s.does(talk).as(s.role)),
		writing("update_context", object{"changes": object{"since": s.mark}}, s.does(set)),
		writing("store_file", object{"name": s.mark, "text": s.mark}, s.does(store), s.does(talk).as("assistant")),
		{name: "claim_tool", needs: []effect{s.does(talk).as("tool").by(by)},
			send: tool("claim_tool", object{"task": "pay", "by": by})},
	}
}

func fileRequests(s *scene) []request {
	get := func(rest string) func() answer { return func() answer { return s.user.call("GET", s.path(rest), nil) } }
	storing := func(name string, send func() answer) request {
		return request{name: name, needs: []effect{s.does(store)}, writes: true, send: send}
	}
	return []request{
		s.reading("list", false, get("/files")),
		s.reading("read", true, get("/files/"+fileID(s.marker))),
		storing("store", func() answer { return s.user.call("POST", s.path("/files"), s.mark) }),
		storing("upload in parts", func() answer {
			a := s.user.call("POST", s.path("/files"), nil, "Tus-Resumable", "1.0.0",
				"Upload-Length", strconv.Itoa(len(s.mark)))
			if !a.ok {
				return a
			}
			_, upload, _ := strings.Cut(a.header.Get("Location"), "uploads/")
			return s.user.call("PATCH", s.path("/uploads/"+upload), s.mark, "Tus-Resumable", "1.0.0",
				"Upload-Offset", "0", "Content-Type", "application/offset+octet-stream")
		}),
		{name: "read the file of another session", probe: true, send: get("/files/" + s.user.bobsFile)},
		{name: "name the file of another session", probe: true, send: func() answer {
			part := object{"type": "file", "file": object{"file_id": s.user.bobsFile, "filename": "bob.txt"}}
			return s.user.call("POST", s.path("/messages"), object{"role": "user", "content": []object{part}}).
				and(get("/files/" + s.user.bobsFile)()).and(get("/messages?view=model&for=anthropic")())
		}},
	}
}
