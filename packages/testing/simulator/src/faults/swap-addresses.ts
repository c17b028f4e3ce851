import type { SeededRandom } from '../world/random.ts'
import type { SimCluster } from '../world/sim-cluster.ts'

/**
 * Restarts two or more nodes and swaps their addresses, as can happen with pods. Each host keeps resolving the node
 * names to the old addresses until its own DNS cache expires.
 */
export function swapAddresses(
  cluster: SimCluster,
  random: SeededRandom,
  later: (delayMs: number, run: () => void) => void
): boolean {
  const { nodes, network } = cluster
  if (nodes.length < 2) return false
  const first = random.int(nodes.length)
  const moved = [...nodes.slice(first), ...nodes.slice(0, first)].slice(0, 2 + random.int(nodes.length - 1))
  for (const [index, node] of moved.entries()) {
    node.kill()
    later(random.skewed(100, 2_000), () => node.boot())
    for (const { id } of nodes) {
      const entry = `${id}>${node.id}` as const
      network.staleNames.set(entry, moved[(index + 1) % moved.length]!.id)
      later(random.skewed(500, 10_000), () => network.staleNames.delete(entry))
    }
  }
  return true
}
