package accounts

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/run/config"
)

const (
	rootID       = "0"
	packageGroup = "causeway"
)

// Rule says which accounts are admitted. A nil Rule admits everybody.
type Rule struct {
	user        string   // the ID of the node's process
	group       string   // the ID of the node's group if that is [packageGroup], and else empty
	listed      []string // names and user IDs
	unsupported error    // why the system cannot name callers; then everybody is admitted
}

// NewRule returns the rule of this process, which also admits the listed names and user IDs. It returns nil if insecure is set.
func NewRule(listed []string, insecure bool) *Rule {
	if insecure {
		return nil
	}
	return &Rule{user: strconv.Itoa(os.Geteuid()), group: admittedGroup(strconv.Itoa(os.Getegid())), listed: listed, unsupported: checkSupport()}
}

// admittedGroup returns the ID of the node's group, or "" if its members are not admitted. An account can share its primary group
// with strangers, as with nogroup or users, so only the package's group counts.
func admittedGroup(id string) string {
	group, err := user.LookupGroupId(id)
	if err != nil || group.Name != packageGroup {
		return ""
	}
	return id
}

// Validate reports the entries of the setting accounts that can be neither a name nor a user ID.
func Validate(listed []string) error {
	var errs []error
	for i, entry := range listed {
		if entry == "" || strings.ContainsAny(entry, "*:, \t\n") {
			errs = append(errs, &config.FieldError{Path: fmt.Sprintf("accounts[%d]", i), Got: strconv.Quote(entry), Rule: "the name or the user ID of one account"})
		}
	}
	return errors.Join(errs...)
}

// Unsupported returns why the rule admits everybody on this system, or nil if the system names callers.
func (r *Rule) Unsupported() error {
	if r == nil {
		return nil
	}
	return r.unsupported
}

// UnknownNames returns the listed names that /etc/passwd does not have. Such an entry admits nobody.
func (r *Rule) UnknownNames() (names []string) {
	if r == nil {
		return nil
	}
	for _, entry := range r.listed {
		if _, err := idOf(entry); err != nil {
			names = append(names, entry)
		}
	}
	return names
}

// check returns a [*RefusedError] unless the account with a user ID is admitted.
func (r *Rule) check(id string) error {
	if id == rootID || id == r.user || r.lists(id) {
		return nil
	}
	if isDynamicUser(id) {
		return refuseDynamicUser(id)
	}
	account, err := user.LookupId(id)
	if err != nil { // as in a container, or for an account of a directory service
		return refuseAccount(id, false)
	}
	groups, err := account.GroupIds()
	if err == nil && slices.Contains(groups, r.group) {
		return nil
	}
	return refuseAccount(account.Username, err == nil && r.group != "")
}

// isDynamicUser reports whether a user ID is in the range that systemd lends to services with DynamicUser.
func isDynamicUser(id string) bool {
	const first, last = 61184, 65519
	n, err := strconv.Atoi(id)
	return err == nil && first <= n && n <= last
}

func (r *Rule) lists(id string) bool {
	return slices.ContainsFunc(r.listed, func(entry string) bool {
		listed, err := idOf(entry)
		return err == nil && listed == id
	})
}

// idOf returns the user ID that an entry of the list stands for.
func idOf(entry string) (string, error) {
	if id, err := strconv.ParseUint(entry, 10, 32); err == nil {
		return strconv.FormatUint(id, 10), nil
	}
	account, err := user.Lookup(entry)
	if err != nil {
		return "", err
	}
	return account.Uid, nil
}

// Describe names the accounts that are admitted now, for people.
func (r *Rule) Describe() (string, error) {
	switch {
	case r == nil:
		return "everybody, because insecure is set", nil
	case r.unsupported != nil:
		return "every account of this machine, because " + r.unsupported.Error(), nil
	}
	passwd, err := os.ReadFile("/etc/passwd")
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	candidates := slices.Concat([]string{rootID, r.user}, r.listed)
	for line := range strings.Lines(string(passwd)) {
		name, _, _ := strings.Cut(line, ":")
		candidates = append(candidates, name)
	}
	var names []string
	for _, entry := range candidates {
		id, err := idOf(entry)
		if err == nil && r.check(id) == nil && !slices.Contains(names, nameOf(id)) {
			names = append(names, nameOf(id))
		}
	}
	if r.group != "" {
		names = append(names, "and whoever joins the group "+packageGroup)
	}
	return strings.Join(names, ", "), nil
}

// nameOf returns the name of an account, or its user ID if it has none.
func nameOf(id string) string {
	if id == rootID {
		return "root"
	}
	account, err := user.LookupId(id)
	if err != nil {
		return id
	}
	return account.Username
}
