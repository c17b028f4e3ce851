import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../support/brokers/ports.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

/** The directory with the files under test. */
export const deployed = join(repository, 'deploy', 'prometheus')

/** A series in the response to a query. */
interface Sample {
  readonly metric: Readonly<Record<string, string>>
  readonly value: readonly [number, string]
}

interface AlertRule {
  readonly name: string
  readonly query: string
  readonly annotations: Readonly<Record<string, string>>
}

/** Target addresses, and the labels that service discovery attaches to them. */
export interface TargetGroup {
  readonly targets: readonly string[]
  readonly labels?: Readonly<Record<string, string>>
}

export interface ActiveAlert {
  readonly name: string
  readonly state: string
  readonly labels: Readonly<Record<string, string>>
}

/**
 * A Prometheus server that scrapes a cluster's brokers. It uses the config files in deploy/, but with shorter
 * intervals.
 */
export interface TestPrometheus {
  /** Runs an instant query. Rejects if the query is invalid. */
  query(expression: string): Promise<readonly Sample[]>
  rules(): Promise<readonly AlertRule[]>
  /** Alerts that are pending or firing now. */
  alerts(): Promise<readonly ActiveAlert[]>
  /** Replaces all targets. */
  discover(groups: readonly TargetGroup[]): Promise<void>
  dispose(): Promise<void>
}

/**
 * Returns the path of a Prometheus program. It prefers the copy from `scripts/install/prometheus.sh` and falls back to
 * the system's copy.
 */
export function program(name: 'prometheus' | 'promtool'): string {
  const own = join(repository, '.tmp', 'prometheus', 'usr', 'bin', name)
  return existsSync(own) ? own : name
}

/** Starts Prometheus and waits until it has scraped every target. */
export async function startPrometheus(groups: readonly TargetGroup[]): Promise<TestPrometheus> {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-prometheus-'))
  const discover = async (next: readonly TargetGroup[]): Promise<void> => {
    await writeFile(join(directory, 'next'), JSON.stringify(next))
    await rename(join(directory, 'next'), join(directory, 'targets.json'))
  }
  await discover(groups)
  await writeTestConfig(directory)
  const [port] = await freePorts(1)
  const child = spawn(
    program('prometheus'),
    [
      `--config.file=${join(directory, 'prometheus.yml')}`,
      `--storage.tsdb.path=${join(directory, 'data')}`,
      `--web.listen-address=127.0.0.1:${port}`,
      '--log.level=warn'
    ],
    { stdio: ['ignore', 'ignore', 'pipe'] }
  )
  let said = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => (said += text))
  const ended = new Promise<void>((resolve) => {
    child.on('error', (error) => {
      said += `${error.message}: scripts/install/prometheus.sh gets it`
      resolve()
    })
    child.on('exit', () => resolve())
  })
  let over = false
  void ended.then(() => (over = true))
  const ask = async <Answer>(path: string): Promise<Answer> => {
    const response = await fetch(`http://127.0.0.1:${port}/api/v1/${path}`)
    const answer = (await response.json()) as { status: string; error?: string; data: Answer }
    if (answer.status !== 'success') throw new Error(`${path}: ${answer.error}`)
    return answer.data
  }
  const query = async (expression: string): Promise<readonly Sample[]> =>
    (await ask<{ result: readonly Sample[] }>(`query?query=${encodeURIComponent(expression)}`)).result
  const dispose = async (): Promise<void> => {
    child.kill('SIGKILL')
    await ended
    await rm(directory, { recursive: true, force: true })
  }
  try {
    await until('Prometheus has seen all brokers', async () => {
      if (over) throw new Error(`Prometheus ended: ${said}`)
      const up = await query('up == 1').catch(() => [])
      return up.length === groups.flatMap(({ targets }) => targets).length
    })
  } catch (error) {
    await dispose()
    throw new Error(`${(error as Error).message}\n${said}`, { cause: error })
  }
  return {
    query,
    discover,
    dispose,
    async rules() {
      const all = await ask<{ groups: readonly { readonly rules: readonly AlertRule[] }[] }>('rules?type=alert')
      return all.groups.flatMap(({ rules }) => rules)
    },
    async alerts() {
      type Alert = { readonly labels: Readonly<Record<string, string>>; readonly state: string }
      const { alerts } = await ask<{ alerts: readonly Alert[] }>('alerts')
      return alerts.map(({ labels, state }) => ({ name: labels['alertname']!, state, labels }))
    }
  }
}

/**
 * Copies the config files from deploy/, and configures Prometheus to read its targets from a file. The scrape interval
 * is two seconds, and alerts fire after four seconds.
 */
async function writeTestConfig(directory: string): Promise<void> {
  const config = await readFile(join(deployed, 'prometheus.yml'), 'utf8')
  const alerts = await readFile(join(deployed, 'alerts.yml'), 'utf8')
  const hastyConfig = config
    .replaceAll(/_interval: .*$/gm, '_interval: 2s')
    .replace(/static_configs:\s+- targets: .*$/m, 'file_sd_configs: [{ files: [targets.json], refresh_interval: 1s }]')
  await writeFile(join(directory, 'prometheus.yml'), hastyConfig)
  await writeFile(join(directory, 'alerts.yml'), alerts.replaceAll(/^( +for: ).*$/gm, '$14s'))
}
