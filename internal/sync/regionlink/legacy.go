package regionlink

// legacyServed estimates [Lag.Served] for a region of release 0.3.0, which reports only the lag in all spaces.
func (l Lag) legacyServed() Served {
	return Served{Age: l.Age, Short: l.Filled == 0, Stale: l.Filled == 0 && l.Age > AwayAfter}
}
