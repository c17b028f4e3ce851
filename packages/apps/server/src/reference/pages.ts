import { alertOf, type ConditionId, conditions, runbookOf } from '@gregor/admin/health'
import { operations } from '@gregor/admin/operations'
import type { MetricDefinition } from '@gregor/base'
import { addCommandsFor } from '@gregor/cli'
import { allBrokerKeys, allClientMetricsKeys, allGroupKeys, allTopicKeys } from '@gregor/config'
import { advertisedApis, type Need, neededAccess, resourceWords } from '@gregor/kafka-api'
import { ERRORS } from '@gregor/protocol'
import { gregorProgram } from '../cli.ts'
import { openApi } from '../http/openapi.ts'
import { metricTables } from '../metric-tables.ts'
import { hostMetrics } from '../metrics/host-metrics.ts'
import { services } from '../services/table.ts'
import { adminApiIntroduction, adminApiReference } from './admin-api-page.ts'
import { commandReference } from './command-page.ts'
import { configReference } from './config-page.ts'
import { connectorsIntroduction, connectorsReference } from './connectors-page.ts'
import { table } from './table.ts'

export interface ReferencePage {
  readonly name: string
  readonly text: string
}

const commandIntroduction = `\`gregor\` runs brokers and administers clusters. In a clone of the repository, the command is \`node_modules/.bin/gregor\`.

- \`-b, --bootstrap <host:port,..>\` (or \`--bootstrap-server\`) lists the brokers for the initial connection. \`GREGOR_BOOTSTRAP\` sets it for all commands; the default is 127.0.0.1:9092.
- \`--timeout <seconds>\` sets the timeout for connecting and for each response; the default is 10.
- A duration has a unit: \`500ms\`, \`30s\`, \`5min\`, \`1h30m\` or \`7d\`. Config values also accept durations and sizes, as in \`retention.ms=7d\` and \`retention.bytes=10GiB\`. \`GB\` is 1000³ bytes and \`GiB\` is 1024³ bytes. Ambiguous config values, such as \`3m\` or \`10G\`, are rejected.
- \`--command-config <file>\` names a file with Kafka client settings for TLS, such as \`security.protocol\` and \`ssl.truststore.location\`. \`GREGOR_COMMAND_CONFIG\` sets it for all commands. [Security](../operate/security.md) has an example.
- \`--json\` prints one JSON document with stable field names. \`gregor consume\` prints one document per line.
- The exit code is 0 for success, 1 for a failure, and 2 for an invalid command line. The commands \`why\`, \`doctor\`, \`schemas check\` and \`log dump\` also exit with 1 when they find a problem. The command \`brokers drain\` exits with 1 if it stops before the broker is empty.
- An error is printed to stderr as one line, which says what happened and what to do next.`

export async function referencePages(): Promise<ReferencePage[]> {
  const program = gregorProgram()
  await addCommandsFor(program, ['help'])
  return [
    page(
      'config-broker.md',
      'Broker configuration',
      'The keys of `server.properties`. Names, units and defaults are the same as in Kafka. Keys marked (own) exist only in Gregor. Keys marked (dynamic) can be changed without a restart, with `gregor configs set broker`. Keys marked (dynamic for a listener) can be changed this way only for one listener of one broker. Keys that start with `ssl.` can be set for one listener: `listener.name.external.ssl.client.auth`.',
      configReference(allBrokerKeys)
    ),
    page(
      'config-topic.md',
      'Topic configuration',
      'Set these keys when you create a topic, or later with `gregor configs set topic` or `kafka-configs`. Keys marked (own) exist only in Gregor.',
      configReference(allTopicKeys)
    ),
    page(
      'config-group.md',
      'Group configuration',
      'Set these keys for a group with `kafka-configs --entity-type groups`, even before the group exists.',
      configReference(allGroupKeys)
    ),
    page(
      'config-client-metrics.md',
      'Client metrics configuration',
      'These keys define a client metrics subscription (KIP-714). Create a subscription with `kafka-client-metrics`, under a name of your choice.',
      configReference(allClientMetricsKeys)
    ),
    page(
      'metrics.md',
      'Metrics',
      "The admin port serves the metrics at `/metrics`. Kafka's metrics have the names that the usual Prometheus exporter rules give them, and Gregor's own metrics start with `gregor_`. A summary consists of a gauge with the label `quantile` and the counters `_sum` and `_count`. The process metrics of prom-client (`process_*`, `nodejs_*`) are also included.",
      metricTable([...metricTables, hostMetrics].flatMap((table) => Object.values(table)))
    ),
    page('connectors.md', 'Connector configuration', connectorsIntroduction, connectorsReference()),
    page('health.md', 'Health conditions', healthIntroduction, healthTable()),
    page('cli.md', 'Command line', commandIntroduction, commandReference(program)),
    page(
      'apis.md',
      'Protocol',
      'The Kafka APIs that Gregor serves, with their versions and the [permissions](../operate/security.md#acls) that a client needs if an authorizer is configured.',
      table(
        ['key', 'name', 'versions', 'access'],
        advertisedApis.map(({ apiKey, name, minVersion, maxVersion }) => [
          String(apiKey),
          name,
          `${minVersion}-${maxVersion}`,
          accessText(neededAccess.get(apiKey)!)
        ])
      )
    ),
    page(
      'http.md',
      'HTTP',
      'Every broker serves these paths on its admin port, and on `schema.registry.port` and `rest.port`. [Authentication and permissions](../operate/security.md#http) are the same as on the Kafka port. An error is JSON with `error_code` and `message`.',
      await httpReference()
    ),
    page('admin-api.md', 'Admin API', adminApiIntroduction, adminApiReference(operations)),
    { name: 'openapi.json', text: `${shallowJson(openApi(operations), 3)}\n` },
    page(
      'errors.md',
      'Errors',
      'The error codes of the Kafka protocol. After a retriable error, the same request may succeed later.',
      table(
        ['code', 'name', 'retriable', 'meaning'],
        ERRORS.map(({ code, name, retriable, message }) => [String(code), name, retriable ? 'yes' : '', message])
      )
    )
  ]
}

const healthIntroduction = `\`gregor doctor\`, \`GET /admin/v1/health\` and the console's overview report these conditions. The alerts in \`deploy/prometheus/alerts.yml\` use the same thresholds, but have their own \`for\` durations.

- Only a finding with the level \`problem\` makes \`gregor doctor\` exit with 1. Conditions that are based on load or on past events have the level \`remark\`.
- A finding that another finding explains is listed below its cause. For example, a dead broker explains the partitions that lack its replicas.
- A finding is pending until it is known to have lasted for the time in the table, or until it has a consequence. In the console, a finding appears as a remark if it is pending or has the severity \`info\`.
- A check whose data cannot be collected reports \`not-checked\`. If the check is \`brokers\`, \`quorum\` or \`partitions\`, this finding has the level \`problem\`.`

function healthTable(): string {
  const rows = (Object.keys(conditions) as ConditionId[]).map((id) => {
    const { when, threshold, severity, level, forMinutes } = conditions[id]
    const [alert, runbook] = [alertOf(id), runbookOf(id)]
    const pending = forMinutes === 0 ? '' : `${forMinutes * 60} s`
    const link = runbook === null ? '' : `[${runbook}](../runbooks/${runbook}.md)`
    return [`\`${id}\``, when.replace('{}', String(threshold)), severity, level, pending, alert ?? '', link]
  })
  return table(['condition', 'reported when', 'severity', 'level', 'pending for', 'alert', 'runbook'], rows)
}

function page(name: string, title: string, introduction: string, body: string): ReferencePage {
  const text = `# ${title}\n\n<!-- Generated by \`npm run generate -- docs\` from the tables in code. -->\n\n${introduction}\n\n${body}`
  return { name, text }
}

function metricTable(metrics: readonly MetricDefinition[]): string {
  const sorted = metrics.toSorted((a, b) => (a.name < b.name ? -1 : 1))
  return table(
    ['metric', 'type', 'labels', 'meaning'],
    sorted.map(({ name, type, labels, help }) => [`\`${name}\``, type, (labels ?? []).join(', '), help])
  )
}

/** Lists the routes that clients can reach, with one section per service. */
async function httpReference(): Promise<string> {
  const sections = services.map(async (service) => {
    if (service.operations === undefined) return []
    const routes = await service.operations({
      http: noNode,
      running: noNode,
      recorder: noNode,
      sources: noNode,
      metadataDir: noNode
    })
    const rows = routes
      .filter(({ access }) => access !== 'brokers')
      .map(({ method, path, doc, permission }) => [`\`${method} ${path}\``, doc, permission])
    return `## ${service.title}\n\n${service.introduction}\n\n${table(['request', 'what it does', 'permission'], rows)}`
  })
  return (await Promise.all(sections)).flat().join('\n')
}

function noNode(): never {
  throw new Error('a route may access the node only while handling a request')
}

/** Formats the ACLs that an API requires: `Write on topic; Write on transactional id (transactional batches)`. */
function accessText(needs: readonly Need[]): string {
  return needs
    .map(({ permissions, when, hides = false }) => {
      const names = new Set(permissions.map(({ name }) => name))
      const wanted =
        names.size === 1
          ? `${permissions[0]!.name} on ${permissions.map(({ resource }) => resourceWords[resource]).join(' or ')}`
          : permissions.map(({ name, resource }) => `${name} on ${resourceWords[resource]}`).join(' or ')
      const remarks = [when, hides ? 'otherwise omitted' : undefined].filter((remark) => remark !== undefined)
      return remarks.length === 0 ? wanted : `${wanted} (${remarks.join('; ')})`
    })
    .join('; ')
}

/** Indents only the outer `levels`, so that each operation takes one line. The package includes the file. */
function shallowJson(value: unknown, levels: number, indent = ''): string {
  if (levels === 0 || typeof value !== 'object' || value === null || Array.isArray(value)) return JSON.stringify(value)
  const inner = `${indent}  `
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .map(([key, member]) => `${inner}${JSON.stringify(key)}: ${shallowJson(member, levels - 1, inner)}`)
  return `{\n${members.join(',\n')}\n${indent}}`
}
