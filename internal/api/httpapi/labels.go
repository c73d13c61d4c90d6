package httpapi

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

type (
	eraseLabelSchema struct {
		Label string `json:"label" doc:"key=value"`
		Max   uint64 `json:"max_sessions,omitempty" doc:"erase nothing if more sessions have the label now"`
	}
	eraseLabelAnswer struct {
		ID         string             `json:"id" doc:"names the request in its report"`
		Space      string             `json:"space"`
		Sessions   uint64             `json:"sessions" doc:"how many sessions had the label at this node"`
		Version    string             `json:"version"`
		Durability service.Durability `json:"durability" doc:"of the request"`
		Degraded   bool               `json:"degraded,omitempty"`
		Fallback   string             `json:"fallback,omitempty"`
		Waits      string             `json:"waits,omitempty" doc:"why these sessions are erased later; absent: they are erased"`
	}
)

// readLabels reads a merge patch of labels: a string sets a label, and null removes it.
func readLabels(b []byte) (session.PatchLabels, error) {
	do := session.PatchLabels{Set: map[string]string{}}
	rd, err := newReader(b)
	if err != nil {
		return do, err
	}
	err = rd.members(b, "", func(key string, v []byte) error {
		value := ""
		if string(v) == "null" {
			do.Remove = append(do.Remove, key)
		} else if value, err = rd.str(v, key); err != nil {
			return err
		} else {
			do.Set[key] = value
		}
		if max(len(do.Set), len(do.Remove)) > session.MaxLabels {
			return problem("too_large", "too many labels").at("labels").limit(session.MaxLabels)
		}
		return checkLabel(key, value, "labels")
	})
	return do, err
}

func checkLabel(key, value, field string) error {
	if key == "" {
		return problem("invalid_body", "a label has no name").at(field)
	}
	if n := len(key) + len(value); n > session.MaxLabelBytes {
		return problem("too_large", "label %.80q is %d bytes", key, n).at(field).limit(session.MaxLabelBytes)
	}
	return checkText(key, field)
}

func readEraseLabel(b []byte, cmd *session.Command) (session.Action, error) {
	var do session.EraseLabel
	rd, err := newReader(b)
	if err != nil {
		return nil, err
	}
	err = rd.members(b, "", func(name string, v []byte) (err error) {
		switch name {
		case "label":
			do.Label, err = rd.str(v, name)
		case "max_sessions":
			do.AtMost = new(uint64)
			if *do.AtMost, err = strconv.ParseUint(string(v), 10, 64); err != nil {
				err = wrongType(name, "a whole number from 0")
			}
		default:
			err = unknownField(name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	key, value, ok := strings.Cut(do.Label, "=")
	if !ok {
		return nil, problem("invalid_body", `want a label like "user=ann"`).at("label")
	}
	cmd.Session = session.ErasureSession
	return do, checkLabel(key, value, "label")
}

func (a *api) eraseLabel(w http.ResponseWriter, r *http.Request) error {
	ans, err := a.write(w, r, readEraseLabel)
	if err != nil {
		return err
	}
	if ans.Request.IsZero() {
		return errors.New("want the request in the answer to an erasure by label, have none")
	}
	detailsOf(r.Context()).erasure = ans.Request.String()
	version, status := writeStatus(w, &ans, http.StatusOK)
	return reply(w, status, &eraseLabelAnswer{ans.Request.String(), r.PathValue("space"), ans.Erased, version, ans.Durability, ans.Degraded, ans.Fallback,
		ans.Waits})
}
