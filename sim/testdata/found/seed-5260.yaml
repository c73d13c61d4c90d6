# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 0s
settle: 4m
required: 0
messages: false
budget: 1
timing: {}
nodes:
  - {core: core-1, drift: 21.5ppm}
  - {core: core-2, drift: -89.5ppm}
  - {core: core-3, drift: 39.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -89.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 81.5ppm, clock: -21h27m40.474858868s}
  - {edge: edge-3, spaces: ["*"], drift: 1ppm}
  - {edge: edge-4, drift: -33.5ppm, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: 85ppm}
links:
  default: {delay: 149.06782ms, jitter: 81.158966ms, duplicate: 6.582703144087965%, reorder: 0.13632979800261903%, reorder_gap: 3, corrupt: 1.1016834341144864%}
  between:
    - {nodes: [edge-4], delay: 639.961188ms, jitter: 129.443123ms, loss: 5.114460608010153%, bandwidth: 95695B/s}
expect: {converge: true}
