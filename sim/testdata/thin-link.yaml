# A busy shop behind 64 kbit/s is cut off for a minute. The manual compares its simulated and its live run.
length: 80s
nodes: {cores: 1, edges: [shop]}
links: {default: {delay: 40ms, bandwidth: 64kbit}}
workload: {clients: 4, every: 400ms, until: 60s, words: 100}
faults: [{at: 1s, for: 60s, partition: shop}]
expect: {acked: 400, within: 3m}
