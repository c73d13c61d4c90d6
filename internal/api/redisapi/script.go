package redisapi

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/luascript"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// Limits of scripts, beside those of package luascript.
const (
	ScriptTime       = time.Second // for a script, or for all scripts of one EXEC
	ScriptCacheBytes = 16 << 20    // of the compiled scripts of all clients
	maxScriptLogs    = 16          // lines of redis.log in one transaction
)

var errScriptTime = redisError(fmt.Sprintf("ERR script takes too long: at most %v", ScriptTime))

// Errors that clients compare, word for word.
const (
	errNoScript       redisError = "NOSCRIPT No matching script. Please use EVAL."
	errScriptWrites   redisError = "ERR Write commands are not allowed from read-only scripts."
	errScriptUnknown  redisError = "ERR Unknown Redis command called from script"
	errScriptArity    redisError = "ERR Wrong number of args calling Redis command from script"
	errScriptExcluded redisError = "ERR This Redis command is not allowed from script"
)

// The commands of scripts call other commands, so they cannot stand in the literal of the table.
func init() {
	for _, name := range []string{"eval", "evalsha"} {
		commands[name] = entry{do: eval(false), least: 2, most: -1, writes: true}
		commands[name+"_ro"] = entry{do: eval(true), least: 2, most: -1}
	}
	commands["script"] = entry{least: 1, most: -1, do: func(t *txn, args [][]byte) (any, error) {
		p := t.scripts.prepared[&args[0]]
		return p.reply, p.err
	}}
}

// isScript reports whether a request is one of the commands above.
func isScript(r request) bool { return r.name == "script" || strings.HasPrefix(r.name, "eval") }

// eval runs a script in the transaction. An error of the script is its reply, and its writes stay, as in Redis. A
// script that passes a limit fails as a command does, and has written nothing.
func eval(readOnly bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		keys, err := strconv.Atoi(string(args[1]))
		s := t.scripts
		switch p := s.prepared[&args[0]]; {
		case err != nil:
			return nil, errNotInteger
		case keys < 0:
			return nil, redisError("ERR Number of keys can't be negative")
		case keys > len(args)-2:
			return nil, redisError("ERR Number of keys can't be greater than number of args")
		case p.err != nil:
			return nil, p.err
		default:
			host := &scriptHost{t: t, readOnly: readOnly || p.script.ReadOnly}
			return host.run(p.script, args[2:2+keys], args[2+keys:])
		}
	}
}

// scriptHost carries out the commands of one script, with the rights of the transaction's client.
type scriptHost struct {
	t        *txn
	readOnly bool

	// What [txn] notes for a command, for the script as a whole.
	missed []string
	wrote  bool

	messages []request // of PUBLISH
}

func (h *scriptHost) run(script *luascript.Script, keys, args [][]byte) (any, error) {
	t, s := h.t, h.t.scripts
	ctx, cancel := context.WithTimeoutCause(s.ctx, s.timeLeft, errScriptTime)
	defer cancel()
	began := time.Now()
	t.running = ctx
	result, err := script.Run(ctx, h, keys, args)
	t.running = nil
	s.timeLeft -= time.Since(began)
	t.missed, t.wrote = h.missed, h.wrote
	if errors.Is(err, errScriptTime) && t.undo.half == nil { // no time is left for another attempt
		t.undo.half = &halfDone{err: err}
	}
	if errors.Is(err, luascript.ErrMemory) || errors.Is(err, luascript.ErrDeepReply) {
		err = redisError("ERR " + err.Error())
	}
	if err != nil {
		return nil, err
	}
	reply, size := fromScript(result)
	if err := t.reserve(size); err != nil {
		return nil, err
	}
	t.messages = append(t.messages, h.messages...)
	return reply, nil
}

// Reserve implements [luascript.Host]. The memory is given back when the command ends.
func (h *scriptHost) Reserve(n int) error { return h.t.memory.add(n) }

// Log implements [luascript.Host]. Only a node that logs at level debug lets clients write into its log.
func (h *scriptHost) Log(text string) {
	if s := h.t.scripts; s.logs < maxScriptLogs {
		s.logs++
		s.conn.server.Log.Debug("line of a script", slog.String("space", h.t.space), slog.String("text", text))
	}
}

// Call implements [luascript.Host].
func (h *scriptHost) Call(args [][]byte) (_ any, err error) {
	t := h.t
	defer func() { // the interpreter would take a panic for an error of the script, which nobody logs and pcall catches
		if fault := recover(); fault != nil {
			process.LogPanic(t.scripts.conn.server.Log, fmt.Sprint(fault), string(debug.Stack()))
			err = errors.New("panic: the node's log has the stack")
		}
	}()
	if t.visits > MaxVisits {
		return nil, errVisits
	}
	replied := t.replied
	reply, err := h.command(request{name: strings.ToLower(string(args[0])), args: args[1:]})
	t.memory.sub(t.replied - replied) // the script counts the reply as its own memory
	t.replied = replied
	switch {
	case t.undo.half != nil: // this attempt will not be committed
		return nil, t.undo.half.err
	case t.overtime() != nil: // the command may have been cut short
		return nil, errScriptTime
	case errors.Is(err, session.ErrCorrupt), errors.Is(err, refusal.ErrMemoryShare):
		return nil, err
	case err != nil:
		return luascript.Failure(failureOf(err)), nil
	}
	return toScript(reply), nil
}

func (h *scriptHost) command(r request) (any, error) {
	e, known := commands[r.name]
	if !known {
		e, known = connCommands[r.name]
	}
	switch {
	case !known:
		return nil, errScriptUnknown
	case isScript(r):
		return nil, errScriptExcluded
	case !e.takes(r.args):
		return nil, errScriptArity
	case h.readOnly && (e.writes || r.name == "publish"):
		return nil, errScriptWrites
	}
	if err := checkSizes(r.args); err != nil {
		return nil, err
	}
	t := h.t
	switch r.name {
	case "time":
		return []any{strconv.AppendInt(nil, t.now.Unix(), 10), strconv.AppendInt(nil, int64(t.now.Nanosecond()/1000), 10)}, nil
	case "ping", "echo":
		return t.scripts.conn.about(t.scripts.ctx, &r), nil
	case "publish":
		return h.publish(r)
	}
	if e.do == nil {
		return nil, errScriptExcluded
	}
	reply, err := t.command(r)
	h.missed, h.wrote = append(h.missed, t.missed...), h.wrote || t.wrote
	return reply, err
}

// checkSizes holds the command of a script to the limits that the parser sets for other commands.
func checkSizes(args [][]byte) error {
	total := 0
	for _, arg := range args {
		if total += len(arg); len(arg) > MaxArg {
			return tooMuch("argument too large", MaxArg, "bytes")
		}
	}
	if total > MaxCommand {
		return tooMuch("command too large", MaxCommand, "bytes")
	}
	return nil
}

// publish keeps a message until the transaction is committed, and returns the number of subscribers that it has now.
func (h *scriptHost) publish(r request) (any, error) {
	t, channel := h.t, string(r.args[0])
	if len(channel) > MaxName {
		return nil, errName
	}
	if err := service.Permit(t.who, service.Publish{Space: t.space, Channel: channel}); err != nil {
		put(&t.trail.refusals, event{call: r.name, session: channel}, err)
		return nil, err
	}
	if err := t.scripts.memory.add(entryBytes + len(channel) + len(r.args[1])); err != nil {
		return nil, err
	}
	h.messages = append(h.messages, r)
	return t.scripts.conn.server.hub.reach(t.space, channel, func(*conn, *matcher) bool { return true }), nil
}

// toScript converts the reply of a command as RESP2 would carry it.
func toScript(reply any) any {
	var parts []any
	switch v := reply.(type) {
	case noArray:
		return nil
	case int:
		return int64(v)
	case string:
		return luascript.Status(v)
	case failure:
		return luascript.Failure(v)
	case []any:
		parts = v
	case pairs:
		parts = v
	case couples:
		parts = v
	case members:
		parts = v
	default:
		return reply
	}
	list := make([]any, len(parts))
	for i, part := range parts {
		list[i] = toScript(part)
	}
	return list
}

// fromScript converts the result of a script in place, and estimates its memory.
func fromScript(result any) (reply any, size int) {
	var parts []any
	switch v := result.(type) {
	case luascript.Status:
		return string(v), valueBytes + len(v)
	case luascript.Failure:
		return failure(v), valueBytes + len(v)
	case luascript.Map:
		reply, parts = pairs(v), v
	case luascript.Set:
		reply, parts = members(v), v
	case []any:
		reply, parts = v, v
	default:
		return result, sizeOf(result)
	}
	for i := range parts {
		var n int
		parts[i], n = fromScript(parts[i])
		size += n
	}
	return reply, valueBytes + size
}
