# Drivers change vans. Each driver has a space, which a van fetches when she comes, and deletes when the core has all of it.
#
# A van in a tunnel keeps its copy, also through a power cut. Dispatch writes at the core, and erases a conversation.
length: 20m
nodes:
  cores: 3
  edges: [{name: van, count: 4, guests: 20s}]
workload: {clients: 4, sessions: 2, spaces: [driver-1, driver-2, driver-3, driver-4], every: 30s, until: 18m, roam: 30%, same: 60%, keyed: 80%, core: 10%}
calls:
  - {at: 3m30s, node: core-1, client: dispatch, space: driver-1, open: orders}
  - {at: 3m40s, node: core-1, client: dispatch, space: driver-1, append: orders}
  - {at: 7m, node: van-1, client: ann, space: driver-1, append: orders, keyed: true}
  - {at: 17m, node: core-2, client: dispatch, space: driver-1, erase: orders}
faults:
  - {at: 3m, for: 3m, partition: van-1}
  - {at: 4m, for: 20s, crash: van-1}
  - {at: 8m, for: 2m, partition: {nodes: [van-2, van-3], from: all}}
  - {at: 12m, for: 30s, crash: core-1}
  - {at: 15m, for: 1m, partition: edges}
expect:
  acked: 40
  facts: [guest_taken, guest_served_offline, guest_turned_away, visit_ended]
