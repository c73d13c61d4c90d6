# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 34.006075428s
settle: 4m
required: 0
messages: true
window: 1
timing: {}
nodes:
  - {core: core-1, drift: -33ppm}
  - {core: core-2, drift: 68ppm}
  - {core: core-3, drift: 24.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -6.5ppm, compress: true}
links:
  default: {delay: 3.72826ms, jitter: 3.663875ms, loss: 0.5542060406271088%, reorder: 15.95496923555452%, reorder_gap: 4, corrupt: 1.8922764028954268%}
calls:
  - {at: 8.733465875s, client: c3, node: edge-1, append: s0, space: default, target: 7}
  - {at: 8.895685969s, client: c0, node: edge-1, append: s0, space: default, target: 7}
  - {at: 9.054045147s, client: c1, node: edge-1, add: s0, space: default, target: 4}
  - {at: 9.118643578s, client: c2, node: edge-1, append: s0, space: default, target: 1}
  - {at: 9.40001529s, client: c0, node: edge-1, append: s0, space: default, target: 5, keyed: true}
  - {at: 9.424825028s, client: c4, node: edge-1, append: s0, space: default, target: 5}
  - {at: 9.426452038s, client: c4, node: edge-1, add: o2, space: default, target: 6}
  - {at: 9.437750947s, client: c4, node: edge-1, append: s0, space: default, target: 7}
  - {at: 9.460560434s, client: c4, node: edge-1, insert: o2, space: default, target: 4}
  - {at: 9.484431939s, client: c0, node: edge-1, add: o2, space: default, target: 5}
  - {at: 9.519471365s, client: c1, node: edge-1, append: s0, space: default, target: 3, keyed: true}
  - {at: 9.720430938s, client: c4, node: edge-1, patch: o0, space: default, target: 2}
  - {at: 9.866416553s, client: c4, node: edge-1, append: s1, space: default, target: 5, batch: 1}
  - {at: 10.171695864s, client: c3, node: edge-1, append: s0, space: default, target: 7, batch: 1}
  - {at: 10.216462568s, client: c4, node: edge-1, append: s0, space: default, keyed: true}
  - {at: 10.276351973s, client: c1, node: edge-1, append: s0, space: default, target: 6}
  - {at: 10.294149466s, client: c1, node: edge-1, append: o1, space: default, target: 7}
  - {at: 10.327785738s, client: c5, node: edge-1, append: s0, space: default, target: 2}
  - {at: 11.562732121s, client: c3, node: edge-1, move: s0, space: default, target: 1, to: paused}
  - {at: 11.75873861s, client: c3, node: edge-1, add: s0, space: default, target: 1}
  - {at: 11.839162858s, client: c0, node: edge-1, patch: s0, space: default, target: 3}
  - {at: 11.845972289s, client: c1, node: edge-1, append: s0, space: default, target: 3}
  - {at: 11.858745855s, client: c2, node: edge-1, append: s1, space: default, target: 2}
  - {at: 12.562520776s, client: c5, node: edge-1, open: o0, space: default, target: 4, order: chat}
  - {at: 12.623407925s, client: c3, node: edge-1, append: s0, space: default, target: 4, keyed: true}
  - {at: 12.809875085s, client: c0, node: edge-1, insert: s0, space: default, target: 7}
  - {at: 12.886716983s, client: c3, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 12.962977961s, client: c3, node: edge-1, append: s0, space: default, target: 6}
  - {at: 13.05581714s, client: c4, node: edge-1, append: s0, space: default, target: 6, batch: 1}
  - {at: 13.465776463s, client: c3, node: edge-1, patch: s0, space: default, target: 3}
  - {at: 13.530776257s, client: c3, node: edge-1, append: s0, space: default, target: 5, batch: 1}
  - {at: 13.560651068s, client: c5, node: edge-1, insert: s0, space: default, target: 6}
  - {at: 13.710211566s, client: c0, node: edge-1, append: s0, space: default, target: 1}
  - {at: 13.728477172s, client: c5, node: edge-1, append: s0, space: default, target: 5, batch: 1, keyed: true}
  - {at: 13.761609877s, client: c3, node: edge-1, append: s0, space: default, target: 5}
  - {at: 13.821882876s, client: c1, node: edge-1, append: o1, space: default, target: 5, batch: 1}
  - {at: 14.019409183s, client: c2, node: edge-1, patch: s0, space: default, target: 5}
  - {at: 14.219122195s, client: c5, node: edge-1, open: s0, space: default, target: 5, order: turns}
  - {at: 14.22124016s, client: c1, node: edge-1, append: s0, space: default, target: 4}
  - {at: 14.302997889s, client: c4, node: edge-1, patch: s0, space: default, target: 3}
  - {at: 14.331223677s, client: c1, node: edge-1, add: s0, space: default, target: 1}
  - {at: 14.426454124s, client: c2, node: edge-1, patch: s0, space: default, target: 1}
  - {at: 14.607494149s, client: c4, node: edge-1, append: s0, space: default, target: 2}
  - {at: 14.647050523s, client: c1, node: edge-1, append: s0, space: default, target: 2}
  - {at: 14.692545051s, client: c1, node: edge-1, patch: s0, space: default, target: 1, if_match: true}
  - {at: 14.817693326s, client: c3, node: edge-1, append: s0, space: default, target: 3, batch: 1}
  - {at: 14.844071941s, client: c5, node: edge-1, append: s0, space: default, target: 1}
  - {at: 14.937003556s, client: c3, node: edge-1, append: s0, space: default, target: 5, keyed: true}
  - {at: 14.96925593s, client: c4, node: edge-1, append: s0, space: default, target: 6}
  - {at: 15.268649953s, client: c2, node: edge-1, append: s0, space: default}
  - {at: 15.346354202s, client: c1, node: edge-1, append: s0, space: default, target: 2}
  - {at: 15.41161826s, client: c1, node: edge-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 15.436992518s, client: c1, node: edge-1, add: s0, space: default, target: 3}
  - {at: 15.649739569s, client: c0, node: edge-1, append: o0, space: default, target: 5}
  - {at: 15.665353023s, client: c0, node: edge-1, append: s0, space: default, target: 7}
  - {at: 15.66857852s, client: c4, node: edge-1, add: s0, space: default, target: 4}
  - {at: 15.714745952s, client: c2, node: edge-1, append: s0, space: default, target: 3, keyed: true}
  - {at: 15.787860812s, client: c3, node: edge-1, append: s0, space: default, batch: 1, keyed: true}
  - {at: 15.976776065s, client: c2, node: edge-1, append: s0, space: default, target: 7}
  - {at: 16.04699805s, client: c2, node: edge-1, append: s0, space: default, target: 2}
  - {at: 16.077525674s, client: c4, node: edge-1, append: s0, space: default, target: 4}
  - {at: 16.15298292s, client: c5, node: edge-1, append: s0, space: default, target: 1}
  - {at: 16.259875129s, client: c2, node: edge-1, patch: s0, space: default}
  - {at: 16.288666686s, client: c3, node: edge-1, append: s0, space: default, target: 1}
  - {at: 16.566840215s, client: c2, node: edge-1, patch: s0, space: default, target: 1, keyed: true}
  - {at: 16.62373903s, client: c5, node: edge-1, append: s0, space: default, target: 5}
  - {at: 16.76353346s, client: c1, node: edge-1, append: s0, space: default, target: 6, keyed: true}
  - {at: 29.139538963s, client: c2, node: edge-1, open: s0, space: default, target: 7, order: turns}
  - {at: 29.446746521s, client: c3, node: edge-1, move: s0, space: default, target: 4, to: active}
  - {at: 29.741270094s, client: c3, node: edge-1, append: s0, space: default, target: 5, batch: 1}
  - {at: 30.125127266s, client: c4, node: edge-1, redact: s0, space: default, target: 7}
faults:
  - {at: 16.819555074s, for: 7.534874398s, partition: {nodes: [edge-1]}}
  - {at: 18.286403265s, for: 457.638606ms, restore: {nodes: [edge-1], ago: 19.159369588s, silent: true}}
expect: {converge: true}
