package admission

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/protocol"
)

// LimitsConfig bounds what clients may ask of a node. Rates are of writes; zero
// is no limit.
type LimitsConfig struct {
	// NodeRate is how many writes a second the node takes, NodeBurst how many at
	// once after a pause: 500 and 1000 suit a till that also imports.
	NodeRate  float64 `yaml:"node_rate" help:"maximum writes per second at this node; 0 means no limit"`
	NodeBurst int     `yaml:"node_burst" help:"writes that the node accepts in one burst; 0 means those of one second"`
	// SpaceRate and SpaceBurst are the same for each space.
	SpaceRate  float64 `yaml:"space_rate" help:"maximum writes per second in each space; 0 means no limit"`
	SpaceBurst int     `yaml:"space_burst" help:"writes that each space accepts in one burst; 0 means those of one second"`
	// ClientRate and ClientBurst are the same for each client: whoever writes
	// under one Causeway-Actor, or from one address without it.
	ClientRate  float64 `yaml:"client_rate" help:"maximum writes per second from each client; 0 means no limit"`
	ClientBurst int     `yaml:"client_burst" help:"writes that each client may send in one burst; 0 means those of one second"`
	// CustomerTokens bounds what a customer, whose token may say neither system nor assistant, can cost the operator.
	CustomerTokens int `yaml:"customer_tokens" help:"model tokens per hour for each customer, whose access token may say neither system nor assistant; 0 means no limit"`
	// EdgeRate is how many frames and signals a second a core node takes from each edge, and
	// EdgeBytes how many bytes; what is more comes later. At edges they mean nothing.
	EdgeRate  float64      `yaml:"edge_rate" help:"core nodes only: maximum sync frames and signals per second from each edge; 0 means no limit"`
	EdgeBytes config.Bytes `yaml:"edge_bytes" help:"core nodes only: maximum bytes per second in each edge's sync frames and signals; 0 means no limit"`
	// FileBytes is the largest file that a client may store.
	FileBytes config.Bytes `yaml:"file_bytes" help:"largest file that a client may store"`
	// Writes is how many writes are carried out at a time. Imports fill at most
	// five eighths of that, backlog three eighths, so that live turns find room.
	Writes int `yaml:"writes" help:"maximum number of writes in progress"`
	// Waiting is how many writes wait beside them, each for up to MaxWait; any
	// other is turned away with 503. A longer wait rides out longer bursts and
	// answers later under overload.
	Waiting int             `yaml:"waiting" help:"maximum number of writes in the queue"`
	MaxWait config.Duration `yaml:"max_wait" help:"how long a write may wait in the queue"`
	// Memory is what the process may take; 0 takes GOMEMLIMIT, or that of the control
	// group. With an eighth of it left writes are refused, with a quarter left
	// imports and backlog are. A quarter is for clients that stay connected: see
	// [Controller.Clients].
	Memory config.Bytes `yaml:"memory" help:"memory limit of the process; if not set, GOMEMLIMIT or the cgroup's limit"`
	// ReadCache bounds the memory that keeps recently read messages ready to send. The cache takes at
	// most an eighth of Memory, and nothing while memory is short.
	ReadCache config.Bytes `yaml:"read_cache" help:"cache for recently read messages, at most an eighth of the memory limit; small machines get a smaller default; 0 turns it off"`
}

// DefaultLimitsConfig limits no rate of writes.
func DefaultLimitsConfig() LimitsConfig {
	return LimitsConfig{CustomerTokens: 3_000_000, FileBytes: 64 << 20, ReadCache: defaultReadCache, Writes: 256, Waiting: 1024, MaxWait: config.Duration(time.Second)}
}

// Validate reports everything that is wrong at once.
func (c LimitsConfig) Validate() error {
	var errs []error
	bad := func(path string, got any, rule string) {
		errs = append(errs, &config.FieldError{Path: "limits." + path, Got: fmt.Sprint(got), Rule: rule})
	}
	for _, q := range []struct {
		scope string
		rate  float64
		burst int
	}{{"node", c.NodeRate, c.NodeBurst}, {"space", c.SpaceRate, c.SpaceBurst}, {"client", c.ClientRate, c.ClientBurst}} {
		if !(q.rate >= 0 && q.rate <= 1e6) {
			bad(q.scope+"_rate", q.rate, "0 to 1000000")
		}
		if q.burst < 0 || q.burst > 1e6 {
			bad(q.scope+"_burst", q.burst, "0 to 1000000")
		}
	}
	if c.CustomerTokens < 0 {
		bad("customer_tokens", c.CustomerTokens, "0 for no limit, or more")
	}
	if !(c.EdgeRate >= 0 && c.EdgeRate <= 1e6) {
		bad("edge_rate", c.EdgeRate, "0 to 1000000")
	}
	if c.EdgeBytes != 0 && c.EdgeBytes < 1<<10 {
		bad("edge_bytes", c.EdgeBytes, "0, or at least 1KiB")
	}
	if c.FileBytes > protocol.MaxFileBytes {
		bad("file_bytes", c.FileBytes, "at most 1TiB")
	}
	if c.Writes < 1 || c.Writes > 1<<16 {
		bad("writes", c.Writes, "1 to 65536")
	}
	if c.Waiting < 0 || c.Waiting > 1<<20 {
		bad("waiting", c.Waiting, "0 to 1048576")
	}
	if err := config.CheckRange("limits.max_wait", time.Duration(c.MaxWait), 0, 10*time.Second); err != nil {
		errs = append(errs, err)
	}
	if c.Memory != 0 && c.Memory < 16<<20 {
		bad("memory", c.Memory, "0, or at least 16MiB")
	}
	return errors.Join(errs...)
}

const (
	defaultReadCache = 2000 << 20
	smallReadCache   = 32 << 20 // in place of the default on a small device
	smallDevice      = 1 << 30  // bytes of memory, at most
)

// readCacheBytes returns the size of the read cache in this process.
func (c LimitsConfig) readCacheBytes() int {
	return c.readCacheIn(cmp.Or(uint64(c.Memory), process.MemoryLimit()), process.MachineMemory())
}

// readCacheIn is readCacheBytes for a memory limit and the memory of a machine. Either is 0 if it is not known.
func (c LimitsConfig) readCacheIn(limit, machine uint64) int {
	size := uint64(c.ReadCache)
	if size == defaultReadCache {
		if limit = cmp.Or(limit, machine); limit <= smallDevice || math.MaxInt == math.MaxInt32 {
			size = smallReadCache
		}
	}
	return int(min(size, cmp.Or(limit/8, math.MaxInt), math.MaxInt))
}

func (c LimitsConfig) quotas() intake.Quotas {
	return intake.Quotas{
		intake.OfNode:   quotaOf(c.NodeRate, c.NodeBurst),
		intake.OfSpace:  quotaOf(c.SpaceRate, c.SpaceBurst),
		intake.OfClient: quotaOf(c.ClientRate, c.ClientBurst),
	}
}

// quotaOf gives a rate without a burst the writes of one second.
func quotaOf(rate float64, burst int) intake.Quota {
	return intake.Quota{Rate: rate, Burst: cmp.Or(burst, int(math.Ceil(rate)))}
}

func (c LimitsConfig) modelQuotas() intake.Quotas {
	return intake.Quotas{intake.OfClient: {Rate: float64(c.CustomerTokens) / time.Hour.Seconds(), Burst: c.CustomerTokens}}
}

// ParsePolicy reads the rules of the durability policy.
func ParsePolicy(rules []string) (intake.Policy, error) {
	var p intake.Policy
	var errs []error
	for i, text := range rules {
		r, err := intake.ParseRule(text)
		if err != nil {
			errs = append(errs, &config.FieldError{Path: fmt.Sprintf("durability[%d]", i), Got: fmt.Sprintf("%q", text),
				Rule: "SPACE/ROLE=LEVEL, such as bank-*/assistant=core"})
		}
		p = append(p, r)
	}
	return p, errors.Join(errs...)
}
