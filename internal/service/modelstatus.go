package service

import "time"

// The states of a model server. They hold for spaces that are not pinned.
const (
	ModelAnswering = "answering" // it gets new turns as the first choice
	ModelFallback  = "fallback"  // it gets new turns in place of a server that is down
	ModelStandby   = "standby"   // earlier servers get the turns
	ModelDown      = "down"
)

// ModelServer is the state of one configured model server. Counts begin at the node's start.
type ModelServer struct {
	Model     string     `json:"model" doc:"the name that clients ask for"`
	Position  int        `json:"position" doc:"in the model's list of servers, from 0"`
	Serves    string     `json:"server_model" doc:"the name of the model at the server"`
	Host      string     `json:"host"`
	State     string     `json:"state" doc:"answering; fallback: it answers in place of a server that is down; standby; down"`
	DownSince *time.Time `json:"down_since,omitempty" doc:"absent unless the last call or check failed"`
	Reason    string     `json:"reason,omitempty" doc:"why it failed"`
	Answers   uint64     `json:"answers" doc:"since the start"`
	Fallbacks uint64     `json:"fallbacks" doc:"those of the answers that it gave in place of an earlier server that was down"`
	Failures  uint64     `json:"failures" doc:"failed calls since the start, without probes"`

	InputTokens  uint64 `json:"input_tokens" doc:"since the start, as the server has reported them, without probes"`
	OutputTokens uint64 `json:"output_tokens" doc:"likewise"`
	Uncounted    uint64 `json:"uncounted,omitempty" doc:"answers whose tokens are not known: the server reported none, or the answer was broken off"`
	FirstToken   Waits  `json:"first_token" doc:"the times from a call to its first output"`

	Unfit      uint64 `json:"unfit,omitempty" doc:"requests since the start that it could not have taken, also if an earlier server has answered them"`
	UnfitField string `json:"unfit_field,omitempty" doc:"the field of the last such request that was in the way"`

	Reduced      uint64 `json:"reduced,omitempty" doc:"answers since the start that it gave only without tools, or with a lower output limit"`
	ReducedField string `json:"reduced_field,omitempty" doc:"the field that the last such answer did not honour"`
}

// waitBounds are the upper bounds of the buckets of [Waits], in seconds. A small machine may take minutes to load a model.
var waitBounds = [...]float64{0.05, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60, 120}

// Waits is a histogram of waiting times.
type Waits struct {
	Count   uint64                  `json:"count"`
	Seconds float64                 `json:"sum_s"`
	Within  [len(waitBounds)]uint64 `json:"-"`
}

// Add counts one wait.
func (w *Waits) Add(d time.Duration) {
	w.Count++
	w.Seconds += d.Seconds()
	for i, bound := range waitBounds {
		if d.Seconds() <= bound {
			w.Within[i]++
		}
	}
}

// Buckets returns for each bound, in seconds, how many waits were at most that long.
func (w *Waits) Buckets() map[float64]uint64 {
	buckets := make(map[float64]uint64, len(waitBounds))
	for i, bound := range waitBounds {
		buckets[bound] = w.Within[i]
	}
	return buckets
}

// EdgeModel is what an edge has reported of one [ModelServer].
type EdgeModel struct {
	Model        string `json:"model" doc:"the name that clients ask for"`
	Position     uint64 `json:"position" doc:"in the model's list of servers, from 0"`
	Serves       string `json:"server_model" doc:"the name of the model at the server"`
	State        string `json:"state" doc:"answering, fallback, standby or down"`
	InputTokens  uint64 `json:"input_tokens" doc:"since the edge's start; up to five minutes old"`
	OutputTokens uint64 `json:"output_tokens" doc:"likewise"`
}
