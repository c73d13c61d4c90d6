# A session gets every kind of removal, and one write of a cut-off till is damaged.
length: 4m
mixed: 120
nodes: {cores: 1, edges: [till, desk]}
faults:
  - {at: 20s, for: 2m, partition: till}
  - {at: 50s, bit_flip: {nodes: till, class: unsent}}
