# A follower has got a message that is then damaged and given up, and the client sends the message again.
length: 5m
nodes: {cores: 1, edges: [till, desk]}
calls:
  - {at: 5s, node: till, open: s}
  - {at: 20s, node: till, append: s, keyed: true, retries: [{after: 4m, always: true}]}
  - {at: 21s, node: till, read: s}
  - {at: 4m30s, node: till, read: s}
  - {at: 40s, node: till, append: s, keyed: true, retries: [{after: 1s, node: desk, always: true}]}
faults:
  - {at: 10s, for: 2m, partition: till}
  - {at: 30s, bit_flip: {nodes: till, class: unsent}}
