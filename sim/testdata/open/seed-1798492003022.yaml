# After a clone with memory at a site with neighbours, a text shows a part of a word.
drawn: true
name: ""
shows: ""
length: 58.391987499s
settle: 4m
required: 0
messages: false
ahead_ops: 1
tool_calls: 6
timing: {}
nodes:
  - {core: core-1, drift: -37.25ppm}
  - {edge: edge-1, drift: 27.5ppm, site: yard}
  - {edge: edge-2, drift: -40ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 38ppm, site: shop}
links:
  default: {delay: 50.367308ms, jitter: 5.102443ms}
time: {poll: 1.95557838s, servers: [{name: ntp-2, delay: 27.593102ms, jitter: 27.593102ms, loss: 16.945131721603487%, conduct: lying, by: 6.95121ms, from: 9.000973937s, for: 1m3.067597219s}, {name: ntp-3, delay: 133.904514ms, jitter: 2.245804ms, conduct: mute, from: 35.356483478s, for: 1m14.661594856s}, {name: ntp-1, delay: 78.525323ms, jitter: 78.525323ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 6.284031931s}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns, ttl: 6.284031931s}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat, ttl: 6.284031931s}
  - {at: 447.508653ms, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.429s, node: edge-1}, {after: 6.982s, node: edge-3}]}
  - {at: 1.001020204s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.108153515s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 8.957s}, {after: 16.632s, always: true}]}
  - {at: 1.19773739s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.204366445s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 8.126652099s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.001s, node: edge-3}]}
  - {at: 14.77606517s, client: typist3, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 14.896994189s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 14.899166835s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 14.998124152s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 15.005982106s, client: typist3, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 15.260724865s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 15.396439414s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 15.398863326s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 15.415240056s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 16.472708585s, client: typist3, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 16.520685592s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.590310583s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.604s, node: edge-1}]}
  - {at: 16.608172926s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 16.653349102s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 16.78168774s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 16.782429758s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 16.869503773s, client: typist1, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 4.796s}]}
  - {at: 16.941648017s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 17.10173635s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 17.215332451s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.103582051s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.200911848s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.221s, node: edge-2, always: true}]}
  - {at: 23.266168198s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 23.326573222s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 23.524281963s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 198ms}, {after: 3.617s, always: true}]}
  - {at: 23.569429546s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 23.673967675s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.681523578s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 23.817447571s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 6.556s}, {after: 15.544s, node: edge-2}]}
  - {at: 24.31714575s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 24.322845984s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 24.370330127s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 24.801260955s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 4.854s}]}
  - {at: 25.063435774s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.249073369s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 25.363998944s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.849703278s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 25.916674348s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.015s, node: edge-1}]}
  - {at: 25.98809642s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.474s}, {after: 6.318s}]}
  - {at: 26.020967889s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 26.138299786s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 26.152373742s, client: typist3, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 31.593742163s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 31.857233724s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 31.863476028s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 31.87550998s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.367s}]}
  - {at: 31.916196799s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 31.941783149s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 31.958285566s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 32.216297381s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 32.400785353s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 32.401831114s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 8.961s}]}
  - {at: 32.479172184s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 32.540033517s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 32.713258099s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 37.682313253s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 37.714807958s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.425s, node: edge-1}, {after: 8.909s, always: true}]}
  - {at: 37.726457072s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 37.752419178s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 37.818634548s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 37.885604682s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 997ms}, {after: 1.951s, node: edge-2}]}
  - {at: 38.060863732s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 38.124934849s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 38.15901026s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.162140647s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.197202254s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 130ms}, {after: 3.315s, always: true}]}
  - {at: 38.218289441s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.252141421s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.266969269s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 45.376198182s, client: typist2, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 45.41587274s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 45.447653359s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.433s}, {after: 9.422s}]}
  - {at: 45.469656328s, client: typist2, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 1.234s, always: true}]}
  - {at: 45.563570004s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 45.625403841s, client: c6, node: edge-3, read: s1, space: default, target: 4, core: true}
  - {at: 45.665079468s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 45.715792214s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 45.748403529s, client: typist2, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 1.804s}]}
  - {at: 45.975532889s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 46.16840081s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 46.172391768s, client: typist2, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 46.17546564s, client: c0, node: edge-1, read: s3, space: default, keyed: true}
  - {at: 47.119723225s, client: c1, node: edge-2, append: s0, space: default, target: 1, batch: 2}
  - {at: 47.125617988s, client: c6, node: edge-3, read: s0, space: default, target: 6}
  - {at: 47.242449079s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
faults:
  - {at: 32.209735529s, for: 13.962690488s, pause: {nodes: [core-1]}}
  - {at: 33.912955481s, for: 8.107123086s, partition: {nodes: [core-1, edge-1, edge-3], from: [edge-2]}}
  - {at: 38.735250255s, for: 29.705897235s, clone: {nodes: [edge-2], ago: 176.512991ms, silent: true, memory: true}}
expect: {converge: true}
