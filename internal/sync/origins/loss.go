package origins

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Loss is what one give-up came to.
type Loss struct {
	replica.GivenUp
	Space string
	Heads []protocol.FeedHead // of the node's feeds in the space, afterwards
}

// Problem is the degraded mode that tells the operator of a loss.
func (l Loss) Problem() health.Problem {
	op := l.Ops[0]
	where := "an unknown session"
	if op.Session != "" {
		where = "session " + op.Session
	}
	what := "its content is lost, unless another node has it"
	if op.Remade {
		what = "it is made again, without context that it set"
	}
	detail := fmt.Sprintf("op %d of %s, in %s of space %s, was damaged before a core node had it: %s", op.Seq, op.Origin, where, op.Space, what)
	if len(l.Ops) > 1 {
		detail += fmt.Sprintf("; the log names %d more", len(l.Ops)-1)
	}
	if l.Broken != nil {
		detail += fmt.Sprintf("; the writes after op %d of %s are stored again under a new origin", l.Broken.Seq, l.Broken.Origin)
	}
	return health.Problem{Name: "op_lost", Detail: detail}
}
