package service

import "time"

// ModelServer is the state of one configured model server. Counts begin at the node's start.
type ModelServer struct {
	Model     string     `json:"model" doc:"the name that clients ask for"`
	Position  int        `json:"position" doc:"in the model's list of servers, from 0"`
	Serves    string     `json:"server_model" doc:"the name of the model at the server"`
	Host      string     `json:"host"`
	DownSince *time.Time `json:"down_since,omitempty" doc:"absent unless the last call or check failed"`
	Reason    string     `json:"reason,omitempty" doc:"why it failed"`
	Answers   uint64     `json:"answers" doc:"since the start"`
	Fallbacks uint64     `json:"fallbacks" doc:"those of the answers that it gave in place of an earlier server that was down"`
	Failures  uint64     `json:"failures" doc:"failed calls since the start, without probes"`

	Unfit      uint64 `json:"unfit,omitempty" doc:"requests since the start that it could not have taken, also if an earlier server has answered them"`
	UnfitField string `json:"unfit_field,omitempty" doc:"the field of the last such request that was in the way"`

	Reduced      uint64 `json:"reduced,omitempty" doc:"answers since the start that it gave only without tools, or with a lower output limit"`
	ReducedField string `json:"reduced_field,omitempty" doc:"the field that the last such answer did not honour"`
}
