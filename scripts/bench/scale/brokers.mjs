import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { machine } from '../machine.mjs'

const command = fileURLToPath(new URL('../../../packages/testing/simulator/dist/io/scale-command.js', import.meta.url))
/**
 * The last entry has as many partitions as the largest cluster, but few brokers. Its heap is small, so garbage
 * collection affects it less.
 */
const SIZES = [
  [10, 10_000],
  [30, 30_000],
  [100, 100_000],
  [4, 100_000]
]

/** Measures the simulated control plane. Each size runs in its own process, and the largest needs 7 GB of memory. */
export function measureBrokers({ pointsMax, onPoint }) {
  const taken = machine()
  const points = SIZES.slice(0, pointsMax).map(([brokers, partitions]) => {
    const args = ['--expose-gc', '--max-old-space-size=12000', command, brokers, partitions]
    const point = JSON.parse(execFileSync(process.execPath, args.map(String), { encoding: 'utf8' }))
    onPoint(point)
    return point
  })
  return { taken, points }
}
