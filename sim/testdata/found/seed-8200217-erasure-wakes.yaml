# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m1.787394385s
settle: 4m
required: 0
messages: true
window: 1
pack_frames: true
spread_leaders: true
retention: 15.860775319s
files: 4
labels: 21
tool_calls: 6
timing: {}
nodes:
  - {core: core-1, drift: 29.5ppm}
  - {core: core-2, drift: 40.25ppm}
  - {core: core-3, drift: 43.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 19ppm, site: shop}
  - {edge: edge-3, drift: -35.75ppm, ntp: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 32.25ppm, ntp: true, site: shop}
  - {edge: edge-5, drift: 5ppm, site: shop}
links:
  default: {delay: 4.307184ms, jitter: 1.233209ms, duplicate: 3.367550845836664%, corrupt: 0.33512916598739686%}
time: {poll: 4.549466205s, servers: [{name: ntp-3, delay: 96.368316ms, jitter: 74.814976ms, conduct: lying, by: -170.535376ms, from: 32.320176401s, for: 4.820761434s}, {name: ntp-2, delay: 7.855337ms, jitter: 35.68µs, loss: 19.51956716149185%}, {name: ntp-4, delay: 10.70281ms, jitter: 4.137701ms}, {name: ntp-1, delay: 1.209609ms, jitter: 1.003653ms}]}
calls:
  - {at: 12.121355578s, client: c3, node: edge-4, append: s0, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 2.371s}]}
  - {at: 12.543651398s, client: c3, node: edge-4, move: s0, space: default, target: 6, keyed: true, to: active, retries: [{after: 1.489s}, {after: 6.245s, node: edge-5}]}
  - {at: 12.550658228s, client: c1, node: edge-5, add: o1, space: default, target: 4, core: true, keyed: true}
  - {at: 13.117581276s, client: c2, node: edge-3, move: o2, space: default, target: 6, keyed: true, to: active, retries: [{after: 3.136s, node: edge-3}]}
  - {at: 13.174250717s, client: c1, node: edge-5, erase: s0, space: default, target: 5, core: true, keyed: true, retries: [{after: 2.474s, node: edge-1, always: true}, {after: 11.16s}]}
  - {at: 13.264396302s, client: c1, node: edge-5, move: o1, space: default, target: 5, keyed: true, to: active, retries: [{after: 5.37s, node: edge-4, always: true}, {after: 12.384s}]}
  - {at: 13.316498653s, client: c5, node: edge-1, open: s0, space: default, target: 2, keyed: true, order: turns, ttl: 6.051426969s, retries: [{after: 8.141s}]}
  - {at: 15.397598739s, client: c2, node: edge-3, append: s0, space: default, target: 4, batch: 2, core: true, keyed: true, reuse: true}
  - {at: 15.995243782s, client: c2, node: edge-3, move: s0, space: default, target: 7, to: paused}
  - {at: 24.545650619s, client: c1, node: edge-3, open: s0, space: default, target: 2, keyed: true, order: turns, ttl: 6.051426969s, retries: [{after: 612ms, node: edge-1}, {after: 5.161s}]}
  - {at: 24.993233139s, client: c5, node: edge-1, edit: s0, space: default, target: 7, keyed: true, retries: [{after: 491ms}]}
  - {at: 25.117594638s, client: c4, node: edge-5, read: s0, space: default, target: 3, keyed: true}
  - {at: 25.191584155s, client: c0, node: edge-1, move: s0, space: default, target: 2, keyed: true, to: paused, retries: [{after: 8.697s, node: edge-5}]}
  - {at: 25.430392294s, client: c1, node: edge-3, redact: s0, space: default, target: 5, keyed: true}
  - {at: 26.27730569s, client: c4, node: edge-5, append: s0, space: default, target: 3, batch: 1, core: true}
  - {at: 26.399002709s, client: c3, node: edge-4, read: s0, space: default, target: 4, keyed: true}
  - {at: 26.646817276s, client: c3, node: edge-4, open: o2, space: default, target: 4, keyed: true, order: chat, ttl: 6.051426969s}
  - {at: 26.982113188s, client: c1, node: edge-3, move: s0, space: default, target: 3, keyed: true, to: paused, retries: [{after: 3.283s, node: edge-4, always: true}]}
  - {at: 27.185013028s, client: c0, node: edge-4, move: s0, space: default, target: 2, keyed: true, to: paused, retries: [{after: 4.783s}, {after: 7.568s, always: true}]}
  - {at: 27.354195359s, client: c0, node: edge-4, edit: s0, space: default, target: 2, core: true, keyed: true, retries: [{after: 6.162s, always: true}, {after: 14.927s, always: true}]}
  - {at: 27.360642731s, client: c0, node: edge-4, append: s0, space: default, target: 2, batch: 2, keyed: true}
  - {at: 27.61590408s, client: c4, node: edge-5, move: s0, space: default, target: 6, keyed: true, to: reopened}
  - {at: 27.819391099s, client: c3, node: edge-4, append: s0, space: default, target: 6, batch: 3, keyed: true, retries: [{after: 5.816s, always: true}]}
  - {at: 28.096965005s, client: c2, node: edge-1, insert: s0, space: default, target: 1, core: true, keyed: true, retries: [{after: 398ms, node: edge-5}]}
  - {at: 28.148072103s, client: c0, node: edge-4, append: s0, space: default, target: 6, batch: 3, keyed: true}
  - {at: 28.453277199s, client: c1, node: edge-3, edit: s0, space: default, target: 1, keyed: true, retries: [{after: 7.15s, always: true}]}
  - {at: 28.462193648s, client: c0, node: edge-4, read: s0, space: default, target: 4, core: true, keyed: true}
  - {at: 28.4785406s, client: c0, node: edge-4, append: s0, space: default, target: 7, batch: 3, keyed: true, retries: [{after: 2.577s, node: edge-1}]}
  - {at: 31.345734246s, client: c2, node: edge-1, insert: s0, space: default, target: 3, core: true, keyed: true, retries: [{after: 3.618s}, {after: 5.44s}]}
  - {at: 31.486405895s, client: c1, node: edge-1, move: s0, space: default, target: 3, keyed: true, to: active, retries: [{after: 3.759s}]}
  - {at: 31.625734473s, client: c3, node: edge-4, append: s0, space: default, target: 4, batch: 2, keyed: true, retries: [{after: 6.299s, always: true}, {after: 8.488s, node: edge-5}]}
  - {at: 31.817344999s, client: c5, node: edge-1, add: s0, space: default, target: 6, keyed: true, retries: [{after: 7.85s}, {after: 16.79s, node: edge-1}]}
  - {at: 32.184581777s, client: c2, node: edge-1, append: s0, space: default, target: 6, batch: 3, keyed: true, retries: [{after: 1.43s, node: edge-4}]}
  - {at: 32.461146031s, client: c4, node: edge-5, move: s0, space: default, core: true, keyed: true, to: active}
  - {at: 32.615509743s, client: c5, node: edge-1, append: s0, space: default, target: 1, batch: 2, core: true, keyed: true, retries: [{after: 5.148s}]}
  - {at: 32.938064678s, client: c5, node: edge-1, edit: s0, space: default, target: 3, core: true, keyed: true, retries: [{after: 3.329s}]}
  - {at: 32.982724665s, client: c4, node: edge-5, append: s0, space: default, target: 7, batch: 1, core: true, keyed: true, retries: [{after: 1.083s, node: edge-1}, {after: 2.414s}]}
  - {at: 33.097510331s, client: c1, node: edge-1, append: s0, space: default, target: 3, batch: 4, core: true, keyed: true, retries: [{after: 7.108s, node: edge-4}]}
  - {at: 33.25485979s, client: c4, node: edge-5, append: s0, space: default, target: 7, batch: 4, core: true, keyed: true, retries: [{after: 1.397s}]}
  - {at: 33.494622059s, client: c4, node: edge-5, move: s0, space: default, target: 7, core: true, keyed: true, to: active, retries: [{after: 7.339s}]}
  - {at: 34.309620068s, client: c0, node: edge-4, open: s0, space: default, core: true, keyed: true, order: turns, ttl: 6.051426969s}
  - {at: 34.667349804s, client: c3, node: edge-4, open: o1, space: default, target: 7, keyed: true, order: chat, ttl: 6.051426969s}
  - {at: 35.352132266s, client: c2, node: edge-1, read: s0, space: default, target: 3, core: true, keyed: true}
  - {at: 35.430743767s, client: c2, node: edge-1, append: s0, space: default, batch: 1, core: true, keyed: true, reuse: true}
  - {at: 35.627257262s, client: c4, node: edge-5, append: s0, space: default, target: 4, batch: 1, core: true, keyed: true, retries: [{after: 3.828s}]}
  - {at: 35.796826156s, client: c3, node: edge-4, move: s0, space: default, target: 6, keyed: true, to: reopened, retries: [{after: 2.038s, node: edge-5}]}
  - {at: 36.228414081s, client: c3, node: edge-4, append: s0, space: default, target: 1, batch: 1, keyed: true, retries: [{after: 8.062s}]}
  - {at: 36.944455207s, client: c0, node: edge-4, insert: s0, space: default, target: 2, core: true, keyed: true, retries: [{after: 6.495s}]}
  - {at: 37.040003562s, client: c0, node: edge-4, append: s0, space: default, target: 3, batch: 4, core: true, keyed: true, retries: [{after: 8.303s, node: edge-1}]}
  - {at: 37.243147533s, client: c0, node: edge-4, edit: s0, space: default, target: 5, core: true, keyed: true}
  - {at: 37.422422423s, client: c4, node: edge-5, append: s0, space: default, target: 2, batch: 4, keyed: true, retries: [{after: 1.464s, node: edge-4}, {after: 6.367s}]}
  - {at: 37.594568206s, client: c0, node: edge-4, move: s0, space: default, target: 4, core: true, keyed: true, to: paused, retries: [{after: 7.73s, node: edge-3, always: true}]}
  - {at: 37.864357051s, client: c3, node: edge-5, move: s0, space: default, target: 2, keyed: true, to: active, retries: [{after: 6.616s, always: true}]}
  - {at: 38.042272095s, client: c2, node: edge-1, move: s0, space: default, keyed: true, to: ended}
  - {at: 38.260970504s, client: c4, node: edge-5, append: s0, space: default, batch: 3, core: true, keyed: true}
  - {at: 38.346296231s, client: c4, node: edge-5, append: s0, space: default, target: 3, batch: 2, keyed: true, reuse: true}
  - {at: 38.385867238s, client: c2, node: edge-4, append: s0, space: default, target: 7, batch: 4, keyed: true, retries: [{after: 151ms}, {after: 8.045s, node: edge-3}]}
  - {at: 48.229296306s, client: c4, node: edge-3, append: s0, space: default, target: 6, batch: 3, keyed: true}
  - {at: 49.021539826s, client: c5, node: edge-1, append: s0, space: default, target: 7, batch: 3, keyed: true, retries: [{after: 5.661s}]}
  - {at: 49.660371184s, client: c2, node: edge-4, append: s0, space: default, target: 5, batch: 4, keyed: true}
  - {at: 49.699622215s, client: c0, node: edge-5, move: s0, space: default, target: 3, keyed: true, to: active}
  - {at: 50.067128948s, client: c0, node: edge-5, append: s0, space: default, target: 7, batch: 4, keyed: true}
  - {at: 50.146789987s, client: c4, node: edge-3, move: s0, space: default, keyed: true, to: reopened}
  - {at: 50.432833166s, client: c1, node: edge-1, edit: s0, space: default, target: 5, keyed: true, retries: [{after: 5.094s, always: true}, {after: 10.207s}]}
  - {at: 50.635774903s, client: c1, node: edge-1, read: s0, space: default, keyed: true}
  - {at: 50.979264181s, client: c4, node: edge-3, append: s0, space: default, target: 5, batch: 2, keyed: true}
  - {at: 51.084602585s, client: c2, node: edge-4, move: s0, space: default, target: 7, core: true, keyed: true, to: active, retries: [{after: 6.674s}, {after: 13.449s}]}
  - {at: 51.270601345s, client: c3, node: edge-4, append: o1, space: default, target: 5, batch: 3, core: true, keyed: true, retries: [{after: 5.145s}, {after: 12.28s, always: true}]}
  - {at: 51.580944842s, client: c3, node: edge-4, move: s0, space: default, target: 4, keyed: true, to: paused}
  - {at: 52.176535186s, client: c3, node: edge-4, add: s0, space: default, target: 7, core: true, keyed: true}
  - {at: 52.483987868s, client: c0, node: edge-5, open: s0, space: default, target: 2, core: true, keyed: true, order: turns, ttl: 6.051426969s, retries: [{after: 3.264s, always: true}, {after: 8.879s, always: true}]}
  - {at: 52.60449121s, client: c1, node: edge-1, move: s0, space: default, target: 2, keyed: true, to: active}
  - {at: 52.812536935s, client: c3, node: edge-4, move: s0, space: default, target: 3, keyed: true, to: active, retries: [{after: 197ms}]}
  - {at: 52.813860855s, client: c4, node: edge-3, append: o0, space: default, batch: 4, core: true, keyed: true}
  - {at: 52.858354625s, client: c0, node: edge-5, move: s0, space: default, core: true, keyed: true, to: ended}
  - {at: 52.960566052s, client: c4, node: edge-3, read: s0, space: default, target: 7, keyed: true}
  - {at: 52.999493625s, client: c2, node: edge-4, append: s0, space: default, target: 3, batch: 2, keyed: true}
  - {at: 53.273713688s, client: c2, node: edge-4, open: s0, space: default, target: 6, keyed: true, order: turns, ttl: 6.051426969s, retries: [{after: 3.306s}, {after: 3.413s, always: true}]}
  - {at: 53.276120331s, client: c2, node: edge-4, append: s0, space: default, target: 7, batch: 2, core: true, keyed: true, retries: [{after: 9.032s, always: true}]}
  - {at: 53.583894822s, client: c2, node: edge-4, append: s0, space: default, target: 5, batch: 2, core: true, keyed: true, retries: [{after: 7.561s}]}
  - {at: 54.185735924s, client: c0, node: edge-5, move: s0, space: default, target: 1, core: true, keyed: true, to: reopened}
  - {at: 54.483748439s, client: c0, node: edge-1, read: s0, space: default, target: 1, core: true, keyed: true}
  - {at: 54.539405685s, client: c1, node: edge-1, changes: s0, space: default, target: 3, keyed: true}
  - {at: 54.604315007s, client: c1, node: edge-1, move: s0, space: default, target: 2, keyed: true, to: reopened}
  - {at: 54.729723308s, client: c1, node: edge-1, append: s0, space: default, target: 4, batch: 3, core: true, keyed: true}
  - {at: 55.009460167s, client: c0, node: edge-1, redact: s0, space: default, target: 2, core: true, keyed: true}
  - {at: 55.210546363s, client: c1, node: edge-1, read: s0, space: default, target: 7, keyed: true}
  - {at: 55.224634918s, client: c2, node: edge-4, erase: s0, space: default, target: 4, keyed: true, retries: [{after: 8.602s}, {after: 16.524s, node: edge-1}]}
faults:
  - {at: 15.945204498s, for: 26.210814153s, pause: {nodes: [core-3], suspend: true}}
  - {at: 16.238848254s, for: 22.971882058s, partition: {nodes: [core-1, core-3, edge-4]}}
  - {at: 18.642604742s, for: 157.420489ms, crash: {nodes: [core-3]}}
  - {at: 26.609884719s, for: 22.968537129s, crash: {nodes: [core-1]}}
  - {at: 30.190619513s, for: 49.101869401s, partition: {nodes: [core-2, edge-1, edge-3, edge-4], from: [edge-3]}}
  - {at: 36.024108903s, for: 41.960838498s, clone: {nodes: [edge-4], ago: 4.573154701s, silent: true, memory: true}}
  - {at: 45.148638043s, for: 16.951267693s, partition: {nodes: [edge-1, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
expect: {converge: true}
