# Old disks bring more writes of feeds that a checkpoint has covered meanwhile; every node gets them.
#
# F36. The till is switched off with unsent writes. The kiosk gets an older disk, and the disk with its unsent writes turns up in a clone.
length: 3m
wide: 1
nodes: {cores: 3, edges: [till, kiosk, office]}
workload: {clients: 3, sessions: 2, every: 2s, until: 170s, same: 40%, keyed: 40%, batch: 2}
faults:
  - {at: 15s, for: 16s, partition: till}
  - {at: 30s, for: 40s, crash: till}
  - {at: 35s, for: 1s, stop: office}
  - {at: 60s, for: 1s, stop: core-2}
  - {at: 80s, for: 23s, partition: kiosk}
  - {at: 100s, for: 2s, restore: {nodes: kiosk, ago: 20s}}
  - {at: 110s, for: 1s, stop: office}
  - {at: 140s, for: 30s, clone: {nodes: kiosk, ago: 41s}}
expect:
  acked: 100
  facts: [feed_covered]
  counts:
    - {of: ended_feed_grew, at_least: 9} # two feeds, at the five or six other nodes
  without: [forked, equivocation]
