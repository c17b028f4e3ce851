import { addressText, noMetrics, silentLogger } from '@gregor/base'
import { brokerKey, isDefaultConfig } from '@gregor/config'
import { StoreError } from '@gregor/tls'
import type { NodeConfig } from './config/node-config.ts'
import type { HostConfig } from './host/host-config.ts'
import { openTls } from './io/network/open-tls.ts'
import { readConfigOrExplain } from './io/read-config.ts'

/** `gregor server --check FILE`: summarizes a config file. Returns 1 if the file would prevent a node from starting. */
export async function checkConfig(file: string, print: (text: string) => void): Promise<number> {
  const host = readConfigOrExplain(file)
  if (host === undefined) return 1
  print(describeHost(host))
  const config = host.file
  try {
    const warn = (_: object, message: string): void => print(`warning: ${message}`)
    await openTls({ config, logger: { ...silentLogger, warn }, metrics: noMetrics })
    return 0
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    console.error(`${file}: ${error.message}`)
    return 1
  }
}

export function describeHost({ file, processes, warnings }: HostConfig): string {
  const [first, ...others] = processes.map(({ config }) => config)
  const rows = [
    ...clusterRows(first!),
    ...addresses(first!),
    ...directories(first!),
    ...bucket(file),
    ...settings(file),
    ...(others.length === 0 ? [] : sharedByProcesses(first!)),
    ...others.flatMap(additionalProcess)
  ]
  const width = Math.max(...rows.map(([what]) => what.length))
  return [
    ...rows.map(([what, value]) => `${what.padEnd(width)}  ${value}`),
    ...warnings.map((warning) => `warning: ${warning}`)
  ].join('\n')
}

type Row = readonly [what: string, value: string]

const sharedByProcesses = ({ values, rack }: NodeConfig): Row[] => [
  ['memory per process', `${Math.floor(values['gregor.memory.max.bytes'] / 2 ** 20)} MiB`],
  ['shared rack', rack!]
]

/** Returns the settings that differ between an additional process and the host's first process. */
const additionalProcess = (config: NodeConfig): Row[] => [
  ['', ''],
  ...clusterRows(config).slice(0, 1),
  ...addresses(config).filter(([what]) => what !== 'metrics' && what !== 'console'),
  ...directories(config)
]

function clusterRows({ nodeId, roles, voters, bootstrapServers }: NodeConfig): Row[] {
  const roleNames = [...(roles.broker ? ['broker'] : []), ...(roles.controller ? ['controller'] : [])]
  const quorum =
    voters.length > 0
      ? voters.map((voter) => `${voter.id}@${addressText(voter)}`)
      : bootstrapServers.map((server) => `discovered through ${addressText(server)}`)
  return [
    ['node', `${nodeId} (${roleNames.join(' and ')})`],
    ['quorum', quorum.join(', ')]
  ]
}

function addresses({ clientListeners, advertised, rpc, admin, httpListeners, values }: NodeConfig): Row[] {
  const httpNames = values['http.enable'] ? httpListeners.map(({ name }) => name).join(', ') : ''
  const clients = clientListeners.map((listener, index): Row => [
    `clients (${listener.name})`,
    `${addressText(listener)}, advertised as ${addressText(advertised[index]!)}`
  ])
  return [
    ...clients,
    ['other nodes', addressText(rpc)],
    ['metrics', admin ? `http://${addressText(admin)}/metrics` : 'none'],
    [
      'console',
      admin && httpNames !== '' ? `http://${addressText(admin)}/console/, for clients of ${httpNames}` : 'none'
    ]
  ]
}

const directories = ({ logDirs, metadataDir }: NodeConfig): Row[] => [
  ['records', logDirs.join(', ')],
  ['metadata', metadataDir]
]

function bucket({ values }: NodeConfig): Row[] {
  if (!values['remote.log.storage.system.enable']) return []
  const location = [values['gregor.tier.bucket'], values['gregor.tier.prefix']].filter((part) => part !== '').join('/')
  return [['old segments', `s3://${location} at ${values['gregor.tier.endpoint']}`]]
}

/** Keys that the summary above already covers. */
const shownAbove =
  /^(?:process\.roles|node\.id|broker\.id|(?:.*\.)?listener(?!\.name\.).*|.*\.listeners|admin\..*|.*log\.dirs?|gregor\.tier\.(?:bucket|prefix|endpoint))$/

function settings({ broker }: NodeConfig): Row[] {
  return [...broker.explicit].flatMap(([name, text]): Row[] => {
    const key = brokerKey(name)
    const hasEffect = key !== undefined && key.ignored !== true && key.unsupported === undefined
    if (!hasEffect || shownAbove.test(name) || name.startsWith('controller.quorum.') || isDefaultConfig(key, text))
      return []
    return [[name, key.type === 'password' ? '(hidden)' : text.trim()]]
  })
}
