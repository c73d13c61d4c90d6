package service

// Stock sums up what a node holds of one kind of data.
type Stock struct {
	Kind      string `json:"kind" doc:"ops, files or trust"`
	Items     uint64 `json:"items" doc:"ops or files that the node holds; of trust, the records that edges have too"`
	Unsent    uint64 `json:"unsent" doc:"items that too few core nodes are known to hold"`
	Comparing bool   `json:"comparing,omitempty" doc:"the node is still finding out what is unsent"`
	Damaged   uint64 `json:"damaged" doc:"items that were found damaged and are not replaced yet"`
	Lacks     string `json:"lacks,omitempty" doc:"at a core node that is incomplete: what it has yet to get from the others"`
}

// CheckAsk asks a node to check a part of its data of one kind.
type CheckAsk struct {
	Kind   string
	After  string // [Checked.Next] of the call before; empty for the first
	Repair bool
}

// Checked is what a check of stored data found.
type Checked struct {
	Kind     string    `json:"kind"`
	Items    uint64    `json:"items" doc:"that were checked"`
	Findings []Finding `json:"findings"`
	Skipped  string    `json:"skipped,omitempty" doc:"a part of the check that could not be done, and why"`
	Next     string    `json:"next,omitempty" doc:"pass it as after to go on; absent at the end"`
}

// Finding is something that is wrong with stored data.
type Finding struct {
	What     string `json:"what"`
	Repaired bool   `json:"repaired"`
}
