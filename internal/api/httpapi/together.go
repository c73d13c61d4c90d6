package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/vclock"
)

// MaxTogether bounds the writes of one commit.
const MaxTogether = 64

type (
	writeSchema struct {
		Session string `json:"session"`
		Type    string `json:"type" enum:"open,append,edit,redact,move,patch,adjust,labels,expiry,clear,erase"`
		Message string `json:"message,omitempty" doc:"of edit and redact: the id"`
		Body    any    `json:"body,omitempty" doc:"as the call for this alone has it"`
		IfMatch string `json:"if_match,omitempty" doc:"version of the session; if it has moved on, nothing is written"`
		Seen    string `json:"seen,omitempty" doc:"of labels: the version that the client had read"`
	}
	togetherSchema struct {
		Writes []writeSchema `json:"writes" minItems:"1" maxItems:"64"`
	}
	writtenAnswer struct {
		Session  string   `json:"session"`
		Version  string   `json:"version"`
		Messages []string `json:"messages,omitempty" doc:"ids of the messages that were written"`
	}
	togetherAnswer struct {
		Writes     []writtenAnswer    `json:"writes"`
		Durability service.Durability `json:"durability"`
		Degraded   bool               `json:"degraded,omitempty"`
		Fallback   string             `json:"fallback,omitempty"`
	}
)

// writeTogether carries out several writes of a space in one commit: all or none.
func (a *api) writeTogether(w http.ResponseWriter, r *http.Request) error {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	whole, level, err := a.command(r, body)
	if err != nil {
		return err
	}
	if whole.IfMatch != nil {
		return problem.New("bad_header", "a version is that of one session: there are several here").At(parse.HeaderIfMatch)
	}
	var cmds []session.Command
	err = parse.Object(body, func(rd parse.Reader, name string, v []byte) error {
		if name != "writes" {
			return parse.UnknownField(name)
		}
		return rd.Elements(v, name, func(i int, v []byte) error {
			if i == MaxTogether {
				return problem.New("too_large", "more than %d writes", MaxTogether).At(name).WithLimit(MaxTogether)
			}
			at := "writes[" + strconv.Itoa(i) + "]"
			cmd := partOf(whole, i)
			if err := a.readWrite(r.Context(), rd, v, at, &cmd); err != nil {
				return fmt.Errorf("%s: %w", at, err)
			}
			cmds = append(cmds, behind(cmds, cmd))
			return nil
		})
	})
	if err == nil && len(cmds) == 0 {
		err = problem.New("invalid_body", "writes is missing or empty").At("writes")
	}
	if ignored := w.Header().Get(parse.HeaderIgnored); err == nil && ignored != "" && slices.ContainsFunc(cmds, removesContent) {
		err = problem.New("bad_query", "there is no parameter %.60q here, so nothing was done", ignored)
	}
	if err != nil {
		return err
	}
	all, err := a.writeAll(w, r, cmds, level)
	if err != nil {
		return err
	}
	last := &all[len(all)-1]
	answer := togetherAnswer{Durability: last.Durability, Degraded: last.Degraded, Fallback: last.Fallback}
	for i := range all {
		name, _ := session.NameOf(cmds[i].Session)
		a.shortenAnswer(&cmds[i], &all[i])
		one := writtenAnswer{Session: name, Version: all[i].Token}
		for _, m := range all[i].Messages {
			one.Messages = append(one.Messages, m.ID)
		}
		if len(all[i].Order) > len(one.Messages) { // some of the messages were kept
			one.Messages = all[i].Order
		}
		answer.Writes = append(answer.Writes, one)
	}
	_, status := writeStatus(w, last, http.StatusOK)
	return exchange.Reply(w, status, &answer)
}

// behind returns a write as it follows the earlier ones of its batch. The batch's own removals must not cover the write.
func behind(earlier []session.Command, cmd session.Command) session.Command {
	for i := range earlier {
		if earlier[i].Session != cmd.Session {
			continue
		}
		_, erases := earlier[i].Do.(session.EraseSession)
		_, clears := earlier[i].Do.(session.ClearSession)
		_, opens := earlier[i].Do.(session.OpenSession) // which clears an expired session
		if erases {
			cmd.Waited = session.Waited{}
		} else if clears || opens {
			cmd.Waited.Tried = 0
		}
	}
	return cmd
}

// partOf returns the command for one write of a request, which has an idempotency key of its own.
func partOf(cmd session.Command, i int) session.Command {
	if cmd.Key != "" {
		cmd.Key += "/" + strconv.Itoa(i)
	}
	if cmd.KeyToo != "" {
		cmd.KeyToo += "/" + strconv.Itoa(i)
	}
	return cmd
}

// writeAll has the service carry out the writes. A gap in any of their sessions counts for all.
func (a *api) writeAll(w http.ResponseWriter, r *http.Request, cmds []session.Command, level service.Durability) ([]service.Answer, error) {
	stay := *visitOf(r)
	var unmet *session.Command // a write whose condition names something that the node lacks
	for i := range cmds {
		cmd := &cmds[i]
		name, _ := session.NameOf(cmd.Session)
		stay.gaps.Filling = stay.gaps.Filling || a.glance(cmd.Space, name).gaps.Filling
		a.compare(w, r, cmd.Space, cmd.Session, &stay)
		a.dropVersionIfHeld(r.Context(), cmd)
		if cmd.IfMatch != nil {
			if whole, err := a.svc.Covers(r.Context(), cmd.Space, cmd.Session, *cmd.IfMatch); !whole && err == nil { // the write reports a fault
				unmet = cmd
			}
		}
	}
	all, err := a.svc.WriteAll(r.Context(), cmds, level)
	if unmet != nil {
		err = completeness.Unmet(unmet, err, func(vclock.Vector) bool { return true })
	}
	return all, stay.judge(err)
}

// readWrite reads what is to be written, and where.
func (a *api) readWrite(ctx context.Context, rd parse.Reader, b []byte, at string, cmd *session.Command) error {
	var name, kind, message, seen string
	body := []byte("{}")
	err := rd.Members(b, at, func(member string, v []byte) (err error) {
		switch member {
		case "session":
			if name, err = rd.String(v, at+".session"); err == nil {
				err = parse.CheckSession(name, at+".session")
			}
		case "type":
			kind, err = rd.String(v, at+".type")
		case "message":
			if message, err = rd.String(v, at+".message"); err == nil {
				err = parse.CheckName(message, at+".message")
			}
		case "seen":
			seen, err = rd.String(v, at+".seen")
		case "body":
			body = v
		case "if_match":
			token := ""
			if token, err = rd.String(v, at+".if_match"); err == nil {
				cmd.IfMatch, err = a.matching(ctx, cmd.Space, token, at+".if_match")
			}
		default:
			err = parse.UnknownField(member)
		}
		return err
	})
	if err != nil {
		return err
	}
	if name == "" {
		return problem.New("invalid_body", "session is missing").At(at + ".session")
	}
	if (kind == "edit" || kind == "redact") != (message != "") {
		return problem.New("invalid_body", "message goes with edit and redact").At(at + ".message")
	}
	if err := a.meet(ctx, cmd.Space, name); err != nil {
		return err
	}
	if cmd.Session, err = a.svc.Locate(ctx, cmd.Space, name); err != nil {
		return err
	}
	cmd.ByName = !session.IsExact(name)
	cmd.Do, err = parse.Action(kind, message, body)
	if open, ok := cmd.Do.(session.OpenSession); ok {
		open.Renew = !session.IsExact(name)
		cmd.Do = open
	}
	if _, erases := cmd.Do.(session.EraseSession); erases {
		cmd.Do = session.EraseSession{Earlier: !session.IsExact(name)}
	}
	if err == nil {
		cmd.Do, err = withSeen(cmd.Do, seen, at+".seen")
	}
	if err != nil {
		return err
	}
	return a.checkSizes(cmd.Do)
}
