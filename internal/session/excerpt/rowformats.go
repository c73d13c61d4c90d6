package excerpt

import (
	"bytes"
	"cmp"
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
		for i := range list {
			out.WriteString(strings.Join(list[i].cells(), ",") + "\n")
		}
		return out.Bytes(), nil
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
		idCell(r.Space), idCell(r.Session), idCell(r.Person), r.Time.Format(rowTimeLayout), idCell(r.Role), textCell(r.Text),
		idCell(r.Model), idCell(r.Site), strconv.FormatBool(r.Human), idCell(r.Author), idCell(r.Message), textCell(describeApprovals(r.Approvals)),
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

var (
	// formulaCell matches the cells that a spreadsheet may run as a formula. It also matches a leading apostrophe, so that a
	// program gets each cell back by removing one.
	formulaCell = regexp.MustCompile(`^['\t\r\n]|^[\pZ\pC]*[=+\-@＝＋－＠]`)
	// convertibleCell matches the cells that a spreadsheet may take for a number, a date, an error or a truth value in some
	// language: those with a digit that begin with neither a letter nor a bracket, and a few words.
	convertibleCell = regexp.MustCompile(`(?is)^[#\pN]|^[^\pL\[{].*\pN|^\s*(true|false)\s*$|` +
		`^(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[\s.,/-]*\d[\d\s.,/:-]*$`)
	// signedNumber matches ids such as telephone numbers. They begin like a formula, but can do no harm.
	signedNumber = regexp.MustCompile(`^[+-]\d+$`)
)

// textCell returns the cell for a text. It has an added apostrophe if a spreadsheet may run or convert the text.
func textCell(text string) string {
	return quoteCell(text, formulaCell.MatchString(text) || convertibleCell.MatchString(text))
}

// idCell returns the cell for a name or an id. Other tables are joined on it, so it has an added apostrophe only if a
// spreadsheet may run it.
func idCell(id string) string {
	return quoteCell(id, formulaCell.MatchString(id) && !signedNumber.MatchString(id))
}

// quoteCell quotes every cell. Package encoding/csv leaves semicolons and tabs unquoted, at which spreadsheets split too.
func quoteCell(cell string, apostrophe bool) string {
	if apostrophe {
		cell = "'" + cell
	}
	return `"` + strings.ReplaceAll(strings.ToValidUTF8(cell, "\ufffd"), `"`, `""`) + `"`
}
