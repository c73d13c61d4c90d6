package openaiapi

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// A customer's token is in the hands of somebody who may misuse the model. This file has the rules for such tokens.

// isCustomer reports whether the client's token may say neither system nor assistant.
func (c *Call) isCustomer() bool { return !service.ReadsPrompts(c.ctx()) }

// meter counts one request against a customer's quota. The zero value counts nothing.
type meter struct {
	quota    service.ModelQuota
	client   string
	admitted bool
}

func (e *Endpoint) meterOf(c *Call) *meter {
	if !c.isCustomer() {
		return &meter{}
	}
	return &meter{quota: e.o.Quota, client: c.Client}
}

// check refuses a customer who has used up the quota, and counts nothing.
func (m *meter) check() error {
	if m.quota == nil {
		return nil
	}
	return m.quota.AdmitModelUse(m.client, 0)
}

// admit is [meter.check], but counts the input. A request that goes on to a fallback is counted once.
func (m *meter) admit(tokens int) error {
	if m.quota == nil || m.admitted {
		return nil
	}
	m.admitted = true
	return m.quota.AdmitModelUse(m.client, max(tokens, LeastCharge))
}

// charge counts the output.
func (m *meter) charge(tokens int) {
	if m.quota != nil {
		m.quota.ChargeModelUse(m.client, tokens)
	}
}

// addRules gives the model those system messages of the session that the turn's view lacks, unless the client may give
// instructions itself. Otherwise the client could store an answer below rules that the model never got.
func (e *Endpoint) addRules(c *Call, t *turn) error {
	whole := t.view.stored && t.view.before == ""
	if whole || !t.exists || service.Check(c.ctx(), service.Ask{Model: t.request.text("model"), Instructs: true}) == nil {
		return nil
	}
	rules, err := e.systemMessages(c, view{stored: true})
	if err != nil || len(rules) == 0 {
		return err
	}
	shown, err := e.systemMessages(c, t.view)
	rules = slices.DeleteFunc(rules, func(rule session.Draft) bool {
		return slices.ContainsFunc(shown, func(d session.Draft) bool { return d.ID == rule.ID })
	})
	t.view.unsaved = append(rules, t.view.unsaved...)
	return err
}

// systemMessages returns the system messages in a view of c.Session.
func (e *Endpoint) systemMessages(c *Call, v view) ([]session.Draft, error) {
	drafts := slices.Clone(v.unsaved)
	if v.stored {
		q := session.Query{Model: true, Repair: true, Last: 1, Branch: v.branch, Before: v.before, SkipAway: true, Allowance: c.Allowance}
		page, err := e.node.ModelView(service.WithMarks(c.ctx(), service.PagePatience), c.space(), c.Session, q)
		if err != nil {
			return nil, err
		}
		if page.Left > 0 {
			return nil, errLongRules
		}
		for _, msg := range page.Messages {
			drafts = append(drafts, session.Draft{ID: msg.ID, Role: msg.Role, Content: msg.Content})
		}
	}
	return slices.DeleteFunc(drafts, func(d session.Draft) bool { return !instructs(d) }), nil
}
