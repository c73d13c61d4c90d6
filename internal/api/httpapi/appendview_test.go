package httpapi_test

import (
	"context"
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

type viewedAnswer struct {
	ID       string
	Messages []session.Message
	View     json.RawMessage
	Error    *problem.Problem `json:"view_error"`
}

func TestAppendReturnsTheView(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.must(t, "POST", at("s-1", "messages"), `{"id":"top","role":"system","content":"<é>"}`)
	for query, echoed := range map[string]int{
		"view=model&after=top": 1, "for=openai&view=model&limit=2": 1, "%76iew=model&for=anthropic&tokens=90&step=9": 1,
		"view=model&for=gemini&last=1&missing=fail": 1, "view=model&brief=true": 0, "view=model&for=responses&brief=true": 0,
	} {
		for _, body := range []string{hello, `{"messages":[` + hello + `]}`} {
			path := at("s-1", "messages?"+query)
			w := f.must(t, "POST", path, body)
			got, want := decode[viewedAnswer](t, w), f.must(t, "GET", path, "").Body.String()
			if w.Code != 201 || string(got.View)+"\n" != want || got.Error != nil || min(len(got.ID), 1)+len(got.Messages) != echoed {
				t.Errorf("append with %s = %d %s, want the view %s", query, w.Code, w.Body, want)
			}
		}
	}
}

func TestAppendReplayHasTheCurrentView(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	path := at("s-1", "messages?view=model&for=openai")
	first := decode[viewedAnswer](t, f.must(t, "POST", at("s-1", "messages"), hello, "Idempotency-Key", "k"))
	f.must(t, "POST", at("s-1", "messages"), `{"role":"assistant","content":"later"}`)
	want := f.must(t, "GET", path, "").Body.String()
	w := f.must(t, "POST", path, hello, "Idempotency-Key", "k")
	if got := decode[viewedAnswer](t, w); got.ID != first.ID || string(got.View)+"\n" != want || w.Header().Get("Causeway-Replayed") != "true" {
		t.Errorf("replay = %v %s, want message %s and the view %s", w.Header(), w.Body, first.ID, want)
	}
}

func TestAppendWithABadViewWritesNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	before := f.must(t, "GET", at("s-1", "messages"), "").Body.String()
	for _, query := range []string{"model&for=x", "model&limit=0", "model&step=5", "model&missing=x", "model&brief=x", "model&after=!"} {
		if w := f.do(request("POST", at("s-1", "messages?view="+query), hello)); w.Code != 400 {
			t.Errorf("append with view=%s = %d %s, want 400", query, w.Code, w.Body)
		}
	}
	if w := f.do(request("POST", at("s-1", "messages?view=model"), `{"role":"user","content":"a","view":null}`)); w.Code != 422 {
		t.Errorf("message with a member view = %d %s, want 422", w.Code, w.Body)
	}
	if after := f.must(t, "GET", at("s-1", "messages"), "").Body.String(); after != before {
		t.Errorf("a refused append was written: %s", after)
	}
}

func TestAppendWithoutAViewIgnoresItsParameters(t *testing.T) {
	t.Parallel()
	w := newFixture(t).must(t, "POST", at("s-1", "messages?token=a&missing=x&view=tree"), hello)
	if got := w.Header().Get("Causeway-Ignored"); got != "missing, token" || decode[viewedAnswer](t, w).View != nil {
		t.Errorf("append = %s, ignored %q", w.Body, got)
	}
}

// viewless is a node that cannot read the model view in time.
type viewless struct{ service.Service }

func (viewless) ModelView(context.Context, string, string, service.MessageQuery) (session.ModelPage, error) {
	return session.ModelPage{}, context.DeadlineExceeded
}

func TestAppendOutlastsAFailedView(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.h = httpapi.Handler(viewless{f.svc}, nil)
	for _, brief := range []string{"true", "false"} {
		w := f.must(t, "POST", at("s-1", "messages?view=model&brief="+brief), `{"id":"`+brief+`","role":"user","content":"a"}`)
		if got := decode[viewedAnswer](t, w); w.Code != 201 || got.View != nil || got.Error == nil || got.Error.Code != "unavailable" {
			t.Errorf("append = %d %s, want 201 with view_error", w.Code, w.Body)
		}
		f.must(t, "GET", at("s-1", "messages/"+brief), "")
	}
}

// lateView is a node that returns the model view only when the request has ended.
type lateView struct{ service.Service }

func (s lateView) ModelView(ctx context.Context, space, id string, q service.MessageQuery) (session.ModelPage, error) {
	<-ctx.Done()
	return s.Service.ModelView(context.WithoutCancel(ctx), space, id, q)
}

func TestAppendShowsNoViewAfterItsToken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f, k := newFixture(t), newTokens()
		f.h = httpapi.NewServer(lateView{f.svc}, httpapi.Options{Tokens: k}).HTTP.Handler
		time.AfterFunc(time.Second, func() { k.pass(24 * time.Hour) })
		w := f.must(t, "POST", at("s-1", "messages?view=model"), hello, "Authorization", "Bearer "+k.of("write:default"))
		if got := decode[viewedAnswer](t, w); w.Code != 201 || got.View != nil || got.Error == nil || got.Error.Code != "token_expired" {
			t.Errorf("append = %d %s, want 201 with token_expired", w.Code, w.Body)
		}
	})
}

func TestAppendWithAViewIsAuditedAsARead(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	log, lines := auditLog(t)
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Audit: log}).HTTP.Handler
	f.must(t, "POST", sessionsURL, `{"id":"unread"}`)
	f.must(t, "POST", at("unread", "messages"), hello)
	f.must(t, "POST", at("s-1", "messages?view=model"), hello)
	log.Flush()
	if got := lines(); len(got) != 1 || got[0].Kind != audit.KindRead || got[0].Session != "s-1" {
		t.Errorf("the log has %+v, want one read of s-1", got)
	}
}
