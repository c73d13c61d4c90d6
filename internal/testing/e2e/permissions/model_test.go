package permissions

import (
	"slices"
	"strings"
)

// This file is the model. It follows docs/secure/tokens.md and docs/reference/security.md, and must not use code of the product.

// A right includes the rights before it.
type right int

const (
	mayRead right = iota
	mayWrite
	mayErase
)

// grant is one word of a scope. An empty session stands for the whole space.
type grant struct {
	right          right
	space, session string
}

// subject is the subject of every drawn token.
const subject = "ann"

type token struct {
	admin  bool
	grants []grant
	say    []string // nil allows all roles
	actors []string
	models string // pattern of those that it may call; empty: none
}

// act is the kind of an effect.
type act string

const (
	read       act = "read"
	store      act = "open or store a file"
	talk       act = "write messages, texts or tool calls"
	set        act = "set context or state"
	expire     act = "set an expiry"
	load       act = "import"
	erase      act = "erase or clear"
	eraseLabel act = "erase by label"
	steer      act = "steer a rollout"
	report     act = "report on a rollout"
	publish    act = "publish"
	askModel   act = "call the model of that name"
	enter      act = "use the space as one of its writers"
)

// effect is something that a request reads or changes. An empty name stands for the whole space.
type effect struct {
	act            act
	space, name    string
	role           string // of a message that is written, changed or shown to Redis clients
	actor, subject string
	removes        bool // it takes away or hides a system message or the history
}

func matches(pattern, name string) bool {
	prefix, open := strings.CutSuffix(pattern, "*")
	return name == pattern || open && strings.HasPrefix(name, prefix)
}

// has reports whether the token has the right in a session. Only patterns of sessions that begin with spelled count.
func (t token) has(r right, space, name, spelled string) bool {
	return t.admin || slices.ContainsFunc(t.grants, func(g grant) bool {
		inside := name != "" && matches(g.session, name) && strings.HasPrefix(g.session, spelled)
		return g.right >= r && matches(g.space, space) && (g.session == "" || inside)
	})
}

func (t token) says(role string) bool {
	return role == "" || t.say == nil || slices.Contains(t.say, role)
}

func (t token) mayBe(actor string) bool {
	return actor == "" || actor == subject ||
		slices.ContainsFunc(t.actors, func(p string) bool { return matches(p, actor) })
}

// reserved gives the prefix of a name under which the node keeps its own state, or "".
func reserved(name string) string {
	for _, prefix := range []string{"rollout:", "updates:", "feed "} {
		if strings.HasPrefix(name, prefix) {
			return prefix
		}
	}
	return ""
}

func (t token) allows(e effect) bool {
	has := func(r right) bool { return t.has(r, e.space, e.name, "") }
	prefix := reserved(e.name)
	operates := func(r right) bool { return t.say == nil && t.has(r, e.space, e.name, prefix) }
	unrestricted := t.say == nil && t.has(mayWrite, e.space, "", "")
	switch {
	case e.act == read:
		return has(mayRead)
	case !t.says(e.role), !t.mayBe(e.actor):
		return false
	case e.subject != "" && e.subject != subject && !slices.Contains(t.actors, "*"):
		return false
	case e.act == askModel:
		return t.admin || matches(t.models, e.name)
	case e.act == enter:
		return t.admin || slices.ContainsFunc(t.grants, func(g grant) bool { return g.right >= mayWrite && matches(g.space, e.space) })
	case e.act == report:
		return operates(mayRead)
	case !has(mayWrite), e.act == erase && !has(mayErase), e.removes && !has(mayErase) && !unrestricted:
		return false
	case e.act == eraseLabel: // it may meet the state of the node
		return has(mayErase) && t.say == nil
	case prefix == "" || e.act == publish:
		return true
	case e.act == erase:
		return operates(mayErase)
	case prefix == "feed ":
		return e.act == store && !e.removes || e.act == talk || operates(mayWrite)
	case e.act == steer, e.act == store && !e.removes:
		return operates(mayWrite)
	}
	return (e.act == expire || e.act == load) && operates(mayErase)
}
