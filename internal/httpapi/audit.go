package httpapi

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/audit"
	"github.com/causeway-sync/causeway/session"
)

// auditor turns answered calls into lines of the audit log.
type auditor struct{ log *audit.Log }

// note records a call that was answered; err is its refusal.
func (a auditor) note(r *http.Request, call string, want scope, space, id string, err error) {
	if err == nil && !a.log.Enabled() {
		return
	}
	line := audit.Line{Via: audit.HTTP, Call: call, Space: space}.Of(whoOf(r), r.RemoteAddr)
	line.Session, _ = session.NameOf(id)
	if err != nil {
		line.Answer = asProblem(err).Code
	}
	switch {
	case audit.LacksRight(line.Answer):
		a.log.Refusal(line, line.Answer)
	case want == toAdmin, err == nil && (call == "make-token" || call == "exchange-token"):
		a.log.Act(line)
	case err == nil && want == toRead && space != "":
		a.log.Read(line)
	}
}

// write adds the counts of refusals to the metrics.
func (a auditor) write(b *strings.Builder) {
	refused := a.log.Refused()
	head(b, "causeway_refused_total", "counter", "Calls that the client had no right to make, by code.")
	for _, code := range slices.Sorted(maps.Keys(refused)) {
		fmt.Fprintf(b, "causeway_refused_total{code=%q} %d\n", code, refused[code])
	}
}
