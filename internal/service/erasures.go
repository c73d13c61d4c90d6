package service

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

// ErasureQuery selects erasures of a space. At most one of ID, Session and Label is set.
type ErasureQuery struct {
	Space   string
	ID      string // only this one, with its nodes
	Session string // a name
	Label   string // key=value
	After   string // the id of the last erasure of the page before
	Limit   int
}

// ErasuresPage is a part of the erasures of a space, the latest first.
type ErasuresPage struct {
	Erasures []ErasureReport `json:"erasures"`
	Next     string          `json:"next,omitempty" doc:"pass it as after; absent on the last page"`
}

// ErasureReport says what was erased, and who has finished that. It has no erased content, and no value of a label.
type ErasureReport struct {
	ID        string    `json:"id"`
	Space     string    `json:"space"`
	Session   string    `json:"session,omitempty" doc:"absent for a label"`
	LabelKey  string    `json:"label_key,omitempty"`
	LabelHash string    `json:"label_hash,omitempty" doc:"the first 16 bytes of the SHA-256 of key=value"`
	Cause     string    `json:"cause,omitempty" doc:"id of the erasure of a label for which the session was erased"`
	Sessions  int       `json:"sessions" doc:"erased so far"`
	Shared    int       `json:"shared_sessions,omitempty" doc:"how many of these other askers keep; they lose only the person's turns"`
	Actor     string    `json:"actor,omitempty"`
	Subject   string    `json:"subject,omitempty" doc:"of the token, if it is not the actor"`
	Node      string    `json:"node" doc:"that took the request"`
	At        time.Time `json:"at" doc:"of the request"`

	Checked  time.Time       `json:"checked" doc:"when this report was made"`
	Finished bool            `json:"finished" doc:"no node of the cluster has the erased bytes any more"`
	OnlyHere bool            `json:"only_here,omitempty" doc:"an edge speaks only for itself; ask a core node"`
	States   map[string]int  `json:"states" doc:"how many nodes are in each state"`
	Regions  []ErasureRegion `json:"regions,omitempty"`
	Nodes    []ErasureNode   `json:"nodes,omitempty" doc:"absent in a list"`

	NotCovered []string `json:"not_covered,omitempty" doc:"the sessions that have the label, and that only their dates spare; the chains that name nobody"`
}

// ErasureRegion says how far a region is with an erasure.
type ErasureRegion struct {
	Region string    `json:"region"`
	State  string    `json:"state" enum:"finished,pending,not_heard"`
	Heard  time.Time `json:"heard,omitzero"`
}

// ErasureNode says how far a node is with an erasure.
type ErasureNode struct {
	Node   string    `json:"node"`
	Key    string    `json:"key,omitempty" doc:"of an earlier device that had this name"`
	Role   string    `json:"role" enum:"core,edge"`
	Region string    `json:"region,omitempty"`
	State  string    `json:"state" enum:"finished,no_copy,pending,not_heard,too_old,revoked"`
	Heard  time.Time `json:"heard,omitzero" doc:"when it was heard last; absent if that is not known"`
}

// Erasures reports on erasures. The page is empty if there is no erasure with the query's ID.
type Erasures func(context.Context, ErasureQuery) (ErasuresPage, error)

// GuardErasures returns report with a check that the client may erase in the whole space; nil stays nil.
func GuardErasures(report Erasures) Erasures {
	if report == nil {
		return nil
	}
	return func(ctx context.Context, q ErasureQuery) (ErasuresPage, error) {
		if err := Check(ctx, Reach{Right: token.Erase, Space: q.Space}); err != nil {
			return ErasuresPage{}, err
		}
		return report(ctx, q)
	}
}
