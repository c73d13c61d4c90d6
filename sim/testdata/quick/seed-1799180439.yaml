# Found: the simulator did not count a damaged message in a stream as a fault, and wanted the core ready.
drawn: true
name: ""
shows: ""
length: 2m39.097877911s
settle: 4m
required: 0
messages: true
small_limits: true
erase_within: 59.33910653s
labels: 33
tool_calls: 15
timing: {}
nodes:
  - {core: core-1, drift: -30.5ppm}
  - {core: core-2, drift: 31ppm}
  - {core: core-3, drift: -15ppm}
  - {edge: edge-1, drift: 18.75ppm, ntp: true, compress: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 6.75ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 45.25ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 3.75ppm, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 42.75ppm, clock: -20h25m32.442100903s, ntp: true, site: shop}
links:
  default: {delay: 1.11782ms, jitter: 763.786µs, loss: 9.649539139113453%, duplicate: 3.964009256093585%, corrupt: 0.6157035718561525%}
time: {poll: 1.103278134s, servers: [{name: ntp-1, delay: 51.655747ms, jitter: 51.655747ms, conduct: lying, by: -21.828063ms, from: 14.465462931s, for: 7.828315784s}, {name: ntp-3, delay: 11.736253ms, jitter: 273.378µs, loss: 10.629690868120184%, conduct: lying, by: -4.24308ms, from: 3.182997574s, for: 1.762191306s}, {name: ntp-4, delay: 11.676137ms, jitter: 12.848187ms, loss: 5.6650870112507495%}, {name: ntp-2, delay: 39.913523ms, jitter: 5.701582ms, conduct: mute, from: 6.496546057s, for: 29.225704508s}, {name: ntp-5, delay: 12.101447ms, jitter: 12.101447ms}]}
workload: {clients: 5, sessions: 6, every: 3.927192918s, batch: 4, until: 1m9.097877911s, roam: 0.4510714570765428%, same: 92.3553602631327%, keyed: 44.056189165485315%, core: 28.18631874312286%, reply: 18.74847973330868%, after: 50%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, remove: 2, move: 3, erase: 0, read: 12, changes: 1}}
calls:
  - {at: 167.440202ms, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 587.08881ms, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 783.538591ms, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 1.536530542s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.726730695s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.506419832s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 808ms, always: true}]}
  - {at: 2.641280532s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.645289083s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 5.207527905s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 6.809316497s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 4.054s, always: true}, {after: 6.185s}]}
  - {at: 7.442587565s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 8.289167295s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 1.749s}, {after: 10.736s, node: edge-2}]}
  - {at: 9.097877911s, client: chain-edge-5, node: edge-5, open: sale-0, space: shop-0}
  - {at: 9.136019828s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 9.455469023s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 10.035077903s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.1420628s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 12.097877911s, client: chain-core-2, node: core-2, open: sale-1, space: shop-1}
  - {at: 12.569711557s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 13.66227106s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 14.354627249s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 14.722490636s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 14.924357721s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.868s}]}
  - {at: 15.097877911s, client: chain-edge-5, node: edge-5, open: sale-2, space: shop-2}
  - {at: 15.224946044s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 16.189392594s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.132s}, {after: 11.984s}]}
  - {at: 16.325293748s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.679865167s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 17.798698618s, client: typist0, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 219ms}, {after: 1.709s, node: edge-3}]}
  - {at: 18.097877911s, client: chain-edge-4, node: edge-4, open: sale-3, space: shop-3}
  - {at: 18.248989994s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 20.071329965s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 20.41710383s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 20.58358661s, client: typist0, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 5.709s}]}
  - {at: 20.904503576s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 21.08088518s, client: typist0, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 6.908s, node: edge-3}, {after: 8.032s}]}
  - {at: 21.097877911s, client: chain-edge-5, node: edge-5, open: sale-4, space: shop-4}
  - {at: 21.398246786s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.338s, always: true}]}
  - {at: 21.50651742s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 21.528669199s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 22.479551734s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 22.817385989s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 23.044728713s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 23.235458493s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 24.097877911s, client: chain-core-1, node: core-1, open: sale-5, space: shop-0}
  - {at: 24.421331525s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 24.823504593s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 25.175979377s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 26.074157107s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 26.643157571s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.097877911s, client: chain-edge-2, node: edge-2, open: sale-6, space: shop-1}
  - {at: 27.695871382s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.12654993s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.738370212s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.708s, always: true}]}
  - {at: 30.097877911s, client: chain-edge-4, node: edge-4, open: sale-7, space: shop-2}
  - {at: 30.360761346s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 30.417168397s, client: typist0, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 5.465s, always: true}, {after: 11.02s, node: edge-2}]}
  - {at: 31.733538062s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 33.097877911s, client: chain-core-1, node: core-1, open: sale-8, space: shop-3}
  - {at: 33.576698344s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 33.662433976s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 33.89453891s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 33.94827703s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 34.141607311s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 35.181256374s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 36.097877911s, client: chain-core-3, node: core-3, open: sale-9, space: shop-4}
  - {at: 36.246473479s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 36.511131738s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.676s, node: edge-3, always: true}, {after: 16.456s, always: true}]}
  - {at: 37.081230944s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 37.110601908s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 37.679201739s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 38.278368365s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.581031901s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 661ms}, {after: 7.782s, node: edge-1}]}
  - {at: 38.993843546s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 39.097877911s, client: chain-edge-2, node: edge-2, open: sale-10, space: shop-0}
  - {at: 39.672697833s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 39.69429172s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.927s, always: true}, {after: 13.395s, node: edge-5}]}
  - {at: 40.40370848s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 41.336208755s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 41.378717443s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 42.097877911s, client: chain-edge-4, node: edge-4, open: sale-11, space: shop-1}
  - {at: 43.804852949s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 43.940373487s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 44.798491641s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 45.042716407s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 45.097877911s, client: chain-core-3, node: core-3, open: sale-12, space: shop-2}
  - {at: 45.314889521s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 45.319972213s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 46.930781938s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 47.185579742s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 47.797278513s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 47.817258842s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 48.097877911s, client: chain-edge-3, node: edge-3, open: sale-13, space: shop-3}
  - {at: 48.516465531s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 48.544788173s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 48.625793633s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 49.386680336s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 49.755051599s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 504ms, node: edge-4}, {after: 5.237s, node: edge-5}]}
  - {at: 50.773135734s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 51.054652995s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.881s}, {after: 9.307s}]}
  - {at: 51.097877911s, client: chain-edge-3, node: edge-3, open: sale-14, space: shop-4}
  - {at: 52.585119261s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 54.097877911s, client: chain-core-2, node: core-2, open: sale-15, space: shop-0}
  - {at: 55.115017323s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 1.582s}, {after: 8.022s}]}
  - {at: 57.097877911s, client: chain-edge-5, node: edge-5, open: sale-16, space: shop-1}
  - {at: 57.12703716s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 57.83475829s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 58.27694362s, client: typist0, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 1.412s, always: true}]}
  - {at: 58.307542006s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 58.545779989s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 59.538688365s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m0.097877911s, client: chain-edge-3, node: edge-3, open: sale-17, space: shop-2}
  - {at: 1m0.463168131s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m0.684868014s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.092s, node: edge-3}]}
  - {at: 1m0.833141603s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m0.87199561s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m1.187643096s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.455s, node: edge-1, always: true}, {after: 11.925s, node: edge-2}]}
  - {at: 1m1.317364125s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m1.574977501s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.9s}]}
  - {at: 1m1.913807202s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m2.397610819s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m3.097877911s, client: chain-core-1, node: core-1, open: sale-18, space: shop-3}
  - {at: 1m3.97556135s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 3.432s, node: edge-2}, {after: 4.758s, always: true}]}
  - {at: 1m5.083570005s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m5.624103569s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m5.84189875s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m6.097877911s, client: chain-core-1, node: core-1, open: sale-19, space: shop-4}
  - {at: 1m6.88257904s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m7.057977127s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m7.250829526s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m7.535610769s, client: typist0, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 2.853s, node: edge-3}]}
  - {at: 1m7.723182618s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m7.998257217s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m9.004002014s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m9.097877911s, client: chain-core-3, node: core-3, open: sale-20, space: shop-0}
  - {at: 1m12.097877911s, client: chain-core-3, node: core-3, open: sale-21, space: shop-1}
  - {at: 1m15.097877911s, client: chain-edge-4, node: edge-4, open: sale-22, space: shop-2}
  - {at: 1m18.097877911s, client: chain-edge-3, node: edge-3, open: sale-23, space: shop-3}
  - {at: 1m21.097877911s, client: chain-edge-4, node: edge-4, open: sale-24, space: shop-4}
  - {at: 1m24.097877911s, client: chain-core-2, node: core-2, open: sale-25, space: shop-0}
  - {at: 1m27.097877911s, client: chain-core-2, node: core-2, open: sale-26, space: shop-1}
  - {at: 1m30.097877911s, client: chain-core-3, node: core-3, open: sale-27, space: shop-2}
  - {at: 1m33.097877911s, client: chain-core-2, node: core-2, open: sale-28, space: shop-3}
  - {at: 1m36.097877911s, client: chain-core-1, node: core-1, open: sale-29, space: shop-4}
  - {at: 1m39.097877911s, client: chain-core-2, node: core-2, open: sale-30, space: shop-0}
  - {at: 1m42.097877911s, client: chain-edge-3, node: edge-3, open: sale-31, space: shop-1}
  - {at: 1m45.097877911s, client: chain-edge-4, node: edge-4, open: sale-32, space: shop-2}
  - {at: 1m48.097877911s, client: chain-core-1, node: core-1, open: sale-33, space: shop-3}
  - {at: 1m51.097877911s, client: chain-edge-5, node: edge-5, open: sale-34, space: shop-4}
  - {at: 1m54.097877911s, client: chain-edge-4, node: edge-4, open: sale-35, space: shop-0}
  - {at: 1m57.097877911s, client: chain-edge-5, node: edge-5, open: sale-36, space: shop-1}
  - {at: 2m0.097877911s, client: chain-core-2, node: core-2, open: sale-37, space: shop-2}
  - {at: 2m3.097877911s, client: chain-core-3, node: core-3, open: sale-38, space: shop-3}
  - {at: 2m6.097877911s, client: chain-edge-3, node: edge-3, open: sale-39, space: shop-4}
  - {at: 2m9.097877911s, client: chain-core-2, node: core-2, open: sale-40, space: shop-0}
  - {at: 2m12.097877911s, client: chain-edge-3, node: edge-3, open: sale-41, space: shop-1}
  - {at: 2m15.097877911s, client: chain-edge-4, node: edge-4, open: sale-42, space: shop-2}
  - {at: 2m18.097877911s, client: chain-edge-4, node: edge-4, open: sale-43, space: shop-3}
  - {at: 2m21.097877911s, client: chain-edge-5, node: edge-5, open: sale-44, space: shop-4}
  - {at: 2m24.097877911s, client: chain-core-3, node: core-3, open: sale-45, space: shop-0}
  - {at: 2m27.097877911s, client: chain-core-2, node: core-2, open: sale-46, space: shop-1}
  - {at: 2m30.097877911s, client: chain-edge-3, node: edge-3, open: sale-47, space: shop-2}
  - {at: 2m33.097877911s, client: chain-core-3, node: core-3, open: sale-48, space: shop-3}
  - {at: 2m36.097877911s, client: chain-core-1, node: core-1, open: sale-49, space: shop-4}
faults:
  - {at: 2.917396471s, trespass: {nodes: [edge-4]}}
  - {at: 21.186284162s, for: 2.315032791s, stop: {nodes: [edge-3]}}
  - {at: 25.250786324s, for: 1.673238347s, stop: {nodes: [edge-3]}}
  - {at: 26.205876399s, for: 31.856553908s, clone: {nodes: [edge-3], ago: 3s, silent: true, memory: true}}
  - {at: 28.829686705s, for: 21.60640365s, partition: {nodes: [edge-1, edge-2, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 36.41464285s, for: 2.056798046s, stop: {nodes: [edge-3]}}
  - {at: 1m6.362920063s, for: 2.734957848s, stop: {nodes: [edge-3]}}
  - {at: 1m10.097877911s, for: 2s, stop: {nodes: [core-1]}}
  - {at: 1m10.097877911s, for: 2s, stop: {nodes: [edge-1]}}
expect: {converge: true}
