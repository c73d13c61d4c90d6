package service

import (
	"cmp"
	"context"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
)

// Eraser is what a node offers around erasures, beside the writes that erase.
type Eraser interface {
	// PreviewErasure says what the erasure of the query's session or label would remove.
	PreviewErasure(context.Context, ErasureQuery) (ErasurePreview, error)
	// EraseEverywhere carries out a command with a [session.EraseLabel] in all spaces of the cluster.
	EraseEverywhere(context.Context, session.Command, Durability, Extent) (ErasedEverywhere, error)
	// ReportLabel reports on a label in all spaces of the cluster.
	ReportLabel(context.Context, TallyAsk) (LabelReport, error)
	// ListErasedLabels lists the labels that were last to be erased, at most limit.
	ListErasedLabels(_ context.Context, _ Extent, limit int) (ErasedLabels, error)
	// FindLabel lists the spaces that have a label.
	FindLabel(context.Context, LabelQuery) (LabelSpaces, error)
	// ListExport lists the sessions that an export has. By a label, these are the sessions that an erasure would reach.
	ListExport(context.Context, ExportQuery) (ExportList, error)
	// AwaySites lists the nodes that do not sync at present, and may have writes to a space.
	AwaySites(ctx context.Context, space string) ([]AwaySite, error)
	// Undoing says which sessions may be restored to undo the erasure with the query's ID.
	Undoing(context.Context, ErasureQuery) (Undoing, error)
}

// ErasurePreview is what an erasure would remove.
type ErasurePreview struct {
	Space    string   `json:"space"`
	Sessions int      `json:"sessions" doc:"that this node would erase"`
	Shared   int      `json:"shared_sessions,omitempty" doc:"how many of these other askers keep; they lose only the person's turns"`
	Names    []string `json:"names" doc:"of the first ten"`
	Copies   int      `json:"copies,omitempty" doc:"nodes that may have the space; only a core node knows that"`
	Waits    string   `json:"waits,omitempty" doc:"why the node may lack sessions or changes of labels"`
	Empty    bool     `json:"empty_space,omitempty" doc:"the node has no session of this space at all; is its name misspelt?"`

	OtherSpaces []string `json:"other_spaces,omitempty" doc:"that have the label at this node, and that the token may see"`
}

// NotAtAnEdge is what a request or a report lacks that is made at an edge with a core.
const NotAtAnEdge = "the spaces that this edge does not carry; ask a core node"

// OnItsWay is what a search lacks at a node that is behind.
const OnItsWay = "the data that is still on its way to this node"

// LabelQuery asks which spaces have a label.
type LabelQuery struct {
	Label   string                  // key=value
	Erased  bool                    // also list the spaces in which an erasure of the label has taken sessions
	Visible func(space string) bool // reports whether the client may learn of a space; [EraserGuard] sets it
}

// LabelSpaces lists the spaces that have a label.
type LabelSpaces struct {
	Spaces     []string `json:"spaces"`
	NotCovered []string `json:"not_covered,omitempty" doc:"with label: where else the label may be"`
}

// ErasedEverywhere answers a request for the whole cluster.
type ErasedEverywhere struct {
	ID         string          `json:"id"`
	Spaces     []ErasedInSpace `json:"spaces" doc:"of this node; other regions and later spaces follow by themselves"`
	NotCovered []string        `json:"not_covered" doc:"what the request does not reach"`
}

// ErasedInSpace is the request in one space.
type ErasedInSpace struct {
	ID         string     `json:"id"`
	Space      string     `json:"space"`
	Sessions   uint64     `json:"sessions"`
	Shared     uint64     `json:"shared_sessions,omitempty" doc:"how many of these other askers keep; they lose only the person's turns"`
	Version    string     `json:"version"`
	Durability Durability `json:"durability"`
	Degraded   bool       `json:"degraded,omitempty"`
	Fallback   string     `json:"fallback,omitempty"`
	Waits      string     `json:"waits,omitempty"`
}

// Extent says which spaces a call about all spaces covers.
type Extent struct {
	Permitted bool                    // a client that may not erase in all spaces is content with those in which it may
	only      func(space string) bool // nil: all spaces; [EraserGuard] sets it
}

// IsAll reports whether the call covers all spaces and regions.
func (e Extent) IsAll() bool { return e.only == nil }

// Has reports whether the call covers a space.
func (e Extent) Has(space string) bool { return e.IsAll() || e.only(space) }

// ErasedLabels lists the labels that were to be erased, the latest first.
type ErasedLabels struct {
	Labels []ErasedLabel `json:"labels"`
	More   bool          `json:"more,omitempty" doc:"there are more labels than limit"`
}

// ErasedLabel is the latest request for a label. No node keeps the label's value.
type ErasedLabel struct {
	LabelKey  string    `json:"label_key"`
	LabelHash string    `json:"label_hash" doc:"names the label in GET /v1/erasures"`
	Actor     string    `json:"actor,omitempty"`
	At        time.Time `json:"at"`
}

// TallyAsk asks about a label in all spaces.
type TallyAsk struct {
	Label session.Digest `json:"label"`
	Count bool           `json:"count,omitempty"` // only [LabelReport.Left] and [LabelReport.LeftShared] are wanted

	Extent Extent `json:"-"` // other regions are asked only about all spaces
}

// LabelReport says how far the erasure of a label is in the whole cluster. It names no space, so it may cross regions.
type LabelReport struct {
	LabelHash  string          `json:"label_hash"`
	Request    *ClusterRequest `json:"request,omitempty" doc:"the latest request for the whole cluster"`
	Spaces     int             `json:"spaces" doc:"that have a request for the label"`
	Sessions   int             `json:"sessions" doc:"erased so far"`
	Shared     int             `json:"shared_sessions,omitempty" doc:"how many of these other askers keep; they lose only the person's turns"`
	Left       int             `json:"left" doc:"sessions that have the label now, also those opened after the request"`
	LeftShared int             `json:"left_shared,omitempty" doc:"how many of these other askers would keep"`
	Open       int             `json:"open_spaces" doc:"spaces in which sessions have yet to be erased"`

	Checked    time.Time       `json:"checked"`
	Finished   bool            `json:"finished" doc:"no node of the cluster has the erased bytes any more"`
	OnlyHere   bool            `json:"only_here,omitempty"`
	Regions    []ErasureRegion `json:"regions"`
	Nodes      []ErasureNode   `json:"nodes" doc:"each with its least advanced state in any space"`
	NotCovered []string        `json:"not_covered" doc:"what this report cannot speak for"`

	OnlyPermitted bool        `json:"only_permitted,omitempty" doc:"all of this is only about the spaces in which the token may erase"`
	Unsent        bool        `json:"unsent,omitempty" doc:"this edge has a request that the core lacks"`
	Verdict       string      `json:"verdict,omitempty" doc:"finished, in words; absent in a preview"`
	Summary       string      `json:"summary,omitempty" doc:"the counts, in words"`
	Reasons       []string    `json:"reasons,omitempty" doc:"why the report is not finished, beside the states of nodes and regions"`
	NodeStates    []NodeState `json:"node_states,omitempty" doc:"how many nodes are in each state, first the state with the most left to do"`
}

// ClusterRequest is a request to erase a label in all spaces.
type ClusterRequest struct {
	ID       string    `json:"id"`
	LabelKey string    `json:"label_key"`
	Actor    string    `json:"actor,omitempty"`
	Subject  string    `json:"subject,omitempty"`
	At       time.Time `json:"at"`
}

// Undoing lists the sessions of one erasure.
type Undoing struct {
	Sessions []string `json:"sessions" doc:"exact names of the sessions that only this request has erased"`
	Kept     []string `json:"stay_erased" doc:"names of those that another request has erased too"`
	Shared   []string `json:"shared,omitempty" doc:"names of the sessions that have lost only one asker's turns, which cannot be restored"`
	Again    []string `json:"asked_again" doc:"later requests for the same label; they want all these sessions erased too"`
	// Labels is needed because a later request does not meet a session that is erased already.
	Labels map[string]time.Time `json:"other_labels" doc:"when each other label, by its hash, was last to be erased in the space"`
}

// EraserGuard checks the client of each call before an [Eraser] gets it.
type EraserGuard struct{ node Eraser }

// GuardEraser puts a guard before a node; nil stays nil.
func GuardEraser(node Eraser) Eraser {
	if node == nil {
		return nil
	}
	return EraserGuard{node}
}

// PreviewErasure needs the right that the erasure itself needs.
func (g EraserGuard) PreviewErasure(ctx context.Context, q ErasureQuery) (ErasurePreview, error) {
	if err := Check(ctx, Reach{token.Erase, q.Space, q.Session}); err != nil {
		return ErasurePreview{}, err
	}
	preview, err := g.node.PreviewErasure(ctx, q)
	preview.Empty = preview.Empty && Check(ctx, Read{Space: q.Space}) == nil
	return preview, err
}

// everySpace is allowed only by a right for all spaces, and by no token that a pin at this node keeps out.
var everySpace = []Action{Reach{Right: token.Erase, Space: "*"}, Reach{Right: token.Erase}}

// check refuses a client that may not erase in all spaces. With [Extent.Permitted], it narrows the extent to the spaces in which
// the client may do an action.
func (e *Extent) check(ctx context.Context, action func(space string) Action) error {
	who, err := ClientOf(ctx)
	if err != nil {
		return err
	}
	if err := Permit(who, everySpace...); err == nil || !e.Permitted {
		return cmp.Or(err, Permit(who, action("*")))
	}
	e.only = func(space string) bool { return Permit(who, action(space)) == nil }
	return Permit(who, EraseSomeSpace{})
}

func eraseIn(space string) Action { return Reach{Right: token.Erase, Space: space} }

// EraseEverywhere needs the right to erase in all spaces; see [Extent].
func (g EraserGuard) EraseEverywhere(ctx context.Context, cmd session.Command, level Durability, extent Extent) (ErasedEverywhere, error) {
	cmd.Space = "*"
	err := extent.check(ctx, func(space string) Action {
		inSpace := cmd
		inSpace.Space = space
		return Write{&inSpace}
	})
	if err != nil {
		return ErasedEverywhere{}, err
	}
	return g.node.EraseEverywhere(ctx, cmd, level, extent)
}

// ReportLabel needs the same.
func (g EraserGuard) ReportLabel(ctx context.Context, ask TallyAsk) (LabelReport, error) {
	if err := ask.Extent.check(ctx, eraseIn); err != nil {
		return LabelReport{}, err
	}
	return g.node.ReportLabel(ctx, ask)
}

// ListErasedLabels needs the same.
func (g EraserGuard) ListErasedLabels(ctx context.Context, extent Extent, limit int) (ErasedLabels, error) {
	if err := extent.check(ctx, eraseIn); err != nil {
		return ErasedLabels{}, err
	}
	return g.node.ListErasedLabels(ctx, extent, limit)
}

// FindLabel looks only into the spaces that the client may read or erase as a whole.
func (g EraserGuard) FindLabel(ctx context.Context, q LabelQuery) (LabelSpaces, error) {
	who, err := ClientOf(ctx)
	if err != nil {
		return LabelSpaces{}, err
	}
	q.Visible = func(space string) bool {
		return Permit(who, Read{Space: space}) == nil || Permit(who, Reach{Right: token.Erase, Space: space}) == nil
	}
	return g.node.FindLabel(ctx, q)
}

// Undoing is for administrators.
func (g EraserGuard) Undoing(ctx context.Context, q ErasureQuery) (Undoing, error) {
	if err := Check(ctx, Administer{}); err != nil {
		return Undoing{}, err
	}
	return g.node.Undoing(ctx, q)
}
