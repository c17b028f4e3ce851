import { readFileSync } from 'node:fs'

/**
 * Libraries always load these modules, but need them only for features that Gregor does not use. Each entry has a path
 * pattern and the replacement code.
 */
const replacements = [
  // Gregor has its own PKCS12 reader, which needs only the RC2 cipher of node-forge.
  [/\/node-forge\/lib\/(?!(?:index|baseN|forge|rc2|util)\.js$)|\/jks-js\/lib\/keystore\/PKCS12Parser\.js$/, ''],
  // jks-js uses node-rsa only on Node versions that lack crypto.createPrivateKey.
  [/\/node_modules\/node-rsa\//, ''],
  // mysql2 reads Amazon's CA certificates only if its `ssl` option is a profile name. Gregor passes an object.
  [/\/mysql2\/lib\/constants\/ssl_profiles\.js$/, ''],
  // The database sink tells MySQL's errors apart by their numbers, and needs no table of their names.
  [/\/mysql2\/lib\/constants\/errors\.js$/, ''],
  // The database sink opens single connections and sends statements as text.
  [/\/mysql2\/lib\/(?:(?:base\/|promise\/)?pool\w*|create_pool\w*|server)\.js$/, 'module.exports = class {}'],
  [
    /\/mysql2\/lib\/(?:commands\/(?:binlog_dump|change_user|register_slave|server_handshake)|parsers\/\w*binary_parser)\.js$/,
    ''
  ],
  [/\/mysql2\/lib\/(?:commands|packets)\/(?:close_statement|execute|prepare)\.js$/, 'module.exports = class {}'],
  // The database sink writes its own literals, and passes no values to mysql2.
  [
    /\/node_modules\/sql-escaper\//,
    `exports.format = (sql, values) => {
      if (values?.length > 0) throw new Error('the bundle omits sql-escaper')
      return sql
    }`
  ],
  [/\/node_modules\/iconv-lite\//, readFileSync(new URL('replacements/iconv-lite.cjs', import.meta.url), 'utf8')],
  // Gregor is only a client of SFTP servers, and is given its keys, so it needs no agent.
  [/\/ssh2\/lib\/(?:server|keygen|http-agents)\.js$/, ''],
  [/\/ssh2\/lib\/agent\.js$/, 'exports.isAgent = () => false'],
  // bcrypt-pbkdf, which opens encrypted SSH keys, needs only SHA-512.
  [
    /\/node_modules\/tweetnacl\//,
    `const { createHash } = require('node:crypto')
    exports.lowlevel = {
      crypto_hash: (out, bytes, length) => out.set(createHash('sha512').update(bytes.subarray(0, length)).digest())
    }`
  ],
  // MessagePack values are only decoded.
  [/\/@msgpack\/msgpack\/dist\.cjs\/(?:Encoder|encode|decodeAsync)\.cjs$/, ''],
  // prom-client uses OpenTelemetry only for exemplars.
  [/\/@opentelemetry\/api\/|\/prom-client\/lib\/(?:cluster|pushgateway)\.js$/, ''],
  // prom-client provides only the process metrics, none of which is a summary.
  [/\/prom-client\/lib\/summary\.js$/, ''],
  // Brokers send no load reports to each other.
  [/\/grpc-js\/build\/src\/orca\.js$/, 'exports.PerRequestMetricRecorder = class {}'],
  // Each gRPC channel connects to a single node.
  [/\/grpc-js\/build\/src\/load-balancer-(?:outlier-detection|weighted-round-robin)\.js$/, 'exports.setup = () => {}']
]

/** A plugin that makes the package smaller and broker startup faster. */
export const omitUnusedModules = {
  name: 'omit-unused-modules',
  load: (id) => replacements.find(([pattern]) => pattern.test(id))?.[1] ?? null
}
