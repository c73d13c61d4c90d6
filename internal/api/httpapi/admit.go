package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
)

// Headers of admission.
const (
	headerPriority = "Causeway-Priority"
	headerLimit    = "RateLimit"
	headerPolicy   = "RateLimit-Policy"
)

// admit asks whether a write in the space may be carried out, and gives the
// context to do it with. leave is to be called in the end.
func (a *api) admit(h http.Header, r *http.Request, space string) (ctx context.Context, leave func(), err error) {
	class, ok := intake.ParseClass(r.Header.Get(headerPriority))
	if !ok {
		return nil, nil, problem.New("bad_header", "%s is %.40q, want live, import or backlog", headerPriority,
			r.Header.Get(headerPriority)).At(headerPriority)
	}
	if a.gate == nil {
		return r.Context(), func() {}, nil
	}
	leave, standings, err := a.gate.Admit(r.Context(), space, access.ClientOf(r), class)
	tellQuotas(h, standings)
	if err != nil {
		return nil, nil, err
	}
	return service.Admitted(r.Context(), leave), leave, nil
}

// admitted is admit for a request over HTTP or from MCP. One that came over a WebSocket was
// admitted there, in its turn.
func (a *api) admitted(w http.ResponseWriter, r *http.Request) (*http.Request, func(), error) {
	if rec, piped := w.(*exchange.Recorder); piped && rec.Admitted {
		return r, func() {}, nil
	}
	ctx, leave, err := a.admit(w.Header(), r, r.PathValue("space"))
	if err != nil {
		a.holdBack(r.Context())
		return r, func() {}, err
	}
	own := exchange.AccountOf(w)
	own.KeepPlace(leave)
	return r.WithContext(ctx), own.LeavePlace, nil
}

// holdBack waits before a refusal if there are many; see [intake.Refusals].
func (a *api) holdBack(ctx context.Context) {
	a.refusing.Lock()
	hold := a.refusals.Hold(time.Now())
	a.refusing.Unlock()
	if hold == 0 {
		return
	}
	timer := time.NewTimer(hold)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}

// tellQuotas sets the headers of draft-ietf-httpapi-ratelimit-headers-10.
func tellQuotas(h http.Header, standings []intake.Standing) {
	if len(standings) == 0 {
		return
	}
	var limits, policies []string
	for _, s := range standings {
		policies = append(policies, fmt.Sprintf("%q;q=%d;w=%d", s.Scope, s.Quota.Burst, problem.WholeSeconds(s.Quota.Window())))
		limits = append(limits, fmt.Sprintf("%q;r=%d;t=%d", s.Scope, s.Remaining, problem.WholeSeconds(s.Reset)))
	}
	h.Set(headerPolicy, strings.Join(policies, ", "))
	h.Set(headerLimit, strings.Join(limits, ", "))
}
