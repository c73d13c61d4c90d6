# Two edges are cut off between the grant of a tool call and the upload of the claim, and the streams are lost meanwhile.
length: 45s
tool_calls: 300
nodes: {cores: 1, edges: 2}
links: {default: {delay: 40ms}}
faults:
  - {at: 1s, slow_disk: {nodes: edges, by: 1s}}
  - {at: 11s, partition: edges}
  - {at: 13s, stream_away:}
