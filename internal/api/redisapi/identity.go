package redisapi

import (
	"cmp"
	"context"
	"errors"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/service/limits"
)

// identity is who a connection speaks for. It is replaced, never changed.
type identity struct {
	token  string        // empty: the node asks this client for none
	who    *token.Claims // nil: everything is allowed
	client string        // whose quota and memory the connection uses
	memory *limits.Hold  // of the connection itself
}

// check returns the claims of a token, or of a client without a token for "". Where no token vouches for the client,
// its account must be admitted.
func (c *conn) check(text string) (who *token.Claims, err error) {
	if c.server.Access != nil {
		who, err = c.server.Access.Client(text)
	}
	if err == nil && (text == "" || who == nil) {
		err = c.caller.Check()
	}
	if err != nil {
		return nil, err
	}
	return who, nil
}

// become makes the connection speak for a token that was checked.
func (c *conn) become(text string, who *token.Claims) error {
	subject := ""
	if who != nil {
		subject = who.Subject
	}
	id := &identity{token: text, who: who, client: intake.ClientOf(subject, c.address)}
	id.memory = c.server.Budget.Hold(id.client)
	if err := id.memory.Grow(connBytes + len(text)); err != nil {
		return err
	}
	c.forget()
	c.present.Store(id)
	c.server.admit(c)
	if text != "" {
		watch, stop := service.WatchToken(c.life, func() error {
			now, err := c.check(text)
			return cmp.Or(err, service.SamePins(who, now))
		})
		c.stopWatch = stop
		context.AfterFunc(watch, func() {
			if err := service.TokenEnded(watch); err != nil && c.present.Load() == id {
				c.cut(err)
			}
		})
	}
	return nil
}

// forget ends the watch and the reservation of the present identity.
func (c *conn) forget() {
	if id := c.present.Load(); id != nil {
		id.memory.Release()
	}
	if c.stopWatch != nil {
		c.stopWatch()
		c.stopWatch = nil
	}
}

// logOut gives the connection the rights of a new one: those of a guest if it needs a token.
func (c *conn) logOut() error {
	who, err := c.check("")
	if err == nil {
		if err = c.become("", who); err == nil {
			return nil
		}
	}
	c.forget()
	c.present.Store(nil)
	if !errors.Is(err, token.ErrNeeded) {
		return err
	}
	c.server.expect(c)
	return nil
}

// identify returns why the connection may give no commands, or nil.
func (c *conn) identify() error {
	id := c.present.Load()
	if id == nil {
		_, err := c.check("")
		return cmp.Or(err, token.ErrNeeded)
	}
	_, err := c.check(id.token)
	return err
}

// auth takes a token as the password. The name of the user says nothing: the token does.
func (c *conn) auth(args ...[]byte) any {
	password := args[len(args)-1]
	who, err := c.check(string(password))
	switch {
	case err == nil && who == nil && len(args) == 2 && string(args[0]) == "default": // as in a Redis without passwords
		return "OK"
	case err != nil:
		return c.refuse("auth", "", "", err)
	case who == nil:
		return failure("ERR Client sent AUTH, but no password is set. Did you mean AUTH <username> <password>?")
	}
	if err := c.become(string(password), who); err != nil {
		return failureOf(err)
	}
	return "OK"
}

// hold returns an empty hold of the present client. Guests have none: their number and the size
// of their commands bound their memory, and they must not use up the share of a client with a token.
func (c *conn) hold() *limits.Hold {
	if id := c.present.Load(); id != nil {
		return c.server.Budget.Hold(id.client)
	}
	return nil
}

// hears reports whether the connection may read a channel now. Any goroutine may call it.
func (c *conn) hears(space, channel string) bool {
	id := c.present.Load()
	return id != nil && service.Permit(id.who, service.Subscribe{Space: space, Channel: channel}) == nil
}

// may returns nil if the present token allows the action.
func (c *conn) may(action service.Action) error { return service.Permit(c.present.Load().who, action) }

// auditLine describes a command of the connection; name is that of a session or a channel.
func (c *conn) auditLine(call, space, name string) audit.Line {
	var who *token.Claims
	if id := c.present.Load(); id != nil {
		who = id.who
	}
	return audit.Line{Via: audit.Redis, Call: call, Space: space, Session: name}.Of(who, c.address)
}

// lacksRight reports whether an error says that the client may not do something.
func lacksRight(err error) bool {
	code, _ := refusal.Code(err)
	return audit.LacksRight(code)
}

// refuse returns the reply for an error, and writes an audit line if a right was missing.
func (c *conn) refuse(call, space, name string, err error) failure {
	if code, _ := refusal.Code(err); audit.LacksRight(code) {
		c.server.Audit.Refusal(c.auditLine(call, space, name), code)
	}
	return failureOf(err)
}

// trail is what the commands of a transaction did that the audit log must know. It is written
// afterwards, because a transaction may run more than once.
type trail struct {
	reads    map[string]string // a command that read each session; "" is the whole space
	refusals map[event]error
	removals []removal
}

// removal is what a command removed.
type removal struct {
	call string
	service.Removal
}

// event is a command about a session.
type event struct{ call, session string }

// record writes the audit lines of a transaction that ended with err.
func (c *conn) record(space string, t *trail, err error) {
	for e, why := range t.refusals {
		c.refuse(e.call, space, e.session, why)
	}
	if err != nil {
		return
	}
	for name, call := range t.reads {
		c.server.Audit.Read(c.auditLine(call, space, name))
	}
	for _, r := range t.removals {
		line := c.auditLine(r.call, space, r.Session)
		line.Effect, line.Message = r.Effect, r.Message
		if r.Erasing {
			c.server.Audit.Act(line)
		} else {
			c.server.Audit.Removal(line)
		}
	}
}
