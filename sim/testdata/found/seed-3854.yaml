# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m52.589404251s
settle: 4m
required: 0
messages: true
window: 3
timing: {}
nodes:
  - {core: core-1, drift: -92.5ppm}
  - {core: core-2, drift: -91.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 49.5ppm, clock: 42m16.148748267s}
  - {edge: edge-4, spaces: ["*"], drift: -83ppm}
links:
  default: {delay: 2.398647ms, jitter: 283.859µs, loss: 6.90494390602709%, burst: {enter: 0.038065722227002884%, leave: 9.729722295315907%, bad: 82.21327426139886%, good: 0%}, duplicate: 7.44656600188734%, reorder: 18.559598738523606%, reorder_gap: 6, corrupt: 0.3015684689410001%}
  between:
    - {nodes: [edge-4], delay: 310.198564ms, jitter: 154.081035ms, loss: 5.545669238264255%, burst: {enter: 0%, leave: 0%, bad: 0%, good: 0%}, duplicate: 0.0727435473291882%, reorder: 14.005017930055857%, bandwidth: 97599B/s}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2.164811322s, client: c0, node: edge-1, append: s0, space: default, target: 2, batch: 1}
  - {at: 7.649271267s, client: c0, node: edge-1, append: s0, space: default, target: 1, keyed: true}
  - {at: 12.865858806s, client: c3, node: edge-4, append: s0, space: default, target: 4}
  - {at: 27.343051917s, client: c2, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 1m2.896024233s, client: c2, node: edge-1, append: s1, space: default, target: 6}
  - {at: 1m17.367507805s, client: c3, node: edge-4, append: s0, space: default, target: 3, batch: 3, keyed: true}
  - {at: 1m22.187651903s, client: c0, node: edge-1, append: s0, space: default, target: 5, keyed: true}
  - {at: 1m45.78544987s, client: c3, node: edge-4, add: s0, space: default, target: 2, core: true, keyed: true, retries: [{after: 8.145s}, {after: 13.608s, always: true}]}
faults:
  - {at: 1m38.340571347s, for: 48.752537172s, restore: {nodes: [edge-4], ago: 28.847693034s, silent: true}}
expect: {converge: true}
