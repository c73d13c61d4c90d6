package dense

// law is a check beyond those that every history gets. Such laws cost more than the rest of a history, so a drawn
// history is checked by one of them. A kept plan is checked by all.
type law struct {
	name      string
	afterStep func(*world, *node) // may be nil
	atEnd     func(*world)        // when all nodes have all ops; it must not change them
}

var furtherLaws = []law{
	{name: "none", atEnd: func(*world) {}},
}
