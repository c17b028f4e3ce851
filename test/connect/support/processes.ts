import { readFileSync } from 'node:fs'
import { signalTask, taskProcesses } from '../../sql/support/continuous.ts'
import { until } from '../../sql/support/patience.ts'
import type { TestCluster } from '../../support/brokers/cluster.ts'

/** Waits until a broker of the test's cluster runs the connector, and returns the id of that process. */
export function connectorProcess(cluster: TestCluster, name: string, broker = 1): Promise<number> {
  const runsConnector = (pid: number): boolean => {
    try {
      return readFileSync(`/proc/${pid}/environ`, 'utf8').includes(`GREGOR_CLIENT_ID=job-${name}\0`)
    } catch {
      return false
    }
  }
  return until(`${name} has a process`, () => taskProcesses(cluster, broker, 'connector-process').find(runsConnector))
}

export async function killConnector(cluster: TestCluster, name: string): Promise<void> {
  signalTask(await connectorProcess(cluster, name), 'SIGKILL')
}

/** Freezes a process at random moments, and kills it as soon as the cluster and the target are in the wanted state. */
export async function killWhen(pid: number, what: string, isWanted: () => Promise<boolean>): Promise<void> {
  const attempt = async (): Promise<boolean> => {
    signalTask(pid, 'SIGSTOP')
    let signal: NodeJS.Signals = 'SIGCONT'
    try {
      if (await isWanted()) signal = 'SIGKILL'
    } finally {
      signalTask(pid, signal)
    }
    return signal === 'SIGKILL'
  }
  await until(what, attempt)
}
