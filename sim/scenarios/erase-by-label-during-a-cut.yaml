# People erase all sessions of a user while a shop is cut off: the sessions that the shop brings later are erased too, and no others.
length: 2m
nodes:
  cores: 3
  edges:
    - {name: till, count: 2, site: shop}
    - office
labels: 80
calls: # a session without labels, which must survive
  - {at: 20s, node: till-1, open: order}
  - {at: 30s, node: till-2, append: order}
faults:
  - {at: 10s, for: 90s, partition: {nodes: till-*}}
expect:
  acked: 2
  facts: [label_erased, neighbour_gave]
