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
  // MessagePack values are only decoded.
  [/\/@msgpack\/msgpack\/dist\.cjs\/(?:Encoder|encode|decodeAsync)\.cjs$/, ''],
  // prom-client uses OpenTelemetry only for exemplars.
  [/\/@opentelemetry\/api\/|\/prom-client\/lib\/(?:cluster|pushgateway)\.js$/, ''],
  // Each gRPC channel connects to a single node.
  [/\/grpc-js\/build\/src\/load-balancer-(?:outlier-detection|weighted-round-robin)\.js$/, 'exports.setup = () => {}']
]

/** A plugin that makes the package smaller and broker startup faster. */
export const omitUnusedModules = {
  name: 'omit-unused-modules',
  load: (id) => replacements.find(([pattern]) => pattern.test(id))?.[1] ?? null
}
