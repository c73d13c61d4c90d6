package redisapi

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/luascript"
)

// scripts is what the scripts of one batch share, over all attempts at its transaction.
type scripts struct {
	ctx      context.Context
	conn     *conn
	prepared map[*[]byte]prepared // by the place of a command's first argument
	timeLeft time.Duration
	memory   meter // of the compiled scripts, and of the messages that they publish
	logs     int   // lines of redis.log
}

// prepared is the outcome of what a command does before the transaction.
type prepared struct {
	script *luascript.Script // of EVAL or EVALSHA
	reply  any               // of SCRIPT
	err    error
}

// prepareScripts compiles the scripts of a batch and carries out its SCRIPT commands, so that other writers do not
// wait for the compiler. It cuts a pipeline so that each script has a transaction and a time limit of its own.
// The caller calls done after the transaction.
func (c *conn) prepareScripts(ctx context.Context, b *batch) (done func()) {
	first := slices.IndexFunc(b.list, isScript)
	if first >= 0 && !b.atomic {
		b.list = b.list[:max(first, 1)]
	}
	if first < 0 || first == len(b.list) {
		return func() {}
	}
	s := &scripts{
		ctx: ctx, conn: c, prepared: map[*[]byte]prepared{},
		timeLeft: cmp.Or(c.server.scriptTime, ScriptTime), memory: meter{open: c.hold},
	}
	for _, r := range b.list {
		if isScript(r) && len(r.args) > 0 {
			s.prepared[&r.args[0]] = s.prepare(r)
		}
	}
	b.scripts = s
	return s.memory.release
}

func (s *scripts) prepare(r request) (p prepared) {
	switch {
	case s.ctx.Err() != nil:
		p.err = context.Cause(s.ctx)
	case r.name == "script":
		p.reply, p.err = s.manage(strings.ToLower(string(r.args[0])), r.args[1:])
	case strings.HasPrefix(r.name, "evalsha"):
		if p.script = s.cached(r.args[0]); p.script == nil {
			p.err = errNoScript
		}
	default:
		p.script, p.err = s.load(r.args[0])
	}
	return p
}

// manage carries out SCRIPT.
func (s *scripts) manage(word string, args [][]byte) (any, error) {
	switch {
	case word == "load" && len(args) == 1:
		script, err := s.load(args[0])
		if err != nil {
			return nil, err
		}
		return []byte(script.SHA), nil
	case word == "exists" && len(args) > 0:
		found := make([]any, len(args))
		for i, sha := range args {
			found[i] = boolean(s.cached(sha) != nil)
		}
		return found, nil
	case word == "flush":
		if len(args) > 1 || len(args) == 1 && !slices.Contains([]string{"sync", "async"}, strings.ToLower(string(args[0]))) {
			return nil, redisError("ERR SCRIPT FLUSH only support SYNC|ASYNC option")
		}
		s.conn.server.scriptCache.flush(s.owner())
		return "OK", nil
	case word == "kill" && len(args) == 0: // a script ends by its time limit
		return nil, redisError("NOTBUSY No scripts in execution right now.")
	case word == "load", word == "exists", word == "kill":
		return nil, errArity("script|" + word)
	}
	return nil, redisError(fmt.Sprintf("ERR unknown subcommand '%.80s'. Try SCRIPT HELP.", word))
}

// owner names the client's part of the cache: the subject of its token, or "" for all clients without a token.
func (s *scripts) owner() string {
	if who := s.conn.present.Load().who; who != nil {
		return "subject " + who.Subject
	}
	return ""
}

func (s *scripts) cached(sha []byte) *luascript.Script {
	return s.conn.server.scriptCache.get(s.owner(), strings.ToLower(string(sha)))
}

// load returns a script from the cache, or compiles it and puts it there.
func (s *scripts) load(source []byte) (*luascript.Script, error) {
	if script := s.cached([]byte(luascript.SHA(source))); script != nil {
		return script, nil
	}
	needed := luascript.CompileBytes(source)
	if err := s.memory.add(needed); err != nil {
		return nil, err
	}
	script, err := luascript.Compile(source)
	if s.memory.sub(needed); err != nil {
		return nil, redisError("ERR " + err.Error())
	}
	if err := s.memory.add(script.Bytes); err != nil { // the batch keeps the script even if the cache drops it
		return nil, err
	}
	s.conn.server.scriptCache.add(s.owner(), script)
	return script, nil
}
