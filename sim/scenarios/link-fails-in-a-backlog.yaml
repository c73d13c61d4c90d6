# A cut-off till corrects wrong labels, and the core erases the wrong user. The till's link fails again and again in the middle of
# its backlog, and the sessions survive.
length: 3m
budget: 4
nodes:
  cores: 3
  edges: [till, office]
corrections: 3
calls:
  - {at: 5s, node: till, open: order}
faults:
  - {at: 0s, for: 20s, partition: {nodes: till}}
  - {at: 20s, for: 160s, degrade: {nodes: till, delay: 500ms}}
  - {at: 20s, for: 160s, flap: {nodes: till, up: 6s, down: 25s}}
expect:
  acked: 1
  facts: [label_hidden]
