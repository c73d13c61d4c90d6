# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m11.770156562s
settle: 4m
required: 0
messages: true
retention: 5.924332262s
timing: {}
nodes:
  - {core: core-1, drift: 1.5ppm}
  - {core: core-2, drift: -29.5ppm}
  - {core: core-3, drift: -21.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 14ppm, compress: true}
  - {edge: edge-2, drift: -15.75ppm, clock: 204.786677ms, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 9.25ppm, ntp: true}
  - {edge: edge-5, drift: -20.25ppm, ntp: true, join: 1m3.643673755s}
links:
  default: {delay: 47.501783ms, jitter: 38.352304ms, loss: 7.906342720456731%, duplicate: 6.2176891235710866%, corrupt: 1.918224668798942%}
time: {poll: 2.133390412s, servers: [{name: ntp-4, delay: 58.588187ms, jitter: 30.097012ms, conduct: denying, from: 40.150169883s, for: 5.165406036s}, {name: ntp-3, delay: 16.332388ms, jitter: 10.416987ms, loss: 21.326833454947214%}, {name: ntp-2, delay: 18.495698ms, jitter: 8.784235ms}, {name: ntp-1, delay: 6.400188ms, jitter: 5.677079ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns}
  - {at: 236.743427ms, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 440.375367ms, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.673s, always: true}, {after: 14.627s, node: core-1, always: true}]}
  - {at: 818.223975ms, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.53s}, {after: 15.85s, node: core-3, always: true}]}
  - {at: 869.28746ms, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 945.843434ms, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1.120509784s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.199401261s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.219150971s, client: c1, node: core-2, patch: s0, space: default, target: 7, if_match: true}
  - {at: 1.315225977s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.646559576s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.664381041s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.370267975s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 2.540018254s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.648060399s, client: typist2, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 6.093s, node: core-3}]}
  - {at: 2.729027003s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 329ms}]}
  - {at: 2.815243581s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 3.041495508s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.089207454s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.16237197s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 3.621438343s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.78954724s, client: typist0, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 4.107s}, {after: 9.267s, node: edge-3}]}
  - {at: 3.911590415s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 3.947624822s, client: c1, node: core-2, patch: s0, space: default, target: 7, core: true, keyed: true}
  - {at: 4.085435929s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 4.498977916s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 4.559475081s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 4.784966665s, client: typist0, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 11.351s}]}
  - {at: 5.443233411s, client: typist1, node: core-2, text: s0, space: default, keyed: true, retries: [{after: 7.899s}, {after: 15.646s, always: true}]}
  - {at: 5.666175568s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 6.146680834s, client: c3, node: edge-1, append: s2, space: default, target: 1, batch: 1, keyed: true, retries: [{after: 8.661s}, {after: 17.244s, node: core-2}]}
  - {at: 7.930160924s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 7.943885016s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.83s, node: core-2}, {after: 10.123s, node: edge-1, always: true}]}
  - {at: 8.173288696s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 8.355031528s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.463s}]}
  - {at: 8.453232931s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 8.529402642s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 8.57253505s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.378243838s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 13.458242322s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.166s}]}
  - {at: 13.504158758s, client: c2, node: core-3, patch: s0, space: default, target: 7, keyed: true}
  - {at: 13.664180247s, client: c1, node: core-2, append: s0, space: default, target: 6, batch: 1, core: true}
  - {at: 13.709930656s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 13.791221767s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.874313763s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.98s, node: edge-5}, {after: 12.763s, node: edge-2}]}
  - {at: 13.946364975s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.959664915s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 4.41s, node: core-3, always: true}, {after: 8.1s, node: core-1}]}
  - {at: 14.184060066s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 14.559410642s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 18.372752343s, client: c1, node: core-2, read: s0, space: default, target: 3, core: true, keyed: true}
  - {at: 18.785845272s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 18.881237459s, client: typist2, node: core-2, text: s0, space: default, keyed: true}
  - {at: 19.39415948s, client: c3, node: edge-1, move: s0, space: default, target: 3, core: true, keyed: true, to: active, retries: [{after: 1.51s, always: true}]}
  - {at: 19.41635409s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 19.862693359s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 21.871337705s, client: typist1, node: core-2, text: s0, space: default, keyed: true, retries: [{after: 7.081s, always: true}]}
  - {at: 21.901210285s, client: c1, node: core-2, insert: s0, space: default, target: 6, core: true}
  - {at: 22.104725887s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.186965494s, client: typist2, node: core-2, text: s0, space: default, keyed: true}
  - {at: 22.325754304s, client: c0, node: core-1, append: s0, space: default, target: 5, batch: 1, core: true}
  - {at: 22.345140491s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.354882161s, client: typist2, node: core-2, text: s0, space: default, keyed: true}
  - {at: 22.566122829s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.981s}]}
  - {at: 22.633962603s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.759702872s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.814392097s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.267646311s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.819s}]}
  - {at: 23.610202256s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.871775337s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.071s, node: edge-1}]}
  - {at: 23.900392759s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 24.30868777s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 24.382546973s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 24.579332269s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 24.638548216s, client: c0, node: core-1, append: o1, space: default, target: 3, batch: 2}
  - {at: 24.667865705s, client: typist2, node: core-2, text: s0, space: default, keyed: true}
  - {at: 24.797492978s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 24.853453629s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 24.885434616s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 24.908807537s, client: c0, node: core-1, erase: s0, space: default, core: true}
  - {at: 24.941803422s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 25.137033803s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 25.329789097s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.369s}, {after: 6.378s}]}
  - {at: 25.365595824s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.368095299s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.541088331s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.62271174s, client: typist0, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 8.058s}, {after: 15.996s, always: true}]}
  - {at: 25.753609522s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 25.933518909s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.104971786s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 28.179066716s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.613591981s, client: typist2, node: core-2, text: s0, space: default, keyed: true}
  - {at: 28.94340623s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.069992233s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.097764952s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 30.763317493s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 31.028667651s, client: typist0, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 4.425s}, {after: 8.466s}]}
  - {at: 31.084712002s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 31.138910953s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 31.174659455s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 31.463695293s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.525s}]}
  - {at: 31.817941071s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 32.007143671s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 35.87606996s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 55.104627608s, client: c1, node: core-2, append: s3, space: default, target: 1, batch: 2, core: true}
  - {at: 55.164639665s, client: typist0, node: core-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.257s}]}
  - {at: 55.169368488s, client: c3, node: edge-2, move: s0, space: default, keyed: true, if_match: true, to: active, retries: [{after: 3.152s, always: true}]}
  - {at: 55.22543234s, client: typist1, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 4.222s, node: edge-5}]}
  - {at: 1m2.486617901s, client: c2, node: core-1, redact: s0, space: default, target: 4, core: true, keyed: true, if_match: true, retries: [{after: 5.317s}]}
  - {at: 1m2.813948498s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 1m3.829937396s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.508s, always: true}, {after: 16.159s, node: edge-1, always: true}]}
  - {at: 1m4.071755728s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.477s}, {after: 10.446s, node: core-3, always: true}]}
  - {at: 1m4.11845406s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m4.138259514s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m4.259615462s, client: typist2, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m4.281189631s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 1m4.392345082s, client: c0, node: core-1, move: s0, space: default, target: 1, core: true, keyed: true, to: reopened}
  - {at: 1m4.475444811s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m4.634911861s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.084s, node: core-3}]}
  - {at: 1m4.655658939s, client: typist2, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.262s, always: true}, {after: 14.828s, node: core-3, always: true}]}
  - {at: 1m4.658466991s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 1m4.721768802s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 943ms}, {after: 4.442s}]}
  - {at: 1m6.247213551s, client: c0, node: core-1, patch: s0, space: default, target: 3, core: true, keyed: true, if_match: true, retries: [{after: 2.636s}, {after: 9.514s, always: true}]}
  - {at: 1m6.253695117s, client: typist1, node: core-2, text: s0, space: default, keyed: true, retries: [{after: 7.63s}]}
  - {at: 1m6.28555783s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 4.699179284s, for: 17.889522729s, crash: {nodes: [core-1]}}
  - {at: 5.666492081s, for: 37.625998698s, wipe: {nodes: [edge-3], ago: 3.861915309s, silent: true}}
  - {at: 6.881348554s, for: 147.246193ms, fsync_error: {nodes: [edge-2]}}
  - {at: 13.911702166s, for: 4.153051482s, partition: {nodes: [core-1, core-2, edge-2, edge-3, edge-5], direction: from}}
  - {at: 19.531089244s, for: 36.679007605s, pause: {nodes: [core-3]}}
  - {at: 20.302446571s, for: 20.002428445s, crash: {nodes: [edge-1]}}
  - {at: 24.666796501s, for: 11.191001847s, partition: {nodes: [core-3], from: [edge-3]}}
  - {at: 25.660032072s, for: 36.836413357s, pause: {nodes: [core-1]}}
  - {at: 34.361803638s, for: 32.944951859s, disk_reserve: {nodes: [edge-2]}}
expect: {converge: true}
