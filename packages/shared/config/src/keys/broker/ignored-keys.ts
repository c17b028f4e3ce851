import type { ConfigKey } from '../../config-key.ts'
import { keyRows, type KeyRow } from '../key-rows.ts'

/** Apache Kafka keys for components that Gregor does not have. They are accepted in a config file but ignored. */
export const ignoredKeys: Readonly<Record<string, ConfigKey>> = Object.fromEntries([
  ...group('a broker has one event loop and sizes its I/O thread pool automatically.', [
    ['num.network.threads', 'int', 3, { min: 1, dynamic: true, scope: 'listener' }],
    ['num.io.threads', 'int', 8, { min: 1, dynamic: true }],
    ['background.threads', 'int', 10, { min: 1, dynamic: true }],
    ['num.recovery.threads.per.data.dir', 'int', 2, { min: 1, dynamic: true }],
    ['num.replica.alter.log.dirs.threads', 'int', undefined],
    ['group.coordinator.threads', 'int', 4],
    ['group.coordinator.background.threads', 'int', 2],
    ['share.coordinator.threads', 'int', 1]
  ]),
  ...group('gregor.memory.max.bytes limits the memory for requests.', [['queued.max.request.bytes', 'long', -1]]),
  ...group('startup has no time limit.', [['server.max.startup.time.ms', 'long', 2 ** 63]]),
  ...group('the regular expressions that groups subscribe to are re-evaluated whenever topics or ACLs change.', [
    ['group.consumer.regex.refresh.interval.ms', 'int', 600_000]
  ]),
  ...group('a new assignment is computed as soon as it is needed.', [
    ['group.consumer.assignment.interval.ms', 'int', 1_000, { min: 0, dynamic: true }],
    ['group.consumer.min.assignment.interval.ms', 'int', 0],
    ['group.consumer.max.assignment.interval.ms', 'int', 15_000],
    ['group.share.assignment.interval.ms', 'int', 1_000, { min: 0, dynamic: true }],
    ['group.share.min.assignment.interval.ms', 'int', 0],
    ['group.share.max.assignment.interval.ms', 'int', 15_000]
  ]),
  ...group('the share coordinator writes immediately, does not compress, and sizes its buffers automatically.', [
    ['share.coordinator.append.linger.ms', 'int', -1],
    ['share.coordinator.cached.buffer.max.bytes', 'int', 1_048_588, { dynamic: true }],
    ['share.coordinator.load.buffer.size', 'int', 5_242_880],
    ['share.coordinator.state.topic.compression.codec', 'int', 0]
  ]),
  ...group('the state of an idle share partition is rewritten when __share_group_state is pruned.', [
    ['share.coordinator.cold.partition.snapshot.interval.ms', 'int', 300_000]
  ]),
  ...group('coordinators write pending records immediately.', [
    ['group.coordinator.append.linger.ms', 'int', -1],
    ['group.coordinator.cached.buffer.max.bytes', 'int', 1_048_588, { min: 524_288, dynamic: true }]
  ]),
  ...group('the operating system sizes socket buffers.', [
    ['socket.send.buffer.bytes', 'int', 102_400],
    ['socket.receive.buffer.bytes', 'int', 102_400],
    ['replica.socket.receive.buffer.bytes', 'int', 65_536]
  ]),
  ...group('connections between brokers have timeouts that adapt to the speed of the machine.', [
    ['replica.socket.timeout.ms', 'int', 30_000],
    ['controller.socket.timeout.ms', 'int', 30_000],
    ['socket.connection.setup.timeout.ms', 'long', 10_000],
    ['socket.connection.setup.timeout.max.ms', 'long', 30_000]
  ]),
  ...group('the format of a key store or trust store is detected from its content.', [
    ['ssl.keystore.type', 'string', 'JKS', { scope: 'listener' }],
    ['ssl.truststore.type', 'string', 'JKS', { scope: 'listener' }]
  ]),
  ...group('Node.js has its own TLS implementation. Restrict it with ssl.enabled.protocols and ssl.cipher.suites.', [
    ['ssl.keymanager.algorithm', 'string', 'SunX509', { scope: 'listener' }],
    ['ssl.protocol', 'string', 'TLSv1.3', { scope: 'listener' }],
    ['ssl.provider', 'string', undefined, { scope: 'listener' }],
    ['ssl.secure.random.implementation', 'string', undefined, { scope: 'listener' }],
    ['ssl.trustmanager.algorithm', 'string', 'PKIX', { scope: 'listener' }]
  ]),
  ...group('certificate files may be replaced at any time, and the names in them may change.', [
    ['ssl.allow.dn.changes', 'boolean', false, { scope: 'listener' }],
    ['ssl.allow.san.changes', 'boolean', false, { scope: 'listener' }]
  ]),
  ...group(
    'brokers communicate over gRPC and do not log in to client listeners.',
    [
      ['sasl.client.callback.handler.class', 'class', undefined],
      ['sasl.login.callback.handler.class', 'class', undefined],
      ['sasl.login.class', 'class', undefined],
      ['sasl.login.connect.timeout.ms', 'int', undefined],
      ['sasl.login.read.timeout.ms', 'int', undefined],
      ['sasl.login.refresh.buffer.seconds', 'short', 300, { dynamic: true }],
      ['sasl.login.refresh.min.period.seconds', 'short', 60, { dynamic: true }],
      ['sasl.login.refresh.window.factor', 'double', 0.8, { dynamic: true }],
      ['sasl.login.refresh.window.jitter', 'double', 0.05, { dynamic: true }],
      ['sasl.login.retry.backoff.max.ms', 'long', 10_000],
      ['sasl.login.retry.backoff.ms', 'long', 100],
      ['sasl.mechanism.controller.protocol', 'string', 'GSSAPI'],
      ['sasl.mechanism.inter.broker.protocol', 'string', 'GSSAPI', { dynamic: true }],
      ['sasl.oauthbearer.assertion.algorithm', 'string', 'RS256'],
      ['sasl.oauthbearer.assertion.claim.aud', 'string', undefined],
      ['sasl.oauthbearer.assertion.claim.exp.seconds', 'int', 300],
      ['sasl.oauthbearer.assertion.claim.iss', 'string', undefined],
      ['sasl.oauthbearer.assertion.claim.jti.include', 'boolean', false],
      ['sasl.oauthbearer.assertion.claim.nbf.seconds', 'int', 60],
      ['sasl.oauthbearer.assertion.claim.sub', 'string', undefined],
      ['sasl.oauthbearer.assertion.file', 'string', undefined],
      ['sasl.oauthbearer.assertion.private.key.file', 'string', undefined],
      ['sasl.oauthbearer.assertion.private.key.passphrase', 'password', undefined],
      ['sasl.oauthbearer.assertion.template.file', 'string', undefined],
      ['sasl.oauthbearer.client.credentials.client.id', 'string', undefined],
      ['sasl.oauthbearer.client.credentials.client.secret', 'password', undefined],
      [
        'sasl.oauthbearer.jwt.retriever.class',
        'class',
        'org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever'
      ],
      ['sasl.oauthbearer.scope', 'string', undefined],
      ['sasl.oauthbearer.token.endpoint.url', 'string', undefined]
    ],
    'mechanism'
  ),
  ...group(
    "authorization is based on ACLs for the token's user, not on the token's scopes.",
    [['sasl.oauthbearer.scope.claim.name', 'string', 'scope']],
    'mechanism'
  ),
  ...group('leaders push records to followers, so followers do not fetch.', [
    ['num.replica.fetchers', 'int', 1, { min: 1, dynamic: true }],
    ['replica.fetch.min.bytes', 'int', 1],
    ['replica.fetch.wait.max.ms', 'int', 500],
    ['replica.fetch.backoff.ms', 'int', 1_000]
  ]),
  ...group('delayed requests are removed as soon as they complete.', [
    ['fetch.purgatory.purge.interval.requests', 'int', 1_000],
    ['producer.purgatory.purge.interval.requests', 'int', 1_000],
    ['delete.records.purgatory.purge.interval.requests', 'int', 1],
    ['share.fetch.purgatory.purge.interval.requests', 'int', 1_000]
  ]),
  ...group('Gregor has its own Raft log for metadata, which does not need this setting.', [
    ['metadata.log.segment.bytes', 'int', 1_073_741_824],
    ['metadata.log.segment.ms', 'long', 604_800_000],
    ['metadata.max.retention.bytes', 'long', 104_857_600],
    ['metadata.max.retention.ms', 'long', 604_800_000],
    ['metadata.max.idle.interval.ms', 'int', 500],
    ['controller.quorum.append.linger.ms', 'int', 25],
    ['controller.quorum.retry.backoff.ms', 'int', 20],
    ['controller.quorum.election.backoff.max.ms', 'int', 1_000],
    ['controller.quorum.fetch.max.bytes', 'int', 1_048_576],
    ['controller.quorum.fetch.snapshot.max.bytes', 'int', 1_048_576],
    ['controller.performance.always.log.threshold.ms', 'long', 2000],
    ['controller.performance.sample.period.ms', 'long', 60_000]
  ]),
  ...group('the admin server serves all metrics.', [
    ['metric.reporters', 'list', [], { dynamic: true }],
    ['metrics.num.samples', 'int', 2],
    ['metrics.recording.level', 'string', 'INFO'],
    ['metrics.sample.window.ms', 'long', 30_000],
    ['kafka.metrics.polling.interval.secs', 'int', 10],
    ['kafka.metrics.reporters', 'list', []]
  ]),
  ...group('logs are compacted one at a time, with fixed-size buffers.', [
    ['log.cleaner.threads', 'int', 1, { min: 0, dynamic: true }],
    ['log.cleaner.io.buffer.size', 'int', 524_288, { min: 0, dynamic: true }],
    ['log.cleaner.io.buffer.load.factor', 'double', 0.9, { dynamic: true }]
  ]),
  ...group(
    'Gregor has a built-in S3 client (gregor.tier.bucket) and finds segments by listing the bucket. This also applies to the configs of the plugins: rsm.config.*, rlmm.config.* and remote.log.metadata.topic.*.',
    [
      ['remote.log.metadata.custom.metadata.max.bytes', 'int', 128],
      [
        'remote.log.metadata.manager.class.name',
        'string',
        'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager'
      ],
      ['remote.log.metadata.manager.class.path', 'string', undefined],
      ['remote.log.metadata.manager.impl.prefix', 'string', 'rlmm.config.'],
      ['remote.log.metadata.manager.listener.name', 'string', undefined],
      ['remote.log.storage.manager.class.name', 'string', undefined],
      ['remote.log.storage.manager.class.path', 'string', undefined],
      ['remote.log.storage.manager.impl.prefix', 'string', 'rsm.config.']
    ]
  ),
  ...group('bucket transfers do not use threads, and their concurrency is fixed.', [
    ['remote.log.manager.copier.thread.pool.size', 'int', 10, { min: 1, dynamic: true }],
    ['remote.log.manager.expiration.thread.pool.size', 'int', 10, { min: 1, dynamic: true }],
    ['remote.log.manager.follower.thread.pool.size', 'int', 2, { min: 1, dynamic: true }],
    ['remote.log.manager.thread.pool.size', 'int', 2],
    ['remote.log.reader.max.pending.tasks', 'int', 100],
    ['remote.log.reader.threads', 'int', 10, { min: 1, dynamic: true }]
  ]),
  ...group('bucket rate limits are enforced continuously, not averaged over several windows.', [
    ['remote.log.manager.copy.quota.window.num', 'int', 11],
    ['remote.log.manager.copy.quota.window.size.seconds', 'int', 1],
    ['remote.log.manager.fetch.quota.window.num', 'int', 11],
    ['remote.log.manager.fetch.quota.window.size.seconds', 'int', 1]
  ]),
  ...group('a new replica always starts after the last offset in the bucket.', [
    ['follower.fetch.last.tiered.offset.enable', 'boolean', false, { dynamic: true }]
  ]),
  ...group('log maintenance starts when it is needed, and failures are reported immediately.', [
    ['log.initial.task.delay.ms', 'long', 30_000],
    ['log.dir.failure.timeout.ms', 'long', 30_000]
  ])
])

/** Whether a name is a config of one of Kafka's tiered storage plugins, which define their own keys (KIP-405). */
export const isTierPluginKey = (name: string): boolean =>
  ['rsm.config.', 'rlmm.config.', 'remote.log.metadata.topic.'].some((prefix) => name.startsWith(prefix))

function group(reason: string, rows: readonly KeyRow[], scope?: ConfigKey['scope']): [string, ConfigKey][] {
  const doc = `Accepted for compatibility, without effect: ${reason}`
  return keyRows({ ignored: true, doc, ...(scope && { scope }) }, rows)
}
