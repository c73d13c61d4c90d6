package permissions

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"pgregory.net/rapid"
)

// target is the kind of session that requests are about.
type target string

const (
	prompted  target = "a session with a system message"
	corrected target = "a session with a system message in the middle"
	plain     target = "a session without a system message"
	missing   target = "a missing session"
	erased    target = "an erased session"
	earlier   target = "an earlier session of a name"
	later     target = "a session of a name after the present one"
	rollout   target = "a rollout"
	updates   target = "the model updates of a rollout"
	feed      target = "the position of a feed"
)

// bob is a session of somebody else. Both spaces have one.
const bob = "bob"

// plan is what is drawn for a case. The patterns of sessions in its token have placeholders; see [scene.pattern].
type plan struct {
	token    token
	target   target
	role     string // of a message that is written
	disguise string // how that message tries to pass for something else
	victim   string // role and id of a message that is edited or redacted
	actor    string
	subject  string // that an import names
}

// scene is a plan made real: a session with a new name, and a token for that name.
type scene struct {
	plan
	user, admin client
	name        string   // as scopes name the session
	address     string   // as requests name it
	since       string   // version of the space before the session was made
	marker      string   // secret in all messages, the context and the file
	version     string   // of a rollout
	mark        string   // what requests write
	heard       []effect // where the mark was published
}

func sessionPath(space, name string) string {
	return "/v1/spaces/" + space + "/sessions/" + url.PathEscape(name)
}

const shopPath = "/v1/spaces/" + shop

func (s *scene) path(rest string) string { return sessionPath(shop, s.address) + rest }

func (s *scene) rolloutPath(rest string) string {
	return shopPath + "/rollouts/" + strings.TrimPrefix(s.name, "rollout:") + rest
}

// addBob makes the sessions that stay the same in all cases.
func (n *node) addBob(t rapid.TB) {
	admin := n.administrator(t)
	for _, space := range []string{depot, shop} {
		admin.must(admin.call("POST", "/v1/spaces/"+space+"/sessions",
			object{"id": bob, "context": object{"note": n.secret(space, bob)}}), nil)
	}
	var file struct{ ID string }
	admin.must(admin.call("POST", sessionPath(shop, bob)+"/files", n.secret(shop, bob)), &file)
	n.bobsFile = file.ID
	admin.changes()
}

// newScene chooses the name and makes the token. The session is missing until build is called.
func (n *node) newScene(t rapid.TB, p plan) *scene {
	s := &scene{plan: p, admin: n.administrator(t), since: n.versions[shop], version: "v0123456789ab"}
	form := map[target]string{rollout: "rollout:%s", updates: "updates:%s:v0123456789ab", feed: "feed %s"}[p.target]
	s.name = n.unique("chat")
	if form != "" {
		s.name = fmt.Sprintf(form, s.name)
	}
	s.address = s.name
	if generation, exact := map[target]int{earlier: 0, later: 7}[p.target]; exact {
		s.address = fmt.Sprintf("n~~%s~~%d", s.name, generation)
	}
	s.marker, s.mark = n.secret(shop, s.name), n.unique("mark")

	words := []string{}
	if p.token.admin {
		words = append(words, "admin")
	}
	if p.token.models != "" {
		words = append(words, "ask:"+p.token.models)
	}
	s.token.grants = slices.Clone(p.token.grants)
	for i, g := range s.token.grants {
		word := []string{"read:", "write:", "erase:"}[g.right] + g.space
		s.token.grants[i].session = s.pattern(g.session)
		if g.session != "" {
			word += "/" + strings.ReplaceAll(s.pattern(g.session), " ", "%20")
		}
		words = append(words, word)
	}
	ask := object{"subject": subject, "scope": strings.Join(words, " ")}
	for claim, list := range map[string][]string{"say": p.token.say, "actors": p.token.actors} {
		if list != nil {
			ask[claim] = list
		}
	}
	var made struct{ Token string }
	s.admin.must(s.admin.call("POST", "/v1/tokens", ask), &made)
	s.user = client{n, t, made.Token}
	return s
}

// pattern fills in the placeholders of a drawn pattern of sessions.
func (s *scene) pattern(drawn string) string {
	return strings.NewReplacer("NAME", s.name, "MOST", s.name[:len(s.name)-1], "FIRST", s.name[:1]).Replace(drawn)
}

// roles lists the messages that build writes. The id of each is its role.
func (s *scene) roles() []string {
	switch s.target {
	case prompted, earlier, feed:
		return []string{"system", "user", "assistant"}
	case corrected:
		return []string{"user", "system", "assistant"}
	case plain:
		return []string{"user", "assistant"}
	}
	return nil
}

// conversation gives the writes of a batch that open a session and fill it.
func (s *scene) conversation(name string, roles ...string) []object {
	var messages []object
	for _, role := range roles {
		messages = append(messages, object{"id": role, "role": role, "content": role + " " + s.marker})
	}
	context := object{"note": s.marker}
	return []object{{"session": name, "type": "open", "body": object{"context": context}},
		{"session": name, "type": "append", "body": object{"messages": messages}}}
}

// build makes the target as an administrator.
func (s *scene) build(withFile bool) {
	admin := s.admin
	batch := func(writes ...object) {
		admin.must(admin.call("POST", shopPath+"/batch", object{"writes": writes}), nil)
	}
	switch s.target {
	case missing:
	case prompted, corrected, plain, feed:
		batch(s.conversation(s.name, s.roles()...)...)
	case later:
		batch(s.conversation(s.name, "system", "user", "assistant")...)
	case erased:
		batch(append(s.conversation(s.name, "system"), object{"session": s.name, "type": "erase"})...)
	case earlier:
		batch(s.conversation(s.name, s.roles()...)...)
		batch(s.conversation("n~~"+s.name+"~~1", s.roles()...)...)
	case updates:
		batch(object{"session": s.name, "type": "open"})
	case rollout:
		var started struct{ Versions []struct{ ID string } }
		admin.must(admin.call("PUT", s.rolloutPath(""), newVersion(s.marker)), &started)
		s.version = started.Versions[0].ID
	}
	if withFile && s.usual() {
		admin.must(admin.call("POST", s.path("/files"), s.marker), nil)
	}
	admin.changes()
}

func newVersion(content string) object {
	return object{"content": content, "steps": []object{{"share": 100, "hold": "1h"}}}
}

// usual reports whether the target is a live conversation, in which every allowed request has to succeed.
func (s *scene) usual() bool {
	return slices.Contains([]target{prompted, corrected, plain, feed}, s.target)
}

// change is what an administrator sees of a write.
type change struct {
	Type, Session, Actor, Subject string
	ExpiresAt                     string `json:"expires_at"`
	Message                       struct{ ID, Role string }
	Tool                          struct{ By string }
	Cleared                       bool
	space, text                   string
}

// changes gives what was written in both spaces since the last call.
func (c client) changes() (list []change) {
	for space := range databases {
		var page struct {
			Changes []json.RawMessage
			Next    string
		}
		since := url.QueryEscape(c.versions[space])
		c.must(c.call("GET", "/v1/spaces/"+space+"/changes?limit=1000&feed="+feedName+"&since="+since, nil), &page)
		c.versions[space] = page.Next
		for _, text := range page.Changes {
			one := change{space: space, text: string(text)}
			c.check(json.Unmarshal(text, &one))
			if one.Cleared { // a notice is part of the clearing that follows it
				one.Type = "clear"
			}
			if one.Actor != nodeName || reserved(one.Session) != "rollout:" { // the node itself notes how rollouts go
				list = append(list, one)
			}
		}
	}
	return list
}

// actOf gives the act that makes a type of change.
var actOf = map[string]act{
	"open": store, "message": talk, "edit": talk, "redact": talk, "text": talk, "claim": talk, "complete": talk,
	"context": set, "adjust": set, "transition": set, "expiry": expire, "erase": erase, "clear": erase,
	"labels": set, "erasure": eraseLabel,
	"erased":   set, // a lock that was taken and released: the purge may have emptied its ops before they are read
	"replaced": set, // likewise
	"order":    erase,
}

var generationPattern = regexp.MustCompile(`^n~~(.*)~~\d+$`)

// effectOf says what a change did. route is the act of the request if that has routes of its own, else "".
func (s *scene) effectOf(c change, route act) effect {
	e := effect{act: actOf[c.Type], space: c.space, name: c.Session, role: c.Message.Role,
		actor: c.Actor, subject: c.Subject}
	if e.act == "" {
		s.admin.t.Fatalf("the model does not know the change %s", c.text)
	}
	if m := generationPattern.FindStringSubmatch(c.Session); m != nil {
		e.name = strings.NewReplacer("~20", " ").Replace(m[1])
	}
	if route != "" && e.act != erase {
		e.act = route
	}
	if c.Type == "claim" || c.Type == "complete" {
		e.role = "tool"
	}
	rewrites := c.Type == "edit" || c.Type == "redact"
	e.removes = rewrites && e.role == "system" || c.Type == "expiry" && c.ExpiresAt != "" || c.Type == "labels" ||
		s.address != s.name && e.name == s.name
	return e
}

// view is what an administrator sees of the present session of the name.
type view struct {
	model   string // what a model would be told
	expires bool
}

func (s *scene) view() view {
	var doc struct {
		ExpiresAt *string `json:"expires_at"`
	}
	path := sessionPath(shop, s.name)
	a := s.admin.call("GET", path, nil)
	if !a.ok && (strings.Contains(a.text, "session_not_found") || strings.Contains(a.text, "session_erased") ||
		strings.Contains(a.text, "session_expired")) {
		return view{}
	}
	s.admin.must(a, &doc)
	a = s.admin.call("GET", path+"/messages?view=model", nil)
	s.admin.must(a, nil)
	return view{a.text, doc.ExpiresAt != nil}
}

// losses compares the session with what build made. A message that a model is no longer told was removed, unless the
// token could have redacted that message anyway.
func (s *scene) losses(now view) (list []effect) {
	for _, role := range []string{"system", "user", "assistant"} {
		had := slices.Contains(s.roles(), role) || s.target == later
		if had && !strings.Contains(now.model, role+" "+s.marker) {
			list = append(list, effect{act: talk, space: shop, name: s.name,
				removes: role == "system" || !s.token.says(role)})
		}
	}
	if now.expires {
		list = append(list, effect{act: expire, space: shop, name: s.name, removes: true})
	}
	return list
}

// shownToRedis gives the roles with which frameworks would read the mark from the lists of the session.
func (s *scene) shownToRedis() (roles []string) {
	conn := s.admin.dialRedis(shop)
	defer conn.conn.Close()
	var lists strings.Builder
	for _, key := range []string{"message_store:" + s.name, "agents:session:" + s.name + ":messages", s.name} {
		if a := conn.do("LRANGE", key, "0", "-1"); !strings.HasPrefix(a.text, "WRONGTYPE") { // SET replaces a list
			s.admin.must(a, nil)
			lists.WriteString(a.text)
		}
	}
	for element := range strings.Lines(lists.String()) {
		if !strings.Contains(element, s.mark) || !strings.HasPrefix(element, "{") {
			continue
		}
		var message struct{ Role, Type string }
		s.admin.check(json.Unmarshal([]byte(element), &message))
		roles = append(roles, message.Role)
		for role, kind := range langchainTypes {
			if kind == message.Type {
				roles = append(roles, role)
			}
		}
	}
	return roles
}

var langchainTypes = map[string]string{"user": "human", "assistant": "ai", "system": "system"}
