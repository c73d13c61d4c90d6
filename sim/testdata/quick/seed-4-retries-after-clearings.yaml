# Two cut-off sites retry requests to a session that is cleared now and then.
length: 1m
mixed: 150
nodes: {cores: 1, edges: [till, desk]}
faults:
  - {at: 10s, for: 40s, partition: edges}
