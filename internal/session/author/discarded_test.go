package author_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// reply appends a message whose text is its id.
func reply(r *enginetest.Replica, parent, role, id string) {
	r.Do("s", session.Append{Messages: []session.Draft{{ID: id, Role: role, Parent: &parent, Content: []byte(`"` + id + `"`)}}})
}

// A client that compacts what a model was shown has not read the answers and questions that were replaced before.
func TestCompactionBringsNoDiscardedBranchBack(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		replaces, keeps []string
		summary         bool
		shown, stored   string
	}{
		"all":                   {[]string{"q1", "a1", "q2", "a2"}, nil, true, "summary", "summary"},
		"the first turn":        {[]string{"q1", "a1"}, nil, true, "summary q2 a2", "summary oldq2 olda2 q2 a2"},
		"the last turn":         {[]string{"q2", "a2"}, nil, true, "q1 a1 summary", "q1 olda1 a1 summary"},
		"no summary":            {[]string{"q1", "a1"}, nil, false, "q2 a2", "oldq2 olda2 q2 a2"},
		"the answer is kept":    {[]string{"q1", "a1"}, []string{"a1"}, true, "summary a1 q2 a2", "summary a1 oldq2 olda2 q2 a2"},
		"the rest is kept":      {[]string{"q1", "a1"}, []string{"q2", "a2"}, true, "summary q2 a2", "summary q2 a2"},
		"a question is trimmed": {[]string{"q2"}, nil, false, "q1 a1 a2", "q1 olda1 a1 a2"},
		"the turn is kept":      {[]string{"q1", "a1"}, []string{"q1", "a1"}, true, "summary q1 a1 q2 a2", "summary q1 olda1 a1 oldq2 olda2 q2 a2"},
		"an edit is taken back": {[]string{"q2", "a2"}, nil, false, "q1 a1 oldq2 olda2", "q1 olda1 a1 oldq2 olda2"},
	} {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		reply(r, "", "user", "q1")
		reply(r, "q1", "assistant", "olda1")
		reply(r, "q1", "assistant", "a1")
		reply(r, "a1", "user", "oldq2")
		reply(r, "oldq2", "assistant", "olda2")
		reply(r, "a1", "user", "q2")
		reply(r, "q2", "assistant", "a2")

		rw := &session.Rewrite{Compacts: true, Replaces: c.replaces}
		var drafts []session.Draft
		if c.summary {
			drafts = []session.Draft{{Role: "system", Content: []byte(`"summary"`)}}
		}
		for _, id := range c.keeps {
			rw.Keep = append(rw.Keep, session.Kept{ID: id, Before: 1})
		}
		if err := r.Rewrite("s", "", rw, drafts...); err != nil {
			t.Fatal(err)
		}
		if got := enginetest.Contents(r.Messages("s", session.Query{Model: true})); got != c.shown {
			t.Errorf("%s: a model is shown %q, want %q", name, got, c.shown)
		}
		if got := enginetest.Contents(r.Messages("s", session.Query{})); got != c.stored {
			t.Errorf("%s: the session has %q, want %q", name, got, c.stored)
		}
	}
}

func TestCompactionKeepsWhatAnotherSiteAddedToADiscardedBranch(t *testing.T) {
	t.Parallel()
	here, there := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	here.Do("s", session.OpenSession{})
	reply(here, "", "user", "question")
	reply(here, "question", "assistant", "first")
	there.PullAll(here)
	reply(there, "first", "user", "thanks")
	reply(here, "question", "assistant", "second")
	here.PullAll(there)
	rw := &session.Rewrite{Compacts: true, Replaces: []string{"question", "second"}}
	if err := here.Rewrite("s", "", rw, session.Draft{Role: "system", Content: []byte(`"summary"`)}); err != nil {
		t.Fatal(err)
	}
	if got, want := enginetest.Contents(here.Messages("s", session.Query{})), "summary thanks"; got != want {
		t.Errorf("the session has %q, want %q", got, want)
	}
}

func TestSlidingWindowBringsNoDiscardedBranchBack(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	reply(r, "", "user", "oldq1")
	reply(r, "", "user", "q1")
	reply(r, "q1", "user", "oldq2")
	reply(r, "q1", "user", "q2")
	for _, step := range [][2]string{{"q1", "q2"}, {"q2", ""}} {
		if err := r.Rewrite("s", "", &session.Rewrite{Compacts: true, Replaces: step[:1]}); err != nil {
			t.Fatal(err)
		}
		if got := enginetest.Contents(r.Messages("s", session.Query{Model: true})); got != step[1] {
			t.Errorf("without %s, a model is shown %q, want %q", step[0], got, step[1])
		}
	}
}

func TestCompactionKeepsAPinOfADiscardedBranch(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	reply(r, "", "user", "question")
	reply(r, "question", "assistant", "first")
	r.Do("s", session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"allergy"`), Metadata: []byte(`{"pinned":true}`)}}})
	reply(r, "question", "assistant", "second")
	rw := &session.Rewrite{Compacts: true, Replaces: []string{"question", "second"}}
	if err := r.Rewrite("s", "", rw, session.Draft{Role: "system", Content: []byte(`"summary"`)}); err != nil {
		t.Fatal(err)
	}
	if got, want := enginetest.Contents(r.Messages("s", session.Query{})), "summary allergy"; got != want {
		t.Errorf("the session has %q, want %q", got, want)
	}
}
