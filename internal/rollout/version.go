package rollout

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/rollout/fedavg"
	"github.com/causeway-sync/causeway/internal/session"
)

// Version is one version and how far it went. What the core decides is written to the session's context under the
// id, as {"step": [1, 429496730, 1767225600000], "also": [3000000000], "back": "why", "paused": true}.
type Version struct {
	ID   string
	Plan Plan
	// Begun is how many steps have begun. It is one more than there are when the version is complete.
	Begun int
	Below uint64   // edges whose [Place] is below it use the version
	Also  []uint64 // the places of further edges that use it, in ascending order
	At    time.Time
	// Back is why the version was taken back; empty: it was not.
	Back   string
	Paused bool
	// Learned is how the version came about, if edges learned it.
	Learned *Learned
}

// Learned says from which updates a version is the mean.
type Learned struct {
	From    string           `json:"from" doc:"version that was trained"`
	Start   string           `json:"start" doc:"version that somebody started, before edges learned from it"`
	By      []string         `json:"by" doc:"edges whose updates count"`
	LeftOut []fedavg.LeftOut `json:"left_out,omitempty" doc:"updates without effect"`
}

// Metadata is that of the message which has a version.
type Metadata struct {
	Plan
	Learned *Learned `json:"learned,omitempty"`
}

// Complete reports whether all steps of the version are over.
func (v *Version) Complete() bool { return v.Begun > len(v.Plan.Steps) && v.Back == "" }

// Everywhere reports whether the version came to all edges and was not taken back.
func (v *Version) Everywhere() bool { return v.Begun >= len(v.Plan.Steps) && v.Back == "" }

// Running reports whether the version goes to more and more edges.
func (v *Version) Running() bool { return v.Begun <= len(v.Plan.Steps) && v.Back == "" }

// Reaches reports whether the edge at a [Place] is in the version's share.
func (v *Version) Reaches(place uint64) bool {
	_, listed := slices.BinarySearch(v.Also, place)
	return listed || place < v.Below
}

// Share returns the percentage of the present step, or 0 before the first one.
func (v *Version) Share() int { return v.Plan.share(v.Begun) }

// hold is how long the present step stays.
func (v *Version) hold() time.Duration {
	d, _ := time.ParseDuration(v.Plan.Steps[min(max(v.Begun, 1), len(v.Plan.Steps))-1].Hold) // Read has checked it
	return d
}

// progress is a version's part of the context.
type progress struct {
	Step   *[3]uint64 `json:"step,omitempty"` // one value, so that what is written at the same time does not mix
	Also   []uint64   `json:"also,omitzero"`
	All    bool       `json:"all,omitempty"` // it came to all edges
	Back   string     `json:"back,omitempty"`
	Paused bool       `json:"paused,omitempty"`
}

// progressOf reads the context; of a session that is no rollout nothing has begun.
func progressOf(context json.RawMessage) map[string]progress {
	var at map[string]json.RawMessage
	_ = json.Unmarshal(context, &at)
	all := make(map[string]progress, len(at))
	for name, text := range at {
		var p progress
		if json.Unmarshal(text, &p) == nil {
			all[name] = p
		}
	}
	return all
}

// Read gives the versions that are among messages, in their order. A message whose metadata is no plan is none.
func Read(context json.RawMessage, messages []session.Message) []Version {
	at := progressOf(context)
	var list []Version
	for i := range messages {
		m := &messages[i]
		var about Metadata
		if m.Redacted || json.Unmarshal(m.Metadata, &about) != nil || about.Check() != nil {
			continue
		}
		v := Version{ID: m.ID, Plan: about.Plan, Learned: about.Learned}
		p := at[m.ID]
		if p.Step != nil {
			v.Begun, v.Below, v.At = int(min(p.Step[0], MaxSteps+1)), p.Step[1], time.UnixMilli(int64(p.Step[2]))
		}
		v.Also = slices.Sorted(slices.Values(p.Also))
		v.Back, v.Paused = p.Back, p.Paused
		list = append(list, v)
	}
	return list
}

// everybody is above every place.
const everybody = 1 << 32

// Place is where a node stands among those that a rollout reaches: the lower, the earlier. It is the same for all versions, so
// whoever has one goes on having it as the share grows. A node without a name comes last.
func Place(rollout, node string) uint64 {
	if node == "" {
		return everybody
	}
	sum := sha256.Sum256([]byte(rollout + "\x00" + node))
	return uint64(binary.BigEndian.Uint32(sum[:]))
}

// Change is what the core decides about a version.
type Change struct {
	ID    string
	Begun int
	Below uint64
	Also  []uint64 // replaces the stored list, unless it is nil
	At    time.Time
	Back  string   // if not empty, nothing else counts
	All   bool     // it comes to all edges
	Old   []string // versions whose progress is forgotten
}

// Patch gives the merge patch for the context that writes the change down.
func (c *Change) Patch() []byte {
	p := progress{Back: c.Back, Also: c.Also, All: c.All}
	if c.Back == "" {
		p.Step = &[3]uint64{uint64(c.Begun), c.Below, uint64(c.At.UnixMilli())}
	}
	patch := map[string]*progress{c.ID: &p}
	for _, name := range c.Old {
		patch[name] = nil
	}
	b, err := json.Marshal(patch)
	if err != nil {
		panic(fmt.Sprintf("rollout: encode a change: %v", err)) // numbers and text
	}
	return b
}
