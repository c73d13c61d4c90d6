package service

import (
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

// ExportQuery selects the sessions of an export.
type ExportQuery struct {
	Space string    // empty for all spaces
	Label string    // key=value; empty for all sessions
	From  time.Time // only sessions that changed at this time or later
	Limit int
	After string // [ExportList.Next] of the page before

	Readable func(space string) bool // reports whether the client may read a whole space; [EraserGuard] sets it
}

// ExportList is a page of the sessions of an export, in the order of their spaces and names.
type ExportList struct {
	Sessions []excerpt.Entry `json:"sessions"`
	Next     string          `json:"next,omitempty" doc:"goes back in as after; absent at the end, and only there: a page may be short or empty"`
	Expired  int             `json:"expired,omitempty" doc:"further sessions of this page that have the label, but have expired and cannot be read"`
	Withheld []string        `json:"withheld,omitempty" doc:"further sessions of this page, as space/id, in which the person's words cannot be told from other people's"`
	ExportGaps
}

// ExportGaps says where more may be than an export has.
type ExportGaps struct {
	Away       []AwaySite `json:"away,omitempty" doc:"nodes that may have writes which this node has not got"`
	Behind     bool       `json:"behind,omitempty" doc:"data is still on its way to this node"`
	NotCovered []string   `json:"not_covered,omitempty" doc:"the spaces that were not searched"`
}

// AwaySite is a node that does not sync at present.
type AwaySite struct {
	Node    string    `json:"node" doc:"the name of an edge; at an edge that is cut off: core"`
	Site    string    `json:"site,omitempty"`
	Contact time.Time `json:"last_contact_at,omitzero"`
}

// ListExport needs the right to read the whole space. In all spaces, it passes over those for which the client lacks that right.
func (g EraserGuard) ListExport(ctx context.Context, q ExportQuery) (ExportList, error) {
	who, err := ClientOf(ctx)
	if err == nil && q.Space != "" {
		err = Check(ctx, Read{Space: q.Space})
	}
	if err != nil {
		return ExportList{}, err
	}
	q.Readable = func(space string) bool { return Permit(who, Read{Space: space}) == nil }
	return g.node.ListExport(ctx, q)
}

// AwaySites needs the right to read the whole space.
func (g EraserGuard) AwaySites(ctx context.Context, space string) ([]AwaySite, error) {
	if err := Check(ctx, Read{Space: space}); err != nil {
		return nil, err
	}
	return g.node.AwaySites(ctx, space)
}

type copyLabelKey struct{}

// WithCopyLabel makes [Service.Copy] return only what an export by a label has; see [excerpt.ForLabel].
func WithCopyLabel(ctx context.Context, label string) context.Context {
	return context.WithValue(ctx, copyLabelKey{}, label)
}

// CopyLabel returns the label of [WithCopyLabel], or "".
func CopyLabel(ctx context.Context) string {
	label, _ := ctx.Value(copyLabelKey{}).(string)
	return label
}
