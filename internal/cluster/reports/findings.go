package reports

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/health"
)

// This file prepares an edge's status and log for the way to the core, and reads them there.

const (
	maxPackedFindingsBytes = 64 << 10 // on the link
	maxFindingsJSONBytes   = 1 << 20
)

// ScrubStatus applies [process.ScrubText] to the texts of a status that repeat errors.
func ScrubStatus(st *service.Status) {
	for i := range st.Degraded {
		st.Degraded[i].Detail = process.ScrubText(st.Degraded[i].Detail)
	}
	for i := range st.Models {
		st.Models[i].Reason = process.ScrubText(st.Models[i].Reason)
	}
	for i := range st.Store.Problems {
		st.Store.Problems[i] = process.ScrubText(st.Store.Problems[i])
	}
	if l := st.Link; l != nil {
		l.Failure, l.Refused = process.ScrubText(l.Failure), process.ScrubText(l.Refused)
	}
}

// ConfineModes removes the reasons that may name a space.
func ConfineModes(modes []service.Degradation) {
	for i := range modes {
		if !health.OfMachine(modes[i].Name) {
			modes[i].Detail = "the reason may name a space that this region does not serve"
		}
	}
}

// ConfineFindings removes what may name a space that the asking region does not serve.
func ConfineFindings(f *service.Findings, serves func(space string) bool) {
	st := &f.Status
	ConfineModes(st.Degraded)
	var elsewhere service.SpaceStatus // so that the backlog still adds up
	st.Spaces = slices.DeleteFunc(st.Spaces, func(s service.SpaceStatus) bool {
		if serves(s.Space) {
			return false
		}
		addToOtherSpaces(&elsewhere, &s)
		return true
	})
	if elsewhere.Space != "" {
		st.Spaces = append(st.Spaces, elsewhere)
	}
	st.Incomplete.List, st.Store.Problems, st.Store.Compaction = st.Incomplete.List[:0], []string{}, nil
	for i := range st.Inventory {
		if st.Inventory[i].Lacks != "" {
			st.Inventory[i].Lacks = "yes"
		}
	}
	if st.Trust != nil {
		st.Trust.Spaces = ""
	}
	if st.Link != nil {
		st.Link.Refused = ""
	}
	for i, line := range f.Log {
		f.Log[i] = process.BareLogLine(line)
	}
	f.Omitted = append(f.Omitted, "details that may name a space which this region does not serve")
}

// addToOtherSpaces adds the counts of a space to sum, the row for the spaces that are not listed.
func addToOtherSpaces(sum, s *service.SpaceStatus) {
	*sum = service.SpaceStatus{Space: "(others)", Ops: sum.Ops + s.Ops, Sessions: sum.Sessions + s.Sessions,
		Backlog: sum.Backlog + s.Backlog, Carried: sum.Carried + s.Carried, Waiting: sum.Waiting + s.Waiting}
}

// EncodeFindings returns at most 64 KiB. It shortens the longest lists until the findings fit, and says so in them.
func EncodeFindings(f service.Findings) ([]byte, error) {
	omitted := append(slices.Clone(f.Omitted), "parts of long lists, because the answer was too large")
	st := &f.Status
	for most := max(len(f.Log), len(f.Members), len(st.Spaces), len(st.Incomplete.List)); ; {
		text, err := json.Marshal(&f)
		if err != nil {
			return nil, fmt.Errorf("encode findings: %w", err)
		}
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, err = w.Write(text)
		switch err = errors.Join(err, w.Close()); {
		case err != nil:
			return nil, fmt.Errorf("compress findings: %w", err)
		case len(text) <= maxFindingsJSONBytes && packed.Len() <= maxPackedFindingsBytes:
			return packed.Bytes(), nil
		case most == 0:
			return nil, fmt.Errorf("findings have %d bytes without their lists", len(text))
		}
		most /= 2
		f.Omitted, f.Log, f.Members = omitted, f.Log[max(len(f.Log)-most, 0):], f.Members[:min(len(f.Members), most)]
		st.Incomplete.List = st.Incomplete.List[:min(len(st.Incomplete.List), most)]
		if len(st.Spaces) > most {
			var rest service.SpaceStatus
			for i := most; i < len(st.Spaces); i++ {
				addToOtherSpaces(&rest, &st.Spaces[i])
			}
			st.Spaces = append(st.Spaces[:most:most], rest)
		}
	}
}

// decodeFindings reads what [EncodeFindings] wrote. It unpacks at most 1 MiB.
func decodeFindings(packed []byte) (*service.Findings, error) {
	var f service.Findings
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err == nil {
		err = json.NewDecoder(io.LimitReader(r, maxFindingsJSONBytes)).Decode(&f)
	}
	if err != nil {
		return nil, fmt.Errorf("decode findings: %w", err)
	}
	return &f, nil
}
