# A machine died when its disk had the time put back, and before it knew: what it wrote then came before.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 6.725493793s
settle: 4m
required: 0
messages: true
window: 2
spread_leaders: true
timing: {}
nodes:
  - {core: core-1, drift: -38ppm, clock: 49.199532216s}
  - {edge: edge-1, spaces: ["*"], drift: -14.25ppm, clock: 7728h39m51.475484809s, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 42ppm, ntp: true}
links:
  default: {delay: 13ms, jitter: 0s}
  between:
    - {nodes: [edge-3], delay: 501.788655ms, jitter: 292.843728ms, loss: 5.464438661690028%}
time: {poll: 1.063327705s, servers: [{name: ntp-1, delay: 45.38763ms, jitter: 725.485µs, conduct: lying, by: 89.640082ms}, {name: ntp-2, delay: 11.157587ms, jitter: 9.873925ms, conduct: mute, from: 5.665944473s, for: 12.586930016s}, {name: ntp-3, delay: 50.936337ms, jitter: 50.936337ms, conduct: lying, by: -36.370212ms}, {name: ntp-4, delay: 109.354863ms, jitter: 5.862407ms, conduct: mute, from: 12.106970061s, for: 12.000221772s}, {name: ntp-5, delay: 89.524052ms, jitter: 16.986102ms, loss: 14.919667687058533%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 46.684984977s}
  - {at: 192.895584ms, client: c0, node: edge-1, append: s0, space: default, target: 1}
  - {at: 229.770473ms, client: c3, node: edge-1, append: s0, space: default, target: 5, batch: 1}
  - {at: 1.180414797s, client: c5, node: edge-3, insert: s0, space: default, target: 1}
  - {at: 1.252106699s, client: c0, node: edge-1, edit: s0, space: default, target: 7}
  - {at: 5.049458436s, client: c0, node: edge-1, append: s0, space: default, target: 6, batch: 1}
  - {at: 5.230746066s, client: c3, node: edge-1, append: s0, space: default, target: 2, batch: 1}
  - {at: 5.23181853s, client: c3, node: edge-1, append: s0, space: default, target: 3, batch: 1}
  - {at: 5.257083258s, client: c0, node: edge-1, append: s0, space: default, target: 2}
  - {at: 5.276294727s, client: c5, node: edge-1, append: s0, space: default, target: 4, batch: 1}
faults:
  - {at: 2.848947397s, for: 274.082546ms, crash: {nodes: [edge-1]}}
  - {at: 2.963578825s, for: 3.04687914s, crash: {nodes: [core-1]}}
  - {at: 6.106169874s, for: 586.638225ms, crash: {nodes: [edge-1]}}
expect: {converge: true}
