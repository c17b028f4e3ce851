// Compiles TypeScript for jest.
import { createTransformer } from '@swc/jest'

const swc = createTransformer({
  jsc: { parser: { syntax: 'typescript' }, target: 'es2023', experimental: { keepImportAttributes: true } },
  module: { type: 'es6' },
  // Jest stores the source maps separately and uses them for stack traces. Inline maps would triple the text that V8
  // scans for each test file.
  sourceMaps: true
})

export default {
  ...swc,
  // The output does not depend on jest's config, which differs by suite, so all suites can share the cached files.
  getCacheKey: (source, path, options) => swc.getCacheKey(source, path, { ...options, configString: '' })
}
