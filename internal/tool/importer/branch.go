package importer

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
)

// checkBranch returns an error if a session shows a model another branch than the file has chosen.
// That happens when the person went back to a branch which an earlier import stored as replaced.
func (im *Importer) checkBranch(ctx context.Context, c *chatfile.Conversation) error {
	if len(c.Discarded) == 0 {
		return nil
	}
	discarded := map[string]bool{}
	for _, id := range c.Discarded {
		discarded[id] = true
	}
	for query := (url.Values{"view": {"model"}, "last": {"100"}}); ; {
		var page struct {
			Messages []struct {
				ID string `json:"id"`
			} `json:"messages"`
			Next string `json:"next"`
		}
		call := client.Call{Method: http.MethodGet, Path: client.Path(im.opts.Space, c.ID, "/messages?"+query.Encode())}
		if err := im.opts.Client.Do(ctx, call, &page); err != nil {
			return err
		}
		for _, m := range page.Messages {
			if discarded[m.ID] {
				return fmt.Errorf("the new messages are stored, but the session stays on the branch with message %s, "+
					"which the file has left; import the file into another space to get its branch", m.ID)
			}
		}
		if page.Next == "" {
			return nil
		}
		query.Set("before", page.Next)
	}
}
