import { planLeaders, planMoves, unplaceable } from '../../packages/broker/metadata/dist/index.js'
import { medians } from './measured.mjs'

const PARTITIONS = 100_000
/** The number of moves that the balancer plans at a time. */
const MOVES = 100
const LEADERS = 5
const RACKS = 5
const ROUNDS = 3

/**
 * Measures the balancer's planner on 100,000 partitions. Reports how long it takes to plan the next moves. Also reports
 * the longest time that a single step blocks the event loop. Step times include garbage collection.
 */
export function runPlan() {
  return { ...plansFor(5), ...plansFor(100) }
}

function plansFor(count) {
  const brokers = Array.from({ length: count }, (_, index) => brokerOf(index + 1))
  const partitions = Array.from({ length: PARTITIONS }, (_, index) => partitionOf(index, count))
  const grown = { partitions, brokers: [...brokers, brokerOf(count + 1)] }
  const drained = { partitions, brokers: brokers.with(0, { ...brokers[0], state: 'leaving' }) }
  return {
    [`${count} brokers, fill a new one`]: timed(() => planMoves(grown, { movesMax: MOVES })),
    [`${count} brokers, check a drain`]: timed(() => unplaceable(drained, 1)),
    [`${count} brokers, drain one`]: timed(() => planMoves(drained, { movesMax: MOVES })),
    [`${count} brokers, move leaders`]: timed(() => planLeaders(drained, { changesMax: LEADERS }))
  }
}

function timed(plan) {
  const round = () => {
    const work = plan()
    let totalMs = 0
    let longestStepMs = 0
    for (let done = false; !done;) {
      const startMs = performance.now()
      done = work.next().done
      const stepMs = performance.now() - startMs
      totalMs += stepMs
      longestStepMs = Math.max(longestStepMs, stepMs)
    }
    return { totalMs, longestStepMs }
  }
  return medians(Array.from({ length: ROUNDS }, round))
}

const brokerOf = (id) => ({
  id,
  rack: `rack-${id % RACKS}`,
  host: `host-${id}`,
  state: 'live',
  diskBytes: 1e13,
  usedBytes: 0
})

/** The partitions have skewed sizes and rates, which are the same in every run. */
function partitionOf(index, brokers) {
  const topic = `topic-${Math.floor(index / 10)}`
  const bytes = Math.floor(1e6 * Math.exp(4 * ((index * Math.SQRT2) % 1)))
  const replicas = [0, 1, 2].map((step) => 1 + ((index + step) % brokers))
  return {
    topicId: topic,
    topic,
    partition: index % 10,
    replicas,
    bytes,
    rate: (bytes / 1e4) * ((index * Math.E) % 1),
    pinned: undefined
  }
}
