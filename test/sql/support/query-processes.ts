import { readFile } from 'node:fs/promises'
import type { LocalCluster } from '@gregor/server'

/** Returns the ids of the processes in which a broker runs one-time queries. */
export async function queryProcesses(cluster: LocalCluster, broker: number): Promise<string[]> {
  const { pid } = cluster.process(broker)
  const children = (await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8')).trim().split(' ')
  const commands = await Promise.all(
    children.map((child) => readFile(`/proc/${child}/cmdline`, 'utf8').catch(() => ''))
  )
  return children.filter((_, index) => commands[index]!.includes('query-process'))
}
