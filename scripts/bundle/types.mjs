import { readFileSync } from 'node:fs'
import { rolldown } from 'rolldown'
import { dts } from 'rolldown-plugin-dts'
import { brokerKeys, defaultConfigText, describeAllowed } from '../../packages/shared/config/dist/index.js'

/** Bundles the compiler's declaration files into one file per entry point. */
export async function mergeTypes({ input, ...output }) {
  const bundle = await rolldown({
    input,
    plugins: [describedSettings, hiddenConstructor, dts({ dtsInput: true, tsconfig: false })],
    checks: { bundlerTimings: false }
  })
  await bundle.write({ format: 'es', chunkFileNames: '[name].d.cts', ...output })
  await bundle.close()
}

/** Copies each setting's description from the config key table, so that editors can display it. */
const describedSettings = {
  name: 'described-settings',
  load: (id) => (id.endsWith('/embed/broker-settings.d.ts') ? settingsType(Object.values(brokerKeys)) : null)
}

/** TestCluster is exported only as a type. The parameters of its constructor would pull in most internal types. */
const hiddenConstructor = {
  name: 'hidden-constructor',
  load: (id) =>
    id.endsWith('/testing/dist/cluster.d.ts')
      ? readFileSync(id, 'utf8').replace(/constructor\(options: \{.*?\n {4}\}\);/s, 'private constructor();')
      : null
}

const types = {
  boolean: 'boolean',
  short: 'number',
  int: 'number',
  long: 'number',
  double: 'number',
  string: 'string',
  class: 'string',
  password: 'string',
  list: 'readonly string[]'
}

function settingsType(keys) {
  const members = keys
    .filter(({ ignored }) => ignored !== true)
    .map((key) => {
      const text = defaultConfigText(key)
      const value = text === undefined || text === '' ? 'none' : text
      const says = `${key.doc}\n   *\n   * Allowed: ${describeAllowed(key)}. Default: ${value}`.replaceAll('*/', '*\\/')
      return `  /**\n   * ${says}\n   */\n  readonly '${key.name}'?: ${types[key.type]} | undefined\n`
    })
  return `/** The keys of \`server.properties\` with their values. */\nexport interface BrokerSettings {\n${members.join('')}}\n`
}
