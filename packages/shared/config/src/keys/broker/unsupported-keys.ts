import type { ConfigKey } from '../../config-key.ts'
import { keyRows, type KeyRow } from '../key-rows.ts'

/**
 * Apache Kafka configs for features that Gregor does not support yet. Each config accepts its default value, so that
 * existing Kafka configurations still work. If a request sets any other value, the request is rejected. If a config
 * file sets any other value, the broker logs a warning at startup.
 */
export const unsupportedKeys: Readonly<Record<string, ConfigKey>> = Object.fromEntries([
  ...group(
    'GSSAPI is not supported yet. Use SCRAM-SHA-512.',
    [
      ['sasl.kerberos.kinit.cmd', 'string', '/usr/bin/kinit', { dynamic: true }],
      ['sasl.kerberos.min.time.before.relogin', 'long', 60_000, { dynamic: true }],
      ['sasl.kerberos.principal.to.local.rules', 'list', ['DEFAULT'], { dynamic: true }],
      ['sasl.kerberos.service.name', 'string', undefined, { dynamic: true }],
      ['sasl.kerberos.ticket.renew.jitter', 'double', 0.05, { dynamic: true }],
      ['sasl.kerberos.ticket.renew.window.factor', 'double', 0.8, { dynamic: true }]
    ],
    'mechanism'
  ),
  ...group('Gregor cannot load Java classes. Set quotas with kafka-configs.', [
    ['client.quota.callback.class', 'class', undefined]
  ]),
  ...group('replication throttles are enforced continuously, not averaged over several windows.', [
    ['alter.log.dirs.replication.quota.window.num', 'int', 11],
    ['alter.log.dirs.replication.quota.window.size.seconds', 'int', 1],
    ['replication.quota.window.num', 'int', 11],
    ['replication.quota.window.size.seconds', 'int', 1]
  ]),
  ...group('Gregor cannot load Java classes. It keeps topology descriptions without a plug-in.', [
    ['group.streams.topology.description.plugin.class', 'class', undefined]
  ]),
  ...group('Gregor cannot load Java classes.', [
    ['alter.config.policy.class.name', 'class', undefined],
    ['create.topic.policy.class.name', 'class', undefined],
    ['security.providers', 'string', undefined],
    ['ssl.engine.factory.class', 'class', undefined, { scope: 'listener' }],
    [
      'principal.builder.class',
      'class',
      'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
      { dynamic: true, scope: 'listener' }
    ]
  ]),
  ...group('config providers work only in server.properties, where the broker resolves their variables at startup.', [
    ['config.providers', 'list', [], { dynamic: true }]
  ]),
  ...group('two-phase commit is not supported yet.', [['transaction.two.phase.commit.enable', 'boolean', false]]),
  ...group('a broker opens all of its listeners once it has caught up with the cluster metadata.', [
    ['early.start.listeners', 'list', undefined]
  ])
])

function group(unsupported: string, rows: readonly KeyRow[], scope?: ConfigKey['scope']): [string, ConfigKey][] {
  return keyRows({ unsupported, ...(scope && { scope }) }, rows)
}
