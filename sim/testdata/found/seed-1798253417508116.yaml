# Written by the simulator.
drawn: true
name: ""
shows: "The core lost everything. An edge sent released ops again, the frame was damaged on the way, and nobody noticed until the next attach."
length: 1m26.912872711s
settle: 4m
required: 0
messages: true
spread_leaders: true
timing: {}
nodes:
  - {core: core-1, drift: -38.5ppm}
  - {core: core-2, drift: -3.5ppm}
  - {core: core-3, drift: 9.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -15.75ppm, clock: 9336h28m23.366014279s, compress: true}
  - {edge: edge-2, drift: -21.25ppm, ntp: true}
  - {edge: edge-3, drift: 3.75ppm}
links:
  default: {delay: 1.371891ms, jitter: 1.076027ms, reorder: 4.4058464545349924%, reorder_gap: 4, corrupt: 1.9686312464892507%}
time: {poll: 5.762549655s, servers: [{name: ntp-3, delay: 27.45601ms, jitter: 23.93351ms, conduct: mute, from: 12.673849957s, for: 1m17.712742384s}, {name: ntp-1, delay: 87.778968ms, jitter: 44.889415ms, conduct: lying, by: 51.709611ms, from: 2.465702459s, for: 18.436882743s}, {name: ntp-4, delay: 68.656099ms, jitter: 23.824803ms, loss: 10.497013124970296%}, {name: ntp-2, delay: 34.09156ms, jitter: 30.766141ms}, {name: ntp-5, delay: 9.234201ms, jitter: 7.583956ms, loss: 21.29253530244082%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-1, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-1, open: s4, space: store-42, keyed: true, order: turns}
  - {at: 6ms, client: opener, node: edge-3, open: s5, space: default, keyed: true, order: chat}
  - {at: 6ms, client: opener, node: edge-1, open: s5, space: store-42, keyed: true, order: chat}
  - {at: 1.100280476s, client: c3, node: edge-1, append: s0, space: store-42, target: 2}
  - {at: 1.149284639s, client: c0, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 1.503062855s, client: c0, node: edge-1, append: s0, space: default, target: 1, batch: 1, keyed: true}
  - {at: 2.426615271s, client: c3, node: edge-1, append: s0, space: store-42, target: 7, batch: 1}
  - {at: 3.099900731s, client: c3, node: edge-1, append: s0, space: store-42, target: 1}
  - {at: 4.517655604s, client: c2, node: edge-2, append: s0, space: default, target: 1, batch: 1}
  - {at: 5.437138485s, client: c0, node: edge-1, append: s0, space: default, target: 6}
  - {at: 5.658297303s, client: c3, node: edge-1, redact: s0, space: store-42, target: 2}
  - {at: 6.914527033s, client: c3, node: edge-1, append: s0, space: store-42, target: 4, batch: 1}
  - {at: 6.998402309s, client: c0, node: edge-1, append: s0, space: default, target: 3, keyed: true}
  - {at: 7.447442601s, client: c1, node: edge-1, redact: s0, space: store-42, keyed: true}
  - {at: 8.905952961s, client: c3, node: edge-1, append: s0, space: store-42, target: 5, keyed: true}
  - {at: 9.431048358s, client: c1, node: edge-1, add: s0, space: store-42, target: 7, keyed: true, retries: [{after: 6.535s, always: true}]}
  - {at: 9.708642932s, client: c3, node: edge-1, append: s2, space: store-42, if_match: true}
  - {at: 9.97517375s, client: c3, node: edge-1, append: s0, space: store-42, keyed: true}
  - {at: 11.478956087s, client: c1, node: edge-1, append: s0, space: store-42, target: 5, batch: 1, keyed: true, retries: [{after: 4.688s, always: true}, {after: 5.986s}]}
  - {at: 13.139139136s, client: c1, node: edge-1, append: s0, space: store-42, target: 2, keyed: true, if_match: true}
  - {at: 14.8619965s, client: c1, node: edge-1, insert: s0, space: store-42, target: 5, keyed: true}
  - {at: 17.3949391s, client: c3, node: edge-1, append: s0, space: store-42, target: 4, batch: 1}
  - {at: 21.483796996s, client: c1, node: edge-1, append: s5, space: store-42, target: 1, keyed: true}
  - {at: 22.129464602s, client: c0, node: edge-1, append: s0, space: default}
  - {at: 23.864490109s, client: c1, node: edge-1, append: s0, space: store-42, target: 6, keyed: true}
  - {at: 23.922865661s, client: c1, node: edge-1, append: s2, space: store-42, target: 3, keyed: true}
  - {at: 24.521626449s, client: c1, node: edge-1, append: s5, space: store-42, target: 7, keyed: true}
  - {at: 27.818860426s, client: c0, node: edge-1, add: s2, space: default, target: 7, keyed: true}
  - {at: 27.931416279s, client: c0, node: edge-1, append: s0, space: default, target: 7}
  - {at: 28.118279743s, client: c2, node: edge-2, append: s0, space: default, target: 4, keyed: true}
  - {at: 28.157777175s, client: c1, node: edge-1, insert: s0, space: store-42, keyed: true}
  - {at: 28.668034075s, client: c2, node: edge-2, add: s0, space: default, target: 5, keyed: true}
  - {at: 29.167553243s, client: c2, node: edge-2, append: s1, space: default, target: 2, batch: 1}
  - {at: 30.181570957s, client: c0, node: edge-1, insert: s0, space: default, target: 4}
  - {at: 31.431217095s, client: c1, node: edge-1, add: s0, space: store-42, target: 4, keyed: true, if_match: true, retries: [{after: 5.815s, node: edge-1, always: true}, {after: 6.015s, node: edge-1}]}
  - {at: 31.761898835s, client: c0, node: edge-1, append: s0, space: default, target: 3, batch: 1}
  - {at: 32.444885472s, client: c2, node: edge-2, append: s0, space: default, target: 4, batch: 1}
  - {at: 32.864405513s, client: c1, node: edge-1, append: s0, space: store-42, target: 2}
  - {at: 33.209465635s, client: c0, node: edge-3, append: s4, space: default, target: 6, keyed: true}
  - {at: 54.247455165s, client: c1, node: edge-1, append: s0, space: store-42, target: 4, keyed: true}
  - {at: 54.555911285s, client: c1, node: edge-1, append: s1, space: store-42, target: 2, keyed: true}
  - {at: 54.963369124s, client: c0, node: edge-3, edit: s0, space: default, target: 7}
  - {at: 56.00117138s, client: c0, node: edge-3, append: s0, space: default, target: 1}
  - {at: 1m1.324376563s, client: c1, node: edge-1, append: s4, space: store-42, target: 1}
  - {at: 1m3.256121192s, client: c2, node: edge-2, append: s5, space: default, target: 5, batch: 1, core: true, keyed: true, retries: [{after: 1.208s, always: true}]}
  - {at: 1m4.064356838s, client: c2, node: edge-2, append: s0, space: default, target: 1, batch: 2, keyed: true}
  - {at: 1m4.767667476s, client: c3, node: edge-1, append: s1, space: store-42, target: 7, batch: 1}
  - {at: 1m6.394396307s, client: c1, node: edge-1, append: s0, space: store-42, target: 5, batch: 1, keyed: true, retries: [{after: 2.549s}]}
  - {at: 1m6.964086489s, client: c1, node: edge-1, append: s0, space: store-42, target: 4, batch: 1, core: true, keyed: true, retries: [{after: 2.119s, always: true}]}
  - {at: 1m9.018889903s, client: c1, node: edge-1, append: s0, space: store-42, target: 6, batch: 1, core: true, keyed: true, retries: [{after: 6.996s}, {after: 15.037s, node: edge-1}]}
  - {at: 1m9.294563357s, client: c1, node: edge-1, append: s0, space: store-42, target: 3, batch: 1, core: true}
  - {at: 1m10.372620461s, client: c3, node: edge-1, append: s0, space: store-42, target: 4, batch: 1, keyed: true}
  - {at: 1m10.474441529s, client: c0, node: edge-1, add: s0, space: default, target: 6}
  - {at: 1m11.31906607s, client: c3, node: edge-1, append: s0, space: store-42, target: 3, batch: 1, core: true, keyed: true}
  - {at: 1m12.241398968s, client: c0, node: edge-1, edit: s4, space: default, target: 6}
  - {at: 1m12.483392474s, client: c2, node: edge-2, append: s0, space: default, batch: 2, keyed: true, retries: [{after: 772ms}, {after: 8.639s}]}
  - {at: 1m14.729581136s, client: c0, node: edge-1, append: s3, space: default, target: 3, batch: 1}
  - {at: 1m15.527081835s, client: c2, node: edge-2, append: s0, space: default, target: 4, batch: 2, if_match: true}
  - {at: 1m17.28146885s, client: c2, node: edge-2, append: s4, space: default, target: 7, batch: 2}
  - {at: 1m19.710551966s, client: c1, node: edge-1, insert: s0, space: store-42, target: 1}
faults:
  - {at: 2.410045593s, for: 4.183402376s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 12.66226563s, for: 19.9330996s, pause: {nodes: [core-1]}}
  - {at: 37.213560561s, for: 3.296578718s, pause: {nodes: [core-2]}}
  - {at: 39.342293141s, for: 1.571188045s, degrade: {nodes: [edge-2, edge-3], delay: 1.130489642s, jitter: 365.585688ms, loss: {chance: 39.24591782857459%, correlation: 17.627247586088352%, keep_mean: true}, bandwidth: 9474B/s}}
  - {at: 44.844182993s, for: 11.221761536s, crash: {nodes: [edge-2]}}
  - {at: 1m2.066506131s, for: 5.698980087s, slow_disk: {nodes: [edge-3], by: 1.418357014s}}
  - {at: 1m8.176532142s, for: 9.873512836s, crash: {nodes: [edge-3]}}
  - {at: 1m8.224993674s, for: 1s, stream_away: {}}
  - {at: 1m8.224993674s, for: 5.720733022s, wipe: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
