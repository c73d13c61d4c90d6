# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m13.727153496s
settle: 4m
required: 0
messages: true
budget: 2
timing: {}
nodes:
  - {core: core-1, drift: -41.25ppm}
  - {core: core-2, drift: 19.75ppm}
  - {core: core-3, drift: 1ppm}
  - {edge: edge-1, drift: -31.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: -2.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: 0.25ppm, ntp: true, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: -43ppm, join: 36.23854635s, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: -1.5ppm, compress: true}
links:
  default: {delay: 35.680532ms, jitter: 8.463555ms, corrupt: 0.9579937499631413%}
time: {poll: 1.630751509s, servers: [{name: ntp-1, delay: 12.8189ms, jitter: 545.851µs}, {name: ntp-2, delay: 60.192718ms, jitter: 21.45695ms, loss: 23.132344133079952%, conduct: lying, by: 24.340414ms}, {name: ntp-3, delay: 28.18652ms, jitter: 8.184465ms, conduct: mute, from: 29.277768661s, for: 16.176429581s}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 49.58581682s}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 49.58581682s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns, ttl: 49.58581682s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: store-42, keyed: true, order: turns, ttl: 49.58581682s}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat, ttl: 49.58581682s}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: store-42, keyed: true, order: chat, ttl: 49.58581682s}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns, ttl: 49.58581682s}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: store-42, keyed: true, order: turns, ttl: 49.58581682s}
  - {at: 247.004049ms, client: c2, node: core-2, append: s3, space: default, batch: 1, keyed: true}
  - {at: 302.427621ms, client: c0, node: core-1, append: s1, space: default, target: 4, batch: 1, keyed: true, retries: [{after: 8.237s, node: core-2, always: true}, {after: 14.41s}]}
  - {at: 1.467926849s, client: c6, node: edge-1, append: s0, space: default, target: 2, batch: 2, core: true, keyed: true, retries: [{after: 371ms, always: true}]}
  - {at: 2.009802699s, client: c0, node: core-1, erase: s3, space: default, target: 2, core: true, keyed: true, retries: [{after: 4.147s}]}
  - {at: 2.503153796s, client: c5, node: core-3, patch: s2, space: store-42, target: 7}
  - {at: 6.190285487s, client: c2, node: core-2, add: s3, space: default, target: 3, core: true, keyed: true, retries: [{after: 2.968s, always: true}, {after: 6.997s, node: core-3}]}
  - {at: 6.723980479s, client: c4, node: core-3, append: s2, space: default, target: 4, keyed: true}
  - {at: 6.950120945s, client: c0, node: core-1, patch: s2, space: default, target: 5, keyed: true}
  - {at: 7.184052926s, client: c5, node: core-3, append: s3, space: store-42, target: 7, batch: 2, core: true, keyed: true}
  - {at: 10.99898422s, client: c4, node: core-3, append: s1, space: default, target: 6, batch: 2, core: true}
  - {at: 11.062620054s, client: c6, node: edge-1, append: s0, space: default, target: 6, batch: 2, core: true, keyed: true}
  - {at: 11.32666663s, client: c4, node: core-3, append: s3, space: default, target: 6, keyed: true}
  - {at: 12.000928942s, client: c2, node: core-2, append: s0, space: default, target: 2, batch: 1, core: true, keyed: true, retries: [{after: 4.552s}, {after: 10.411s, always: true}]}
  - {at: 12.014633902s, client: c4, node: core-3, append: s3, space: default, target: 6, keyed: true}
  - {at: 12.816601313s, client: c5, node: core-3, append: s0, space: store-42, target: 2, keyed: true}
  - {at: 14.667828461s, client: c6, node: edge-1, patch: s0, space: default, keyed: true, retries: [{after: 1.94s, always: true}]}
  - {at: 14.890992315s, client: c2, node: core-2, patch: s2, space: default, target: 6, core: true, keyed: true, retries: [{after: 7.433s, always: true}, {after: 16.362s}]}
  - {at: 15.2062388s, client: c3, node: core-2, patch: s3, space: store-42, target: 2, keyed: true}
  - {at: 15.481876121s, client: c5, node: core-3, append: s3, space: store-42, target: 7, batch: 2, core: true}
  - {at: 16.041668989s, client: c0, node: core-1, patch: s3, space: default, target: 5, keyed: true}
  - {at: 16.472410248s, client: c5, node: core-3, patch: s2, space: store-42, keyed: true}
  - {at: 16.494956726s, client: c4, node: core-2, add: s0, space: default, target: 2, keyed: true}
  - {at: 16.705745679s, client: c3, node: core-2, append: s0, space: store-42, target: 6, batch: 2, core: true, keyed: true, retries: [{after: 3.344s}]}
  - {at: 17.181959197s, client: c6, node: edge-1, add: s1, space: default, target: 4}
  - {at: 17.200415853s, client: c6, node: edge-1, add: s1, space: default, target: 4, keyed: true, retries: [{after: 1.029s, always: true}]}
  - {at: 17.702437335s, client: c5, node: core-3, append: s1, space: store-42, keyed: true}
  - {at: 18.636190948s, client: c3, node: core-2, append: s0, space: store-42, target: 4, batch: 1, keyed: true}
  - {at: 19.264877759s, client: c2, node: core-2, append: s2, space: default, target: 5, batch: 2, keyed: true}
  - {at: 20.232656749s, client: c6, node: edge-1, append: s2, space: default, target: 5, keyed: true}
  - {at: 23.584612481s, client: c5, node: core-3, edit: s3, space: store-42, target: 1, keyed: true}
  - {at: 23.991537721s, client: c3, node: core-2, patch: s0, space: store-42, target: 1, keyed: true}
  - {at: 24.475020656s, client: c4, node: core-2, patch: s2, space: default, target: 1, keyed: true}
  - {at: 25.227237233s, client: c0, node: core-1, patch: s2, space: default, target: 3, keyed: true}
  - {at: 25.353920536s, client: c4, node: core-2, append: s3, space: default, target: 7, batch: 1}
  - {at: 26.491276344s, client: c5, node: core-3, edit: s1, space: store-42, target: 2}
  - {at: 26.586617897s, client: c2, node: core-2, patch: s1, space: default, target: 7, keyed: true, retries: [{after: 6.152s}, {after: 14.581s, node: edge-3, always: true}]}
  - {at: 27.338045209s, client: c1, node: edge-4, patch: s2, space: store-42, keyed: true, retries: [{after: 1.561s, node: edge-2}, {after: 2.017s, always: true}]}
  - {at: 27.761439331s, client: c0, node: core-1, append: s1, space: default, target: 7, batch: 2, core: true}
  - {at: 29.521056156s, client: c0, node: core-1, append: s3, space: default, target: 5, batch: 1}
  - {at: 30.179650257s, client: c2, node: core-2, patch: s3, space: default, target: 5, core: true, keyed: true, retries: [{after: 3.4s, always: true}]}
  - {at: 30.256273789s, client: c2, node: core-2, append: s0, space: default, target: 4, batch: 2, core: true, keyed: true}
  - {at: 31.331439645s, client: c5, node: core-3, patch: s2, space: store-42, keyed: true, retries: [{after: 4.809s, always: true}]}
  - {at: 31.361926715s, client: c6, node: edge-1, add: s2, space: default, target: 3}
  - {at: 32.848309539s, client: c6, node: edge-1, patch: s0, space: default, target: 3, core: true, keyed: true, retries: [{after: 5.3s, always: true}, {after: 6.844s}]}
  - {at: 33.032774993s, client: c2, node: core-2, patch: s0, space: default, target: 4, keyed: true}
  - {at: 33.187630511s, client: c0, node: core-1, erase: s2, space: default, target: 4, keyed: true}
  - {at: 34.215930399s, client: c1, node: edge-4, append: s2, space: store-42, target: 1, batch: 1, keyed: true, retries: [{after: 8.037s, node: core-2}, {after: 8.159s}]}
  - {at: 34.482952223s, client: c3, node: core-2, append: s2, space: store-42, batch: 1}
  - {at: 35.230313821s, client: c6, node: edge-1, append: s1, space: default, target: 7, batch: 2, keyed: true, retries: [{after: 4.937s, node: edge-5}]}
  - {at: 36.139057599s, client: c4, node: core-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 36.52463376s, client: c0, node: core-1, erase: s2, space: default, target: 4, core: true, keyed: true, retries: [{after: 4.576s, node: core-3, always: true}, {after: 11.281s, node: core-2}]}
  - {at: 36.611498662s, client: c6, node: edge-1, append: s0, space: default, target: 1, batch: 1}
  - {at: 37.229647873s, client: c1, node: edge-4, append: s3, space: store-42, target: 1, keyed: true}
  - {at: 38.854406841s, client: c5, node: core-3, append: s0, space: store-42, keyed: true}
  - {at: 39.069854272s, client: c4, node: core-2, append: s2, space: default, target: 6, batch: 1, keyed: true, retries: [{after: 2.041s, node: edge-1}]}
  - {at: 39.12919585s, client: c1, node: edge-4, append: s1, space: store-42, target: 7}
  - {at: 39.296098624s, client: c0, node: core-1, append: s1, space: default, target: 1}
  - {at: 40.087515478s, client: c0, node: core-1, append: s3, space: default, target: 2, batch: 2, core: true, keyed: true, retries: [{after: 243ms, always: true}, {after: 1.964s}]}
  - {at: 40.245276708s, client: c1, node: edge-4, append: s1, space: store-42, target: 5, keyed: true}
  - {at: 40.618793132s, client: c5, node: edge-4, redact: s3, space: store-42, target: 4, core: true, keyed: true, retries: [{after: 2.484s, node: core-2, always: true}]}
  - {at: 41.335729153s, client: c6, node: edge-1, append: s0, space: default, target: 6, batch: 2, keyed: true, retries: [{after: 5.078s}, {after: 8.8s, always: true}]}
  - {at: 41.555229415s, client: c0, node: core-1, patch: s3, space: default, target: 5, keyed: true}
  - {at: 41.738461842s, client: c1, node: edge-4, append: s1, space: store-42, target: 6, keyed: true}
  - {at: 41.999374977s, client: c1, node: edge-4, append: s0, space: store-42, target: 4, keyed: true}
  - {at: 42.409753464s, client: c6, node: edge-1, append: s2, space: default, target: 1, batch: 2, core: true, keyed: true, retries: [{after: 2.768s, node: edge-1, always: true}, {after: 3.849s, node: edge-5}]}
  - {at: 42.49450513s, client: c1, node: edge-4, append: s1, space: store-42, target: 6, keyed: true}
  - {at: 42.771406263s, client: c6, node: edge-1, move: s0, space: default, target: 3, keyed: true, to: paused}
  - {at: 42.999364038s, client: c3, node: core-2, append: s2, space: store-42, target: 1, batch: 2, keyed: true, retries: [{after: 2.385s}, {after: 4.44s, node: core-3, always: true}]}
  - {at: 45.465821224s, client: c5, node: edge-4, append: s3, space: store-42, target: 4, batch: 1, keyed: true, retries: [{after: 137ms}, {after: 3.113s, node: edge-5}]}
  - {at: 45.723116459s, client: c1, node: edge-4, append: s3, space: store-42, target: 3, batch: 1, keyed: true, retries: [{after: 1.331s, node: edge-3}, {after: 9.279s}]}
  - {at: 46.608494766s, client: c4, node: core-2, append: s2, space: default, target: 7, batch: 1}
  - {at: 46.866745158s, client: c0, node: core-1, append: s3, space: default, target: 2, batch: 2, core: true, keyed: true}
  - {at: 48.691599027s, client: c1, node: edge-4, append: s2, space: store-42, target: 2, batch: 2, keyed: true}
  - {at: 48.903395628s, client: c0, node: core-1, append: s0, space: default, target: 6, batch: 2, core: true, keyed: true, retries: [{after: 7.053s}, {after: 15.709s, node: edge-5}]}
  - {at: 49.422379205s, client: c1, node: edge-4, patch: s2, space: store-42, target: 4, core: true}
  - {at: 49.481007191s, client: c4, node: core-2, move: s0, space: default, target: 6, core: true, keyed: true, to: reopened, retries: [{after: 957ms}]}
  - {at: 50.236985445s, client: c2, node: core-2, append: s2, space: default, target: 7, batch: 1, keyed: true, retries: [{after: 6.542s}, {after: 9.658s}]}
  - {at: 50.997699379s, client: c2, node: core-2, append: s1, space: default, target: 1, batch: 1, keyed: true}
  - {at: 51.866821543s, client: c5, node: edge-4, add: s3, space: store-42, target: 5, core: true}
  - {at: 51.871118535s, client: c1, node: edge-4, add: s3, space: store-42, target: 6, keyed: true, retries: [{after: 1.865s, node: core-3}, {after: 5.941s, always: true}]}
  - {at: 51.901716062s, client: c0, node: core-1, append: s0, space: default, target: 6, batch: 2, core: true, keyed: true}
  - {at: 51.952778031s, client: c3, node: core-2, append: s2, space: store-42, target: 6, batch: 2, core: true, keyed: true, retries: [{after: 1.2s, always: true}]}
  - {at: 54.895545804s, client: c6, node: edge-1, patch: s1, space: default, target: 7, keyed: true}
  - {at: 56.645703552s, client: c1, node: edge-4, append: s3, space: store-42, target: 6, batch: 1, keyed: true, retries: [{after: 8.843s}, {after: 9.392s, node: edge-2, always: true}]}
  - {at: 57.055761619s, client: c2, node: core-2, patch: s0, space: default, target: 2, keyed: true, retries: [{after: 5.986s}, {after: 11.513s, node: edge-5}]}
  - {at: 57.320603192s, client: c0, node: core-1, erase: s0, space: default, target: 2, core: true, keyed: true, retries: [{after: 8.735s}, {after: 10.578s}]}
  - {at: 58.071408149s, client: c6, node: edge-1, patch: s1, space: default, target: 7, keyed: true, retries: [{after: 3.218s}]}
  - {at: 58.430415549s, client: c1, node: edge-4, append: s1, space: store-42, target: 6, batch: 1}
  - {at: 1m1.541736447s, client: c2, node: core-2, append: s3, space: default, target: 3, batch: 1, core: true, keyed: true, retries: [{after: 5.476s}, {after: 14.017s, node: core-3}]}
  - {at: 1m1.573188266s, client: c6, node: edge-1, append: s0, space: default, target: 2, batch: 2}
  - {at: 1m1.647811809s, client: c2, node: core-2, append: s3, space: default, target: 1, batch: 2, keyed: true, retries: [{after: 4.744s}]}
  - {at: 1m3.019097667s, client: c6, node: edge-1, patch: s1, space: default, target: 6, core: true, keyed: true, retries: [{after: 5.987s, node: edge-3}]}
  - {at: 1m3.565432893s, client: c0, node: core-1, append: s0, space: default, target: 3, batch: 2, keyed: true, retries: [{after: 3.609s, node: edge-5, always: true}]}
  - {at: 1m3.579207495s, client: c5, node: edge-4, erase: s0, space: store-42, target: 7, core: true, keyed: true, retries: [{after: 6.752s}]}
  - {at: 1m3.979554105s, client: c4, node: edge-1, add: s2, space: default, target: 6, keyed: true}
  - {at: 1m4.814480602s, client: c1, node: edge-4, add: s1, space: store-42}
  - {at: 1m5.253081867s, client: c4, node: edge-1, patch: s1, space: default, target: 2, core: true, keyed: true, retries: [{after: 5.638s, node: core-1}]}
  - {at: 1m5.463743835s, client: c2, node: core-2, append: s2, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 8.621s, node: edge-1, always: true}]}
  - {at: 1m5.787266687s, client: c6, node: edge-1, append: s3, space: default, target: 1, batch: 2}
  - {at: 1m6.028035994s, client: c4, node: edge-1, patch: s3, space: default, target: 1, core: true, keyed: true, retries: [{after: 5.245s, node: edge-2}]}
  - {at: 1m6.153435513s, client: c6, node: edge-1, append: s3, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 869ms}, {after: 7.405s}]}
  - {at: 1m7.870551851s, client: c6, node: edge-1, append: s0, space: default, target: 4, batch: 1, keyed: true, retries: [{after: 1.19s}]}
  - {at: 1m8.046377452s, client: c5, node: edge-4, append: s1, space: store-42, target: 4, batch: 2, core: true, keyed: true, retries: [{after: 9.024s, node: edge-3}, {after: 11.78s, always: true}]}
  - {at: 1m8.669003015s, client: c1, node: edge-4, add: s3, space: store-42}
  - {at: 1m9.400996114s, client: c6, node: edge-1, append: s2, space: default, target: 6, batch: 1, keyed: true}
  - {at: 1m9.488876763s, client: c6, node: edge-1, append: s3, space: default, target: 6, batch: 2, core: true, keyed: true}
  - {at: 1m9.759930643s, client: c0, node: core-1, move: s0, space: default, target: 2, core: true, keyed: true, to: reopened, retries: [{after: 5.15s, node: edge-4, always: true}]}
  - {at: 1m10.157909676s, client: c4, node: edge-1, append: s1, space: default, target: 4, batch: 1, keyed: true, retries: [{after: 7.046s, always: true}, {after: 9.831s}]}
  - {at: 1m10.229010588s, client: c1, node: edge-4, append: s0, space: store-42, target: 3, batch: 1, keyed: true, retries: [{after: 4.409s, node: core-2}, {after: 10.818s}]}
faults:
  - {at: 1.521966036s, for: 937.969577ms, stop: {nodes: [core-1, core-2, core-3]}}
  - {at: 15.467444202s, for: 33.346564168s, clone: {nodes: [edge-5], ago: 4.463496799s, silent: true}}
  - {at: 17.824379468s, for: 19.792869168s, bit_flip: {nodes: [edge-3], class: op}}
  - {at: 18.877563285s, for: 1.077604674s, crash: {nodes: [core-3]}}
  - {at: 20.952596899s, for: 32.473491071s, pause: {nodes: [edge-5], suspend: true}}
  - {at: 32.857776102s, for: 36.859150783s, crash: {nodes: [edge-2]}}
  - {at: 37.136706799s, for: 2.252926162s, crash: {nodes: [core-2]}}
  - {at: 46.680423794s, for: 8.196515308s, bit_flip: {nodes: [core-1], class: session}}
  - {at: 46.72957917s, for: 1.770260405s, crash: {nodes: [edge-1]}}
  - {at: 50.561065893s, for: 19.267235224s, stream_away: {}}
  - {at: 53.494443904s, for: 9.594672196s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m3.453755634s, for: 4.668386329s, pause: {nodes: [core-1]}}
  - {at: 1m5.057068746s, for: 19.308959099s, crash: {nodes: [core-3]}}
  - {at: 1m10.63476387s, for: 29.910065008s, bit_flip: {nodes: [core-1], class: any}}
expect: {converge: true}
