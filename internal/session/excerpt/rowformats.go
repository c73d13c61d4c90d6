package excerpt

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session/approvals"
)

// The names of the two encodings of rows.
const (
	CSV       = "csv"
	JSONLines = "rows"
)

// IsRowFormat reports whether a name is that of an encoding of rows.
func IsRowFormat(name string) bool { return name == CSV || name == JSONLines }

// RowHeader returns what a file of a format begins with. The byte order mark tells a spreadsheet that the file is UTF-8.
func RowHeader(format string) string {
	if format != CSV {
		return ""
	}
	return "\ufeffspace,session,person,time,role,text,model,site,human,author,message,approvals\n"
}

// EncodeRows returns the lines of some rows.
func EncodeRows(format string, list []Row) ([]byte, error) {
	var out bytes.Buffer
	if format == CSV {
		records := make([][]string, len(list))
		for i := range list {
			records[i] = list[i].cells()
		}
		err := csv.NewWriter(&out).WriteAll(records)
		return out.Bytes(), err
	}
	for i := range list {
		line, err := rawjson.Marshal(&list[i])
		if err != nil {
			return nil, err
		}
		out.Write(append(line, '\n'))
	}
	return out.Bytes(), nil
}

func (r *Row) cells() []string {
	return []string{
		escapeCell(r.Space), escapeCell(r.Session), escapeCell(r.Person), r.Time.Format(rowTimeLayout), escapeCell(r.Role), escapeCell(r.Text),
		escapeCell(r.Model), escapeCell(r.Site), strconv.FormatBool(r.Human), escapeCell(r.Author), escapeCell(r.Message), escapeCell(describeApprovals(r.Approvals)),
	}
}

const rowTimeLayout = "2006-01-02T15:04:05.000Z07:00"

// describeApprovals returns a line for each step of some approvals.
func describeApprovals(list []approvals.Approval) string {
	var lines []string
	add := func(at time.Time, words ...string) {
		if !at.IsZero() {
			words = slices.Insert(words, 1, at.UTC().Format(rowTimeLayout))
		}
		lines = append(lines, strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), " "))
	}
	for _, a := range list {
		add(a.AskedAt, "proposed", a.Tool, string(a.Arguments), string(a.Question))
		for _, d := range a.Decisions {
			add(d.At, "decided", "by", cmp.Or(d.By, "-"), "at", d.Node+":", string(d.Verdict), string(d.Arguments), string(d.Reason))
		}
		if a.Granted != nil {
			add(a.Granted.At, "granted", "at", a.Granted.Node)
		}
		if a.Failure != nil {
			add(a.Failure.At, "failed", string(a.Failure.Reason))
		}
		for _, o := range append([]*approvals.Outcome{a.Outcome}, a.OtherOutcomes...) {
			if o != nil {
				add(o.At, string(o.State), string(o.Arguments))
			}
		}
	}
	return strings.Join(lines, "\n")
}

// convertibleCell matches the cells that a spreadsheet may take for a formula, a number, a date or a truth value: all that begin
// with neither a letter nor a bracket, and a few words.
var convertibleCell = regexp.MustCompile(`(?i)^[^\pL\[{]|^(true|false)\s*$|^(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[\s.,/-]*\d[\d\s.,/:-]*$`)

// escapeCell puts an apostrophe before a cell that a spreadsheet may convert. A cell that begins with an apostrophe gets one
// too, so a program gets each text back by removing one.
func escapeCell(cell string) string {
	cell = strings.ToValidUTF8(cell, "\ufffd")
	if convertibleCell.MatchString(cell) {
		return "'" + cell
	}
	return cell
}
