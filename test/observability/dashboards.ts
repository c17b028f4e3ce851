import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { repository } from '../support/sources.ts'
import type { TestPrometheus } from './prometheus.ts'

const directory = join(repository, 'deploy', 'grafana', 'dashboards')

/** A panel's query, with Grafana's variables filled in. */
export interface PanelQuery {
  readonly panel: string
  readonly expression: string
  readonly legend: string
}

interface Variable {
  readonly name: string
  readonly query: string | { readonly query: string }
  readonly includeAll?: boolean
  readonly allValue?: string
}

interface Dashboard {
  readonly uid: string
  readonly title: string
  readonly templating: { readonly list: readonly Variable[] }
  readonly panels: readonly {
    readonly title: string
    readonly targets?: readonly { readonly expr: string; readonly legendFormat: string }[]
  }[]
}

type Values = Readonly<Record<string, string>>

async function readDashboards(): Promise<readonly Dashboard[]> {
  const names = await readdir(directory)
  return Promise.all(
    names.toSorted().map(async (name) => JSON.parse(await readFile(join(directory, name), 'utf8')) as Dashboard)
  )
}

const filledIn = (text: string, values: Values): string =>
  text.replaceAll(/\$(\w+)/g, (_, name: string) => values[name]!)

/** Resolves the variables as Grafana does. A variable that is not in `chosen` gets "All", or else its first option. */
async function valuesOf({ templating }: Dashboard, prometheus: TestPrometheus, chosen: Values): Promise<Values> {
  const values: Record<string, string> = { __rate_interval: '15s', ...chosen }
  for (const { name, query, includeAll, allValue } of templating.list) {
    if (typeof query === 'string') continue
    const [, selector, label] = /^label_values\((.*), (\w+)\)$/.exec(filledIn(query.query, values))!
    // Query a time range, as Grafana does, so that one failed scrape does not remove an option.
    const options = (await prometheus.query(`last_over_time(${selector}[5m])`)).map(
      ({ metric }) => metric[label!] ?? ''
    )
    values[name] ??= includeAll === true ? (allValue ?? options.join('|')) : options[0]!
  }
  return values
}

/** Returns the queries of all panels in all dashboards. */
export async function panelQueries(prometheus: TestPrometheus, chosen: Values = {}): Promise<PanelQuery[]> {
  const queries: PanelQuery[] = []
  for (const dashboard of await readDashboards()) {
    const values = await valuesOf(dashboard, prometheus, chosen)
    for (const { title, targets = [] } of dashboard.panels) {
      for (const { expr, legendFormat: legend } of targets) {
        queries.push({ panel: `${dashboard.title} / ${title}`, expression: filledIn(expr, values), legend })
      }
    }
  }
  return queries
}
