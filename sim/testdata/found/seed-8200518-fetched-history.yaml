# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 5m
settle: 4m
required: 0
messages: false
small_limits: true
spread_leaders: true
ahead_ops: 1
wide: 1
history: 2.015610595s
mixed: 93
timing: {}
nodes:
  - {core: core-1, drift: 31.75ppm}
  - {core: core-2, drift: 11ppm}
  - {core: core-3, drift: -2.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -25.25ppm, clock: 15346h3m29.588888606s, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 22.25ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -13.5ppm}
  - {edge: edge-4, spaces: ["*"], drift: -36.5ppm, ntp: true}
  - {edge: edge-5, drift: -48ppm}
links:
  default: {delay: 15.346623ms, jitter: 5.06538ms, loss: 5.2378421558586345%, duplicate: 8.528770280639753%, reorder: 11.374799927443853%, corrupt: 0.03205426515216425%}
time: {poll: 4.735086488s, servers: [{name: ntp-2, delay: 15.386417ms, jitter: 14.665268ms, loss: 9.35598996758576%, conduct: lying, by: 307.747242ms, from: 1.702162743s, for: 25.421288037s}, {name: ntp-1, delay: 30.503572ms, jitter: 6.171199ms}, {name: ntp-3, delay: 27.023398ms, jitter: 16.084706ms, loss: 22.895635160162478%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, retries: [{after: 3m45.913474733s, node: edge-4, always: true}]}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns, retries: [{after: 2m47.878539418s, always: true}]}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: store-42, keyed: true, order: turns, retries: [{after: 3m31.261639548s, node: edge-3}]}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: store-42, keyed: true, order: chat, retries: [{after: 2m39.484208762s, node: edge-3}]}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns, retries: [{after: 3m28.370269271s, node: edge-2}]}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: store-42, keyed: true, order: turns, retries: [{after: 3m22.259017407s, always: true}]}
  - {at: 5ms, client: opener, node: edge-5, open: s4, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-1, open: s4, space: store-42, keyed: true, order: turns, retries: [{after: 2m44.600256737s, node: edge-2}]}
  - {at: 223.772336ms, client: c1, node: edge-1, append: s0, space: store-42, target: 7, batch: 2}
  - {at: 321.902418ms, client: c4, node: edge-3, read: s0, space: default, keyed: true}
  - {at: 454.861244ms, client: c4, node: edge-3, append: s0, space: default, target: 6, batch: 3, keyed: true, retries: [{after: 6.215s}]}
  - {at: 1.567934382s, client: c1, node: edge-1, edit: s0, space: store-42, target: 7, core: true, keyed: true}
  - {at: 3.010533602s, client: c3, node: edge-2, insert: s0, space: store-42, target: 6, core: true, keyed: true, retries: [{after: 7.254s}]}
  - {at: 3.049564724s, client: c1, node: edge-1, edit: s0, space: store-42, target: 3}
  - {at: 3.46354638s, client: c2, node: edge-2, read: s0, space: default, target: 2}
  - {at: 4.124429103s, client: c4, node: edge-3, append: s0, space: default, target: 3, batch: 2, large: true}
  - {at: 5.230710872s, client: c5, node: edge-3, patch: s0, space: store-42, target: 3, core: true, keyed: true, retries: [{after: 5.085s}]}
  - {at: 5.363154637s, client: c1, node: edge-1, patch: s0, space: store-42, target: 5, keyed: true, retries: [{after: 2m32.428709563s, always: true}]}
  - {at: 6.010080678s, client: c1, node: edge-1, move: s0, space: store-42, keyed: true, to: paused, retries: [{after: 601ms}, {after: 4.212s, node: edge-4}]}
  - {at: 7.116833523s, client: c0, node: edge-1, edit: s0, space: default, target: 1}
  - {at: 7.123434496s, client: c5, node: edge-3, edit: s0, space: store-42, target: 2}
  - {at: 7.807096775s, client: c0, node: edge-1, append: s0, space: default, batch: 1, core: true, keyed: true, retries: [{after: 6.906s, node: edge-3}]}
  - {at: 8.453916818s, client: c1, node: edge-1, append: s0, space: store-42, target: 6, batch: 1, keyed: true, retries: [{after: 8.31s, node: edge-3}]}
  - {at: 9.186258335s, client: c4, node: edge-3, edit: s0, space: default, target: 5, keyed: true, retries: [{after: 3m44.302339268s, node: edge-4}]}
  - {at: 10.485146227s, client: c4, node: edge-3, append: s0, space: default, batch: 3, keyed: true, retries: [{after: 8.187s}]}
  - {at: 10.606211801s, client: c0, node: edge-1, add: s0, space: default, target: 7, keyed: true, retries: [{after: 7.943s, node: edge-5, always: true}]}
  - {at: 10.706818938s, client: c3, node: edge-2, edit: s0, space: store-42, target: 3, core: true, keyed: true, retries: [{after: 2.942s, node: edge-3, always: true}, {after: 9.104s, node: edge-1}]}
  - {at: 10.89016266s, client: c3, node: edge-2, append: s0, space: store-42, target: 5, batch: 1}
  - {at: 11.754374381s, client: c0, node: edge-3, append: s0, space: default, target: 5, batch: 3, keyed: true, retries: [{after: 3.264s, node: edge-4}]}
  - {at: 12.014049207s, client: c2, node: edge-1, move: s0, space: default, target: 4, to: active}
  - {at: 14.623226927s, client: c2, node: edge-1, append: s0, space: default, target: 4, batch: 3, keyed: true, retries: [{after: 7.307s, node: edge-2}, {after: 15.963s, node: edge-1}]}
  - {at: 14.976718948s, client: c5, node: edge-3, edit: s0, space: store-42, target: 7}
  - {at: 15.153902522s, client: c2, node: edge-1, append: s0, space: default, batch: 1, core: true}
  - {at: 15.573320113s, client: c3, node: edge-2, edit: s0, space: store-42, target: 5, keyed: true, retries: [{after: 2.385s, always: true}]}
  - {at: 15.60665986s, client: c2, node: edge-1, remove: s0, space: default, target: 5, keyed: true, retries: [{after: 2m32.211949056s, node: edge-2}]}
  - {at: 16.687886955s, client: c4, node: edge-3, append: s0, space: default, target: 1, batch: 3, keyed: true, retries: [{after: 3m6.086836241s, node: edge-2, always: true}]}
  - {at: 16.91153107s, client: c1, node: edge-1, append: s0, space: store-42, target: 2, batch: 2, large: true, keyed: true, retries: [{after: 2.259s}]}
  - {at: 17.574107997s, client: c3, node: edge-2, edit: s0, space: store-42, target: 6}
  - {at: 18.450341154s, client: c3, node: edge-2, append: s0, space: store-42, target: 4, batch: 2, keyed: true, retries: [{after: 1.963s, node: edge-3}, {after: 9.981s, node: edge-1}, {after: 2m41.671832693s, node: edge-1}]}
  - {at: 22.155393295s, client: c0, node: edge-3, read: s0, space: default, target: 1, keyed: true}
  - {at: 22.607527702s, client: c5, node: edge-3, append: s0, space: store-42, target: 3, batch: 1, keyed: true, retries: [{after: 8.92s}, {after: 4m4.431976781s, node: edge-3, always: true}]}
  - {at: 23.977950861s, client: c0, node: edge-3, edit: s0, space: default, target: 2, keyed: true, retries: [{after: 4.842s, node: edge-1}, {after: 3m35.211694947s, node: edge-2}]}
  - {at: 24.208521571s, client: c3, node: edge-2, edit: s0, space: store-42, target: 5, core: true, keyed: true, retries: [{after: 2.168s}]}
  - {at: 24.466753737s, client: c5, node: edge-3, append: s0, space: store-42, target: 5, batch: 3, keyed: true, retries: [{after: 2m49.11835392s, node: edge-3}]}
  - {at: 24.712375945s, client: c0, node: edge-3, edit: s0, space: default, target: 1}
  - {at: 25.197144664s, client: c5, node: edge-3, insert: s0, space: store-42, target: 2, keyed: true, retries: [{after: 6.667s}, {after: 9.926s, node: edge-2}]}
  - {at: 25.438159175s, client: c3, node: edge-2, edit: s0, space: store-42, target: 3, keyed: true, retries: [{after: 2.876s, node: edge-2}, {after: 4m8.234265775s, always: true}]}
  - {at: 26.630452535s, client: c3, node: edge-2, edit: s0, space: store-42, target: 6, keyed: true, retries: [{after: 6.232s, node: edge-1}, {after: 3m20.436002195s}]}
  - {at: 26.92547905s, client: c2, node: edge-1, edit: s0, space: default, target: 2, keyed: true, retries: [{after: 5.072s, node: edge-2}]}
  - {at: 26.967178806s, client: c2, node: edge-1, append: s0, space: default, target: 6, batch: 3, keyed: true, retries: [{after: 8.85s}]}
  - {at: 27.3480008s, client: c3, node: edge-3, append: s0, space: store-42, target: 2, batch: 3, core: true, keyed: true, retries: [{after: 1.474s, always: true}, {after: 10.278s}, {after: 2m12.432268134s, node: edge-4, always: true}]}
  - {at: 28.156687861s, client: c4, node: edge-5, edit: s0, space: default, target: 3, keyed: true, retries: [{after: 2m17.530163189s, node: edge-2, always: true}]}
  - {at: 28.281074918s, client: c5, node: edge-1, edit: s0, space: store-42, target: 4, keyed: true, retries: [{after: 4.522s}, {after: 7.608s, node: edge-1}]}
  - {at: 31.157203402s, client: c4, node: edge-5, read: s0, space: default, core: true, keyed: true}
  - {at: 33.951323329s, client: c3, node: edge-3, edit: s0, space: store-42, target: 2}
  - {at: 34.128514419s, client: c1, node: edge-1, insert: s0, space: store-42, target: 3}
  - {at: 35.581912269s, client: c2, node: edge-1, add: s2, space: default, target: 2, keyed: true, retries: [{after: 8.352s, node: edge-3}, {after: 14.345s}, {after: 3m46.220936161s}]}
  - {at: 35.898395798s, client: c1, node: edge-2, append: s0, space: store-42, target: 3, batch: 1, core: true, keyed: true}
  - {at: 36.19061643s, client: c3, node: edge-2, append: s0, space: store-42, target: 2, batch: 3, core: true, keyed: true, retries: [{after: 4.405s, node: edge-2}, {after: 8.973s}]}
  - {at: 36.560518508s, client: c5, node: edge-1, edit: s0, space: store-42}
  - {at: 36.831631019s, client: c1, node: edge-2, edit: s0, space: store-42, target: 2, keyed: true}
  - {at: 36.929543592s, client: c5, node: edge-1, edit: s0, space: store-42, target: 6, core: true, keyed: true, retries: [{after: 1.063s, node: edge-3}, {after: 3m42.10348205s, node: edge-3}]}
  - {at: 38.030719881s, client: c2, node: edge-1, edit: s0, space: default, target: 7, core: true, keyed: true, retries: [{after: 2m37.075939892s, node: edge-5, always: true}]}
  - {at: 38.923903733s, client: c0, node: edge-2, read: s0, space: default, target: 1, keyed: true}
  - {at: 39.551757777s, client: c1, node: edge-2, patch: s0, space: store-42, target: 1, keyed: true}
  - {at: 40.120735582s, client: c5, node: edge-1, append: s0, space: store-42, target: 4, batch: 2, keyed: true, retries: [{after: 1.129s, node: edge-4}, {after: 10.072s}]}
  - {at: 40.31927065s, client: c5, node: edge-1, patch: s0, space: store-42}
  - {at: 40.975598381s, client: c3, node: edge-2, edit: s0, space: store-42, target: 2, large: true, keyed: true, retries: [{after: 4.725s, node: edge-4}, {after: 7.803s, node: edge-1}, {after: 2m30.105081297s, node: edge-3}]}
  - {at: 41.148987689s, client: c0, node: edge-2, patch: s0, space: default, target: 5, keyed: true, retries: [{after: 566ms}, {after: 1.885s}]}
  - {at: 41.228712525s, client: c1, node: edge-2, append: s0, space: store-42, target: 4, batch: 3, keyed: true, retries: [{after: 1.002s, always: true}, {after: 2m45.131050574s}]}
  - {at: 41.47153651s, client: c4, node: edge-5, edit: s0, space: default, target: 6, keyed: true, retries: [{after: 3m52.354783193s, always: true}]}
  - {at: 41.735953576s, client: c5, node: edge-1, patch: s0, space: store-42, target: 6, core: true, keyed: true, retries: [{after: 3.202s, node: edge-1}]}
  - {at: 42.579297141s, client: c3, node: edge-2, append: s0, space: store-42, target: 2, batch: 3, keyed: true, retries: [{after: 768ms}, {after: 6.987s, node: edge-1}]}
  - {at: 42.882254262s, client: c5, node: edge-2, edit: s0, space: store-42, target: 4, keyed: true, retries: [{after: 4.066s, always: true}, {after: 4.951s, always: true}]}
  - {at: 42.965803745s, client: c4, node: edge-5, edit: s0, space: default, target: 6, keyed: true, retries: [{after: 8.259s}, {after: 13.421s, node: edge-1}]}
  - {at: 43.647626584s, client: c0, node: edge-2, edit: s0, space: default, target: 6, keyed: true}
  - {at: 44.073028604s, client: c1, node: edge-2, edit: s0, space: store-42, target: 5, keyed: true, retries: [{after: 5.514s, node: edge-4}, {after: 6.671s, node: edge-3}]}
  - {at: 46.160863791s, client: c1, node: edge-2, edit: s0, space: store-42, target: 2, keyed: true, retries: [{after: 2.496s, always: true}, {after: 3m26.440617085s, node: edge-4}]}
  - {at: 46.475183254s, client: c3, node: edge-2, append: s0, space: store-42, target: 3, batch: 2, keyed: true, retries: [{after: 8.384s}]}
  - {at: 47.09407661s, client: c5, node: edge-2, append: s1, space: store-42, target: 2, batch: 2, core: true, keyed: true, retries: [{after: 5.97s, node: edge-3}]}
  - {at: 47.85447903s, client: c1, node: edge-2, append: s0, space: store-42, target: 6, batch: 1, core: true, keyed: true, retries: [{after: 1.848s}]}
  - {at: 49.99558631s, client: c3, node: edge-2, edit: s0, space: store-42, target: 3}
  - {at: 50.883534457s, client: c2, node: edge-1, move: s0, space: default, target: 6, core: true, keyed: true, to: reopened}
  - {at: 51.016954161s, client: c0, node: edge-2, edit: s0, space: default, target: 6, keyed: true, retries: [{after: 8.154s, node: edge-1}, {after: 9.402s}]}
  - {at: 53.799967547s, client: c0, node: edge-2, edit: s0, space: default, target: 3, keyed: true, retries: [{after: 6.54s}, {after: 14.168s}]}
  - {at: 54.519839468s, client: c5, node: edge-2, patch: s0, space: store-42, target: 2, keyed: true, retries: [{after: 3.525s}]}
  - {at: 55.822721434s, client: c0, node: edge-2, append: s0, space: default, batch: 3}
  - {at: 56.221227391s, client: c0, node: edge-2, read: s0, space: default, target: 5, core: true, keyed: true}
  - {at: 57.256686636s, client: c2, node: edge-1, add: s0, space: default, target: 6, keyed: true}
  - {at: 57.34385306s, client: c4, node: edge-5, append: s0, space: default, batch: 3, core: true, keyed: true, retries: [{after: 3.149s}, {after: 5.48s}, {after: 4m16.81731001s, node: edge-1, always: true}]}
  - {at: 57.620955333s, client: c4, node: edge-5, edit: s4, space: default, target: 6}
  - {at: 58.290522091s, client: c4, node: edge-5, append: s0, space: default, target: 6, batch: 2, keyed: true, retries: [{after: 8.423s}, {after: 8.836s}, {after: 2m42.988577267s, node: edge-3, always: true}]}
  - {at: 59.741712334s, client: c5, node: edge-3, add: s0, space: store-42, target: 2, keyed: true, retries: [{after: 3.56s}, {after: 3m58.558729792s}]}
  - {at: 1m0.854085386s, client: c0, node: edge-2, edit: s0, space: default, target: 2, keyed: true, retries: [{after: 5.764s}, {after: 13.164s}, {after: 2m31.663474026s, node: edge-5, always: true}]}
  - {at: 1m21.193763168s, client: c2, node: edge-5, edit: s0, space: default, keyed: true, retries: [{after: 3.487s}, {after: 2m29.474805042s, always: true}]}
  - {at: 1m21.337999918s, client: c1, node: edge-3, append: s0, space: store-42, target: 5, batch: 2, keyed: true, retries: [{after: 3.82s}]}
  - {at: 1m21.448779655s, client: c2, node: edge-5, edit: s0, space: default, keyed: true, retries: [{after: 5.528s}, {after: 4m8.756826685s, always: true}]}
  - {at: 1m23.442983823s, client: c3, node: edge-1, edit: s0, space: store-42, target: 3, keyed: true, retries: [{after: 4.728s}, {after: 2m23.302826007s, node: edge-3, always: true}]}
  - {at: 1m23.662756622s, client: c2, node: edge-5, edit: s0, space: default, target: 2, keyed: true, retries: [{after: 5.42s, node: edge-1}]}
  - {at: 1m25.013397133s, client: c3, node: edge-1, edit: s0, space: store-42, target: 6, core: true}
  - {at: 1m27.325348656s, client: c4, node: edge-3, edit: s0, space: default, target: 3}
  - {at: 1m27.4230187s, client: c1, node: edge-3, append: s0, space: store-42, target: 6, batch: 3, keyed: true}
  - {at: 1m28.024698113s, client: c0, node: edge-3, append: s0, space: default, target: 3, batch: 2}
  - {at: 1m28.599004595s, client: c1, node: edge-3, append: s0, space: store-42, target: 7, batch: 2, core: true, keyed: true, retries: [{after: 4.336s}, {after: 3m33.878031523s, node: edge-2}]}
  - {at: 1m29.054520421s, client: c1, node: edge-3, read: s0, space: store-42}
  - {at: 1m30.478190907s, client: c2, node: edge-5, edit: s0, space: default, target: 4, core: true, keyed: true, retries: [{after: 6.351s}, {after: 8.684s}, {after: 3m41.333655055s, node: edge-2}]}
faults:
  - {at: 3.866026558s, for: 26.216365846s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3, edge-4], from: [edge-5], direction: from}}
  - {at: 15.353776342s, for: 22.368603046s, stop: {nodes: [core-1, core-2, core-3]}}
  - {at: 26.219362458s, for: 3m2.28718857s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3], from: [core-1]}}
  - {at: 41.256160451s, for: 1m13.63882734s, partition: {nodes: [core-2, core-3, edge-1, edge-3, edge-4, edge-5], direction: from}}
  - {at: 1m9.640644674s, for: 57.876827562s, crash: {nodes: [core-1]}}
  - {at: 1m24.340468366s, for: 57.701329698s, stop: {nodes: [core-2]}}
expect: {converge: true}
