package store

// Lock keeps nodes from opening the store in dir until unlock is called. It returns [ErrInUse] if a node has the store open.
func Lock(dir string) (unlock func() error, err error) {
	file, err := lockDir(dir)
	if err != nil {
		return nil, err
	}
	return func() error { return unlockDir(file) }, nil
}
