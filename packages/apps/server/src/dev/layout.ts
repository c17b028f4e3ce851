import { addressText } from '@gregor/base'

export interface LocalClusterLayout {
  readonly host: string
  /** The directory that contains `broker-1`, `broker-2` and so on. */
  readonly folder: string
  readonly brokers: readonly LocalBrokerLayout[]
}

export interface LocalBrokerLayout {
  /** The `node.id`, starting at 1. */
  readonly id: number
  readonly kafkaPort: number
  readonly rpcPort: number
  readonly adminPort: number
  readonly propertiesFile: string
  readonly dataFolder: string
}

/** The ports of the first broker. For each additional broker, the port numbers increase by one. */
export interface FirstPorts {
  readonly kafka: number
  readonly rpc: number
  readonly admin: number
}

export function layOutCluster(options: {
  readonly host: string
  readonly folder: string
  readonly count: number
  readonly ports: FirstPorts
}): LocalClusterLayout {
  const { host, folder, count, ports } = options
  const brokers = Array.from({ length: count }, (_, index) => ({
    id: index + 1,
    kafkaPort: ports.kafka + index,
    rpcPort: ports.rpc + index,
    adminPort: ports.admin + index,
    propertiesFile: `${folder}/broker-${index + 1}/server.properties`,
    dataFolder: `${folder}/broker-${index + 1}/log`
  }))
  return { host, folder, brokers }
}

/** Settings in `extra` take precedence. */
export function brokerProperties(
  layout: LocalClusterLayout,
  broker: LocalBrokerLayout,
  extra: Readonly<Record<string, string>> = {}
): string {
  const settings = { ...settingsOfBroker(layout, broker), ...extra }
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}`)
  return `${lines.join('\n')}\n`
}

export function settingsOfBroker(layout: LocalClusterLayout, broker: LocalBrokerLayout): Record<string, string> {
  const { host } = layout
  const clients = `PLAINTEXT://${addressText({ host, port: broker.kafkaPort })}`
  return {
    'process.roles': 'broker,controller',
    'node.id': String(broker.id),
    'controller.quorum.voters': layout.brokers
      .map(({ id, rpcPort }) => `${id}@${addressText({ host, port: rpcPort })}`)
      .join(','),
    listeners: `${clients},CONTROLLER://${addressText({ host, port: broker.rpcPort })}`,
    'advertised.listeners': clients,
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': broker.dataFolder,
    ...replicationSettings(layout.brokers.length),
    'group.initial.rebalance.delay.ms': '0',
    'admin.listener': host,
    'admin.port': String(broker.adminPort)
  }
}

/** Sets the replication factors to the number of brokers, up to a maximum of three. */
export function replicationSettings(brokers: number): Record<string, string> {
  const replicas = String(Math.min(3, brokers))
  const inSync = String(Math.max(1, Math.min(3, brokers) - 1))
  return {
    'default.replication.factor': replicas,
    'min.insync.replicas': inSync,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': inSync,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': inSync
  }
}
