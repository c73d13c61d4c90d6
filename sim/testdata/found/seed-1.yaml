# A write at level core was lost although no core node loses anything.
#
# F29. Without TLS a frame can be damaged past TCP's checksum. The stream stores and acknowledges it, and no core node
# can read it. The edge would send the write again, but its disk is lost first. So the edge must wait for a receipt.
length: 30s
messages: true
nodes: {cores: 3, edges: 1}
calls:
  - {at: 5s, node: edge-1, open: order}
  - {at: 20s, node: edge-1, append: order, core: true}
faults:
  - {at: 20s, for: 10ms, degrade: {nodes: edge-1, to: cores, direction: to, corrupt: 100%}}
  - {at: 20500ms, for: 1s, wipe: edge-1}
