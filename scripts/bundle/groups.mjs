/** Matches compiled files by path prefix. For example, `server/config` matches packages/apps/server/dist/config. */
function compiled(...beginnings) {
  return new RegExp(beginnings.map((beginning) => `packages/[^/]+/${beginning.replace('/', '/dist/')}`).join('|'))
}

const core = compiled(
  '(?:base|config|protocol|log)/',
  'tls/(?!jks|pkcs12)',
  'metadata/(?:acls|balance/copy-bytes|features|links)',
  'migrate/(?:marker|io/(?:start|markers|gregor-directory|scan-file))',
  'kafka-api/network/log-limiter',
  'server/config',
  'server/tuning/(?:collection-pacer|io/(?:avoid-node-abort|collect-garbage))',
  'server/io/node-ports',
  'server/node/(?:listen-problem|storage/log-dir-settings|plan-descriptors)'
)

/**
 * The chunks that several entry points share. Without these groups, there would be dozens of chunks. Each chunk
 * contains the matching modules and their imports, except for modules that are already in an earlier chunk.
 */
export const groups = [
  { name: 're2js', test: /node_modules\/re2js\//, priority: 1 },
  // Everything needed to parse options, and everything that `gregor dev` needs before it starts brokers.
  {
    name: 'basics',
    test: compiled(
      'base/(?:address|format/|io/http-request|version)',
      'cli/program/default-command',
      'server/dev/(?:layout|io/broker-process)'
    )
  },
  // This chunk is used by the brokers, their threads and the CLI commands. It includes the Protobuf reader, which both
  // the schema workers and gRPC use.
  { name: 'core', test: new RegExp(`${core.source}|protobufjs/minimal`) },
  // The code of the supervisor process, which starts brokers but is not a broker itself.
  { name: 'host', test: compiled('server/(?:host|server-command)') },
  // The Parquet, CSV and schema libraries are excluded, so that only the commands that need them load them.
  {
    name: 'operator',
    test: compiled(
      '(?:cli|client|admin)/(?!program/|index|commands/(?:export/|produce/csv-|schemas/|sql/|connectors/json-config)|io/sql-)'
    )
  },
  // The code of a node, excluding gRPC, LevelDB and Prometheus. In-process test clusters need only this chunk, so they
  // load in half the time.
  {
    name: 'node',
    test: compiled('server/node/node.js', 'kafka-api/io/kafka-listener', 'rpc/(?:generated|raft-codec)')
  },
  // This chunk is shared by the `gregor` command and by applications that embed a broker.
  { name: 'broker', test: compiled('server/(?:node/start-node|run-broker)') },
  // Keep the entry file small. When an ES module imports a CommonJS file, Node scans that file for exports, which is
  // slow for large files.
  { name: 'test-cluster', test: compiled('testing/(?!index)') }
]
