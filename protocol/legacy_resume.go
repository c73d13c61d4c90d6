package protocol

import (
	"cmp"

	"github.com/causeway-sync/causeway/vclock"
)

// ResumeAsk asks every core store to let a process of a node write under an origin. The processes that write
// under one origin are its runs. The first run does not wait for the answer; it only makes the origin known.
// It passes by both machines, like [ResumeTold], its answer. Only edges of an earlier release send it, and core nodes
// refuse it: each start takes a new origin.
type ResumeAsk struct {
	Origin   vclock.Origin
	Run      uint64 // from 1
	Instance string // of the process
}

// ResumeTold is the vote of one core store. A store grants each run of an origin to one process at most.
type ResumeTold struct {
	Ask            ResumeAsk
	Store          string
	Stores         int // core stores in all
	StoresRequired int // grants of distinct stores that the process needs
	Granted        bool
}

func checkResumeAsk(m ResumeAsk) error {
	return cmp.Or(need(validOrigin(m.Origin), "origin"), need(m.Run >= 1 && m.Run <= MaxSeq, "run"), name(m.Instance, "instance"))
}

func checkResumeTold(m ResumeTold) error {
	return cmp.Or(checkResumeAsk(m.Ask), name(m.Store, "store"),
		need(m.StoresRequired >= 1 && m.StoresRequired <= m.Stores, "stores"), most(m.Stores, MaxStores, "stores"))
}
