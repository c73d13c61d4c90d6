package client

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/session"
)

// Label sets labels of the session, and removes those with the given keys. Other labels stay.
func (s *Session) Label(ctx context.Context, set map[string]string, remove ...string) (d session.Document, err error) {
	patch := make(map[string]any, len(set)+len(remove))
	for key, value := range set {
		patch[key] = value
	}
	for _, key := range remove {
		if _, both := set[key]; both {
			return d, fmt.Errorf("label %q is both set and removed", key)
		}
		patch[key] = nil
	}
	call, err := s.post("/labels", patch)
	if err != nil {
		return d, err
	}
	call.Method = http.MethodPatch
	err = s.client.Do(ctx, call, &d)
	return d, err
}

// addLabels reads the session, and gives it those of the labels whose keys it lacks.
func (s *Session) addLabels(ctx context.Context, labels map[string]string) (session.Document, error) {
	d, err := s.MarkedDocument(ctx)
	missing := maps.Clone(labels)
	for key := range d.Labels {
		delete(missing, key)
	}
	if err != nil || len(missing) == 0 {
		return d, err
	}
	labelled, err := s.Label(ctx, missing)
	if blames(err) && !IsCode(err, "session_erased") || refusedWith(err, http.StatusForbidden) && !s.queued {
		s.warnOfLabels(err)
		return d, nil
	}
	return labelled, err
}

func (s *Session) warnOfLabels(err error) {
	slog.Warn("labels were not added, so an erasure by label may miss the session", slog.String("session", s.ID), slog.Any("error", err))
}

// LabelErased is the answer to [Client.EraseLabel].
type LabelErased struct {
	ID         string `json:"id"`         // names the request in its report
	Sessions   int    `json:"sessions"`   // how many had the label at the node that answered
	Durability string `json:"durability"` // of the request
}

// EraseLabel erases all sessions of a space that have a label, such as "user=ann". That includes the sessions that a
// cut-off site sends later. A session stays if a node that knows of the request gives it the label.
func (c *Client) EraseLabel(ctx context.Context, space, label string) (done LabelErased, err error) {
	body := rawjson.MustMarshal(map[string]string{"label": label})
	err = c.Do(ctx, Call{Method: http.MethodPost, Path: Path(cmp.Or(space, c.Space), "", "/erasures"), Body: body}, &done)
	if err == nil {
		c.dropLabelledCopies(ctx, cmp.Or(space, c.Space), label)
	}
	return done, err
}

// ErasedEverywhere is the answer to [Client.EraseLabelEverywhere].
type ErasedEverywhere struct {
	ID         string          `json:"id"`
	Spaces     []ErasedInSpace `json:"spaces"`      // of the node that answered; other regions follow by themselves
	NotCovered []string        `json:"not_covered"` // what the request does not reach
}

// ErasedInSpace is the part of an erasure in one space.
type ErasedInSpace struct {
	LabelErased
	Space string `json:"space"`
}

// EraseLabelEverywhere is [Client.EraseLabel] in all spaces and regions. Ask a core node: an edge covers only its own spaces.
func (c *Client) EraseLabelEverywhere(ctx context.Context, label string) (done ErasedEverywhere, err error) {
	body := rawjson.MustMarshal(map[string]string{"label": label})
	err = c.Do(ctx, Call{Method: http.MethodPost, Path: "/v1/erasures", Body: body}, &done)
	if err == nil {
		c.dropLabelledCopies(ctx, "", label)
	}
	return done, err
}
