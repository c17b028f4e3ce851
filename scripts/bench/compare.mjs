import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { batchOf, batchOfCount } from './batches.mjs'
import { startCluster } from './cluster.mjs'
import { withConnection } from './connection.mjs'
import { readAll } from './consume.mjs'
import { costOf, measured, rounded } from './measured.mjs'
import { hasMoved, median, PAIRS_MIN } from './moved.mjs'
import { produceLoop } from './produce.mjs'
import { createTopic } from './topics.mjs'

/** For each load, the builds run in this order, so that drift in machine speed affects both builds equally. */
const TURNS = [0, 1, 1, 0]
/**
 * How long a pair of measurements takes, expressed as a multiple of `turnSeconds`. This includes the warm-ups and the
 * time to start six brokers.
 */
const TURNS_OF_PAIR = 60

/**
 * Compares this build with another commit or another Node executable. For each pair of measurements, the script starts
 * three brokers per side. It then runs this build's clients against one side at a time, alternating which side goes
 * first. For each metric, the output shows the median value, the median and range of the ratios, and whether the change
 * exceeds the noise (see hasMoved).
 *
 * A pair is skipped if it would finish more than `limitSeconds` after this process started.
 */
export async function runComparison({ commit, node, pairs, limitSeconds }) {
  const sides = [{ name: 'before' }, { name: 'now' }]
  if (commit !== undefined) {
    sides[0].command = buildOf(commit)
    // With a shared compile cache, the builds would overwrite each other's entries and always start cold.
    sides[0].compileCacheDirectory = join(sides[0].command, '../../../../.tmp/compiled')
  }
  if (node !== undefined) sides[0].node = node
  const turnSeconds = Math.min(1, limitSeconds / pairs / TURNS_OF_PAIR)
  const results = []
  let longestMs = 0
  while (results.length < pairs && performance.now() + longestMs < limitSeconds * 1000) {
    const startMs = performance.now()
    // oxlint-disable-next-line no-await-in-loop -- one after the other
    results.push(await measurePair(sides, { turnSeconds, reversed: results.length % 2 === 1 }))
    longestMs = Math.max(longestMs, performance.now() - startMs)
  }
  print(results, commit ?? node)
}

function buildOf(commit) {
  const script = fileURLToPath(new URL('../build-commit.mjs', import.meta.url))
  const options = { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }
  const { status, stdout } = spawnSync(process.execPath, [script, commit], options)
  // The build script has already printed the error.
  if (status !== 0) process.exit(1)
  return stdout.trim()
}

/** Returns each metric as `[before, now]`. */
async function measurePair(sides, { turnSeconds, reversed }) {
  const clusters = []
  const figures = {}
  const note = (name, side, value) => ((figures[name] ??= [])[side] = value)
  try {
    for (const side of reversed ? [1, 0] : [0, 1]) {
      const startMs = performance.now()
      clusters[side] = await startCluster(sides[side])
      note('start of three brokers, ms', side, performance.now() - startMs)
      note('CPU time of the start, ms', side, (await clusters[side].cpuSeconds()) * 1000)
    }
    const both = (work) => Promise.all([0, 1].map(work))
    await both(async (side) => note('memory of an idle broker, MB', side, await clusters[side].memoryMb()))
    for (const load of loads) {
      const topics = await both((side) => createTopic(clusters[side], load))
      const work = (side, seconds) =>
        measured(clusters[side], topics[side], produceLoop(topics[side], load.records, load.options), {
          seconds,
          warmSeconds: 0,
          countEach: load.count
        })
      for (const side of [0, 1]) await work(side, 2 * turnSeconds)
      const costs = [[], []]
      for (const side of TURNS) costs[side].push(await work(side, turnSeconds))
      for (const side of [0, 1]) {
        const mean = (name) => costs[side].reduce((sum, cost) => sum + cost[name], 0) / costs[side].length
        note(`${load.what}: records a second`, side, mean('recordsPerSecond'))
        note(`${load.what}: CPU time, µs per record`, side, mean('cpuMicrosPerRecord'))
      }
      if (load.isRead !== true) continue
      for (const side of [0, 1]) {
        const { cpuMicrosPerRecord } = await consumed(clusters[side], topics[side], 2 * turnSeconds)
        note('read 100 B: CPU time, µs per record', side, cpuMicrosPerRecord)
      }
    }
    await both(async (side) => note('memory of a broker after the load, MB', side, await clusters[side].memoryMb()))
    return figures
  } finally {
    await Promise.all(clusters.map((cluster) => cluster?.stop()))
  }
}

const loads = [
  { name: 'small', what: 'write 100 B', ...batchOf(100), isRead: true },
  { name: 'large', what: 'write 1 KiB', ...batchOf(1024) },
  {
    name: 'alone',
    what: 'one in flight',
    records: batchOfCount(100, 1),
    count: 1,
    partitions: 1,
    options: { ahead: 1 }
  }
]

/** Reads all partitions from the start for `seconds`. */
function consumed(cluster, { topicId, byLeader }, seconds) {
  const end = performance.now() + seconds * 1000
  const over = () => performance.now() >= end
  return costOf(cluster, async () => {
    const reads = Array.from(byLeader, ([port, partitions]) =>
      withConnection(port, (connection) => readAll(connection, { topicId, partitions, over }))
    )
    return (await Promise.all(reads)).reduce((sum, records) => sum + records, 0)
  })
}

function print(results, other) {
  console.log(`${results.length} pairs of ${other} (before) and this build (now)`)
  if (results.length === 0) return
  const row = (name, columns) => console.log(`  ${name.padEnd(46)}${columns.map((text) => text.padStart(10)).join('')}`)
  row('medians', ['before', 'now', 'ratio', 'least', 'largest'])
  for (const name of Object.keys(results[0])) {
    const [before, now] = [0, 1].map((side) => median(results.map((figures) => figures[name][side])))
    const ratios = results.map((figures) => figures[name][1] / figures[name][0])
    const columns = [median(ratios), Math.min(...ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(2))
    row(name, [`${rounded(before)}`, `${rounded(now)}`, ...columns, verdict(name, ratios)])
  }
  if (results.length < PAIRS_MIN)
    console.log(`  at least ${PAIRS_MIN} pairs are needed to detect a change: raise --limit`)
}

function verdict(name, ratios) {
  if (!hasMoved(ratios)) return ''
  const isMore = median(ratios) > 1
  return isMore === name.endsWith('records a second') ? 'better' : 'worse'
}
