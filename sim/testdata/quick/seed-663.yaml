# Found: a receipt for a feed that another machine of our name had written was not heeded.
drawn: true
name: ""
shows: ""
length: 5m
settle: 4m
required: 0
messages: true
window: 1
pack_frames: true
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: 26ppm}
  - {core: core-2, drift: 23.25ppm}
  - {core: core-3, drift: -43ppm}
  - {edge: edge-1, spaces: ["*"], drift: -15.25ppm}
  - {edge: edge-2, drift: 38.5ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 41.5ppm, clock: -34m6.763346626s, ntp: true, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 16.75ppm, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: -22.25ppm, clock: 56m53.457329553s}
links:
  default: {delay: 24.614046ms, jitter: 19.605973ms, loss: 6.783051342122906%, duplicate: 0.396184051042664%}
time: {poll: 6.418384171s, servers: [{name: ntp-1, delay: 76.22144ms, jitter: 47.873304ms}, {name: ntp-2, delay: 42.190808ms, jitter: 20.821205ms, loss: 5.836816997832267%}, {name: ntp-3, delay: 13.064372ms, jitter: 1.774456ms}, {name: ntp-4, delay: 71.816942ms, jitter: 32.325709ms}, {name: ntp-5, delay: 2.750614ms, jitter: 613.746µs}]}
workload: {clients: 2, sessions: 3, every: 2.091388468s, batch: 3, roam: 27.000074010624003%, same: 59.2183978642589%, keyed: 70%, late: 50%, core: 37.90685256106435%, mix: {append: 50, edit: 5, redact: 1, patch: 15, insert: 4, move: 36, read: 12, changes: 1}, at_cores: true}
calls:
  - {at: 136.938825ms, client: typist2, node: core-3, text: s0, space: default, keyed: true, retries: [{after: 3.224s}]}
  - {at: 1.067010683s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.136781273s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1.598677541s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1.66081343s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.021213819s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.186s}, {after: 6.788s, always: true}]}
  - {at: 3.584905546s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.382s}]}
  - {at: 5.462690234s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 5.748409661s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 8.208617512s, client: typist1, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 3.747s}, {after: 12.731s, node: core-3}]}
  - {at: 8.622826714s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 9.694889485s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 10.861544923s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 12.707314367s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.139993005s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 14.963821493s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 15.0563044s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 15.503819135s, client: typist1, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 2.499s}, {after: 4.752s, always: true}]}
  - {at: 15.973255925s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 16.045590933s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.334590509s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.997198752s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 17.455903765s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 17.725779863s, client: typist2, node: core-3, text: s0, space: default, keyed: true, retries: [{after: 5.959s, node: edge-4}]}
  - {at: 19.838342308s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.032s}, {after: 14.019s}]}
  - {at: 20.437530396s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.656s, always: true}]}
  - {at: 21.985339659s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 22.230818771s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 22.719757411s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.874815946s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 23.178104715s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 8.195s}, {after: 13.544s}]}
  - {at: 23.792226092s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 24.3226136s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 26.356450529s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 28.45483668s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 30.251506015s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 32.495595981s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 32.815108811s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 33.850136343s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 34.333738658s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 34.397802329s, client: typist1, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 5.074s, always: true}]}
  - {at: 34.591948113s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 34.826570801s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 35.290472785s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 37.214480078s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.474s}]}
  - {at: 37.932030621s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 39.886931157s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 40.63104299s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 41.712034304s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.627s, always: true}, {after: 10.751s}]}
  - {at: 42.070985814s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 43.587510599s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 44.491023332s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 44.829451436s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 45.731566015s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 3.603s, always: true}]}
  - {at: 45.94007613s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 47.485235967s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 48.719173237s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 50.901653168s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 51.384724749s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 51.930905125s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 52.771885197s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 53.55253741s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 54.448974689s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 55.11128182s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 56.451089209s, client: typist1, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 6.313s, node: edge-5}, {after: 9.373s, node: core-1, always: true}]}
  - {at: 56.64126906s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 57.256441517s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 57.912276396s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 57.928853094s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.618s}]}
  - {at: 58.730886065s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 59.815248034s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m0.010075257s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m1.577610939s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m2.073252266s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m2.8454596s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m3.540144967s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.893s}]}
  - {at: 1m4.904211161s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m4.958201313s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m5.772510511s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m7.783148396s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m8.300660083s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m8.894661386s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.932s}, {after: 13.607s}]}
  - {at: 1m10.397955965s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m14.476203563s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m18.048919555s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m18.832002742s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.783s}]}
  - {at: 1m19.331598941s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m21.950063579s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m22.359454099s, client: typist1, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 1.269s}]}
  - {at: 1m23.903563962s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m23.911935664s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m24.926408037s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m25.105952408s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m27.395989469s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m28.728752878s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m29.81643224s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m29.826606026s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m30.086457726s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m30.468174258s, client: typist2, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 8.239s}, {after: 12.049s}]}
  - {at: 1m33.510248753s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 7.508s, node: edge-2}, {after: 9.553s, node: core-3}]}
  - {at: 1m34.527225281s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m34.968410008s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m35.72113018s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m35.894831523s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m35.951103793s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m36.057953668s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m36.838505949s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 880ms, node: edge-3, always: true}, {after: 8.855s, always: true}]}
  - {at: 1m38.387286241s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m39.494242251s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m41.474896538s, client: typist1, node: core-2, text: s0, space: default, keyed: true, retries: [{after: 7.604s, node: edge-2}, {after: 10.74s, node: core-2, always: true}]}
  - {at: 1m41.689256198s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m42.837622751s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m44.50498195s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m44.664144626s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 7.031s, node: edge-1}, {after: 8.128s}]}
  - {at: 1m45.007221586s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m45.809707871s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.891s, always: true}]}
  - {at: 1m46.623728869s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m46.839127048s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m47.095665668s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m47.5545728s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m48.209186323s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m49.810257693s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m50.808636838s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 1m51.626528467s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 1m51.690465332s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m51.708762517s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m52.124427001s, client: typist2, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m52.127390294s, client: typist2, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m52.193517713s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 1m52.763467857s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m53.178535775s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.632s}, {after: 7.566s}]}
  - {at: 1m53.469732478s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
faults:
  - {at: 1m20.990743278s, for: 2m23.70565869s, partition: {nodes: [edge-3], direction: from}}
  - {at: 1m56.674103456s, for: 1m39.047734536s, clone: {nodes: [edge-1], ago: 612.279529ms, silent: true}}
  - {at: 2m43.144795086s, for: 2m52.720498587s, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3, edge-5], from: [core-3]}}
  - {at: 2m56.106127554s, for: 1m14.605929538s, clock_drift: {nodes: [edge-3], ppm: 954ppm}}
  - {at: 3m15.921436261s, trespass: {nodes: [edge-5]}}
  - {at: 3m25.541258645s, for: 1m9.565676613s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-4, edge-5]}}
expect: {converge: true}
