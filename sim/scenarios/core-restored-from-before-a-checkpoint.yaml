# The only core node is restored from before the checkpoints that its edges go by; they give it the feeds that those cover.
#
# F22. The edges have dropped those feeds from memory, and one of them has restarted since.
length: 150s
wide: 1
nodes: {cores: 1, edges: [till, kiosk, office]}
workload: {clients: 4, sessions: 2, every: 2s, until: 140s, same: 40%, keyed: 40%, core: 20%, batch: 2}
faults:
  - {at: 15s, for: 1s, stop: till}
  - {at: 30s, for: 1s, crash: kiosk}
  - {at: 40s, for: 1s, stop: till}
  - {at: 50s, for: 1s, stop: kiosk}
  - {at: 60s, for: 1s, stop: office}
  - {at: 90s, for: 1s, stop: till}
  - {at: 100s, for: 10s, restore: {nodes: core-1, ago: 78s}}
  - {at: 105s, stream_away:}
expect:
  acked: 100
  facts: [feed_covered, store_replaced, checkpoint_lacking]
