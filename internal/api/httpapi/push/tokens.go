package push

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Token is the token of the batch's version, if Tell is set.
func (b *Batch) Token() string { return b.tokens[len(b.Changes)] }

// tokens gives those of a batch, short where they can be. A token that clients share is made only once.
func (t *topic) tokens(b *Batch) []string {
	tokens := make([]string, len(b.Changes), len(b.Changes)+1)
	var wide []vclock.Vector
	var at []int
	take := func(i int, v vclock.Vector) {
		if v.Len() < session.WideVersion {
			tokens[i] = v.String()
		} else {
			wide, at = append(wide, v), append(at, i)
		}
	}
	for i := range b.Changes {
		if d := &b.Changes[i]; d.Shared && d.Event.token.Load() != nil {
			tokens[i] = *d.Event.token.Load()
		} else {
			take(i, d.Version)
		}
	}
	if b.Tell {
		tokens = append(tokens, "")
		take(len(b.Changes), b.Version)
	}
	if len(wide) > 0 {
		for i, v := range t.hub.source.Shorten(t.name.space, t.name.session, wide) {
			tokens[at[i]] = v.String()
		}
	}
	for i := range b.Changes {
		if d := &b.Changes[i]; d.Shared && d.Event.token.Load() == nil {
			d.Event.token.Store(new(tokens[i]))
		}
	}
	return tokens
}
