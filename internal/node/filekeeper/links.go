package filekeeper

// Links are a node's connections for files within its region. A node that is alone has the zero value.
type Links struct {
	// Way leads to core nodes. It is nil if the node has no core, or is the only core node.
	Way *Way
	// Cores names the core nodes that Way reaches now.
	Cores func() []string
	// Near is nil unless the node is an edge that syncs with its neighbours.
	Near Neighbours
	// TellEdge sends a message to an edge. Only a core node has it.
	TellEdge func(subject string, data []byte) error
}

func (k *Keeper) wayToCore() *Way { return k.node.FileLinks().Way }

// reachable returns the core nodes that files can be fetched from, and that can be asked about files.
func (k *Keeper) reachable() []string {
	if links := k.node.FileLinks(); links.Way != nil {
		return links.Cores()
	}
	return nil
}

func (k *Keeper) neighbours() []string {
	if near := k.node.FileLinks().Near; near != nil {
		return near.FileSources()
	}
	return nil
}
