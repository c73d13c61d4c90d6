# The judge held it against a value that two copies of an edge had made again, each by itself, that it stood beside what replaced it.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 16.666715846s
settle: 4m
required: 0
messages: true
retention: 2.353270673s
files: 4
timing: {}
nodes:
  - {core: core-1, drift: 17.75ppm}
  - {core: core-2, drift: 12ppm}
  - {core: core-3, drift: -39.5ppm}
  - {edge: edge-1, drift: 27.5ppm, join: 1.595921423s}
  - {edge: edge-2, spaces: ["*"], drift: -20.75ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 29ppm, ntp: true}
links:
  default: {delay: 32.995708ms, jitter: 25.170824ms, loss: 9.969929615278147%, burst: {enter: 0.6797172211818434%, leave: 20.753406768861588%, bad: 33.49162190916847%, good: 0%}, corrupt: 0.12673683445566942%}
time: {poll: 1.000511833s, servers: [{name: ntp-1, delay: 83.91113ms, jitter: 24.559646ms, conduct: mute, from: 7.263416578s, for: 2.506381126s}, {name: ntp-3, delay: 24.950285ms, jitter: 16.579717ms}, {name: ntp-2, delay: 2.453515ms, jitter: 762.599µs, loss: 13.53219176493328%}]}
calls:
  - {at: 671.367378ms, client: c2, node: edge-1, append: s0, space: default, target: 5, batch: 1, core: true}
  - {at: 707.806776ms, client: c1, node: edge-1, append: s0, space: store-42, target: 5, batch: 2}
  - {at: 847.603025ms, client: c3, node: edge-1, open: s0, space: store-42, target: 7, order: turns, ttl: 10.339388396s}
  - {at: 924.380947ms, client: c2, node: edge-1, append: s0, space: default, target: 1, batch: 1, core: true}
  - {at: 986.109159ms, client: c3, node: edge-1, append: s0, space: store-42, target: 4, batch: 2}
  - {at: 986.867753ms, client: c3, node: edge-1, open: o0, space: store-42, target: 6, order: chat, ttl: 10.339388396s}
  - {at: 1.157148802s, client: c4, node: edge-1, append: s0, space: default, target: 1, batch: 2, keyed: true, retries: [{after: 1.219s}]}
  - {at: 1.341467334s, client: c3, node: edge-1, patch: s0, space: store-42, target: 2, core: true}
  - {at: 1.36335138s, client: c0, node: edge-1, patch: s0, space: default, target: 7, core: true}
  - {at: 1.408509785s, client: c4, node: edge-1, append: s0, space: default, target: 7, batch: 1}
  - {at: 1.474731249s, client: c0, node: edge-1, patch: s0, space: default, target: 3, if_match: true}
  - {at: 1.507561469s, client: c1, node: edge-1, patch: s0, space: store-42, target: 3}
  - {at: 1.586470457s, client: c1, node: edge-1, append: o2, space: store-42, target: 6, batch: 2, core: true}
  - {at: 1.727175956s, client: c1, node: edge-1, append: s0, space: store-42, target: 4, batch: 1, core: true}
  - {at: 1.761879392s, client: c1, node: edge-1, append: o0, space: store-42, target: 1, batch: 2, core: true}
  - {at: 1.878871751s, client: c0, node: edge-1, add: s0, space: default, target: 6}
  - {at: 1.936504643s, client: c2, node: edge-1, patch: s0, space: default, target: 3}
  - {at: 1.947909932s, client: c0, node: edge-1, open: s0, space: default, target: 3, order: turns, ttl: 10.339388396s}
  - {at: 2.035323534s, client: c3, node: edge-1, open: o2, space: store-42, target: 1, core: true, order: turns, ttl: 10.339388396s}
  - {at: 2.11352758s, client: c1, node: edge-1, add: s0, space: store-42, target: 5}
  - {at: 2.18261385s, client: c1, node: edge-1, read: s0, space: store-42, core: true}
  - {at: 2.200113095s, client: c4, node: edge-1, patch: s1, space: default, target: 5}
  - {at: 2.2241093s, client: c1, node: edge-1, patch: o2, space: store-42, target: 6}
  - {at: 2.259364079s, client: c1, node: edge-1, patch: o1, space: store-42, target: 5, core: true}
  - {at: 2.292956703s, client: c0, node: edge-1, open: s0, space: default, target: 1, order: turns, ttl: 10.339388396s}
  - {at: 2.362259906s, client: c2, node: edge-1, move: o0, space: default, target: 4, to: paused}
  - {at: 2.368932785s, client: c1, node: edge-1, patch: s0, space: store-42, target: 2, if_match: true}
  - {at: 2.429609605s, client: c3, node: edge-1, open: o0, space: store-42, target: 5, core: true, order: chat, ttl: 10.339388396s}
  - {at: 2.592124519s, client: c0, node: edge-1, patch: s0, space: default, core: true}
  - {at: 2.62847208s, client: c1, node: edge-1, move: s0, space: store-42, target: 2, if_match: true, to: ended}
  - {at: 2.635886937s, client: c3, node: edge-1, insert: s1, space: store-42, target: 2, if_match: true}
  - {at: 2.651056821s, client: c3, node: edge-1, append: s0, space: store-42, target: 5, batch: 2, core: true}
  - {at: 2.825423869s, client: c1, node: edge-1, add: s1, space: store-42, target: 4}
  - {at: 2.899853332s, client: c1, node: edge-1, append: o1, space: store-42, batch: 1, core: true}
  - {at: 2.950190806s, client: c3, node: edge-1, patch: s0, space: store-42, target: 1, core: true, if_match: true}
  - {at: 3.032722784s, client: c2, node: edge-1, append: s0, space: default, target: 6, batch: 2}
  - {at: 3.110590602s, client: c0, node: edge-1, move: s0, space: default, target: 5, to: reopened}
  - {at: 3.152646241s, client: c4, node: edge-1, open: s0, space: default, target: 3, core: true, order: turns, ttl: 10.339388396s}
  - {at: 3.295923954s, client: c4, node: edge-1, insert: s0, space: default}
  - {at: 3.385575714s, client: c2, node: edge-1, read: s0, space: default}
  - {at: 3.400937909s, client: c4, node: edge-1, open: s0, space: default, target: 7, order: turns, ttl: 10.339388396s}
  - {at: 3.411932099s, client: c3, node: edge-1, open: o2, space: store-42, target: 6, order: chat, ttl: 10.339388396s}
  - {at: 3.5583677s, client: c2, node: edge-1, patch: s0, space: default, target: 2, core: true}
  - {at: 3.638323134s, client: c4, node: edge-1, open: s0, space: default, target: 6, core: true, order: turns, ttl: 10.339388396s}
  - {at: 3.663462701s, client: c4, node: edge-1, append: s0, space: default, target: 2, batch: 1, core: true}
  - {at: 3.690811934s, client: c3, node: edge-1, insert: o0, space: store-42, target: 1, if_match: true}
  - {at: 3.709530608s, client: c0, node: edge-1, append: s0, space: default, target: 7, batch: 2, core: true}
  - {at: 3.720799485s, client: c2, node: edge-1, open: s0, space: default, target: 3, core: true, order: turns, ttl: 10.339388396s}
  - {at: 3.723084709s, client: c1, node: edge-1, add: s0, space: store-42, core: true}
  - {at: 3.729144006s, client: c1, node: edge-1, open: o2, space: store-42, order: turns, ttl: 10.339388396s}
  - {at: 3.729614816s, client: c4, node: edge-1, open: o1, space: default, target: 3, order: turns, ttl: 10.339388396s}
  - {at: 3.74000965s, client: c4, node: edge-1, append: s0, space: default, batch: 2}
  - {at: 3.818475926s, client: c1, node: edge-1, move: s0, space: store-42, target: 1, to: active}
  - {at: 3.821823373s, client: c4, node: edge-1, read: s0, space: default, target: 4}
  - {at: 3.935700813s, client: c4, node: edge-1, open: o0, space: default, target: 1, core: true, order: turns, ttl: 10.339388396s}
  - {at: 3.986131879s, client: c4, node: edge-1, open: s0, space: default, target: 1, core: true, order: turns, ttl: 10.339388396s}
  - {at: 4.045173049s, client: c0, node: edge-1, patch: s0, space: default, target: 4, core: true}
  - {at: 4.05088872s, client: c3, node: edge-1, append: s0, space: store-42, target: 5, batch: 1, core: true}
  - {at: 4.163695929s, client: c2, node: edge-1, patch: s0, space: default, core: true}
  - {at: 4.254101293s, client: c1, node: edge-1, read: s1, space: store-42}
  - {at: 4.341447532s, client: c2, node: edge-1, open: o0, space: default, target: 3, core: true, order: turns, ttl: 10.339388396s}
  - {at: 4.389460613s, client: c2, node: edge-1, patch: s0, space: default, target: 5}
  - {at: 4.464734803s, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 2}
  - {at: 4.553210976s, client: c3, node: edge-1, append: s0, space: store-42, target: 5, batch: 2, core: true}
  - {at: 4.621017693s, client: c1, node: edge-1, patch: s0, space: store-42, target: 5, core: true, if_match: true}
  - {at: 4.621045053s, client: c0, node: edge-1, remove: s0, space: default}
  - {at: 4.660425415s, client: c0, node: edge-1, append: o2, space: default, target: 2, batch: 2}
  - {at: 4.712365099s, client: c2, node: edge-1, append: s0, space: default, target: 6, batch: 1}
  - {at: 4.734400024s, client: c0, node: edge-1, move: o2, space: default, target: 2, core: true, if_match: true, to: ended}
  - {at: 4.762727657s, client: c3, node: edge-1, open: o0, space: store-42, target: 3, core: true, order: turns, ttl: 10.339388396s}
  - {at: 4.837266538s, client: c2, node: edge-1, add: o0, space: default, target: 5}
  - {at: 4.95869535s, client: c4, node: edge-1, open: o0, space: default, core: true, order: chat, ttl: 10.339388396s}
  - {at: 5.420582004s, client: c3, node: edge-1, remove: s0, space: store-42, target: 5}
  - {at: 5.476880769s, client: c2, node: edge-1, read: s0, space: default, core: true}
  - {at: 5.5532073s, client: c1, node: edge-1, patch: s0, space: store-42, target: 3}
  - {at: 5.555941874s, client: c3, node: edge-1, redact: s0, space: store-42, target: 6, core: true}
  - {at: 5.610734386s, client: c2, node: edge-1, read: s0, space: default, target: 4}
  - {at: 5.642066198s, client: c4, node: edge-1, patch: s0, space: default, target: 2}
  - {at: 5.654558108s, client: c1, node: edge-1, open: s1, space: store-42, order: turns, ttl: 10.339388396s}
  - {at: 5.784141892s, client: c1, node: edge-1, open: s0, space: store-42, target: 5, order: turns, ttl: 10.339388396s}
  - {at: 5.923695124s, client: c2, node: edge-1, open: o2, space: default, target: 7, core: true, order: chat, ttl: 10.339388396s}
  - {at: 6.114260031s, client: c1, node: edge-1, open: o2, space: store-42, target: 4, order: chat, ttl: 10.339388396s}
  - {at: 6.12948153s, client: c1, node: edge-1, append: s2, space: store-42, target: 7, batch: 1}
  - {at: 6.195226596s, client: c2, node: edge-1, open: s0, space: default, target: 4, core: true, order: turns, ttl: 10.339388396s}
  - {at: 6.223239836s, client: c0, node: edge-1, redact: s0, space: default, target: 6, core: true}
  - {at: 6.253998879s, client: c3, node: edge-1, open: s0, space: store-42, target: 4, core: true, order: turns, ttl: 10.339388396s}
  - {at: 6.296174831s, client: c4, node: edge-1, move: s0, space: default, target: 5, core: true, to: reopened}
  - {at: 6.483525717s, client: c1, node: edge-1, open: s0, space: store-42, target: 1, order: turns, ttl: 10.339388396s}
  - {at: 6.670139809s, client: c4, node: edge-1, open: o2, space: default, core: true, order: chat, ttl: 10.339388396s}
  - {at: 6.701250427s, client: c1, node: edge-1, append: s0, space: store-42, target: 7, batch: 2, core: true}
  - {at: 6.728351402s, client: c0, node: edge-1, read: o2, space: default, target: 6}
  - {at: 6.787375414s, client: c0, node: edge-1, read: s0, space: default, target: 3}
  - {at: 6.796143025s, client: c1, node: edge-1, patch: s0, space: store-42, target: 3, core: true, if_match: true}
  - {at: 6.878100957s, client: c2, node: edge-1, open: o0, space: default, target: 4, order: turns, ttl: 10.339388396s}
  - {at: 6.938057778s, client: c1, node: edge-1, add: s0, space: store-42, target: 6, core: true}
  - {at: 7.002865694s, client: c1, node: edge-1, append: s0, space: store-42, target: 2, batch: 1, core: true, keyed: true}
  - {at: 7.060994593s, client: c4, node: edge-1, read: s0, space: default, target: 4}
  - {at: 7.115600199s, client: c3, node: edge-1, open: o2, space: store-42, target: 5, order: turns, ttl: 10.339388396s}
  - {at: 7.148947911s, client: c3, node: edge-1, append: s0, space: store-42, batch: 2}
  - {at: 7.295097299s, client: c4, node: edge-1, append: s0, space: default, target: 2, batch: 1}
  - {at: 7.317572357s, client: c1, node: edge-1, append: o0, space: store-42, target: 5, batch: 1, core: true}
  - {at: 7.323924182s, client: c1, node: edge-1, patch: s0, space: store-42, target: 1}
  - {at: 7.45175462s, client: c1, node: edge-1, open: o2, space: store-42, target: 7, core: true, order: chat, ttl: 10.339388396s}
  - {at: 7.477415553s, client: c3, node: edge-1, append: s0, space: store-42, target: 4, batch: 1}
  - {at: 7.481874546s, client: c4, node: edge-1, add: s0, space: default, target: 2, if_match: true}
  - {at: 7.514394124s, client: c2, node: edge-1, move: o2, space: default, target: 6, to: active}
  - {at: 7.548429009s, client: c1, node: edge-1, patch: s0, space: store-42, target: 7, core: true}
  - {at: 7.647484196s, client: c0, node: edge-1, open: o2, space: default, target: 7, core: true, order: chat, ttl: 10.339388396s}
  - {at: 7.687369838s, client: c1, node: edge-1, patch: s0, space: store-42, target: 7}
  - {at: 7.718616012s, client: c0, node: edge-1, insert: s0, space: default, target: 7, core: true}
  - {at: 7.780935101s, client: c3, node: edge-1, changes: s0, space: store-42, core: true}
  - {at: 16.406710682s, client: c3, node: edge-1, remove: s0, space: store-42, target: 1, core: true}
  - {at: 16.453927266s, client: c4, node: edge-1, read: s0, space: default, target: 6, core: true}
  - {at: 16.512729661s, client: c1, node: edge-1, read: o1, space: store-42, target: 2, core: true}
faults:
  - {at: 74.416641ms, for: 1.972443475s, partition: {nodes: [core-3]}}
  - {at: 496.77237ms, for: 3.084688125s, degrade: {nodes: [core-1, edge-2], direction: to, delay: 986.713134ms, jitter: 346.196088ms, loss: {chance: 35.568988989817785%, correlation: 6.873136071973074%, keep_mean: true}}}
  - {at: 5.859431336s, for: 5.465843004s, clone: {nodes: [edge-1], ago: 2.704030715s, silent: true}}
  - {at: 6.974027847s, for: 6.432363238s, clone: {nodes: [edge-1], ago: 2.752430088s, silent: true}}
expect: {converge: true}
