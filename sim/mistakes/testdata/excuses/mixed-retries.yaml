# A session gets every kind of removal at sites that are cut off, so retries run at two of them.
length: 1m
mixed: 150
nodes: {cores: 1, edges: [till, desk]}
faults:
  - {at: 10s, for: 40s, partition: edges}
