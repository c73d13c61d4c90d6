package health

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"unicode"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// Reports decides when an edge tells the core nodes how it is: when that has changed, and now
// and then. The zero value has told nothing.
type Reports struct {
	told protocol.NodeReport
	core string
	at   protocol.Instant
}

// Due reports whether a report goes to the core now. It is asked each ReportEvery, and counts
// the report as told if so.
func (r *Reports) Due(at protocol.Instant, core string, now protocol.NodeReport) bool {
	if r.core == core && at < r.at.Later(ReportAnyway) && alike(r.told, now) && len(now.Settled) == 0 {
		return false
	}
	r.told, r.core, r.at = now, core, at
	return true
}

// alike compares reports. Space on a disk changes all the time: an eighth of it is worth a word.
func alike(a, b protocol.NodeReport) bool {
	return a.Version == b.Version && a.Site == b.Site && a.Backlog == b.Backlog && a.BacklogSince == b.BacklogSince &&
		a.Spaces == b.Spaces && a.Behind == b.Behind && a.Sessions == b.Sessions && a.Files == b.Files && slices.EqualFunc(a.Degraded, b.Degraded, sameMode) &&
		bytes.Equal(a.Absence, b.Absence) && slices.Equal(a.Rollouts, b.Rollouts) && coarse(a.BytesFree) == coarse(b.BytesFree) &&
		slices.EqualFunc(a.Models, b.Models, sameModel) && a.LacksFiles == b.LacksFiles && a.Comparing == b.Comparing && a.AwayHash == b.AwayHash
}

// sameModel ignores the counts of tokens, which can wait for the next report.
func sameModel(a, b protocol.ModelUse) bool {
	a.InputTokens, a.OutputTokens = b.InputTokens, b.OutputTokens
	return a == b
}

// sameMode ignores the numbers in a reason, such as free bytes, because they change all the time.
func sameMode(a, b protocol.Mode) bool {
	words := func(s string) []string {
		return strings.FieldsFunc(s, func(r rune) bool { return !unicode.IsLetter(r) })
	}
	return a.Name == b.Name && a.Since == b.Since && slices.Equal(words(a.Detail), words(b.Detail))
}

// OfMachine reports whether a degraded mode is about the machine, so that its reason names no space or session.
func OfMachine(mode string) bool {
	kind, _, _ := strings.Cut(mode, "_")
	return slices.Contains([]string{"clock", "disk", "memory", "model", "gossip", "overloaded"}, kind) || mode == "failed_over"
}

// coarse keeps the four highest bits of n.
func coarse(n uint64) uint64 {
	drop := max(bits.Len64(n)-4, 0)
	return n >> drop << drop
}

// reportPrefix begins the keys of reports at a core node.
var reportPrefix = []byte("n/report/")

// Heard is a report and when it came, in milliseconds since 1970.
type Heard struct {
	protocol.NodeReport
	At uint64
}

func reportKey(node string) []byte { return append(bytes.Clone(reportPrefix), node...) }

// KeepReports writes down what edges told last. It leaves out reasons that may name a session, because no erasure would reach them.
func KeepReports(tx session.Tx, list []Heard) error {
	for _, h := range list {
		h.Degraded = slices.Clone(h.Degraded)
		for i, d := range h.Degraded {
			if !OfMachine(d.Name) {
				h.Degraded[i].Detail = ""
			}
		}
		b, err := protocol.AppendMessage(binary.BigEndian.AppendUint64(nil, h.At), h.NodeReport)
		if err == nil {
			err = tx.Put(reportKey(h.Node), b)
		}
		if err != nil {
			return fmt.Errorf("keep report of %s: %w", h.Node, err)
		}
	}
	return nil
}

// DropReports forgets what edges told.
func DropReports(tx session.Tx, nodes []string) error {
	for _, node := range nodes {
		if err := tx.Delete(reportKey(node)); err != nil {
			return fmt.Errorf("drop report of %s: %w", node, err)
		}
	}
	return nil
}

// ReportsKept gives the reports that were stored, by name. A value that is no report is passed
// over: the edge tells it again. Damage is repaired before, by [repair.RepairBeforeStart].
func ReportsKept(r session.Reader) ([]Heard, error) {
	var list []Heard
	for e, err := range r.Scan(reportPrefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("read reports: %w", err)
		}
		if len(e.Value) < 8 {
			continue
		}
		m, err := protocol.DecodeMessage(e.Value[8:])
		if report, ok := m.(protocol.NodeReport); ok && err == nil {
			list = append(list, Heard{report, binary.BigEndian.Uint64(e.Value)})
		}
	}
	return list, nil
}
