# Two copies of an edge make the same ops again, under an origin each.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m23.322925486s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: -46.25ppm}
  - {core: core-2, drift: -36.25ppm}
  - {core: core-3, drift: 37ppm}
  - {edge: edge-1, spaces: ["*"], drift: 33.25ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: -23.75ppm}
  - {edge: edge-5, guests: 21.539522838s, drift: 41.5ppm}
links:
  default: {delay: 36.493508ms, jitter: 18.880089ms, loss: 9.880122392156812%, burst: {enter: 0.914401713867341%, leave: 28.741690421479976%, bad: 62.19256903824633%, good: 0%}, duplicate: 2.3683477296173497%, reorder: 11.4686186255145%, corrupt: 1.5532961658055695%}
time: {poll: 1.673089068s, servers: [{name: ntp-3, delay: 2.153083ms, jitter: 1.952545ms, conduct: mute, from: 7.066347076s, for: 1m13.353015176s}, {name: ntp-1, delay: 33.841624ms, jitter: 33.449922ms}, {name: ntp-2, delay: 49.347284ms, jitter: 14.364852ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-4, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-4, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-4, open: s4, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-4, open: s4, space: store-42, keyed: true, order: turns}
  - {at: 224.98997ms, client: c2, node: edge-4, patch: s0, space: default, core: true, keyed: true}
  - {at: 446.812653ms, client: c4, node: edge-4, append: s3, space: default, target: 5, batch: 4, keyed: true, retries: [{after: 8.729s}]}
  - {at: 900.353937ms, client: c5, node: edge-4, patch: s0, space: store-42, target: 5, keyed: true, retries: [{after: 2.159s}]}
  - {at: 1.480523439s, client: c6, node: edge-4, insert: s2, space: default, target: 7, keyed: true, retries: [{after: 2.324s, node: edge-4}]}
  - {at: 2.475696358s, client: c3, node: edge-4, append: o0, space: store-42, target: 2, batch: 4, keyed: true, retries: [{after: 4.254s}, {after: 13.182s}]}
  - {at: 4.338736127s, client: c3, node: edge-4, append: s4, space: store-42, target: 3, batch: 2, keyed: true, retries: [{after: 3.174s, always: true}]}
  - {at: 5.014171305s, client: c0, node: edge-4, append: o1, space: default, target: 2, batch: 4, keyed: true, retries: [{after: 8.44s, node: edge-4, always: true}, {after: 13.795s}]}
  - {at: 5.219850472s, client: c6, node: edge-4, append: s0, space: default, target: 5, batch: 2}
  - {at: 13.266926411s, client: c6, node: edge-4, edit: s3, space: default}
  - {at: 15.319356549s, client: c0, node: edge-4, append: s2, space: default, target: 4, batch: 2, core: true, keyed: true, retries: [{after: 152ms, node: edge-4}]}
  - {at: 18.446041154s, client: c6, node: edge-4, append: s3, space: default, target: 5, batch: 1, core: true, keyed: true, retries: [{after: 6.285s, always: true}]}
  - {at: 23.977015839s, client: c1, node: edge-4, append: s2, space: store-42, target: 5, batch: 4}
  - {at: 25.701299074s, client: c4, node: edge-4, append: s0, space: default, target: 5, batch: 1, keyed: true, retries: [{after: 7.404s}]}
  - {at: 25.964937772s, client: c4, node: edge-4, edit: s3, space: default}
  - {at: 26.939657795s, client: c1, node: edge-4, edit: s3, space: store-42, target: 1, core: true, keyed: true, retries: [{after: 6.127s, node: edge-4}, {after: 11.318s}]}
  - {at: 27.459305135s, client: c4, node: edge-4, patch: s2, space: default, target: 6, keyed: true, retries: [{after: 6.368s, node: edge-4}, {after: 14.961s}]}
  - {at: 28.847702401s, client: c5, node: edge-4, edit: s3, space: store-42, target: 5, keyed: true, retries: [{after: 5.096s, node: edge-4}, {after: 13.27s}]}
  - {at: 28.972363743s, client: c2, node: edge-4, open: o0, space: default, target: 3, order: turns}
  - {at: 29.018206016s, client: c4, node: edge-4, append: s2, space: default, target: 2, batch: 2, keyed: true, retries: [{after: 3.296s}, {after: 10.403s}]}
  - {at: 29.7415348s, client: c3, node: edge-4, patch: s3, space: store-42, keyed: true, retries: [{after: 1.002s, node: edge-4}, {after: 3.368s}]}
  - {at: 29.814839095s, client: c6, node: edge-4, append: s0, space: default, target: 4, batch: 4, keyed: true}
  - {at: 29.873600628s, client: c2, node: edge-4, patch: s1, space: default, keyed: true, retries: [{after: 8.25s, node: edge-4}, {after: 10.083s, node: edge-4, always: true}]}
  - {at: 29.880449624s, client: c1, node: edge-4, append: s0, space: store-42, target: 3, batch: 2}
  - {at: 31.957706854s, client: c1, node: edge-4, append: s0, space: store-42, batch: 2, core: true}
  - {at: 32.459747333s, client: c3, node: edge-4, append: s0, space: store-42, target: 2, batch: 4, keyed: true}
  - {at: 32.984434331s, client: c6, node: edge-4, insert: s2, space: default, target: 7, core: true, keyed: true}
  - {at: 33.241419185s, client: c2, node: edge-4, append: s2, space: default, target: 6, batch: 4, core: true, keyed: true}
  - {at: 34.241520697s, client: c2, node: edge-4, append: s1, space: default, target: 4, batch: 3, keyed: true}
  - {at: 34.99449958s, client: c0, node: edge-4, append: s0, space: default, target: 6, batch: 1, keyed: true}
  - {at: 35.925628186s, client: c6, node: edge-4, append: s2, space: default, target: 6, batch: 1, keyed: true, retries: [{after: 394ms}]}
  - {at: 36.245936167s, client: c3, node: edge-4, append: s2, space: store-42, batch: 1, keyed: true}
  - {at: 36.529085974s, client: c5, node: edge-4, append: o1, space: store-42, target: 1, batch: 3, keyed: true, retries: [{after: 195ms}, {after: 8.327s, always: true}]}
  - {at: 36.560653608s, client: c5, node: edge-4, edit: s0, space: store-42, target: 2, keyed: true, retries: [{after: 1.112s}]}
  - {at: 37.226030636s, client: c5, node: edge-4, edit: s0, space: store-42, target: 7, keyed: true, retries: [{after: 8.365s}]}
  - {at: 37.514524484s, client: c2, node: edge-4, append: s1, space: default, target: 6, batch: 2, keyed: true, retries: [{after: 3.535s}]}
  - {at: 37.538153991s, client: c1, node: edge-4, edit: s0, space: store-42, target: 7, core: true, keyed: true, retries: [{after: 7.099s}]}
  - {at: 37.888223256s, client: c1, node: edge-4, append: s3, space: store-42, batch: 1, core: true, keyed: true, retries: [{after: 7.751s}]}
  - {at: 38.743962745s, client: c5, node: edge-4, edit: s3, space: store-42, keyed: true, retries: [{after: 1.72s, always: true}, {after: 8.333s, node: edge-4, always: true}]}
  - {at: 38.7823134s, client: c3, node: edge-4, edit: s4, space: store-42, target: 7, core: true, keyed: true, retries: [{after: 4.855s, always: true}]}
  - {at: 38.787153723s, client: c1, node: edge-4, append: s4, space: store-42, target: 6, batch: 2, keyed: true, retries: [{after: 4.426s, always: true}]}
  - {at: 39.398235848s, client: c6, node: edge-4, edit: o0, space: default, target: 7, keyed: true, retries: [{after: 4.154s}, {after: 8.928s}]}
  - {at: 39.459409851s, client: c0, node: edge-4, edit: s4, space: default, target: 3, keyed: true, retries: [{after: 1.833s, node: edge-4}, {after: 9.143s}]}
  - {at: 39.735121883s, client: c5, node: edge-4, edit: s0, space: store-42, target: 2, keyed: true, retries: [{after: 1.119s}]}
  - {at: 39.943946655s, client: c0, node: edge-4, append: s1, space: default, target: 7, batch: 1, core: true, keyed: true, retries: [{after: 1.514s, node: edge-4}]}
  - {at: 39.999775109s, client: c1, node: edge-4, append: s0, space: store-42, target: 1, batch: 1, keyed: true}
  - {at: 40.065751199s, client: c0, node: edge-4, append: o0, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 4.47s, node: edge-4}]}
  - {at: 41.614295673s, client: c1, node: edge-4, append: o2, space: store-42, target: 1, batch: 4, keyed: true}
  - {at: 41.736097474s, client: c0, node: edge-4, append: s3, space: default, target: 3, batch: 1, keyed: true}
  - {at: 41.894842806s, client: c0, node: edge-4, insert: s0, space: default, target: 6, core: true, keyed: true}
  - {at: 42.120824825s, client: c4, node: edge-4, edit: s3, space: default, keyed: true, retries: [{after: 2.929s, node: edge-4}, {after: 4.514s}]}
  - {at: 42.262004239s, client: c2, node: edge-4, patch: s0, space: default, target: 2, core: true, if_match: true}
  - {at: 42.472943647s, client: c4, node: edge-4, edit: s3, space: default, target: 1, keyed: true, retries: [{after: 2.313s, node: edge-4, always: true}]}
  - {at: 42.585946424s, client: c1, node: edge-4, read: s4, space: store-42, target: 3}
  - {at: 42.772230743s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 43.338821366s, client: c2, node: edge-4, patch: s2, space: default, keyed: true}
  - {at: 43.453066296s, client: c3, node: edge-4, edit: o2, space: store-42, target: 6, keyed: true}
  - {at: 43.668096965s, client: c6, node: edge-4, append: s4, space: default, target: 4, batch: 2}
  - {at: 49.91741107s, client: c0, node: edge-4, append: s0, space: default, batch: 2}
  - {at: 49.940772661s, client: c1, node: edge-4, edit: s4, space: store-42, target: 1, keyed: true}
  - {at: 50.025550044s, client: c1, node: edge-4, patch: o0, space: store-42, target: 7, keyed: true}
  - {at: 50.320058861s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 50.801264559s, client: c3, node: edge-4, read: s0, space: store-42}
  - {at: 51.700708976s, client: c6, node: edge-4, append: o0, space: default, target: 4, batch: 4, keyed: true, retries: [{after: 7.488s, node: edge-4}, {after: 13.207s}]}
  - {at: 51.909494424s, client: c5, node: edge-4, append: s2, space: store-42, target: 6, batch: 1, keyed: true, retries: [{after: 8.329s, always: true}]}
  - {at: 52.596708787s, client: c0, node: edge-4, patch: s0, space: default, core: true, keyed: true}
  - {at: 52.693037367s, client: c6, node: edge-4, edit: s0, space: default, target: 5, keyed: true, retries: [{after: 4.275s}]}
  - {at: 54.506989155s, client: c5, node: edge-4, append: s0, space: store-42, target: 6, batch: 3, keyed: true, retries: [{after: 7.739s}, {after: 15.117s}]}
  - {at: 54.657458905s, client: c6, node: edge-4, patch: o2, space: default, target: 6, core: true, keyed: true, retries: [{after: 2.918s}]}
  - {at: 54.941135304s, client: c2, node: edge-4, patch: s2, space: default, target: 3, keyed: true, retries: [{after: 7.064s, node: edge-4, always: true}]}
  - {at: 55.051752043s, client: c0, node: edge-4, append: o0, space: default, target: 6, batch: 4, core: true, keyed: true, retries: [{after: 7.351s}]}
  - {at: 55.207540275s, client: c2, node: edge-4, patch: s0, space: default, target: 2, keyed: true}
  - {at: 55.616920104s, client: c1, node: edge-4, append: s1, space: store-42, target: 4, batch: 3, keyed: true, retries: [{after: 1.059s}]}
  - {at: 1m0.064008794s, client: c3, node: edge-4, append: s3, space: store-42, target: 2, batch: 3, core: true}
  - {at: 1m0.129840076s, client: c6, node: edge-4, edit: s3, space: default, target: 4, keyed: true}
  - {at: 1m0.137109441s, client: c1, node: edge-4, open: o2, space: store-42, target: 7, core: true, keyed: true, order: turns}
  - {at: 1m0.518596421s, client: c1, node: edge-4, read: s2, space: store-42, target: 6}
faults:
  - {at: 40.504820787s, for: 1.622291857s, stream_loss: {nodes: [core-1, core-2, core-3], count: 17}}
  - {at: 40.931506965s, for: 5.94262528s, crash: {nodes: [core-3]}}
  - {at: 45.992328338s, for: 19.806521605s, stream_loss: {nodes: [core-1, core-2, core-3], count: 80}}
  - {at: 50.506043639s, for: 6.88861426s, degrade: {nodes: [core-1, core-2, core-3], delay: 1.99960982s, jitter: 842.985365ms, loss: {chance: 36.4181250671961%, correlation: 2.867322634672509%, keep_mean: true}}}
  - {at: 59.131278697s, for: 34.282583966s, clone: {nodes: [edge-4], ago: 1.855641153s}}
  - {at: 59.93714356s, for: 31.657286283s, clone: {nodes: [edge-4], ago: 4.729696953s, silent: true}}
expect: {converge: true}
