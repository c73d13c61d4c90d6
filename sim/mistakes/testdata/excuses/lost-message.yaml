# The till's second message is damaged before the core has it. The messages after it reply to it, and two are edited.
length: 5m
nodes: {cores: 1, edges: [till]}
calls:
  - {at: 5s, node: till, open: s}
  - {at: 6s, node: till, append: s}
  - {at: 20s, node: till, append: s}
  - {at: 21s, node: till, edit: s, target: 1}
  - {at: 22s, node: till, append: s}
  - {at: 23s, node: till, edit: s, target: 2}
  - {at: 24s, node: till, append: s, batch: 3}
faults:
  - {at: 10s, for: 2m, partition: till}
  - {at: 30s, bit_flip: {nodes: till, class: unsent}}
