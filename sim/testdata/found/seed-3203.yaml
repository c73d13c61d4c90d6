# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 22.59778238s
settle: 4m
required: 0
messages: true
retention: 2.817427253s
timing: {}
nodes:
  - {core: core-1, drift: -11.75ppm}
  - {core: core-2, drift: -7.5ppm}
  - {core: core-3, drift: 19.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -34ppm}
  - {edge: edge-2, spaces: ["*"], drift: -2.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: 35.5ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: 42.25ppm, clock: 8h50m2.839918776s}
  - {edge: edge-5, spaces: ["*"], drift: -4ppm}
links:
  default: {delay: 1.189553ms, jitter: 822.515µs, loss: 7.300255932741877%, duplicate: 2.6026808827036674%, reorder: 19.14869507301022%, reorder_gap: 4, corrupt: 1.727151426421411%}
time: {poll: 5.032866634s, servers: [{name: ntp-4, delay: 31.716792ms, jitter: 23.806893ms, conduct: lying, by: 178.447234ms, from: 19.692656392s, for: 48.142976762s}, {name: ntp-2, delay: 76.262251ms, jitter: 41.519445ms, conduct: denying, from: 10.729977393s, for: 1.907320479s}, {name: ntp-1, delay: 13.004391ms, jitter: 9.038128ms}, {name: ntp-3, delay: 28.295421ms, jitter: 26.613416ms}, {name: ntp-5, delay: 1.839152ms, jitter: 1.264682ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 10.969636329s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns, ttl: 10.969636329s}
  - {at: 176.655048ms, client: c1, node: core-2, move: s0, space: default, target: 7, keyed: true, to: reopened}
  - {at: 651.202504ms, client: c0, node: core-1, add: s0, space: default, target: 5}
  - {at: 750.740255ms, client: c1, node: core-2, move: s0, space: default, target: 5, keyed: true, to: active}
  - {at: 768.6484ms, client: c3, node: core-2, add: s0, space: default, target: 3}
  - {at: 778.773049ms, client: c1, node: edge-1, append: s0, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 1.652s, always: true}]}
  - {at: 782.911597ms, client: c3, node: core-2, move: s0, space: default, target: 1, to: reopened}
  - {at: 1.136649456s, client: c2, node: core-3, append: s0, space: default, target: 7, keyed: true, if_match: true}
  - {at: 1.275374985s, client: c2, node: core-3, append: s0, space: default, target: 5, keyed: true}
  - {at: 1.406637954s, client: c2, node: core-3, append: s0, space: default, target: 3, keyed: true}
  - {at: 1.871619649s, client: c0, node: core-1, append: o1, space: default, target: 3, batch: 2, keyed: true, retries: [{after: 7.438s, always: true}, {after: 16.371s, node: core-1}]}
  - {at: 2.318821317s, client: c3, node: core-2, move: s0, space: default, target: 1, to: reopened}
  - {at: 2.533439327s, client: c3, node: core-2, append: s0, space: default, target: 2, reuse: true, if_match: true}
  - {at: 2.575370224s, client: c4, node: edge-2, append: s0, space: default, target: 3, batch: 1}
  - {at: 2.744562116s, client: c4, node: edge-2, move: s0, space: default, target: 5, keyed: true, to: reopened}
  - {at: 2.807694154s, client: c0, node: core-1, append: s0, space: default, target: 3}
  - {at: 3.026425926s, client: c4, node: edge-2, move: s1, space: default, target: 6, keyed: true, if_match: true, to: active}
  - {at: 3.043238424s, client: c2, node: core-3, append: s0, space: default, target: 7, batch: 1}
  - {at: 3.328570179s, client: c0, node: core-1, append: s0, space: default, target: 3, keyed: true}
  - {at: 3.359847661s, client: c2, node: core-3, move: s0, space: default, target: 1, keyed: true, to: reopened}
  - {at: 3.512318623s, client: c0, node: core-1, patch: o2, space: default, target: 5, keyed: true, if_match: true}
  - {at: 3.761919405s, client: c2, node: core-3, move: s0, space: default, target: 1, to: paused}
  - {at: 4.839712475s, client: c3, node: core-2, add: s0, space: default, target: 4, keyed: true, if_match: true, retries: [{after: 1.116s, node: edge-3, always: true}]}
  - {at: 5.018743965s, client: c0, node: edge-3, move: s0, space: default, target: 5, to: active}
  - {at: 7.66543238s, client: c2, node: core-3, append: s0, space: default, target: 4, reuse: true}
  - {at: 7.955594458s, client: c4, node: edge-2, move: s0, space: default, if_match: true, to: active}
  - {at: 7.95821431s, client: c3, node: edge-1, move: s0, space: default, target: 7, keyed: true, to: paused}
  - {at: 8.202337872s, client: c0, node: edge-3, append: s0, space: default, target: 4, if_match: true}
  - {at: 8.440467651s, client: c1, node: edge-1, move: s0, space: default, target: 5, to: reopened}
  - {at: 8.582073417s, client: c1, node: edge-1, append: s0, space: default, target: 3, keyed: true}
  - {at: 8.867146048s, client: c3, node: edge-1, append: s0, space: default, batch: 3, keyed: true, retries: [{after: 536ms, always: true}, {after: 2.728s, node: core-1}]}
  - {at: 8.89727661s, client: c1, node: edge-1, patch: s0, space: default, target: 3, keyed: true}
  - {at: 8.95431181s, client: c0, node: edge-5, append: s0, space: default, target: 5, keyed: true, if_match: true}
  - {at: 9.108639358s, client: c1, node: edge-1, move: s0, space: default, target: 5, keyed: true, to: active}
  - {at: 9.864706585s, client: c3, node: edge-1, move: s0, space: default, target: 3, keyed: true, to: paused}
  - {at: 9.865847878s, client: c1, node: edge-1, move: s0, space: default, target: 7, keyed: true, to: reopened}
  - {at: 10.084457706s, client: c2, node: core-3, append: s0, space: default, target: 2, keyed: true}
  - {at: 10.090538428s, client: c4, node: edge-2, open: o0, space: default, keyed: true, order: chat, ttl: 10.969636329s}
  - {at: 10.110973933s, client: c3, node: edge-1, move: s0, space: default, target: 4, keyed: true, to: paused}
  - {at: 10.177454839s, client: c2, node: core-3, patch: s0, space: default, target: 5}
  - {at: 10.472049579s, client: c4, node: edge-2, append: s0, space: default, target: 5}
  - {at: 10.644832576s, client: c4, node: edge-2, append: s0, space: default, target: 3}
  - {at: 10.966277727s, client: c4, node: edge-2, add: s0, space: default, target: 3, keyed: true}
  - {at: 11.098103705s, client: c2, node: core-3, patch: s0, space: default, target: 3, if_match: true}
  - {at: 11.125210922s, client: c1, node: edge-1, move: s0, space: default, target: 6, to: active}
  - {at: 11.401574152s, client: c4, node: edge-2, append: s0, space: default, target: 7, keyed: true}
  - {at: 11.774127501s, client: c1, node: edge-1, move: s0, space: default, target: 6, keyed: true, to: active}
  - {at: 11.859758816s, client: c0, node: edge-5, move: o1, space: default, target: 7, keyed: true, if_match: true, to: reopened}
  - {at: 12.415618731s, client: c2, node: core-3, append: s0, space: default, target: 4}
  - {at: 12.618526998s, client: c0, node: edge-5, open: s0, space: default, target: 4, keyed: true, order: turns, ttl: 10.969636329s, retries: [{after: 3.327s, always: true}, {after: 6.947s}]}
  - {at: 12.78459304s, client: c1, node: edge-1, append: s0, space: default, target: 5, keyed: true}
  - {at: 12.88105428s, client: c4, node: edge-2, append: s0, space: default, target: 2, keyed: true, if_match: true}
  - {at: 13.81082888s, client: c3, node: edge-1, move: s0, space: default, target: 6, keyed: true, to: reopened}
  - {at: 14.141121852s, client: c4, node: edge-2, move: s0, space: default, target: 4, keyed: true, to: reopened}
  - {at: 14.297548907s, client: c3, node: edge-1, add: s0, space: default, target: 3, keyed: true, if_match: true}
  - {at: 14.315403429s, client: c3, node: edge-1, move: s0, space: default, target: 2, keyed: true, to: paused}
  - {at: 14.415806713s, client: c3, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 14.630602044s, client: c0, node: edge-5, move: s0, space: default, target: 7, keyed: true, to: reopened}
  - {at: 14.961575602s, client: c1, node: edge-1, append: s0, space: default, target: 7, keyed: true, reuse: true}
  - {at: 15.045031259s, client: c2, node: core-3, move: s0, space: default, keyed: true, to: reopened}
  - {at: 15.109760864s, client: c2, node: core-3, patch: s0, space: default, target: 6, keyed: true}
  - {at: 15.254338953s, client: c4, node: edge-2, append: o0, space: default, target: 4, keyed: true}
  - {at: 16.09995378s, client: c0, node: edge-5, open: s0, space: default, target: 4, keyed: true, order: turns, ttl: 10.969636329s}
  - {at: 16.125233525s, client: c0, node: edge-5, patch: s0, space: default, target: 7}
  - {at: 16.295163196s, client: c4, node: edge-2, append: s0, space: default, target: 6, keyed: true, if_match: true}
  - {at: 16.31608031s, client: c0, node: edge-5, add: s0, space: default, target: 4, keyed: true}
  - {at: 16.565776187s, client: c2, node: core-3, append: s0, space: default, target: 3, keyed: true}
  - {at: 16.872142617s, client: c1, node: edge-1, add: s0, space: default, keyed: true, if_match: true}
  - {at: 17.015090294s, client: c4, node: edge-2, move: s0, space: default, target: 1, keyed: true, to: ended}
  - {at: 18.888648261s, client: c4, node: edge-1, append: s0, space: default, batch: 1}
  - {at: 18.89718168s, client: c1, node: edge-1, move: o2, space: default, keyed: true, to: paused}
  - {at: 19.420595347s, client: c1, node: edge-1, open: o2, space: default, target: 1, keyed: true, order: chat, ttl: 10.969636329s}
  - {at: 19.499515679s, client: c2, node: core-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 19.756453936s, client: c2, node: core-1, append: s1, space: default, target: 4, keyed: true}
  - {at: 19.79905279s, client: c2, node: core-1, append: s0, space: default, target: 4, batch: 1}
  - {at: 19.948933226s, client: c0, node: edge-5, append: s0, space: default, target: 2, keyed: true, if_match: true}
  - {at: 19.990912281s, client: c1, node: edge-1, move: s0, space: default, target: 4, keyed: true, to: paused}
  - {at: 20.059465456s, client: c1, node: edge-1, move: s0, space: default, target: 5, to: reopened}
  - {at: 20.120044359s, client: c2, node: core-1, move: s0, space: default, target: 2, keyed: true, if_match: true, to: active}
  - {at: 20.145736897s, client: c0, node: edge-5, append: o0, space: default, target: 1, keyed: true}
  - {at: 20.225043945s, client: c1, node: edge-1, append: s0, space: default, if_match: true}
  - {at: 20.447419776s, client: c0, node: edge-4, move: s0, space: default, target: 5, to: active}
expect: {converge: true}
