type Environment = Readonly<Record<string, string | undefined>>

/** A child gets only these variables of its broker, because any other one may hold a secret. */
const variables = [
  // The trusted certificates.
  'NODE_EXTRA_CA_CERTS',
  'NODE_USE_SYSTEM_CA',
  'SSL_CERT_DIR',
  'SSL_CERT_FILE',
  // Some installations of Node cannot start without it.
  'LD_LIBRARY_PATH',
  // Saves memory in the native dependencies.
  'MIMALLOC_EAGER_COMMIT'
]

/** The flags that select the trusted certificates. Node also accepts underscores in a flag, and ignores a value. */
const trustFlag = /^--(?:no[-_])?use[-_](?:system|openssl|bundled)[-_]ca(?:=|$)/

/** Returns what a child inherits from a broker that has this environment and these Node flags. */
export function inheritedFrom(env: Environment, execArgv: readonly string[]): { env: Environment; flags: string[] } {
  // NODE_OPTIONS is not passed on as a whole, because it can load code, open a debugger or raise the heap limit.
  const options = env['NODE_OPTIONS']?.match(/(?:[^ "]|"(?:\\.|[^\\"])*")+/g) ?? []
  // `gregor dev` keeps the extra certificates from its brokers, so that they start faster.
  const all: Environment = { NODE_EXTRA_CA_CERTS: env['GREGOR_CHILD_CA_CERTS'], ...env }
  return {
    env: Object.fromEntries(variables.flatMap((name) => (all[name] === undefined ? [] : [[name, all[name]]]))),
    flags: [...options.map((option) => option.replaceAll('"', '')), ...execArgv].filter((flag) => trustFlag.test(flag))
  }
}
