package live

import (
	"context"
	"net/url"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/clients"
	"github.com/causeway-sync/causeway/sim/plan"
)

// readText shows a client the text that it is about to edit, with the seal that only the
// text itself has.
func (p *people) readText(ctx context.Context, in *intent, m *member, seen *check.Seen) {
	base, sealed := seen.Version, session.Text{}
	name := clients.TextName(in.Call.Target)
	err := p.web.get(ctx, m.url(), textPath(&in.Call, name), &sealed)
	if err == nil && strings.HasPrefix(sealed.Version, base+".") {
		base = sealed.Version
	}
	p.tell(func(c *clients.Clients) { c.ReadText(in.Want, seen.Texts[name], base) })
}

// typed brings the client's text to where the answer says.
func (p *people) typed(in *intent, m *member, a *said) {
	var err error
	p.tell(func(c *clients.Clients) {
		if a.Version == "" { // it could not be read
			c.Refused(in.Want)
			return
		}
		_, err = c.Typed(in.Want, a.Version, a.Edits)
	})
	if err != nil {
		p.r.rec.problem("answers bring a client's text to the node's (I8)", m.lane,
			"the answer to an edit of %s/%s does not fit the client's text: %v", in.Call.Session, in.Target, err)
	}
}

func textPath(c *plan.Call, name string) string {
	return sessionPath(c.Space, c.Session) + "/texts/" + url.PathEscape(name)
}

// texts reads the texts of a session.
func (w *web) texts(ctx context.Context, node string, doc *session.Document) (map[string]string, error) {
	all := map[string]string{}
	for _, name := range doc.Texts {
		var shown session.Text
		if err := w.get(ctx, node, sessionPath(doc.Space, doc.ID)+"/texts/"+url.PathEscape(name), &shown); err != nil {
			return nil, err
		}
		all[name] = shown.Text
	}
	return all, nil
}
