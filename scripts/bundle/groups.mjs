/** Matches the compiled files whose paths begin like one of these: `server/config` is packages/apps/server/dist/config. */
function compiled(...beginnings) {
  return new RegExp(beginnings.map((beginning) => `packages/[^/]+/${beginning.replace('/', '/dist/')}`).join('|'))
}

const core = compiled(
  '(?:base|config|protocol|log)/',
  'tls/(?!jks|pkcs12)',
  'metadata/(?:acls|balance/copy-bytes)',
  'migrate/(?:marker|io/(?:start|markers|gregor-directory|scan-file))',
  'kafka-api/network/log-limiter',
  'server/config',
  'server/io/(?:avoid-node-abort|collect-garbage|node-ports)',
  'server/node/(?:collection-pacer|listen-problem|log-dir-settings|plan-descriptors)'
)

/**
 * The merged files that several entries share: without them there would be dozens. Each takes what it matches and all that this
 * imports, unless an earlier one has it.
 */
export const groups = [
  { name: 're2js', test: /node_modules\/re2js\//, priority: 1 },
  // The command line parses its options with these helpers, and must not load a large chunk to do so.
  { name: 'format', test: compiled('base/format/') },
  // All that `gregor dev` needs before it starts brokers.
  { name: 'address', test: compiled('base/address', 'server/dev/(?:layout|io/broker-process)') },
  // For brokers, their threads and the commands. The workers for schemas share the reader of Protobuf with gRPC.
  { name: 'core', test: new RegExp(`${core.source}|protobufjs/minimal`) },
  // What a process needs that starts brokers and is none.
  { name: 'host', test: compiled('server/(?:host|server-command)') },
  // The library for Parquet stays with the one command that needs it.
  { name: 'operator', test: compiled('(?:cli|client|admin)/(?!program/|index|commands/export/)') },
  // A node without gRPC, LevelDB and Prometheus. Clusters inside tests need no more, and load it in half the time.
  {
    name: 'node',
    test: compiled('server/node/node.js', 'kafka-api/io/kafka-listener', 'rpc/(?:generated|raft-codec)')
  },
  // Shared by the command and by applications.
  { name: 'broker', test: compiled('server/(?:node/start-node|run-broker)') },
  // What an ES module imports is searched for exports first, which takes long in a large file: they stay in a small one.
  { name: 'test-cluster', test: compiled('testing/(?!index)') }
]
