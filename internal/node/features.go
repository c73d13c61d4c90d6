package node

// connectFeatures gives each feature the parts of the node that it uses. [Open] calls it when the clock and the files are open.
func (n *Node) connectFeatures() {
	reads := &n.storeReads
	n.chores = choresOf(n)
	n.upgrade = upgradeMark{role: n.role, freeing: n.cfg.Sync.Freeing(), update: n.sweepUpdate}
	n.overdue = overdueSessions{name: n.cfg.Name, reads: reads, clock: n.clock, idle: &n.idle, chores: n.chores, node: n}
	n.expiredKeys = expiredKeys{reads: reads, clockDispute: n.ClockDispute}
	n.vouchers = voucherKeeper{reads: reads, acks: n.acks, files: n.files, signers: n.cfg.VoucherSigners, node: n}
	n.awayNodes = awayNodes{role: n.role, coreIsAway: func() bool { return n.uplink.isDetached() }}
	n.visitEnds, n.memoryKeeper = visitEnds{node: n}, memoryKeeper{node: n}
	n.spaceDeciders = spaceDeciders{name: n.cfg.Name, owned: n.ownership, ask: n.askClaim}
	n.changeFeeds = changeFeeds{role: n.role, reads: reads, hub: &n.hub, started: n.started, node: n}
	n.labelSearch = labelSearch{role: n.role, reads: reads, node: n}
	n.exportLister = exportLister{reads: reads, labels: &n.labelSearch, away: &n.awayNodes, node: n}
	n.erasureReporter = erasureReporter{name: n.cfg.Name, role: n.role, reads: reads, node: n}
	n.approvalLister = approvalLister{role: n.role, reads: reads, files: n.files, overdue: &n.overdue, clock: n.clock, node: n}
	n.deadlines = approvalDeadlines{name: n.cfg.Name, chores: n.chores, reads: reads, node: n}
}
