package modelview

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// readMemories makes the unit of [session.Query].Memories. It is a user's message, because a customer's words must not get the
// weight of instructions. It counts toward the tokens of the page, and not toward its number of messages.
func (v *modelView) readMemories() error {
	if v.q.Memories == "" {
		return nil
	}
	t := modelMessage{head: session.Message{Dot: vclock.Dot{Origin: "memories", Seq: 1}, ID: views.SyntheticMemories, Role: modelapi.User,
		Content: session.MustEncode(v.q.Memories), Synthetic: views.SyntheticMemories}}
	t.Message = modelapi.Read(session.StoredMessage(&t.head))
	body, err := v.unitOf([]modelMessage{t})
	if err != nil {
		return err
	}
	body.count = 0
	v.memories = []unit{{unitBody: body}}
	return nil
}

// withMemories puts the memories behind the system messages with which the sorted units begin.
func (v *modelView) withMemories(units []unit) []unit {
	if len(v.memories) == 0 {
		return units
	}
	at := 0
	for at < len(units) && len(units[at].list) > 0 && units[at].list[0].role == modelapi.System {
		at++
	}
	return slices.Insert(units, at, v.memories...)
}
