package httpapi

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// command begins a command from path and headers. body is what came, for the
// digest that tells a retry from another request under the same key.
func (a *api) command(r *http.Request, body []byte) (session.Command, service.Durability, error) {
	space, id, err := parse.Target(r)
	if err != nil {
		return session.Command{}, "", err
	}
	cmd := session.Command{Space: space, Session: id, ByName: id != "" && r.PathValue(exactName) == ""}
	if cmd.Actor, err = access.ActorOf(r); err != nil {
		return cmd, "", err
	}
	if who := access.ClaimsOf(r); who != nil {
		cmd.Subject = who.Subject
	}
	if cmd.Key, cmd.KeyToo, err = parse.IdempotencyKey(r); err != nil {
		return cmd, "", err
	}
	if cmd.Key != "" {
		cmd.Request = parse.RequestDigest(r, body)
	}
	if cmd.Waited, err = parse.Waited(r); err != nil {
		return cmd, "", err
	}
	if cmd.Saw, err = a.seenByClient(r, space); err != nil {
		return cmd, "", err
	}
	if err = ifMatch(r, &cmd, a.expander(r.Context(), space)); err != nil {
		return cmd, "", err
	}
	level, err := parse.Durability(r)
	return cmd, level, err
}

// sessionID names a session whose client gave no id. With a key the name
// follows from the key, so that a retry finds the session it made.
func sessionID(space, key string) string {
	enc := base32.NewEncoding("0123456789abcdefghjkmnpqrstvwxyz").WithPadding(base32.NoPadding)
	if key == "" {
		return "s-" + strings.ToLower(rand.Text()[:20])
	}
	sum := sha256.Sum256([]byte("session\x00" + space + "\x00" + key))
	return "k-" + enc.EncodeToString(sum[:15])
}

// reading reads the body of a call that changes a session; it may complete the command.
type reading func(body []byte, cmd *session.Command) (session.Action, error)

// plain is for bodies that say all.
func plain[T session.Action](read func([]byte) (T, error)) reading {
	return func(body []byte, _ *session.Command) (session.Action, error) { return read(body) }
}

// write reads the command of a request, and carries it out.
func (a *api) write(w http.ResponseWriter, r *http.Request, read reading) (service.Answer, error) {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return service.Answer{}, err
	}
	cmd, level, err := a.command(r, body)
	if err != nil {
		return service.Answer{}, err
	}
	if cmd.Do, err = read(body, &cmd); err != nil {
		return service.Answer{}, err
	}
	return a.carryOut(r, cmd, level)
}

// carryOut has the service write what the client may write. Every write of a session goes
// through here, however it came.
func (a *api) carryOut(r *http.Request, cmd session.Command, level service.Durability) (service.Answer, error) {
	if err := a.checkSizes(cmd.Do); err != nil {
		return service.Answer{}, err
	}
	a.dropVersionIfHeld(r.Context(), &cmd)
	write := a.svc.Write
	if r.PathValue("rollout") != "" {
		write = a.svc.WriteRollout
	}
	ans, err := write(r.Context(), cmd, level)
	a.shortenAnswer(&cmd, &ans)
	if err != nil {
		err = a.unmet(r.Context(), &cmd, err)
	}
	return ans, err
}

// changing serves a call that changes a session and shows it.
func (a *api) changing(read reading) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		brief, err := briefWrite(w, r)
		if err != nil {
			return err
		}
		if brief {
			r = withBrief(r)
		}
		ans, err := a.write(w, r, read)
		if err != nil {
			return err
		}
		if brief {
			replyBrief(w, &ans)
			return nil
		}
		return replyDocument(w, &ans, http.StatusOK)
	}
}
