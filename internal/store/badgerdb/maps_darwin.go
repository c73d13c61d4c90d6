package badgerdb

import "os"

// watch does nothing: files are sparse here.
func (r *room) watch() error { return nil }

func (r *room) unwatch() {}

func (r *room) tryMap(func(*os.File, bool, int64) ([]byte, error)) error { return nil }
