# A till dies during an outage: its neighbour gets level core, and is retired, only when the core has the dead till's messages.
length: 2m
nodes:
  cores: 3
  edges:
    - {name: till, count: 2, site: shop}
calls:
  - {at: 20s, node: till-1, open: order}
  - {at: 21s, node: till-1, append: order, batch: 40, bytes: 8000}
  - {at: 55s, node: till-2, append: order, core: true}
  - {at: 57s, node: till-2, append: order, core: true}
faults:
  - {at: 10s, for: 40s, partition: {nodes: till-*, from: cores}}
  - {at: 45s, leave: till-1}
  - {at: 50s, for: 1m, degrade: {nodes: till-2, delay: 100ms, bandwidth: 16000B/s}}
  - {at: 58s, retire: till-2}
expect:
  acked: 4
  facts: [neighbour_gave, node_retired]
