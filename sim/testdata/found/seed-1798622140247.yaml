# A read fetches an old message whose edit has a large value. The edge said that it was in sync without that value.
drawn: true
name: ""
shows: ""
length: 30.674924296s
settle: 4m
required: 0
messages: false
pack_frames: true
ahead_ops: 1
wide: 3
history: 5.487765196s
labels: 21
rollouts: 4
timing: {}
nodes:
  - {core: core-2, drift: 10.25ppm}
  - {core: core-3, drift: 6.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -5.75ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 19.25ppm, ntp: true}
  - {edge: edge-3, drift: -30ppm}
  - {edge: edge-4, spaces: ["*"], drift: 2ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 23.25ppm, clock: 6339h28m43.528597235s}
links:
  default: {delay: 3.993133ms, jitter: 2.834817ms, loss: 9.253340846145798%}
time: {poll: 2.342416136s, servers: [{name: ntp-3, delay: 8.671136ms, jitter: 6.363284ms, loss: 2.2360915374407642%, conduct: slowing, from: 20.188492835s, for: 59.438906349s}, {name: ntp-2, delay: 9.144853ms, jitter: 3.634185ms}, {name: ntp-1, delay: 69.254177ms, jitter: 65.16742ms}, {name: ntp-4, delay: 73.443119ms, jitter: 54.309494ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 341.327157ms, client: c1, node: edge-1, append: s0, space: store-42, target: 1, batch: 3, keyed: true, retries: [{after: 1.197s, always: true}, {after: 6.899s, always: true}]}
  - {at: 568.372748ms, client: c1, node: edge-1, append: s1, space: store-42, target: 6, batch: 3, keyed: true, retries: [{after: 5.655s, node: edge-2, always: true}]}
  - {at: 735.638337ms, client: c1, node: edge-1, append: s2, space: store-42, batch: 3}
  - {at: 1.164676013s, client: c1, node: edge-1, edit: s0, space: store-42, target: 7, keyed: true, retries: [{after: 2.164s}, {after: 2.475s, always: true}]}
  - {at: 1.225661977s, client: c0, node: edge-2, edit: s0, space: default, target: 3, large: true, core: true, keyed: true, retries: [{after: 8.188s}, {after: 15.459s}]}
  - {at: 1.37959s, client: c1, node: edge-1, edit: s0, space: store-42, target: 5, keyed: true}
  - {at: 1.674884483s, client: c1, node: edge-1, append: s1, space: store-42, target: 5, batch: 2, keyed: true}
  - {at: 2.141169453s, client: c1, node: edge-1, read: s2, space: store-42, keyed: true}
  - {at: 2.181330476s, client: c1, node: edge-1, append: s1, space: store-42, target: 7, batch: 2, core: true}
  - {at: 2.693564018s, client: c1, node: edge-1, edit: s0, space: store-42, target: 2, keyed: true, retries: [{after: 9.033s}, {after: 15.269s}]}
  - {at: 2.762446486s, client: c0, node: edge-2, edit: s0, space: default, target: 7, keyed: true}
  - {at: 3.212265152s, client: c1, node: edge-1, append: s0, space: store-42, target: 3, batch: 3, keyed: true}
  - {at: 3.234468579s, client: c0, node: edge-2, append: s0, space: default, target: 4, batch: 1, large: true, core: true, keyed: true}
  - {at: 3.238285237s, client: c1, node: edge-2, edit: s1, space: store-42, target: 6, keyed: true, retries: [{after: 6.428s}]}
  - {at: 3.243334677s, client: c0, node: edge-2, edit: s3, space: default, target: 1, keyed: true, retries: [{after: 1.169s}, {after: 4.48s, always: true}]}
  - {at: 4.006066755s, client: c0, node: edge-2, append: s1, space: default, batch: 1, core: true, keyed: true, retries: [{after: 225ms}, {after: 2.546s, always: true}]}
  - {at: 4.066037337s, client: c1, node: edge-2, read: s0, space: store-42, target: 6, keyed: true}
  - {at: 4.382790646s, client: c1, node: edge-2, edit: s0, space: store-42, target: 2, keyed: true}
  - {at: 4.730660223s, client: c0, node: edge-2, edit: s3, space: default, target: 7, keyed: true}
  - {at: 4.81016857s, client: c1, node: edge-2, edit: s0, space: store-42, target: 1, keyed: true, retries: [{after: 4.069s, node: edge-2}, {after: 8.672s}]}
  - {at: 4.928577977s, client: c1, node: edge-2, edit: s3, space: store-42, target: 3, core: true}
  - {at: 5.369437464s, client: c0, node: edge-2, edit: s3, space: default, target: 4, core: true, keyed: true, retries: [{after: 4.948s, node: edge-1, always: true}, {after: 9.796s}]}
  - {at: 5.652971025s, client: c1, node: edge-2, edit: s0, space: store-42, target: 6, keyed: true, retries: [{after: 3.95s, always: true}]}
  - {at: 6.283740897s, client: c0, node: edge-2, edit: s0, space: default, keyed: true}
  - {at: 6.457325508s, client: c1, node: edge-2, append: s3, space: store-42, target: 4, batch: 1}
  - {at: 6.643737965s, client: c1, node: edge-2, append: s0, space: store-42, target: 1, batch: 1, keyed: true, retries: [{after: 6.141s, node: edge-1}, {after: 9.795s, always: true}]}
  - {at: 7.079736288s, client: c0, node: edge-1, append: s2, space: default, target: 7, batch: 3, core: true, keyed: true}
  - {at: 8.507856962s, client: c1, node: edge-2, edit: s0, space: store-42, target: 3, core: true, keyed: true, retries: [{after: 1.625s}, {after: 3.591s, node: edge-1}]}
  - {at: 8.657117748s, client: c1, node: edge-2, edit: s2, space: store-42, target: 4, keyed: true, retries: [{after: 7.167s}, {after: 13.108s}]}
  - {at: 9.111583735s, client: c0, node: edge-1, append: s0, space: default, target: 4, batch: 1, core: true, keyed: true}
  - {at: 9.827463287s, client: c1, node: edge-2, edit: s0, space: store-42, target: 1, keyed: true}
  - {at: 9.852605162s, client: c0, node: edge-1, move: s0, space: default, target: 7, core: true, to: paused}
  - {at: 10.303040734s, client: c1, node: edge-2, edit: s0, space: store-42, core: true, keyed: true, retries: [{after: 466ms, node: edge-2}, {after: 773ms}]}
  - {at: 10.447458485s, client: c1, node: edge-2, edit: s0, space: store-42, target: 3, core: true, keyed: true}
  - {at: 10.581461533s, client: c1, node: edge-2, append: s0, space: store-42, batch: 2, core: true, keyed: true}
  - {at: 10.980606225s, client: c0, node: edge-1, edit: s1, space: default, target: 2, core: true, keyed: true, retries: [{after: 6.283s, always: true}, {after: 15.052s}]}
  - {at: 11.399847246s, client: c1, node: edge-2, append: s3, space: store-42, target: 2, batch: 2, core: true}
  - {at: 11.747023626s, client: c0, node: edge-1, append: s2, space: default, target: 4, batch: 3, keyed: true, retries: [{after: 2.328s, always: true}, {after: 7.255s}]}
  - {at: 12.342654538s, client: c1, node: edge-2, read: s1, space: store-42, target: 4, core: true, keyed: true}
  - {at: 12.727886117s, client: c1, node: edge-1, read: s3, space: store-42, target: 7, keyed: true}
  - {at: 13.128507043s, client: c0, node: edge-1, edit: s0, space: default, target: 2, keyed: true, retries: [{after: 5.196s, node: edge-1, always: true}]}
  - {at: 13.459692934s, client: c0, node: edge-1, read: s1, space: default, target: 1, keyed: true}
  - {at: 13.624240251s, client: c0, node: edge-1, read: s1, space: default, target: 3, core: true}
  - {at: 13.657140184s, client: c1, node: edge-1, append: s0, space: store-42, target: 2, batch: 2, keyed: true, retries: [{after: 8.815s, node: edge-2}, {after: 11.145s, node: edge-2}]}
  - {at: 14.09972848s, client: c1, node: edge-1, append: s3, space: store-42, target: 2, batch: 3, core: true, keyed: true, retries: [{after: 408ms, node: edge-2}]}
  - {at: 14.303555472s, client: c0, node: edge-1, edit: s0, space: default, keyed: true, retries: [{after: 1.048s}]}
  - {at: 14.356706684s, client: c0, node: edge-1, edit: s2, space: default, target: 5, keyed: true, retries: [{after: 6.858s, always: true}]}
  - {at: 14.392197757s, client: c0, node: edge-1, edit: s2, space: default, target: 3, keyed: true, retries: [{after: 6.929s, node: edge-1}, {after: 7.694s, always: true}]}
  - {at: 14.541389662s, client: c1, node: edge-1, edit: s1, space: store-42, target: 2, keyed: true, retries: [{after: 6.428s}, {after: 6.601s, node: edge-2}]}
  - {at: 14.544438854s, client: c0, node: edge-1, append: s2, space: default, target: 3, batch: 3, keyed: true, retries: [{after: 5.723s, node: edge-1}]}
  - {at: 14.828346254s, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 3, core: true, keyed: true}
  - {at: 14.910320693s, client: c0, node: edge-1, edit: s2, space: default, target: 5, keyed: true, retries: [{after: 8.299s}]}
  - {at: 15.363597229s, client: c1, node: edge-1, edit: s1, space: store-42, target: 1, keyed: true, retries: [{after: 6.366s, node: edge-2}]}
  - {at: 15.721060447s, client: c1, node: edge-2, edit: s2, space: store-42, target: 3, keyed: true}
  - {at: 15.8390634s, client: c1, node: edge-2, append: s3, space: store-42, batch: 1, core: true, keyed: true, retries: [{after: 1.931s}]}
  - {at: 16.050199625s, client: c1, node: edge-2, edit: s0, space: store-42, target: 3, core: true, keyed: true}
  - {at: 16.212702348s, client: c0, node: edge-1, edit: s0, space: default, target: 7, keyed: true, retries: [{after: 2.171s, always: true}]}
  - {at: 16.686156629s, client: c0, node: edge-2, edit: s0, space: default, target: 3, core: true, keyed: true, retries: [{after: 2.078s, always: true}, {after: 10.379s, node: edge-2}]}
  - {at: 16.966627098s, client: c0, node: edge-2, read: s0, space: default, target: 4, core: true, keyed: true}
  - {at: 17.244487259s, client: c0, node: edge-2, append: s0, space: default, batch: 1, keyed: true, retries: [{after: 6.79s}]}
  - {at: 17.66162366s, client: c0, node: edge-2, edit: s3, space: default, target: 3, core: true}
  - {at: 18.241714165s, client: c1, node: edge-2, edit: s0, space: store-42, target: 3, keyed: true, retries: [{after: 1.328s, node: edge-2}]}
  - {at: 18.463498521s, client: c1, node: edge-2, append: s0, space: store-42, target: 5, batch: 1, keyed: true, retries: [{after: 2.969s, node: edge-1}]}
  - {at: 18.573486541s, client: c1, node: edge-2, append: s0, space: store-42, batch: 2, keyed: true}
  - {at: 18.629227194s, client: c1, node: edge-2, edit: s1, space: store-42, target: 5, large: true, keyed: true, retries: [{after: 3.829s}]}
  - {at: 18.734108453s, client: c1, node: edge-2, append: s2, space: store-42, target: 5, batch: 2, core: true}
  - {at: 18.892648441s, client: c1, node: edge-2, edit: s3, space: store-42, large: true, keyed: true, retries: [{after: 4.736s}]}
  - {at: 19.031319607s, client: c0, node: edge-2, edit: s0, space: default, target: 2}
  - {at: 19.494586732s, client: c0, node: edge-1, append: s1, space: default, target: 5, batch: 3, keyed: true}
  - {at: 19.667480809s, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 3, keyed: true}
  - {at: 19.737085805s, client: c0, node: edge-1, edit: s0, space: default, keyed: true, retries: [{after: 4.661s, always: true}]}
  - {at: 19.809224827s, client: c1, node: edge-2, append: s3, space: store-42, target: 4, batch: 2, core: true, keyed: true}
  - {at: 20.735586327s, client: c0, node: edge-1, append: s0, space: default, target: 4, batch: 3, large: true, keyed: true, retries: [{after: 8.642s, node: edge-1}, {after: 11.404s, node: edge-1}]}
  - {at: 20.852936907s, client: c0, node: edge-1, edit: s2, space: default, core: true}
  - {at: 21.321282884s, client: c1, node: edge-2, edit: s0, space: store-42, target: 7}
  - {at: 21.889201819s, client: c0, node: edge-1, append: s1, space: default, target: 5, batch: 1, keyed: true, retries: [{after: 3.205s}, {after: 6.29s}]}
  - {at: 21.945666217s, client: c0, node: edge-1, edit: s0, space: default, target: 5, keyed: true, retries: [{after: 541ms, node: edge-2}]}
  - {at: 22.133300571s, client: c1, node: edge-2, edit: s0, space: store-42, target: 6, keyed: true}
  - {at: 22.263781296s, client: c0, node: edge-2, append: s1, space: default, target: 4, batch: 2, keyed: true, retries: [{after: 1.127s, node: edge-2}, {after: 2.714s}]}
  - {at: 22.681336932s, client: c1, node: edge-2, edit: s2, space: store-42, target: 2}
  - {at: 22.813487674s, client: c0, node: edge-2, append: s0, space: default, batch: 2, core: true, keyed: true}
  - {at: 22.99973847s, client: c1, node: edge-2, edit: s0, space: store-42, target: 6, keyed: true, retries: [{after: 207ms, node: edge-1}, {after: 4.562s}]}
  - {at: 23.347533357s, client: c1, node: edge-2, edit: s2, space: store-42, target: 3, core: true, keyed: true, retries: [{after: 5.18s}, {after: 13.247s}]}
  - {at: 24.580543739s, client: c1, node: edge-2, append: s2, space: store-42, batch: 1, keyed: true, retries: [{after: 6.33s, always: true}]}
  - {at: 24.778600332s, client: c0, node: edge-2, append: s0, space: default, target: 2, batch: 2, keyed: true, retries: [{after: 5.835s}, {after: 10.901s}]}
  - {at: 25.234889269s, client: c0, node: edge-2, read: s0, space: default, target: 2, core: true, keyed: true}
  - {at: 25.456008894s, client: c1, node: edge-2, edit: s0, space: store-42, target: 2, keyed: true, retries: [{after: 1.555s}]}
  - {at: 25.766439848s, client: c1, node: edge-2, read: s0, space: store-42, target: 3, core: true, keyed: true}
  - {at: 25.795205172s, client: c0, node: edge-2, edit: s0, space: default, target: 5, core: true, keyed: true}
  - {at: 26.646052147s, client: c0, node: edge-2, edit: s2, space: default, target: 3, large: true}
  - {at: 27.339553471s, client: c0, node: edge-2, append: s2, space: default, target: 6, batch: 1, keyed: true}
  - {at: 28.084665737s, client: c1, node: edge-2, edit: s3, space: store-42, target: 4, core: true, keyed: true, retries: [{after: 1.164s, node: edge-1}]}
  - {at: 28.086240436s, client: c1, node: edge-2, edit: s0, space: store-42, target: 2, core: true, keyed: true}
  - {at: 28.491963047s, client: c1, node: edge-2, append: s1, space: store-42, target: 4, batch: 2, keyed: true}
  - {at: 28.720050192s, client: c1, node: edge-2, read: s1, space: store-42, target: 1, keyed: true}
  - {at: 28.889349681s, client: c1, node: edge-1, edit: s1, space: store-42, target: 5, core: true, keyed: true, retries: [{after: 1.059s}, {after: 6.687s, node: edge-1}]}
  - {at: 29.083428165s, client: c1, node: edge-1, append: s3, space: store-42, target: 6, batch: 3, keyed: true}
  - {at: 29.209126456s, client: c1, node: edge-1, append: s1, space: store-42, target: 3, batch: 1, keyed: true, retries: [{after: 6.977s, node: edge-2}, {after: 12.912s, always: true}]}
  - {at: 29.460995089s, client: c1, node: edge-1, edit: s2, space: store-42, keyed: true, retries: [{after: 6.778s}]}
faults:
  - {at: 1.375611186s, for: 13.809889526s, clog: {nodes: [edge-3]}}
  - {at: 14.605909805s, for: 5.426113867s, partition: {nodes: [edge-2]}}
  - {at: 16.085489969s, for: 37.756641131s, clone: {nodes: [edge-2], ago: 67.180385ms, silent: true}}
expect: {converge: true}
